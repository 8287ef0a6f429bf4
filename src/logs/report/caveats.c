/* Each remark is one item. */
#include "logs/report/caveats.h"

#include <stdarg.h>
#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/analysis/clocks.h"

enum { NAMES_SHOWN = 5, GROUPS_SHOWN = 2 };

struct remarks {
    struct document *out;
    const struct wording *words;
    const struct analysis *analysis;
    size_t count, limit;
};

__attribute__((format(printf, 2, 3))) static void remark(struct remarks *self, const char *format,
                                                         ...) {
    if (self->count++ >= self->limit)
        return;

    struct text text = text_local(4096);
    va_list arguments;
    va_start(arguments, format);
    text_vaddf(&text, format, arguments);
    va_end(arguments);
    document_add_text(self->out, BLOCK_ITEM, TONE_PLAIN, text.data);
}

struct log_phrase remarks_source(const struct wording *words) {
    const struct analysis *analysis = words->analysis;
    const struct log *log = words->log;
    struct log_phrase source;
    struct text out = text_in(source.data, sizeof source.data);

    const uint8_t count = analysis->node_count;
    text_addf(&out, "%s", analysis->title);
    if (analysis->group[0] != '\0')
        text_addf(&out, ", %s%s", analysis->system->has_shards ? "the shard of " : "",
                  analysis->group);
    if (count > 0)
        text_addf(&out, ": the log%s of ", plural(count));
    if (count > NAMES_SHOWN)
        text_addf(&out, "%d nodes", count);
    for (uint8_t node = 0; count <= NAMES_SHOWN && node < count; node++) {
        text_add_separator(&out, node, count, " and ");
        text_add(&out, wording_node(words, node).data);
    }

    if (!log->has_time) {
        text_add(&out, ", no timestamps");
        return source;
    }

