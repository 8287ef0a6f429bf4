/* Writes the caveats of the log report, one list item each. */
#include "logs/report/caveats.h"

#include <stdarg.h>
#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/analysis/clocks.h"

enum { NAMES_SHOWN = 5, GROUPS_SHOWN = 2 };

struct caveats {
    struct document *out;
    const struct log_formatter *formatter;
    const struct analysis *analysis;
    size_t count, limit;
};

__attribute__((format(printf, 2, 3))) static void add_caveat(struct caveats *self,
                                                             const char *format, ...) {
    if (self->count++ >= self->limit)
        return;

    struct text text = text_local(4096);
    va_list arguments;
    va_start(arguments, format);
    text_vappendf(&text, format, arguments);
    va_end(arguments);
    document_add_text(self->out, BLOCK_ITEM, TONE_PLAIN, text.data);
}

struct log_phrase caveats_describe_source(const struct log_formatter *formatter) {
    const struct analysis *analysis = formatter->analysis;
    const struct log *log = formatter->log;
    struct log_phrase source;
    struct text out = text_init(source.data, sizeof source.data);

    const uint8_t count = analysis->node_count;
    text_appendf(&out, "%s", analysis->title);
    if (analysis->group[0] != '\0')
        text_appendf(&out, ", %s%s", analysis->system->has_shards ? "the shard of " : "",
                     analysis->group);
    if (count > 0)
        text_appendf(&out, ": the log%s of ", plural(count));
    if (count > NAMES_SHOWN)
        text_appendf(&out, "%d nodes", count);
    for (uint8_t node = 0; count <= NAMES_SHOWN && node < count; node++) {
        text_append_separator(&out, node, count, " and ");
        text_append(&out, log_format_node(formatter, node).data);
    }

    if (!log->has_time) {
        text_append(&out, ", no usable timestamps");
        return source;
    }

