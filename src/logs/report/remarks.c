/* Each remark is one item. */
#include "logs/report/remarks.h"

#include <stdarg.h>
#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"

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

    uint8_t count = 0;
    while (count < analysis->node_count && analysis->nodes[count].has_log)
        count++;

    text_addf(&out, "%s", analysis->title);
    if (analysis->group[0] != '\0')
        text_addf(&out, ", %s%s", analysis->system->has_shards ? "the shard of " : "",
                  analysis->group);
    text_addf(&out, ": the log%s of ", plural(count));
    if (count > NAMES_SHOWN)
        text_addf(&out, "%d nodes", count);
    for (uint8_t node = 0; count <= NAMES_SHOWN && node < count; node++) {
        text_add_separator(&out, node, count, " and ");
        text_add(&out, wording_node(words, node).data);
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

static void remark_on_names(struct remarks *self) {
    const struct analysis *analysis = self->analysis;
    for (size_t i = 1; i < analysis->leads.count; i++) {
        const uint8_t a = analysis->leads.data[i - 1].node, b = analysis->leads.data[i].node;
        if (a != b && !analysis->nodes[a].differs[b]) {
            remark(self, "%s and %s may be one node.", wording_node(self->words, a).data,
                   wording_node(self->words, b).data);
            return;
        }
    }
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

    remark_on_names(&self);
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
