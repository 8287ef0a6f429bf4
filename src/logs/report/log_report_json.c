/* Times are those of the common clock, and names are whole. */
#include "logs/report/log_report_json.h"

#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/analysis/clocks.h"
#include "logs/report/log_format.h"
#include "runtime/io/writer.h"

struct json_account {
    struct writer *out;
    const struct analysis *analysis;
    struct wording words;
};

/* TIME_NEVER is null. */
static void put_time(struct writer *out, const char *key, int64_t at_us) {
    if (at_us == TIME_NEVER) {
        writer_literal(out, key, "null");
        return;
    }

    struct text text = text_local(40);
    calendar_add_date(&text, at_us, DATE_WITH_YEAR);
    text_add(&text, "T");
    calendar_add_time(&text, at_us, 3);
    text_add(&text, "Z");
    writer_put(out, key, text.data);
}

/* TIME_NEVER is null. */
static void put_seconds(struct writer *out, const char *key, int64_t us) {
    const struct short_text size = short_decimal(llabs(us), US_PER_S);
    writer_literal(out, key,
                   us == TIME_NEVER ? "null" : text_temp("%s%s", us < 0 ? "-" : "", size.data));
}

static void put_node(const struct json_account *self, const char *key, uint8_t node) {
    writer_string(self->out, key, self->analysis->nodes[node].name);
}

static void put_quote(struct writer *out, const char *key, const struct log *log,
                      const struct quote *line) {
    writer_begin(out, key, '{');
    writer_put(out, "file", log->path);
    writer_put(out, "line", line->number);
    writer_put(out, "text", line->text);
    writer_end(out);
}

static void put_line(struct writer *out, const char *key, const struct log_entry *entry) {
    put_quote(out, key, entry->log, &entry->fact->line);
}

static int64_t time_of(const struct log_entry *entry) {
    return entry->fact->has_time ? entry->at_us : TIME_NEVER;
}

static void put_period(struct writer *out, const struct log_entry *first,
                       const struct log_entry *last) {
    const bool is_rounding =
        first->fact->has_time && last->at_us + entry_grain_us(last) >= first->at_us;
    put_time(out, "from", time_of(first));
    put_time(out, "until", is_rounding ? time_max(time_of(first), time_of(last)) : time_of(last));
    put_line(out, "first_line", first);
    put_line(out, "last_line", last);
}

/* Puts what one line says. */
static void put_statement(const struct json_account *self, const struct log_entry *entry) {
    const struct log_phrase says = wording_entry(&self->words, entry);
    if (entry->fact->rule->cause != NULL)
        writer_put(self->out, "name", entry->fact->rule->cause->name);
    writer_put(self->out, "node", entry->writer);
    writer_put(self->out, "peer", wording_peer(&self->words, entry));
    writer_string(self->out, "says", says.data);
    put_time(self->out, "at", time_of(entry));
    put_line(self->out, "line", entry);
}

static void begin_row(struct writer *out) {
    writer_new_line(out);
    writer_begin(out, NULL, '{');
}

static void put_leads(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "leaders", '[');
    LIST_EACH (const struct lead, lead, &self->analysis->leads) {
        begin_row(out);
        put_node(self, "node", lead->node);
        if (lead->term != FACT_NO_TERM)
            writer_put(out, "term", lead->term);
        put_period(out, lead->first, lead->last);
        writer_bool(out, "ended", lead->is_ended);
        if (lead_is_open(lead))
            put_time(out, "log_ends", self->analysis->nodes[lead->node].covered.to_us);
        writer_end(out);
    }

    writer_end(out);
}

static void put_overlaps(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "overlaps", '[');
    LIST_EACH (const struct overlap, overlap, &self->analysis->overlaps) {
        const struct interval *interval = &overlap->interval;
        begin_row(out);
        put_node(self, "node", overlap->later->node);
        put_node(self, "other", overlap->earlier->node);
        put_period(out, overlap->first, overlap->last);
        put_seconds(out, "length_s", interval->is_known ? interval->length_us : TIME_NEVER);
        writer_put(out, "assumes_clocks_agree", overlap->assumes_clocks);
        writer_end(out);
    }

    writer_end(out);
}

