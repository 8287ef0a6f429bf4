/* The story of an incident in log files: its steps are their more important lines. */
#include "view.h"

void story_logged(struct story *self, const struct state *before, const struct event *event) {
    enum { CALM_US = 5000000, QUIET_US = 60000000 };
    const enum logged_weight weight = logged_weight(event);
    if (event->kind != EVENT_LOG || weight < WEIGHT_STORY) return;

    /* A new incident begins after a calm time with one leader, or after a long silence. */
    const int64_t gap_us = self->count > 0 ? event->t_us - self->step[self->count - 1].last_us : 0;
    const bool calm = gap_us > CALM_US && set_count(logs_claimants(&before->logs)) == 1;
    const bool ended = gap_us > QUIET_US || (calm && weight == WEIGHT_MARK);
    self->over = self->count == 0 || (ended && before->logs.outage_us == TIME_NEVER);

    for (int i = self->count - 1; i >= 0 && !self->over && weight == WEIGHT_STORY; i--) {
        struct story_step *step = &self->step[i];
        if (step->amount == WEIGHT_MARK) break;
        if (step->command != event->logged.what || step->node != event->node ||
            step->x != event->leader)
            continue;
        story_repeat(step, before, event->t_us);
        return;
    }
    struct story_step *step = story_add(self, before, STORY_LOGGED, event->t_us, event->node);
    step->command = event->logged.what;
    step->amount = weight;
    step->x = event->leader;
}
