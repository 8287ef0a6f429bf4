/* Times are those of the common clock, and names are whole. */
#include "logs/report/account_json.h"

#include <stdlib.h>

#include "core/base/calendar.h"
#include "core/base/text.h"
#include "logs/report/statements.h"
#include "logs/report/wording.h"
#include "runtime/io/writer.h"

struct json_account {
    struct writer *out;
    const struct analysis *analysis;
    struct wording words;
};

static void put_time(struct writer *out, const char *key, int64_t at_us) {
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
    writer_string(self->out, key, node != NOBODY ? self->analysis->nodes[node].name : NULL);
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

static void put_period(struct writer *out, const struct log_entry *first,
                       const struct log_entry *last) {
    const bool is_rounding = last->at_us + entry_grain_us(last) >= first->at_us;
    put_time(out, "from", first->at_us);
    put_time(out, "until", is_rounding ? time_max(first->at_us, last->at_us) : last->at_us);
    put_line(out, "first_line", first);
    put_line(out, "last_line", last);
}

/* Puts what one line says. */
static void put_statement(const struct json_account *self, const struct log_entry *entry) {
    const struct log_phrase says = wording_entry(&self->words, entry);
    if (entry->fact->rule->cause != NULL)
        writer_put(self->out, "name", entry->fact->rule->cause->name);
    writer_put(self->out, "node", analysis_writer(self->analysis, entry));
    writer_string(self->out, "says", says.data);
    put_time(self->out, "at", entry->at_us);
    put_line(self->out, "line", entry);
}

static void put_optional(const struct json_account *self, const char *key,
                         const struct log_entry *entry) {
    if (entry == NULL)
        return;

    writer_begin(self->out, key, '{');
    put_statement(self, entry);
    writer_end(self->out);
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
        put_period(out, lead->first, lead_until(lead));
        put_node(self, "first_by", lead->first->node);
        put_node(self, "last_by", lead_until(lead)->node);
        writer_bool(out, "hearsay", lead->own_first == NULL);
        writer_bool(out, "ended", lead->end != NULL);
        if (lead->sequel != NULL && entry_means(lead->sequel, MEANS(START)))
            put_optional(self, "next_start", lead->sequel);
        writer_end(out);
    }

    writer_end(out);
}

static void put_incidents(const struct json_account *self, enum incident_kind kind) {
    static const struct {
        const char *list, *node, *other;
    } keys[INCIDENT_KIND_COUNT] = {
        [INCIDENT_OPEN] = { "open", "node", "old_leader" },
        [INCIDENT_TWO_LEADERS] = { "two_leaders", "node", "other" },
        [INCIDENT_FAILOVER] = { "failovers", "new_leader", "old_leader" },
        [INCIDENT_ELECTION] = { "elections", "new_leader", "old_leader" },
        [INCIDENT_NO_LEADER] = { "without_leader", "node", "old_leader" },
    };
    struct writer *out = self->out;
    writer_begin(out, keys[kind].list, '[');
    LIST_EACH (const struct incident, incident, &self->analysis->incidents) {
        const struct interval *interval = &incident->interval;
        if (incident->kind != kind)
            continue;

        begin_row(out);
        put_node(self, keys[kind].node, incident->node);
        put_node(self, keys[kind].other, incident->other);
        put_period(out, incident->first, incident->last);
        put_seconds(out, "length_s", interval->is_known ? interval->length_us : TIME_NEVER);
        writer_put(out, "assumes_clocks_agree", interval->assumes_clocks);
        put_optional(self, "other_claim", incident->claim);
        put_optional(self, "cause", incident->cause);
        put_optional(self, "came_before", incident->before);
        put_optional(self, "meanwhile", incident->meanwhile);
        writer_end(out);
    }

    writer_end(out);
}

static void put_troubles(const struct json_account *self) {
    struct writer *out = self->out;
    writer_begin(out, "troubles", '[');
    LIST_EACH (const struct trouble, trouble, &self->analysis->troubles) {
        const struct log_cause *cause = trouble->worst->fact->rule->cause;
        const struct log_phrase play = wording_play(&self->words, cause);
        const bool advises = !trouble->worst->in_shutdown;
        begin_row(out);
        put_statement(self, trouble->worst);
        writer_put(out, "times", trouble->count);
        put_period(out, trouble->first, trouble->last);
        writer_string(out, "advice", advises ? cause->advice : NULL);
        writer_string(out, "play", advises && play.data[0] != '\0' ? play.data : NULL);
        writer_end(out);
    }

    writer_end(out);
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

static void put_timeline(const struct json_account *self) {
    writer_begin(self->out, "timeline", '[');
    LIST_EACH (const struct log_entry, entry, &self->analysis->entries) {
        if (!statements_in_timeline(&self->words, entry))
            continue;

        begin_row(self->out);
        put_statement(self, entry);
        writer_put(self->out, "times", entry->fact->times);
        writer_end(self->out);
    }

    writer_end(self->out);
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
    for (uint8_t node = 0; node < analysis->node_count && analysis->nodes[node].has_log; node++)
        put_node(self, NULL, node);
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

void account_json_write(FILE *file, const struct analysis *analysis, enum account_extent extent) {
    struct writer out = { .out = file };
    const struct json_account self = { &out, analysis, wording_of(analysis) };
    writer_begin(&out, NULL, '{');
    put_source(&self);
    put_leads(&self);
    for (enum incident_kind kind = 0; kind < INCIDENT_KIND_COUNT; kind++)
        put_incidents(&self, kind);

    put_troubles(&self);
    put_clocks(&self);
    put_steps(&out, analysis->facts);
    if (extent == ACCOUNT_ALL)
        put_timeline(&self);
    writer_end(&out);
}
