/* Builds the incident summary from the steps that a struct incident passes to its sink. */
#include "report/incident_summary.h"

#include <inttypes.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/describe/incident_steps.h"
#include "core/describe/incident_text.h"
#include "core/describe/compact.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"

/* Limit on the steps before the first failure; the latest are retained. */
enum { CONTEXT_MAX = 32 };

/* Drops the oldest step, except for the faults that may explain a later failure. */
static void drop_oldest(struct incident_summary *self) {
    int at = 0;
    while (at == incident_main_fault(self->steps, self->count) ||
           at == incident_last_fault(self->steps, self->count))
        at++;

    self->count--;
    self->omitted_count++;
    memmove(&self->steps[at], &self->steps[at + 1],
            (size_t)(self->count - at) * sizeof self->steps[0]);
}

static void add_step(struct incident_collector *self, const struct incident_step *step) {
    struct incident_summary *all = &self->all;
    if (self->out->count == 0 && !self->has_failed && all->count == CONTEXT_MAX)
        drop_oldest(all);
    if (all->count == INCIDENT_SUMMARY_STEPS_MAX) {
        all->omitted_count++;
        return;
    }

    /* A step dropped from a full incident arrives before that incident's earlier steps. */
    int at = all->count++;
    for (; at > 0; at--) {
        const struct incident_step *before = &all->steps[at - 1];
        if (before->t_us < step->t_us ||
            (before->t_us == step->t_us && before->first_event <= step->first_event))
            break;
        all->steps[at] = *before;
    }

    all->steps[at] = *step;
}

static void on_dropped(struct incident_sink *sink, const struct incident_step *step) {
    struct incident_collector *self = (struct incident_collector *)sink;
    if (!incident_step_has_flag(step, IS_CONTEXT))
        self->dropped_count++;
    else if (self->all.count < INCIDENT_SUMMARY_STEPS_MAX - INCIDENT_STEPS_MAX)
        add_step(self, step);
    else
        self->all.omitted_count++; /* the incident's remaining steps matter more */
}

static bool has_cause(const struct incident_step *steps, int count) {
    for (int i = 0; i < count; i++) {
        if (incident_step_has_flag(&steps[i], IS_CAUSE))
            return true;
    }

    return false;
}

static void on_incident(struct incident_sink *sink, const struct incident_step *steps, int count) {
    struct incident_collector *self = (struct incident_collector *)sink;

    /* A failure without its own cause results from the preceding incident. */
    if (self->has_failed && !has_cause(steps, count)) {
        for (int i = 0; i < self->previous_count; i++)
            add_step(self, &self->previous[i]);
    }

    self->previous_count = 0;
    for (int i = 0; i < count; i++) {
        if (self->has_failed || incident_step_has_flag(&steps[i], IS_CONTEXT))
            add_step(self, &steps[i]);
        else
            self->previous[self->previous_count++] = steps[i];
    }

    if (self->has_failed) {
        self->all.omitted_count += self->dropped_count;
        *self->out = self->all;
    }

    self->has_failed = false;
    self->dropped_count = 0;
}

void incident_collector_init(struct incident_collector *self, struct incident_summary *out) {
    *self = (struct incident_collector){ .sink = { on_dropped, on_incident }, .out = out };
    incident_init(&self->incident);
    self->incident.sink = &self->sink;
    out->count = 0;
    out->omitted_count = 0;
}

void incident_collector_handle_event(struct incident_collector *self, const struct state *before,
                                     const struct event *event) {
    incident_handle_event(&self->incident, before, event);
}

void incident_collector_mark_failure(struct incident_collector *self) {
    self->has_failed = true;
}

void incident_collector_finish(struct incident_collector *self, const struct state *state) {
    if (!self->has_failed || self->incident.count == 0)
        return;

    incident_handle_time(&self->incident, state, state->now_us);
    on_incident(&self->sink, self->incident.steps, self->incident.count);
}

void incident_step_append_line(const struct incident_step *step, struct text *out) {
    text_appendf(out, "%10s  ", compact_timestamp(step->t_us).data);
    incident_step_describe(step, INCIDENT_FULL, out);
}

bool incident_summary_append_line(const struct incident_summary *self, int number,
                                  struct text *out) {
    if (number < self->count) {
        incident_step_append_line(&self->steps[number], out);
        return true;
    }
    if (number > self->count || self->omitted_count == 0)
        return false;

    text_appendf(out, "%12s(%" PRIu64 " step%s omitted: see `ringleader explain -v TRACE`)", "",
                 self->omitted_count, plural(self->omitted_count));
    return true;
}

static void write_sentence(const struct incident_step *step, const char *key,
                           enum incident_text_length length, struct writer *out) {
    struct text sentence_text = text_local(INCIDENT_SENTENCE_BYTES);
    incident_step_describe(step, length, &sentence_text);
    writer_put(out, key, sentence_text.data);
}

void incident_step_write_json(const struct incident_step *step, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "t_us", step->t_us);
    writer_put(out, "claim", incident_step_info_of(step)->json_name);
    writer_begin(out, "nodes", '[');
    for (uint8_t node = 0; node < step->node_count; node++) {
        if (set_has(step->nodes, node))
            writer_put(out, NULL, node_name(node));
    }

    writer_end(out);
    writer_begin(out, "events", '[');
    for (int i = 0; i < step->evidence_count; i++)
        writer_put(out, NULL, (int64_t)step->evidence[i] + 1);

    writer_end(out);
    write_sentence(step, "text", INCIDENT_FULL, out);
    write_sentence(step, "short", INCIDENT_SHORT, out);
    write_sentence(step, "brief", INCIDENT_BRIEF, out);
    writer_end(out);
}
