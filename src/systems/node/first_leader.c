/* How long the first leader has to last.  Every run pays for that time, so it is short, and grows
 * only when the cluster has shown that its leaders come and go. */
#include "systems/node/first_leader.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/trace/term.h"

#define NEEDS_LEAST_US US_PER_S
#define NEEDS_AT_FIRST_MOST_US (5 * US_PER_S)
#define NEEDS_MOST_US (15 * US_PER_S)

void first_leader_init(struct first_leader *self, int64_t failover_us) {
    const int64_t needs_us = time_min(failover_us / 3 * 2, NEEDS_AT_FIRST_MOST_US);
    *self = (struct first_leader){ .node = NODE_NONE,
                                   .term = TERM_NONE,
                                   .needs_us = time_max(needs_us, NEEDS_LEAST_US) };
}

void first_leader_see(struct first_leader *self, uint8_t node, uint32_t term, int64_t now_us) {
    if (node == self->node && (term == self->term || node == NODE_NONE))
        return;

    /* The next one has to last twice as long as any before it. */
    if (self->node != NODE_NONE) {
        self->ended++;
        self->needs_us =
            time_max(self->needs_us, time_min(2 * (now_us - self->since_us), NEEDS_MOST_US));
    }

    self->node = node;
    self->term = term;
    self->since_us = now_us;
}

bool first_leader_has_lasted(const struct first_leader *self, int64_t now_us) {
    return self->node != NODE_NONE && now_us - self->since_us >= self->needs_us;
}

bool first_leader_flaps(const struct first_leader *self) {
    return self->ended >= 3;
}