    text_append(&out, log->is_time_only ? ", no date" : ", ");
    if (!log->is_time_only)
        calendar_append_date(&out, log_format_local_us(formatter, formatter->time_range.from_us),
                             log->has_year ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
    text_append(&out,
                log->has_zone || log->unknown_zone != NULL ? ", times in " : ", no time zone");
    if (log->has_zone)
        calendar_append_zone(&out, log->utc_offset_s);
    else if (log->unknown_zone != NULL)
        text_append(&out, log->unknown_zone);
    return source;
}

static void add_log_caveats(struct caveats *self, const struct log *log) {
    const struct time_jump *jump = &log->largest_jump;
    const char *path = log_format_path(self->formatter, log->path);
    if (log->follows_gap)
        add_caveat(self, "The rotated log file before %s is missing.", path);
    if (log->backward_jumps > 0)
        add_caveat(self, "The timestamps jump backwards by %s from %s:%llu to line %llu%s.",
                   log_format_duration(time_jump_us(jump)).data, path,
                   (unsigned long long)jump->before.line_no,
                   (unsigned long long)jump->after.line_no,
                   log->backward_jumps > 1
                       ? text_temp(", the largest of %u such jumps", (unsigned)log->backward_jumps)
                       : "");
}

static void add_clock_caveats(struct caveats *self, const struct log_clock *clock) {
    if (clock->offset_us == 0 && !clock->is_inconsistent)
        return;

    const struct log_formatter *formatter = self->formatter;
    const struct log_phrase node = log_format_node(formatter, clock->node);
    const struct log_phrase sent = log_format_location(formatter, &clock->evidence.sent);
    const struct log_phrase received = log_format_location(formatter, &clock->evidence.received);
    if (clock->offset_us != 0)
        add_caveat(self, "Timestamps of %s were shifted %s by %s, because %s must come before %s.",
                   node.data, clock->offset_us > 0 ? "back" : "forward",
                   log_format_duration(llabs(clock->offset_us)).data, sent.data, received.data);
    if (clock->is_inconsistent)
        add_caveat(self,
                   "No single clock offset for %s is consistent with all messages, such as the one "
                   "from %s to %s. Its lines may be out of order with those of other nodes.",
                   node.data, sent.data, received.data);
}

struct node_pairs {
    int count;
    struct log_phrase first, second; /* the names in the first such pair */
};

static struct node_pairs find_pairs(const struct log_formatter *formatter,
                                    bool (*predicate)(const struct analysis *, uint8_t, uint8_t)) {
    struct node_pairs pairs = {};
    for (uint8_t b = 0; b < formatter->analysis->node_count; b++) {
        for (uint8_t a = 0; a < b; a++) {
            if (predicate(formatter->analysis, a, b) && pairs.count++ == 0) {
                pairs.first = log_format_node(formatter, a);
                pairs.second = log_format_node(formatter, b);
            }
        }
    }

    return pairs;
}

static struct log_phrase more_pairs(const struct node_pairs *pairs) {
    const int more = pairs->count - 1;
    struct log_phrase sentence = { "" };
    if (more > 0)
        text_format(sentence.data, sizeof sentence.data, " The same applies to %d more pair%s.",
                    more, plural(more));
    return sentence;
}

static bool share_name(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return analysis->nodes[a].shares_name_with[b];
}

static bool has_unknown_offset(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return !clocks_offset_is_bounded(analysis, a, b) && !clocks_order_is_unknown(analysis, a, b);
}

/* Returns the first log that has entries and satisfies `predicate`, or NULL. */
static const struct log *find_log(const struct analysis *analysis,
                                  bool (*predicate)(const struct log *)) {
    LIST_EACH (const struct log_entry, entry, &analysis->entries) {
        if (predicate(entry->log))
            return entry->log;
    }

    return NULL;
}

static bool has_zone(const struct log *log) {
    return log->has_time && log->has_zone;
}

static bool lacks_zone(const struct log *log) {
    return log->has_time && !log->has_zone && log->unknown_zone == NULL;
}

static bool has_assumed_date_order(const struct log *log) {
    return log->is_date_order_assumed;
}

static bool has_label(const struct log *log) {
    return *log->label != '\0';
}

void caveats_describe_times(const struct log_formatter *formatter, caveat_sink *add,
                            void *context) {
    const struct analysis *analysis = formatter->analysis;
    const struct log *logs = analysis->facts->logs, *end = logs + analysis->facts->log_count;
    for (const struct log *log = logs; log < end; log++) {
        const char *zone = log->unknown_zone;
        const struct log *first = logs;
        while (zone != NULL && first->unknown_zone != zone)
            first++;
        if (zone != NULL && first == log)
            add(context,
                text_temp("The time zone %s in %s is ambiguous or unknown, so its times are "
                          "taken as written. Give its offset from UTC with --zone %s=+HH:MM or "
                          "-HH:MM.",
                          zone, text_excerpt(log_format_path(formatter, log->path), 200), zone));
    }

    const struct log *log = find_log(analysis, lacks_zone);
    if (log != NULL && find_log(analysis, has_zone) != NULL)
        add(context, text_temp("Unlike other logs, %s has no time zone, so it is taken as UTC. "
                               "Give its offset from UTC with --zone +HH:MM or -HH:MM.",
                               text_excerpt(log_format_path(formatter, log->path), 200)));

    log = find_log(analysis, has_assumed_date_order);
    if (log != NULL)
        add(context, text_temp("The dates in %s are ambiguous, and are read with the month first. "
                               "Choose with --dates day-first or month-first.",
                               text_excerpt(log_format_path(formatter, log->path), 200)));
}

static void add_warning(void *document, const char *sentence) {
    document_add_text(document, BLOCK_ITEM, TONE_PLAIN, sentence);
}

void caveats_add_warnings(struct document *out, const struct log_formatter *formatter) {
    const struct analysis *analysis = formatter->analysis;
    caveats_describe_times(formatter, add_warning, out);

    for (uint8_t node = 0; node < analysis->node_count; node++) {
        if (!analysis->nodes[node].has_time && !analysis->nodes[node].is_mixed)
            document_add(
                out, BLOCK_ITEM,
                "The log of %s has no usable timestamp, so it is not used to find leaders.",
                log_format_node(formatter, node).data);
    }

    struct text mixed = text_local(1024);
    for (uint8_t node = 0; node < analysis->node_count; node++) {
        if (analysis->nodes[node].is_mixed)
            text_appendf(&mixed, "%s%s", mixed.length > 0 ? ", " : "",
                         log_format_node(formatter, node).data);
    }

    if (mixed.length > 0)
        document_add(
            out, BLOCK_ITEM,
            "Lines of several nodes are mixed in %s, and no prefix was recognised that "
            "names the node. They are not used to find leaders. Use a separate file for each node.",
            mixed.data);

    const struct node_pairs pairs = find_pairs(formatter, clocks_order_is_unknown);
    if (pairs.count > 0)
        document_add(out, BLOCK_ITEM,
                     "The logs of %s and %s do not overlap in time, and their clock offset is "
                     "unknown, so their order is unknown.%s Lines are listed by their timestamps.",
                     pairs.first.data, pairs.second.data, more_pairs(&pairs).data);
}

static void add_node_caveats(struct caveats *self) {
    const struct analysis *analysis = self->analysis;
    if (analysis->node_count == 1 && !analysis->nodes->is_mixed)
        add_caveat(self, "All lines are assumed to be from one node.");

    const struct log *log = find_log(analysis, has_label);
    if (log != NULL)
        add_caveat(self, "The label before each line, such as %s in %s, is taken to name its node.",
                   log->label, log_format_path(self->formatter, log->path));

    struct node_pairs pairs = find_pairs(self->formatter, share_name);
    if (pairs.count > 0)
        add_caveat(self, "%s and %s report the same name, and may be the same node.%s",
                   pairs.first.data, pairs.second.data, more_pairs(&pairs).data);

    pairs = find_pairs(self->formatter, has_unknown_offset);
    if (pairs.count > 0)
        add_caveat(self, "The clock offset between %s and %s is unknown.%s", pairs.first.data,
                   pairs.second.data, more_pairs(&pairs).data);
}

static void add_selection_caveats(struct caveats *self) {
    const struct analysis *analysis = self->analysis;
    const size_t count = analysis->other_groups.count;
    struct text names = text_local(1024);
    for (size_t i = 0; i < count && (i < GROUPS_SHOWN || self->limit == SIZE_MAX); i++)
        text_appendf(&names, "%s%s", i > 0 ? "; " : "", analysis->other_groups.data[i]);

    if (count > 0)
        add_caveat(self, "--group selects %zu other election%s%s %s.", count, plural(count),
                   count > GROUPS_SHOWN ? ", such as" : ":", names.data);
    if (analysis->other_system != NULL)
        add_caveat(self, "--system %s selects another system in these logs.",
                   analysis->other_system->name);
}

size_t caveats_add(struct document *out, const struct log_formatter *formatter, size_t limit) {
    const struct analysis *analysis = formatter->analysis;
    const struct facts *facts = analysis->facts;
    struct caveats self = { out, formatter, analysis, .limit = limit };
    add_node_caveats(&self);
    add_selection_caveats(&self);
    for (uint8_t clock = 0; clock < analysis->clock_count; clock++)
        add_clock_caveats(&self, &analysis->clocks[clock]);
    for (size_t i = 0; i < facts->log_count; i++)
        add_log_caveats(&self, &facts->logs[i]);

    if (facts->not_utf8_path != NULL)
        add_caveat(&self, "%s:%llu is not UTF-8. A rule may miss such a line.",
                   log_format_path(formatter, facts->not_utf8_path),
                   (unsigned long long)facts->not_utf8_line_no);
    if (facts->skipped_count > 0)
        add_caveat(&self, "%s %s, and was skipped%s.",
                   log_format_path(formatter, facts->skipped_paths[0]), facts->skip_reason,
                   facts->skipped_count > 1
                       ? text_temp(" along with %zu more", facts->skipped_count - 1)
                       : "");
    return self.count;
}