    text_add(&out, log->lacks_days ? ", no date" : ", ");
    if (!log->lacks_days)
        calendar_add_date(&out, wording_local_us(words, words->covered.from_us),
                          log->dated ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
    text_add(&out, log->zoned ? ", times in " : ", no time zone");
    if (log->zoned)
        calendar_add_zone(&out, log->zone_s);
    return source;
}

static void remark_on_log(struct remarks *self, const struct log *log) {
    const struct log_step *step = &log->largest_step;
    const char *path = wording_path(self->words, log->path);
    if (log->follows_hole)
        remark(self, "The rotated part before %s is missing.", path);
    if (log->steps_back > 0)
        remark(self, "The stamps run backwards by %s from %s:%llu to line %llu%s.",
               wording_length(log_step_us(step)).data, path,
               (unsigned long long)step->before.number, (unsigned long long)step->after.number,
               log->steps_back > 1
                   ? text_temp(", the most of %u such places", (unsigned)log->steps_back)
                   : "");
}

static void remark_on_clock(struct remarks *self, const struct log_clock *clock) {
    if (clock->ahead_us == 0 && !clock->varies)
        return;

    const struct wording *words = self->words;
    const struct log_phrase node = wording_node(words, clock->node);
    const struct log_phrase sent = wording_place(words, &clock->evidence.sent);
    const struct log_phrase received = wording_place(words, &clock->evidence.received);
    if (clock->ahead_us != 0)
        remark(self, "Times of %s are moved %s by %s, for %s must come before %s.", node.data,
               clock->ahead_us > 0 ? "back" : "forward",
               wording_length(llabs(clock->ahead_us)).data, sent.data, received.data);
    if (clock->varies)
        remark(self,
               "No single offset of the clock of %s fits all messages, such as that from %s to %s. "
               "Its lines may be out of order with the others.",
               node.data, sent.data, received.data);
}

/* The pairs of nodes for which something holds. */
struct pairs {
    int count;
    struct log_phrase first, second; /* the names in one of them */
};

static struct pairs find_pairs(const struct wording *words,
                               bool (*holds)(const struct analysis *, uint8_t, uint8_t)) {
    struct pairs pairs = { 0 };
    for (uint8_t b = 0; b < words->analysis->node_count; b++) {
        for (uint8_t a = 0; a < b; a++) {
            if (holds(words->analysis, a, b) && pairs.count++ == 0) {
                pairs.first = wording_node(words, a);
                pairs.second = wording_node(words, b);
            }
        }
    }

    return pairs;
}

static struct log_phrase more_pairs(const struct pairs *pairs) {
    const int more = pairs->count - 1;
    struct log_phrase sentence = { "" };
    if (more > 0)
        text_format(sentence.data, sizeof sentence.data, " The same holds for %d more pair%s.",
                    more, plural(more));
    return sentence;
}

static bool share_name(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return analysis->nodes[a].shares_name[b];
}

static bool are_not_compared(const struct analysis *analysis, uint8_t a, uint8_t b) {
    return !clocks_are_compared(analysis, a, b) && !clocks_order_is_unknown(analysis, a, b);
}

void remarks_add_warnings(struct document *out, const struct wording *words) {
    const struct analysis *analysis = words->analysis;
    struct text mixed = text_local(1024);
    for (uint8_t node = 0; node < analysis->node_count; node++) {
        if (analysis->nodes[node].is_mixed)
            text_addf(&mixed, "%s%s", mixed.length > 0 ? ", " : "", wording_node(words, node).data);
    }

    if (mixed.length > 0)
        document_add(
            out, BLOCK_ITEM,
            "Lines of several nodes are mixed in %s, with no prefix that names the writer. "
            "No lead is taken from them. Give each node a file of its own.",
            mixed.data);

    const struct pairs pairs = find_pairs(words, clocks_order_is_unknown);
    if (pairs.count > 0)
        document_add(out, BLOCK_ITEM,
                     "The logs of %s and %s do not overlap in time, and their clocks were not "
                     "compared, so their order is unknown.%s Lines are listed by their timestamps.",
                     pairs.first.data, pairs.second.data, more_pairs(&pairs).data);
}

static void remark_on_nodes(struct remarks *self) {
    const struct analysis *analysis = self->analysis;
    if (analysis->node_count == 1 && !analysis->nodes->is_mixed)
        remark(self, "All lines are taken to be from one node.");

    struct pairs pairs = find_pairs(self->words, share_name);
    if (pairs.count > 0)
        remark(self, "%s and %s state the same name, and may be one node.%s", pairs.first.data,
               pairs.second.data, more_pairs(&pairs).data);

    pairs = find_pairs(self->words, are_not_compared);
    if (pairs.count > 0)
        remark(self, "The clocks of %s and %s were not compared.%s", pairs.first.data,
               pairs.second.data, more_pairs(&pairs).data);
}

static void remark_on_choices(struct remarks *self) {
    const struct analysis *analysis = self->analysis;
    const size_t count = analysis->other_groups.count;
    struct text names = text_local(1024);
    for (size_t i = 0; i < count && (i < GROUPS_SHOWN || self->limit == SIZE_MAX); i++)
        text_addf(&names, "%s%s", i > 0 ? "; " : "", analysis->other_groups.data[i]);

    if (count > 0)
        remark(self, "--group tells %zu other election%s%s %s.", count, plural(count),
               count > GROUPS_SHOWN ? ", such as" : ":", names.data);
    if (analysis->other_system != NULL)
        remark(self, "--system %s tells another system in these logs.",
               analysis->other_system->name);
}

size_t remarks_add(struct document *out, const struct wording *words, size_t limit) {
    const struct analysis *analysis = words->analysis;
    const struct facts *facts = analysis->facts;
    struct remarks self = { out, words, analysis, .limit = limit };
    if (facts->broken_count > 0)
        remark(&self, "%s is damaged, and was read only to line %llu%s.",
               wording_path(words, facts->broken_path), (unsigned long long)facts->broken_line_no,
               facts->broken_count > 1 ? "; so are other archives" : "");

    remark_on_nodes(&self);
    remark_on_choices(&self);
    for (uint8_t clock = 0; clock < analysis->clock_count; clock++)
        remark_on_clock(&self, &analysis->clocks[clock]);
    for (size_t i = 0; i < facts->log_count; i++)
        remark_on_log(&self, &facts->logs[i]);

    if (facts->skipped_count > 0)
        remark(&self, "%s %s, and was left out%s.", wording_path(words, facts->skipped[0]),
               facts->skipped_because,
               facts->skipped_count > 1 ? text_temp(" with %zu more", facts->skipped_count - 1)
                                        : "");
    if (facts->damaged > 0)
        remark(&self, "Of %llu lines, %llu %s truncated or damaged.",
               (unsigned long long)facts->lines, (unsigned long long)facts->damaged,
               facts->damaged == 1 ? "is" : "are");
    return self.count;
}
