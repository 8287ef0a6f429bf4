/* Formats log entries.  The text for a line comes from its meaning, and the text for a problem from
 * its rule. */
#include "logs/report/log_format.h"

#include <strings.h>

#include "core/base/calendar.h"
#include "core/base/macros.h"
#include "logs/analysis/name.h"

static struct text text_of(struct log_phrase *phrase) {
    return text_init(phrase->data, sizeof phrase->data);
}

static size_t shared_dir_bytes(const struct facts *facts) {
    const char *first = facts->logs[0].path;
    size_t bytes = strlen(first);
    for (size_t i = 0; i < facts->log_count; i++) {
        while (bytes > 0 &&
               (first[bytes - 1] != '/' || strncmp(first, facts->logs[i].path, bytes) != 0))
            bytes--;
    }

    return bytes;
}

static bool ends_with(const char *name, const char *suffix) {
    const size_t bytes = strlen(name), suffix_bytes = strlen(suffix);
    return bytes > suffix_bytes && text_equal(name + bytes - suffix_bytes, suffix);
}

static const char *shared_domain_suffix(const struct analysis *analysis) {
    const char *suffix = NULL;
    for (uint8_t node = 0; node < analysis->node_count; node++) {
        const char *name = analysis->nodes[node].name, *dot = strchr(name, '.');
        if (dot == NULL || name_kind_of(name) != NAME_HOST)
            continue;

        if (suffix == NULL)
            suffix = dot;
        while (*suffix != '\0' && !(is_letter(suffix[1]) && ends_with(name, suffix)))
            suffix = strchrnul(suffix + 1, '.');
    }

    return suffix != NULL ? suffix : "";
}

struct log_formatter log_formatter_of(const struct analysis *analysis) {
    struct log_formatter self = {
        .analysis = analysis,
        .log = analysis->entries.data->log,
        .time_range = { TIME_NEVER, TIME_DISTANT_PAST },
        .dir_bytes = shared_dir_bytes(analysis->facts),
        .domain_suffix = shared_domain_suffix(analysis),
    };

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (!entry->fact->has_time)
            continue;

        if (entry->clock == analysis->common_clock || !self.log->has_time)
            self.log = entry->log;
        self.time_range.from_us = time_min(self.time_range.from_us, entry->at_us);
        self.time_range.to_us = time_max(self.time_range.to_us, entry->at_us);
    }

    return self;
}

/* ---- times ----------------------------------------------------------------------------------- */

int64_t log_format_local_us(const struct log_formatter *self, int64_t at_us) {
    return at_us + (self->log->has_zone ? self->log->utc_offset_s * US_PER_S : 0);
}

