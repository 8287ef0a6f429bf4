/* Writes the log report as JSON.  Times are on the common clock, and names are not abbreviated. */
#include "logs/report/log_report_json.h"

#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/analysis/clocks.h"
#include "logs/report/caveats.h"
#include "logs/report/log_format.h"
#include "runtime/io/writer.h"

struct json_report {
    struct writer *out;
    const struct analysis *analysis;
    struct log_formatter formatter;
};

/* Writes null for TIME_NEVER. */
static void put_time(struct writer *out, const char *key, int64_t at_us) {
    if (at_us == TIME_NEVER) {
        writer_literal(out, key, "null");
        return;
    }

    struct text text = text_local(40);
    calendar_append_date(&text, at_us, DATE_WITH_YEAR);
    text_append(&text, "T");
    calendar_append_time(&text, at_us, 3);
    text_append(&text, "Z");
    writer_put(out, key, text.data);
}

/* Writes null for TIME_NEVER. */
static void put_seconds(struct writer *out, const char *key, int64_t us) {
    const struct short_text size = short_decimal(llabs(us), US_PER_S);
    writer_literal(out, key,
                   us == TIME_NEVER ? "null" : text_temp("%s%s", us < 0 ? "-" : "", size.data));
}

static void put_node(const struct json_report *self, const char *key, uint8_t node) {
    writer_string(self->out, key, self->analysis->nodes[node].name);
}

static void put_quote(struct writer *out, const char *key, const struct log *log,
                      const struct log_quote *line) {
    writer_begin(out, key, '{');
    writer_put(out, "file", log->path);
    writer_put(out, "line", line->line_no);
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
    const bool is_within_resolution =
        first->fact->has_time && last->at_us + entry_resolution_us(last) >= first->at_us;
    put_time(out, "from", time_of(first));
    put_time(out, "until",
             is_within_resolution ? time_max(time_of(first), time_of(last)) : time_of(last));
    put_line(out, "first_line", first);
    put_line(out, "last_line", last);
}

static void put_entry(const struct json_report *self, const struct log_entry *entry) {
    const struct log_phrase description = log_format_entry(&self->formatter, entry);
    if (entry->fact->rule->cause != NULL)
        writer_put(self->out, "name", entry->fact->rule->cause->name);
    writer_put(self->out, "node", entry->writer);
    writer_put(self->out, "peer", log_format_peer(&self->formatter, entry));
    writer_string(self->out, "description", description.data);
    put_time(self->out, "at", time_of(entry));
    put_line(self->out, "line", entry);
}

static void begin_row(struct writer *out) {
    writer_new_line(out);
    writer_begin(out, NULL, '{');
}

static void put_leaderships(const struct json_report *self) {
    struct writer *out = self->out;
    writer_begin(out, "leaders", '[');
    LIST_EACH (const struct leadership, leadership, &self->analysis->leaderships) {
        begin_row(out);
        put_node(self, "node", leadership->node);
        if (leadership->term != FACT_NO_TERM)
            writer_put(out, "term", leadership->term);
        put_period(out, leadership->first, leadership->last);
        writer_bool(out, "ended", leadership->is_ended);
        if (leadership_is_ongoing(leadership))
            put_time(out, "log_ends", self->analysis->nodes[leadership->node].time_range.to_us);
        writer_end(out);
    }

    writer_end(out);
}

static void put_overlaps(const struct json_report *self) {
    struct writer *out = self->out;
    writer_begin(out, "overlaps", '[');
    LIST_EACH (const struct overlap, overlap, &self->analysis->overlaps) {
        const struct interval *interval = &overlap->interval;
        begin_row(out);
        put_node(self, "node", overlap->later->node);
        put_node(self, "other", overlap->earlier->node);
        put_period(out, overlap->first, overlap->last);
        put_seconds(out, "length_s", interval->is_known ? interval->length_us : TIME_NEVER);
        writer_put(out, "assumes_clocks_agree", overlap->assumes_clocks_agree);
        writer_end(out);
    }

    writer_end(out);
}

static void put_timeline(const struct json_report *self) {
    struct writer *out = self->out;
    writer_begin(out, "timeline", '[');
    LIST_EACH (const struct role_change, change, &self->analysis->changes) {
        begin_row(out);
        put_entry(self, change->first);
        writer_put(out, "times", change->count);
        put_time(out, "until", time_of(change->last));
        put_line(out, "last_line", change->last);
        writer_end(out);
    }

    writer_end(out);
}

