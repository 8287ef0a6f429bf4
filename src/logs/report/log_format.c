/* The sentence for a line comes from its meaning, and that for a problem from the rules. */
#include "logs/report/log_format.h"

#include <strings.h>

#include "core/base/calendar.h"
#include "core/base/macros.h"
#include "logs/analysis/name.h"

static struct text text_of(struct log_phrase *phrase) {
    return text_in(phrase->data, sizeof phrase->data);
}

static size_t shared_folder_bytes(const struct facts *facts) {
    const char *first = facts->logs[0].path;
    size_t bytes = strlen(first);
    for (size_t i = 0; i < facts->log_count; i++) {
        while (bytes > 0 &&
               (first[bytes - 1] != '/' || strncmp(first, facts->logs[i].path, bytes) != 0))
            bytes--;
    }

    return bytes;
}

static bool ends_with(const char *name, const char *ending) {
    const size_t bytes = strlen(name), ending_bytes = strlen(ending);
    return bytes > ending_bytes && text_equal(name + bytes - ending_bytes, ending);
}

static const char *shared_ending(const struct analysis *analysis) {
    const char *ending = NULL;
    for (uint8_t node = 0; node < analysis->node_count; node++) {
        const char *name = analysis->nodes[node].name, *dot = strchr(name, '.');
        if (dot == NULL || name_kind_of(name) != NAME_HOST)
            continue;

        if (ending == NULL)
            ending = dot;
        while (*ending != '\0' && !(is_letter(ending[1]) && ends_with(name, ending)))
            ending = strchrnul(ending + 1, '.');
    }

    return ending != NULL ? ending : "";
}

struct wording wording_of(const struct analysis *analysis) {
    struct wording self = {
        .analysis = analysis,
        .log = analysis->entries.data->log,
        .covered = { TIME_NEVER, TIME_PAST },
        .folder_bytes = shared_folder_bytes(analysis->facts),
        .ending = shared_ending(analysis),
    };

    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (!entry->fact->has_time)
            continue;

        if (entry->clock == analysis->common_clock || !self.log->has_time)
            self.log = entry->log;
        self.covered.from_us = time_min(self.covered.from_us, entry->at_us);
        self.covered.to_us = time_max(self.covered.to_us, entry->at_us);
    }

    return self;
}

/* ---- times ----------------------------------------------------------------------------------- */

int64_t wording_local_us(const struct wording *self, int64_t at_us) {
    return at_us + (self->log->zoned ? self->log->zone_s * US_PER_S : 0);
}