static struct short_text time_text(const struct log_formatter *self, int64_t common_us,
                                   int digits) {
    struct short_text time;
    struct text out = text_init(time.data, sizeof time.data);
    const int64_t at_us = log_format_local_us(self, common_us);
    const int64_t until_us =
        calendar_time_of_day(log_format_local_us(self, self->time_range.from_us)) +
        time_max(self->time_range.to_us, common_us) - self->time_range.from_us;
    if (until_us >= US_PER_DAY && !self->log->is_time_only) {
        calendar_append_date(&out, at_us,
                             until_us >= 365 * US_PER_DAY ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_append_char(&out, ' ');
    }

    calendar_append_time(&out, at_us, digits);
    return time;
}

struct short_text log_format_time(const struct log_formatter *self, const struct log_entry *entry) {
    if (!entry->fact->has_time)
        return short_format("?");
    return time_text(self, entry->at_us, entry_resolution_us(entry) < US_PER_S / 2 ? 3 : 0);
}

struct short_text log_format_time_seconds(const struct log_formatter *self, int64_t at_us) {
    return time_text(self, at_us, 0);
}

enum { SECONDS_MAX = 100 }; /* longer durations are shown in minutes */

static long long rounded(int64_t us, int64_t unit_us) {
    return (us + unit_us / 2) / unit_us;
}

struct short_text log_format_duration(int64_t length_us) {
    const long long tenths = rounded(length_us, US_PER_S / 10), s = rounded(length_us, US_PER_S);
    if (tenths < 10)
        return short_format("%lld ms", rounded(length_us, US_PER_MS));
    if (s < SECONDS_MAX)
        return short_format("%lld.%lld s", tenths / 10, tenths % 10);
    if (s < 3600)
        return short_format("%lld min %lld s", s / 60, s % 60);

    const long long minutes = rounded(length_us, 60 * US_PER_S);
    return short_format("%lld h %lld min", minutes / 60, minutes % 60);
}

struct short_text log_format_interval(struct interval interval) {
    const long long s = rounded(interval.length_us, US_PER_S);
    if (interval.error_us < US_PER_S / 2 || s >= SECONDS_MAX)
        return log_format_duration(interval.length_us);
    return s == 0 ? short_format("a second or less") : short_format("about %lld s", s);
}

/* ---- names and locations ---- */

const char *log_format_path(const struct log_formatter *self, const char *path) {
    return strncmp(path, self->log->path, self->dir_bytes) == 0 ? path + self->dir_bytes : path;
}

struct log_phrase log_format_location(const struct log_formatter *self,
                                      const struct log_entry *entry) {
    struct log_phrase location;
    text_format(location.data, sizeof location.data, "%s:%llu",
                log_format_path(self, entry->log->path),
                (unsigned long long)entry->fact->line.line_no);
    return location;
}

struct log_phrase log_format_quote(const char *text) {
    struct log_phrase quote;
    text_copy(quote.data, sizeof quote.data, text);
    for (char *tab = quote.data; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';
    return quote;
}

static struct log_phrase short_name(const struct log_formatter *self, const char *name) {
    struct log_phrase shortened, escaped;
    struct text out = text_of(&shortened);
    text_append(&out, name[0] == '\0' ? "another node" : *skip_digits(name) == '\0' ? "node " : "");
    text_append_n(&out, name,
                  strlen(name) -
                      (ends_with(name, self->domain_suffix) ? strlen(self->domain_suffix) : 0));
    text_format(escaped.data, sizeof escaped.data, "%s", shortened.data);
    return escaped;
}

struct log_phrase log_format_node(const struct log_formatter *self, uint8_t node) {
    return short_name(self, self->analysis->nodes[node].name);
}

/* "B", or "the Sentinel B". */
static struct log_phrase writer_of(const struct log_formatter *self,
                                   const struct log_entry *entry) {
    const struct log_phrase name = short_name(self, entry->writer);
    const char *kind = self->analysis->system->sentinel_word;
    if (!entry_is_from_sentinel(entry))
        return name;

    struct log_phrase phrase;
    struct text out = text_of(&phrase);
    text_appendf(&out, "the %s", kind);
    if (strcasecmp(entry->writer, kind) != 0)
        text_appendf(&out, " %s", name.data);
    return phrase;
}

const char *log_format_peer(const struct log_formatter *self, const struct log_entry *entry) {
    return entry->peer != LOG_NODE_NONE ? self->analysis->nodes[entry->peer].name
                                        : entry->fact->names.who;
}

/* ---- lines ----------------------------------------------------------------------------------- */

/* The phrase for each meaning, in order of priority. */
static const struct action_phrase {
    uint32_t meanings;
    const char *without_peer; /* if the line names no other node */
    const char *with_peer;    /* precedes the other node's name; may be NULL */
    const char *multi_leader; /* with LEADS_TOGETHER, precedes the group's name; may be NULL */
} action_phrases[] = {
    { MEANS(STOP), "started shutting down", NULL, NULL },
    { MEANS(CRASHED), "logged a crash", NULL, NULL },
    { MEANS(LEADER), "became the leader", NULL, "joined" },
    { MEANS(RIVAL), "saw another node claim leadership", "saw a leadership claim from", NULL },
    { MEANS(LEADS), "was the leader", NULL, "was in" },
    { MEANS(STEPS_DOWN), "was forced to step down", NULL, "left" },
    { MEANS(RESIGNS), "stepped down", NULL, "left" },
    { MEANS(START), "logged that a process started", NULL, NULL },
    { MEANS(CANDIDATE), "started an election", NULL, NULL },
    { MEANS(FOLLOWS), "followed a leader", "followed", NULL },
    { MEANS(NAMES), "had a leader", "reported that the leader was", NULL },
    { MEANS(LOST), "lost its leader", "lost its leader", NULL },
    { MEANS(PRE_VOTE), "prepared an election", NULL, NULL },
    { MEANS(LEADERLESS), "had no leader", NULL, "was not in" },
    { MEANS(FOLLOWER), "was not the leader", NULL, "was not in" },
};

struct log_phrase log_format_action(const struct log_formatter *self,
                                    const struct log_entry *entry) {
    const struct log_system *system = self->analysis->system;
    const bool names_itself = entry->peer == entry->node && !entry_is_from_sentinel(entry);
    const char *other = names_itself ? "" : log_format_peer(self, entry);
    struct log_phrase phrase;
    struct text out = text_of(&phrase);

    const uint32_t means = entry->meanings | (entry->ends_leadership ? MEANS(RESIGNS) : 0);
    const struct action_phrase *action_phrase = action_phrases;
    while (action_phrase < action_phrases + COUNT_OF(action_phrases) &&
           (means & action_phrase->meanings) == 0)
        action_phrase++;
    if (action_phrase == action_phrases + COUNT_OF(action_phrases))
        return phrase;

    if (system->leadership_model == LEADS_TOGETHER && action_phrase->multi_leader != NULL)
        text_appendf(&out, "%s %s", action_phrase->multi_leader, system->together_in);
    else if (other[0] != '\0' && action_phrase->with_peer != NULL)
        text_appendf(&out, "%s %s", action_phrase->with_peer, short_name(self, other).data);
    else
        text_append(&out, action_phrase->without_peer);

    if (entry->term != FACT_NO_TERM)
        text_appendf(&out, " in %s %u", system->term_word, (unsigned)entry->term);
    if (entry->fact->rule->detail[0] != '\0' && !entry_has_meaning(entry, MEANS(PRODUCT)))
        text_appendf(&out, "%s %s", action_phrase->meanings == MEANS(START) ? "" : ":",
                     entry->fact->rule->detail);
    return phrase;
}

static void append_field(const struct fact *fact, const char *field, struct text *out) {
    if (text_starts_with(field, "{long}"))
        text_append(out, log_format_duration(time_max(fact->duration_us, 0)).data);
    else if (text_starts_with(field, "{count}"))
        text_append_int(out, fact->count);
    else if (text_starts_with(field, "{term}"))
        text_append_int(out, fact->term);
    else if (text_starts_with(field, "{group}"))
        text_appendf(out, "%s", fact->names.group);
    else
        text_appendf(out, "%s", text_starts_with(field, "{as}") ? fact->names.as : fact->names.key);
}

static struct log_phrase problem_text(const struct fact *fact, const char *writer,
                                      const char *peer) {
    struct log_phrase phrase;
    struct text out = text_of(&phrase);

    /* The parser has verified that each brace starts a known field. */
    const char *rest = fact->rule->description;
    for (const char *field; (field = strchr(rest, '{')) != NULL; rest = strchr(field, '}') + 1) {
        text_append_n(&out, rest, (size_t)(field - rest));
        if (text_starts_with(field, "{me}"))
            text_appendf(&out, "%s", writer);
        else if (text_starts_with(field, "{who}"))
            text_appendf(&out, "%s", peer[0] != '\0' ? peer : "another node");
        else
            append_field(fact, field, &out);
    }

    text_append(&out, rest);
    return phrase;
}

struct log_phrase log_format_entry(const struct log_formatter *self,
                                   const struct log_entry *entry) {
    const struct log_phrase writer = short_name(self, entry->writer);
    const char *other = log_format_peer(self, entry);

    /* A numeric peer stays bare, because the rule's text supplies the noun. */
    if (entry->fact->rule->cause != NULL)
        return problem_text(entry->fact, writer.data,
                            *skip_digits(other) == '\0' ? other : short_name(self, other).data);

    const struct log_phrase action_phrase = log_format_action(self, entry);
    struct log_phrase phrase;
    struct text out = text_of(&phrase);
    text_appendf(&out, "%s %s", writer_of(self, entry).data, action_phrase.data);
    return phrase;
}

struct log_phrase log_format_repro_command(const struct log_formatter *self,
                                           const struct log_cause *cause) {
    static const char field[] = "{system}";
    const struct log_system *system = self->analysis->system;
    const char *at = strstr(cause->repro_command, field), *repro_system = NULL;
    for (int i = system->repro_system_count; i-- > 0;) {
        if (text_starts_with(self->analysis->title, system->repro_systems[i].product))
            repro_system = system->repro_systems[i].system;
    }

    struct log_phrase command;
    struct text out = text_of(&command);
    if (at == NULL && (repro_system != NULL || system->repro_system_count == 0))
        text_append(&out, cause->repro_command);
    else if (at != NULL && repro_system != NULL)
        text_appendf(&out, "%.*s%s%s", (int)(at - cause->repro_command), cause->repro_command,
                     repro_system, at + strlen(field));
    return command;
}