static void put_problems(const struct json_report *self) {
    struct writer *out = self->out;
    writer_begin(out, "problems", '[');
    LIST_EACH (const struct problem, problem, &self->analysis->problems) {
        const struct log_phrase repro_command =
            log_format_repro_command(&self->formatter, problem_cause(problem));
        begin_row(out);
        put_entry(self, problem->worst);
        writer_put(out, "times", problem->count);
        put_period(out, problem->first, problem->last);
        writer_string(out, "advice", problem_cause(problem)->advice);
        writer_string(out, "reproduce", repro_command.data[0] != '\0' ? repro_command.data : NULL);
        writer_end(out);
    }

    writer_end(out);
}

static void put_unordered(const struct json_report *self) {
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

static void put_clocks(const struct json_report *self) {
    struct writer *out = self->out;
    writer_begin(out, "clocks", '[');
    for (uint8_t i = 0; i < self->analysis->clock_count; i++) {
        const struct log_clock *clock = &self->analysis->clocks[i];
        if (clock->offset_us == 0 && !clock->is_inconsistent)
            continue;

        begin_row(out);
        put_node(self, "node", clock->node);
        put_seconds(out, "ahead_s", clock->offset_us);
        put_seconds(out, "within_s", clock->error_us);
        writer_put(out, "varies", clock->is_inconsistent);
        put_line(out, "first_line", &clock->evidence.sent);
        put_line(out, "last_line", &clock->evidence.received);
        writer_end(out);
    }

    writer_end(out);
}

static void put_time_jumps(struct writer *out, const struct facts *facts) {
    writer_begin(out, "backward_timestamps", '[');
    for (const struct log *log = facts->logs; log < facts->logs + facts->log_count; log++) {
        if (log->backward_jumps == 0)
            continue;

        begin_row(out);
        writer_put(out, "times", log->backward_jumps);
        put_seconds(out, "back_s", time_jump_us(&log->largest_jump));
        put_quote(out, "first_line", log, &log->largest_jump.before);
        put_quote(out, "last_line", log, &log->largest_jump.after);
        writer_end(out);
    }

    writer_end(out);
}

static void put_unread_files(struct writer *out, const struct facts *facts) {
    writer_begin(out, "unread", '[');
    for (size_t i = 0; i < facts->unread_count; i++) {
        const struct unread_file *file = &facts->unread[i];
        writer_begin(out, NULL, '{');
        writer_put(out, "file", file->path);
        writer_string(out, "reason", file->reason);
        writer_string(out, "recover",
                      *file->recovery_command != '\0' ? file->recovery_command : NULL);
        writer_end(out);
    }

    writer_end(out);
}

static void put_sentence(void *out, const char *sentence) {
    writer_string(out, NULL, sentence);
}

static void put_source(const struct json_report *self) {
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

    writer_begin(out, "time_warnings", '[');
    caveats_describe_times(&self->formatter, put_sentence, out);
    writer_end(out);

    bool is_zone_known = self->formatter.log->has_zone;
    LIST_EACH (const struct log_entry, entry, &analysis->entries)
        is_zone_known &= entry->log->unknown_zone == NULL;
    writer_put(out, "zone_known", is_zone_known);
    writer_put(out, "year_known", self->formatter.log->has_year);
    writer_begin(out, "lines", '{');
    writer_put(out, "read", analysis->facts->lines);
    writer_put(out, "without_time", analysis->facts->lines_without_time);
    writer_put(out, "damaged", analysis->facts->damaged_lines);
    writer_end(out);
    writer_put(out, "damaged_archives", analysis->facts->broken_count);
    writer_put(out, "skipped_files", analysis->facts->rejected_count);
}

void log_report_json_write(FILE *file, const struct analysis *analysis) {
    struct writer out = { .out = file };
    const struct json_report self = { &out, analysis, log_formatter_of(analysis) };
    writer_begin(&out, NULL, '{');
    put_unread_files(&out, analysis->facts);
    put_source(&self);
    put_leaderships(&self);
    put_overlaps(&self);
    put_timeline(&self);
    put_problems(&self);
    put_unordered(&self);
    put_clocks(&self);
    put_time_jumps(&out, analysis->facts);
    writer_end(&out);
}
