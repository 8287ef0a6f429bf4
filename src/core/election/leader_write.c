/* Scheduling and fencing of the leader's writes. */
#include "core/election/leader_write.h"

#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"

void leader_write_init(struct write_schedule *self) {
    *self = (struct write_schedule){ .next_us = TIME_DISTANT_PAST };
}

bool leader_write_step(struct write_schedule *self, const struct cluster_config *config,
                       const struct elect *elect, int64_t now_us, struct leader_write *out) {
    if (!elect_is_leader(elect, now_us) || now_us < self->next_us)
        return false;

    if (elect->lease_term != self->term) {
        self->term = elect->lease_term;
        self->count = 0;
    }

    self->count++;
    self->next_us = now_us + config->timers.leader_write_us;
    *out = (struct leader_write){ .node = elect->id, .term = self->term, .number = self->count };
    return true;
}

int64_t leader_write_deadline_us(const struct write_schedule *self, const struct elect *elect,
                                 int64_t now_us) {
    if (!elect_is_leader(elect, now_us))
        return TIME_NEVER;
    return self->next_us;
}

bool fence_try_write(struct fence *self, uint32_t term) {
    if (term < self->highest_token)
        return false;

    self->highest_token = term;
    return true;
}
