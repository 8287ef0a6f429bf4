/* Collects the story that is told with the failures of a run, from the incidents that a story
 * hands to its sink. */
#include "commands/told_story.h"

#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "io/writer.h"
#include "judge/monitor.h"
#include "trace/event.h"
#include "view/story.h"
#include "view/story_words.h"

/* Of what led to the first failure, only so many of the latest steps are told. */
enum { CONTEXT_MAX = 32 };

static void drop_oldest(struct told_story *self) {
    self->count--;
    self->left_out++;
    memmove(self->step, self->step + 1, (size_t)self->count * sizeof self->step[0]);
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

static void on_incident(struct story_sink *sink, const struct story_step *steps, int count) {
    struct story_teller *self = (struct story_teller *)sink;
    for (int i = 0; i < count; i++) {
        if (self->has_failed || story_step_has(&steps[i], IS_CONTEXT))
            keep(self, &steps[i]);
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

void teller_event(struct story_teller *self, const struct monitor *monitor,
                  const struct event *event) {
    /* The monitor's state is still that before the event. */
    story_event(&self->story, &monitor->state, event);
    self->has_failed |= (event->kind == EVENT_EXPECT && !event->met) ||
                        (event->kind == EVENT_VIOLATION && monitor_fails(monitor, event));
}

void teller_end(struct story_teller *self, const struct monitor *monitor) {
    if (!self->has_failed)
        return;

    story_time(&self->story, &monitor->state, monitor->state.now_us);
    on_incident(&self->sink, self->story.step, self->story.count);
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
    writer_put(out, "claim", story_info[step->kind].claim);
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
