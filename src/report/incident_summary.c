/* Collects the story that is told with the failures of a run, from the incidents that a story
 * hands to its sink. */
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

/* Of what led to the first failure, only so many of the latest steps are told. */
enum { CONTEXT_MAX = 32 };

/* Drops the oldest step, except for the faults that may explain a failure yet to come. */
static void drop_oldest(struct told_story *self) {
    int at = 0;
    while (at == steps_main_fault(self->step, self->count) ||
           at == steps_last_fault(self->step, self->count))
        at++;

    self->count--;
    self->left_out++;
    memmove(&self->step[at], &self->step[at + 1],
            (size_t)(self->count - at) * sizeof self->step[0]);
}

static void keep(struct story_teller *self, const struct story_step *step) {
    struct told_story *all = &self->all;
    if (self->out->count == 0 && !self->has_failed && all->count == CONTEXT_MAX)
        drop_oldest(all);
    if (all->count == TOLD_STEPS_MAX) {
        all->left_out++;
        return;
    }

    /* A step that a full story has dropped arrives before the earlier ones of its incident. */
    int at = all->count++;
    for (; at > 0; at--) {
        const struct story_step *before = &all->step[at - 1];
        if (before->t_us < step->t_us ||
            (before->t_us == step->t_us && before->first <= step->first))
            break;
        all->step[at] = *before;
    }

    all->step[at] = *step;
}

static void on_dropped(struct story_sink *sink, const struct story_step *step) {
    struct story_teller *self = (struct story_teller *)sink;
    if (!story_step_has(step, IS_CONTEXT))
        self->dropped++;
    else if (self->all.count < TOLD_STEPS_MAX - STORY_STEPS_MAX)
        keep(self, step);
    else
        self->all.left_out++; /* the steps that its story keeps matter more */
}

static bool has_cause(const struct story_step *steps, int count) {
    for (int i = 0; i < count; i++) {
        if (story_step_has(&steps[i], IS_CAUSE))
            return true;
    }

    return false;
}

static void on_incident(struct story_sink *sink, const struct story_step *steps, int count) {
    struct story_teller *self = (struct story_teller *)sink;

    /* A failure without a cause of its own has come of the incident before it. */
    if (self->has_failed && !has_cause(steps, count)) {
        for (int i = 0; i < self->previous_count; i++)
            keep(self, &self->previous[i]);
    }

    self->previous_count = 0;
    for (int i = 0; i < count; i++) {
        if (self->has_failed || story_step_has(&steps[i], IS_CONTEXT))
            keep(self, &steps[i]);
        else
            self->previous[self->previous_count++] = steps[i];
    }

    if (self->has_failed) {
        self->all.left_out += self->dropped;
        *self->out = self->all;
    }

    self->has_failed = false;
    self->dropped = 0;
}

void teller_init(struct story_teller *self, struct told_story *out) {
    *self = (struct story_teller){ .sink = { on_dropped, on_incident }, .out = out };
    story_init(&self->story);
    self->story.sink = &self->sink;
    out->count = 0;
    out->left_out = 0;
}

void teller_event(struct story_teller *self, const struct state *before,
                  const struct event *event) {
    story_event(&self->story, before, event);
}

void teller_failure(struct story_teller *self) {
    self->has_failed = true;
}

void teller_end(struct story_teller *self, const struct state *state) {
    if (!self->has_failed || self->story.count == 0)
        return;

    story_time(&self->story, state, state->now_us);
    on_incident(&self->sink, self->story.step, self->story.count);
}

void told_step_line(const struct story_step *step, struct text *out) {
    text_addf(out, "%10s  ", words_moment(step->t_us).data);
    story_step_describe(step, STORY_WHOLE, out);
}

bool told_story_line(const struct told_story *self, int number, struct text *out) {
    if (number < self->count) {
        told_step_line(&self->step[number], out);
        return true;
    }
    if (number > self->count || self->left_out == 0)
        return false;

    text_addf(out, "%12s(%" PRIu64 " step%s left out: see `ringleader explain -v TRACE`)", "",
              self->left_out, self->left_out == 1 ? " is" : "s are");
    return true;
}

static void write_sentence(const struct story_step *step, const char *key, enum story_form form,
                           struct writer *out) {
    struct text words = text_local(STORY_SENTENCE_BYTES);
    story_step_describe(step, form, &words);
    writer_put(out, key, words.data);
}

void told_step_write(const struct story_step *step, struct writer *out) {
    writer_begin(out, NULL, '{');
    writer_put(out, "t_us", step->t_us);
    writer_put(out, "claim", story_info_of(step)->claim);
    writer_begin(out, "nodes", '[');
    for (uint8_t node = 0; node < step->nodes; node++) {
        if (set_has(step->who, node))
            writer_put(out, NULL, node_name(node));
    }

    writer_end(out);
    writer_begin(out, "events", '[');
    for (int i = 0; i < step->basis_count; i++)
        writer_put(out, NULL, (int64_t)step->basis[i] + 1);

    writer_end(out);
    write_sentence(step, "text", STORY_WHOLE, out);
    write_sentence(step, "short", STORY_SHORT, out);
    write_sentence(step, "brief", STORY_BRIEF, out);
    writer_end(out);
}