static struct short_text time_text(const struct wording *self, int64_t common_us, int digits) {
    struct short_text time;
    struct text out = text_in(time.data, sizeof time.data);
    const int64_t at_us = wording_local_us(self, common_us);
    const int64_t until_us = calendar_time_of_day(wording_local_us(self, self->covered.from_us)) +
                             time_max(self->covered.to_us, common_us) - self->covered.from_us;
    if (until_us >= US_PER_DAY && !self->log->lacks_days) {
        calendar_add_date(&out, at_us,
                          until_us >= 365 * US_PER_DAY ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_add_char(&out, ' ');
    }

    calendar_add_time(&out, at_us, digits);
    return time;
}

struct short_text wording_time(const struct wording *self, const struct log_entry *entry) {
    if (!entry->fact->has_time)
        return short_format("?");
    return time_text(self, entry->at_us, entry_grain_us(entry) < US_PER_S / 2 ? 3 : 0);
}

struct short_text wording_second(const struct wording *self, int64_t at_us) {
    return time_text(self, at_us, 0);
}

enum { SECONDS_MAX = 100 }; /* a longer time is given in minutes */

static long long rounded(int64_t us, int64_t unit_us) {
    return (us + unit_us / 2) / unit_us;
}

struct short_text wording_length(int64_t length_us) {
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

struct short_text wording_interval(struct interval interval) {
    const long long s = rounded(interval.length_us, US_PER_S);
    if (interval.error_us < US_PER_S / 2 || s >= SECONDS_MAX)
        return wording_length(interval.length_us);
    return s == 0 ? short_format("a second or less") : short_format("about %lld s", s);
}

/* ---- names and places ------------------------------------------------------------------------ */

const char *wording_path(const struct wording *self, const char *path) {
    return strncmp(path, self->log->path, self->folder_bytes) == 0 ? path + self->folder_bytes
                                                                   : path;
}

struct log_phrase wording_place(const struct wording *self, const struct log_entry *entry) {
    struct log_phrase place;
    text_format(place.data, sizeof place.data, "%s:%llu", wording_path(self, entry->log->path),
                (unsigned long long)entry->fact->line.number);
    return place;
}

struct log_phrase wording_quote(const char *text) {
    struct log_phrase quote;
    text_copy(quote.data, sizeof quote.data, text);
    for (char *tab = quote.data; (tab = strchr(tab, '\t')) != NULL;)
        *tab = ' ';
    return quote;
}

static struct log_phrase short_name(const struct wording *self, const char *name) {
    struct log_phrase shortened, visible;
    struct text out = text_of(&shortened);
    text_add(&out, name[0] == '\0' ? "another node" : *skip_digits(name) == '\0' ? "node " : "");
    text_add_n(&out, name,
               strlen(name) - (ends_with(name, self->ending) ? strlen(self->ending) : 0));
    text_format(visible.data, sizeof visible.data, "%s", shortened.data);
    return visible;
}

struct log_phrase wording_node(const struct wording *self, uint8_t node) {
    return short_name(self, self->analysis->nodes[node].name);
}

/* "B", or "the Sentinel B". */
static struct log_phrase writer_of(const struct wording *self, const struct log_entry *entry) {
    const struct log_phrase name = short_name(self, entry->writer);
    const char *kind = self->analysis->system->sentinel;
    if (!entry_by_sentinel(entry))
        return name;

    struct log_phrase phrase;
    struct text out = text_of(&phrase);
    text_addf(&out, "the %s", kind);
    if (strcasecmp(entry->writer, kind) != 0)
        text_addf(&out, " %s", name.data);
    return phrase;
}

const char *wording_peer(const struct wording *self, const struct log_entry *entry) {
    return entry->who != NOBODY ? self->analysis->nodes[entry->who].name : entry->fact->names.who;
}

/* ---- lines ----------------------------------------------------------------------------------- */

/* What a line says of its writer, the most telling meaning first. */
static const struct deed {
    uint32_t means;
    const char *alone;    /* if it names no other node */
    const char *naming;   /* before the name of that node; or NULL */
    const char *together; /* where nodes lead together, before the name of their group; or NULL */
} deeds[] = {
    { MEANS(STOP), "began to shut down", NULL, NULL },
    { MEANS(CRASHED), "logged a crash", NULL, NULL },
    { MEANS(LEADER), "became the leader", NULL, "joined" },
    { MEANS(RIVAL), "heard another node claim the lead", "heard a claim to lead from", NULL },
    { MEANS(LEADS), "was the leader", NULL, "was in" },
    { MEANS(STEPS_DOWN), "had to step down", NULL, "left" },
    { MEANS(RESIGNS), "stepped down", NULL, "left" },
    { MEANS(START), "logged that a process started", NULL, NULL },
    { MEANS(CANDIDATE), "began an election", NULL, NULL },
    { MEANS(FOLLOWS), "followed a leader", "followed", NULL },
    { MEANS(NAMES), "had a leader", "said that the leader was", NULL },
    { MEANS(LOST), "lost its leader", "lost its leader", NULL },
    { MEANS(PRE_VOTE), "prepared an election", NULL, NULL },
    { MEANS(LEADERLESS), "had no leader", NULL, "was not in" },
    { MEANS(FOLLOWER), "was not the leader", NULL, "was not in" },
};

struct log_phrase wording_deed(const struct wording *self, const struct log_entry *entry) {
    const struct log_system *system = self->analysis->system;
    const bool is_own_name = entry->who == entry->node && !entry_by_sentinel(entry);
    const char *other = is_own_name ? "" : wording_peer(self, entry);
    struct log_phrase phrase;
    struct text out = text_of(&phrase);

