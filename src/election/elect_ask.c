/* What may be asked of a node without a step. */
#include "election.h"

static int64_t earlier(int64_t a_us, int64_t b_us) {
    return a_us < b_us ? a_us : b_us;
}

int64_t elect_role_deadline(const struct elect *self, const struct elect_config *config) {
    switch (self->role) {
    case ROLE_FOLLOWER: return elect_stand_deadline(self, config);
    case ROLE_LEADER: return earlier(self->beat_us, self->lease_us);
    case ROLE_ELECTED:
        if (rule_broken(config->broken, RULE_ELECTED_TIMEOUT)) return self->beat_us;
        return earlier(self->beat_us, self->elected_at_us + config->timers.lease_us);
    case ROLE_COUNT: break;
    }
    UNREACHABLE();
}

int64_t elect_deadline(const struct elect *self, const struct elect_config *config) {
    int64_t deadline_us = elect_role_deadline(self, config);
    for (int i = 0; i < self->waiting_count; i++) {
        deadline_us = earlier(self->waiting[i].deadline_us, deadline_us);
    }
    return deadline_us;
}

void elect_check(const struct elect *self, const struct elect_config *config) {
    ENSURE(self->me < config->nodes && self->waiting_count <= WAITING_MAX);
    const bool leading = self->role != ROLE_FOLLOWER;
    ENSURE(leading == (self->beat_us != TIME_PAST));
    ENSURE(leading == (self->elected_at_us != TIME_PAST));
    ENSURE((self->role == ROLE_LEADER) == (self->lease_us != TIME_PAST));
    ENSURE(!leading || self->stable.voted == self->me);
    ENSURE(set_is_empty(self->answers) || set_has(self->answers, self->me));
    ENSURE(!leading || !self->follows);
    ENSURE(!self->resigned || (!leading && !self->follows));
    if (self->role == ROLE_LEADER) ENSURE(self->lease_term <= self->stable.term);
    /* --unsafe may make promises shorter than leases. */
    const bool safe = timers_hold(&config->timers, INEQUALITY_PROMISE_COVERS_LEASE);
    if (config->broken.bits == 0 && safe && self->role == ROLE_LEADER) {
        ENSURE(self->lease_us <= self->promise_us);
    }
}

void elect_ring(struct elect_config *config, const uint8_t *order, uint8_t nodes) {
    REQUIRE(nodes >= NODES_MIN && nodes <= NODES_MAX);
    struct node_set seen = SET_EMPTY;
    config->nodes = nodes;
    for (uint8_t i = 0; i < nodes; i++) {
        REQUIRE(order[i] < nodes && !set_has(seen, order[i]));
        seen = set_with(seen, order[i]);
        config->next[order[i]] = order[(i + 1) % nodes];
    }
}
