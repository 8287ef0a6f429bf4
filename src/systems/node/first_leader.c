/* Decides how long the first leader must last.  Every run waits that long, so the time starts short
 * and grows only if leaders flap. */
#include "systems/node/first_leader.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/term.h"

#define REQUIRED_MIN_US US_PER_S
#define REQUIRED_INITIAL_MAX_US (5 * US_PER_S)
#define REQUIRED_MAX_US (15 * US_PER_S)

void first_leader_init(struct first_leader *self, int64_t failover_us) {
    const int64_t required_us = time_min(failover_us / 3 * 2, REQUIRED_INITIAL_MAX_US);
    *self = (struct first_leader){ .node = NODE_NONE,
                                   .term = TERM_NONE,
                                   .required_us = time_max(required_us, REQUIRED_MIN_US) };
}

void first_leader_observe(struct first_leader *self, uint8_t node, uint32_t term, int64_t now_us) {
    if (node == self->node && (term == self->term || node == NODE_NONE))
        return;

    /* The next leader must last twice as long as any earlier one. */
    if (self->node != NODE_NONE) {
        self->flap_count++;
        self->required_us =
            time_max(self->required_us, time_min(2 * (now_us - self->since_us), REQUIRED_MAX_US));
    }

    self->node = node;
    self->term = term;
    self->since_us = now_us;
}

bool first_leader_is_stable(const struct first_leader *self, int64_t now_us) {
    return self->node != NODE_NONE && now_us - self->since_us >= self->required_us;
}

bool first_leader_is_flapping(const struct first_leader *self) {
    return self->flap_count >= 3;
}