    const uint32_t means = entry->means | (entry->ends_lead ? MEANS(RESIGNS) : 0);
    const struct deed *deed = deeds;
    while (deed < deeds + COUNT_OF(deeds) && (means & deed->means) == 0)
        deed++;
    if (deed == deeds + COUNT_OF(deeds))
        return phrase;

    if (system->leading == LEADS_TOGETHER && deed->together != NULL)
        text_addf(&out, "%s %s", deed->together, system->together_in);
    else if (other[0] != '\0' && deed->naming != NULL)
        text_addf(&out, "%s %s", deed->naming, short_name(self, other).data);
    else
        text_add(&out, deed->alone);

    if (entry->term != FACT_NO_TERM)
        text_addf(&out, " in %s %u", system->term, (unsigned)entry->term);
    if (entry->fact->rule->words[0] != '\0' && !entry_means(entry, MEANS(PRODUCT)))
        text_addf(&out, "%s %s", deed->means == MEANS(START) ? "" : ":", entry->fact->rule->words);
    return phrase;
}

static void add_field(const struct fact *fact, const char *field, struct text *out) {
    if (text_starts(field, "{long}"))
        text_add(out, wording_length(time_max(fact->long_us, 0)).data);
    else if (text_starts(field, "{count}"))
        text_add_int(out, fact->count);
    else if (text_starts(field, "{term}"))
        text_add_int(out, fact->term);
    else if (text_starts(field, "{group}"))
        text_addf(out, "%s", fact->names.group);
    else
        text_addf(out, "%s", text_starts(field, "{as}") ? fact->names.as : fact->names.key);
}

static struct log_phrase problem_text(const struct fact *fact, const char *writer,
                                      const char *who) {
    struct log_phrase phrase;
    struct text out = text_of(&phrase);

    /* The parser has made sure that each brace begins a known field. */
    const char *rest = fact->rule->says;
    for (const char *field; (field = strchr(rest, '{')) != NULL; rest = strchr(field, '}') + 1) {
        text_add_n(&out, rest, (size_t)(field - rest));
        if (text_starts(field, "{me}"))
            text_addf(&out, "%s", writer);
        else if (text_starts(field, "{who}"))
            text_addf(&out, "%s", who[0] != '\0' ? who : "another node");
        else
            add_field(fact, field, &out);
    }

    text_add(&out, rest);
    return phrase;
}

struct log_phrase wording_entry(const struct wording *self, const struct log_entry *entry) {
    const struct log_phrase writer = short_name(self, entry->writer);
    const char *other = wording_peer(self, entry);

    /* The rules put their own noun before a number. */
    if (entry->fact->rule->cause != NULL)
        return problem_text(entry->fact, writer.data,
                            *skip_digits(other) == '\0' ? other : short_name(self, other).data);

    const struct log_phrase deed = wording_deed(self, entry);
    struct log_phrase phrase;
    struct text out = text_of(&phrase);
    text_addf(&out, "%s %s", writer_of(self, entry).data, deed.data);
    return phrase;
}

struct log_phrase wording_play(const struct wording *self, const struct log_cause *cause) {
    static const char field[] = "{system}";
    const struct log_system *system = self->analysis->system;
    const char *at = strstr(cause->play, field), *runner = NULL;
    for (int i = system->runner_count; i-- > 0;) {
        if (text_starts(self->analysis->title, system->runners[i].product))
            runner = system->runners[i].system;
    }

    struct log_phrase play;
    struct text out = text_of(&play);
    if (at == NULL && (runner != NULL || system->runner_count == 0))
        text_add(&out, cause->play);
    else if (at != NULL && runner != NULL)
        text_addf(&out, "%.*s%s%s", (int)(at - cause->play), cause->play, runner,
                  at + strlen(field));
    return play;
}