static void put_timeline(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "timeline", '[');
    LIST_EACH (const struct change, change, &self->analysis->changes) {
        begin_row(out);
        put_statement(self, change->first);
        writer_put(out, "times", change->count);
        put_time(out, "until", time_of(change->last));
        put_line(out, "last_line", change->last);
        writer_end(out);
    }

    writer_end(out);
}

static void put_problems(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "problems", '[');
    LIST_EACH (const struct problem, problem, &self->analysis->problems) {
        const struct log_phrase play = wording_play(&self->words, problem_cause(problem));
        begin_row(out);
        put_statement(self, problem->worst);
        writer_put(out, "times", problem->count);
        put_period(out, problem->first, problem->last);
        writer_string(out, "advice", problem_cause(problem)->advice);
        writer_string(out, "play", play.data[0] != '\0' ? play.data : NULL);
        writer_end(out);
    }

    writer_end(out);
}

static void put_unordered(const struct json_account *self) {
    writer_begin(self->out, "unknown_order", '[');
    for (uint8_t b = 0; b < self->analysis->node_count; b++) {
        for (uint8_t a = 0; a < b; a++) {
            if (!clocks_order_is_unknown(self->analysis, a, b))
                continue;

            writer_begin(self->out, NULL, '[');
            put_node(self, NULL, a);
            put_node(self, NULL, b);
            writer_end(self->out);
        }
    }

    writer_end(self->out);
}

static void put_clocks(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "clocks", '[');
    for (uint8_t i = 0; i < self->analysis->clock_count; i++) {
        const struct log_clock *clock = &self->analysis->clocks[i];
        if (clock->ahead_us == 0 && !clock->varies)
            continue;

        begin_row(out);
        put_node(self, "node", clock->node);
        put_seconds(out, "ahead_s", clock->ahead_us);
        put_seconds(out, "within_s", clock->within_us);
        writer_put(out, "varies", clock->varies);
        put_line(out, "first_line", &clock->evidence.sent);
        put_line(out, "last_line", &clock->evidence.received);
        writer_end(out);
    }

    writer_end(out);
}

static void put_steps(struct writer *out, const struct facts *facts) {
    writer_begin(out, "backward_stamps", '[');
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        if (log->steps_back == 0)
            continue;

        begin_row(out);
        writer_put(out, "times", log->steps_back);
        put_seconds(out, "back_s", log_step_us(&log->largest_step));
        put_quote(out, "first_line", log, &log->largest_step.before);
        put_quote(out, "last_line", log, &log->largest_step.after);
        writer_end(out);
    }

    writer_end(out);
}

static void put_source(const struct json_account *self) {
    const struct analysis *analysis = self->analysis;
    struct writer *out = self->out;
    writer_string(out, "system", analysis->system->name);
    writer_put(out, "title", analysis->title);
    writer_put(out, "group", analysis->group);
    writer_begin(out, "other_groups", '[');
    for (size_t i = 0; i < analysis->other_groups.count; i++)
        writer_put(out, NULL, analysis->other_groups.data[i]);
    writer_end(out);

    writer_begin(out, "nodes", '[');
    for (uint8_t node = 0; node < analysis->node_count; node++)
        put_node(self, NULL, node);
    writer_end(out);

    writer_begin(out, "mixed_logs", '[');
    for (uint8_t node = 0; node < analysis->node_count; node++) {
        if (analysis->nodes[node].is_mixed)
            put_node(self, NULL, node);
    }
    writer_end(out);

    writer_put(out, "zone_known", self->words.log->zoned);
    writer_put(out, "year_known", self->words.log->dated);
    writer_begin(out, "lines", '{');
    writer_put(out, "read", analysis->facts->lines);
    writer_put(out, "without_time", analysis->facts->unstamped);
    writer_put(out, "damaged", analysis->facts->damaged);
    writer_end(out);
    writer_put(out, "damaged_archives", analysis->facts->broken_count);
    writer_put(out, "skipped_files", analysis->facts->skipped_count);
}

void account_json_write(FILE *file, const struct analysis *analysis) {
    struct writer out = { .out = file };
    const struct json_account self = { &out, analysis, wording_of(analysis) };
    writer_begin(&out, NULL, '{');
    put_source(&self);
    put_leads(&self);
    put_overlaps(&self);
    put_timeline(&self);
    put_problems(&self);
    put_unordered(&self);
    put_clocks(&self);
    put_steps(&out, analysis->facts);
    writer_end(&out);
}
