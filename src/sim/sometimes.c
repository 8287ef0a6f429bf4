#include "sim.h"

#include <string.h>

static const struct {
    const char *name, *help;
    int policies;
} rows[] = {
#define X(symbol, name, policies, help) [SOMETIMES_##symbol] = { #name, help, policies },
    SOMETIMES(X)
#undef X
};

const char *sometimes_name(enum sometimes_kind kind) {
    REQUIRE(kind < SOMETIMES_COUNT);
    return rows[kind].name;
}

const char *sometimes_help(enum sometimes_kind kind) {
    REQUIRE(kind < SOMETIMES_COUNT);
    return rows[kind].help;
}

bool sometimes_applies(enum sometimes_kind kind, enum quorum_policy policy) {
    REQUIRE(kind < SOMETIMES_COUNT);
    return (rows[kind].policies >> policy & 1) != 0;
}

void sometimes_init(struct sometimes *self) {
    memset(self, 0, sizeof *self);
    self->duty_node = NODE_NONE;
}

static void saw(struct sometimes *self, enum sometimes_kind kind) {
    self->seen |= UINT64_C(1) << kind;
}

/* ---- roles and leases --------------------------------------------------------------- */

static void on_follower(struct sometimes *self, const struct state *before,
                        const struct event *event) {
    const uint8_t node = event->node;
    self->kept = set_without(self->kept, node);
    if (event->why == WHY_LEASE_ENDED &&
        !state_is_quorum(before, cuts_mutual(&before->cuts, node))) {
        saw(self, SOMETIMES_MINORITY);
    }
    if (event->why == WHY_NEVER_LED) saw(self, SOMETIMES_NEVER_LED);
}

static void on_elected(struct sometimes *self, const struct state *before, uint8_t node) {
    for (uint8_t other = 0; other < before->elect.nodes; other++) {
        if (other != node && before->node[other].role == ROLE_ELECTED) {
            saw(self, SOMETIMES_TWO_ELECTED);
        }
    }
}

static void on_role(struct sometimes *self, const struct state *before, const struct event *event) {
    if (event->role == ROLE_FOLLOWER) on_follower(self, before, event);
    if (event->role == ROLE_ELECTED) on_elected(self, before, event->node);
    if (event->why == WHY_TERM_NEEDED) saw(self, SOMETIMES_TERM_NEEDED);
}

/* Its lease of before the cuts is over, and it has led on. */
static bool was_kept(const struct sometimes *self, const struct state *before,
                     const struct event *event) {
    return set_has(self->kept, event->node) && !cuts_are_clean(&before->cuts) &&
           event->t_us > self->cut_us + before->elect.timers.lease_us;
}

static void on_lease(struct sometimes *self, const struct state *before,
                     const struct event *event) {
    const struct node_set all = set_all(before->elect.nodes);
    const uint8_t count = set_count(event->signatures);
    const struct node_set others = set_without(state_claimants(before), event->node);
    if (!set_equal(state_live(before), all)) saw(self, SOMETIMES_NODE_DOWN);
    if (!set_is_empty(others)) saw(self, SOMETIMES_TWO_ROLES);
    if (was_kept(self, before, event)) saw(self, SOMETIMES_HALF_CONNECTED);
    if (count < set_count(all) && count == state_quorum_size(before)) {
        saw(self, SOMETIMES_BARE_QUORUM);
    }
    if (!set_is_empty(self->fast) && !set_is_empty(self->slow)) {
        saw(self, SOMETIMES_FAST_AND_SLOW);
    }
}

static void on_list(struct sometimes *self, const struct state *before, const struct event *event) {
    if (!set_is_empty(event->joining) || !set_is_empty(event->leaving)) {
        saw(self, SOMETIMES_LIST_QUEUED);
    }
    if (set_is_empty(event->members)) saw(self, SOMETIMES_LIST_EMPTY);
    if (!set_is_empty(set_minus(event->members, before->members))) saw(self, SOMETIMES_LIST_JOIN);
}

/* ---- messages -------------------------------------------------------------------------- */

static void on_send(struct sometimes *self, const struct state *before, const struct event *event) {
    if (event->why == WHY_NOT_ITS_LEADER &&
        state_acknowledged(before, event->from, event->t_us) == event->origin) {
        saw(self, SOMETIMES_LATE_RELEASE);
    }
    const uint64_t pair[] = { event->id, event->copy_of };
    if (event->copy_of == 0) return;
    for (int i = 0; i < 2; i++) {
        const uint64_t slot = pair[i] % SOMETIMES_COPIES_MAX;
        self->copy[slot].id = pair[i];
        self->copy[slot].other = pair[1 - i];
        self->copy[slot].delivered = false;
    }
}

static void on_deliver(struct sometimes *self, const struct event *event) {
    uint64_t *max = &self->delivered_max[event->from][event->to];
    const uint64_t slot = event->id % SOMETIMES_COPIES_MAX;
    if (event->id < *max) saw(self, SOMETIMES_OVERTAKEN);
    else *max = event->id;
    if (self->copy[slot].id != event->id) return;
    const uint64_t other = self->copy[slot].other;
    const uint64_t other_slot = other % SOMETIMES_COPIES_MAX;
    self->copy[slot].delivered = true;
    if (self->copy[other_slot].id == other && self->copy[other_slot].delivered) {
        saw(self, SOMETIMES_DUPLICATE);
    }
}

static void on_drop(struct sometimes *self, const struct event *event) {
    switch (event->reason) {
    case DROP_PARTITION: saw(self, SOMETIMES_LOST_ON_CUT); return;
    case DROP_LOSS: saw(self, SOMETIMES_LOST); return;
    case DROP_SUPERSEDED: saw(self, SOMETIMES_SUPERSEDED); return;
    case DROP_WORSE: saw(self, SOMETIMES_EXTINCT); return;
    case DROP_NOT_FOLLOWER:
    case DROP_HOME_BOUND:
    case DROP_GAVE_WAY:
    case DROP_NO_QUORUM:
    case DROP_NOT_LEADING:
    case DROP_OTHER_TERM:
    case DROP_SPENT_TERM:
    case DROP_TOO_LATE:
    case DROP_OVERTAKEN: saw(self, SOMETIMES_AT_HOME); return;
    case DROP_DOWN:
    case DROP_FULL:
    case DROP_UNANSWERED:
    case DROP_NOT_FREE:
    case DROP_COUNT: return;
    }
}

/* ---- lives and commands -------------------------------------------------------------------- */

static void on_stop(struct sometimes *self, const struct state *before, uint8_t node) {
    self->kept = set_without(self->kept, node);
    if (set_is_empty(set_without(state_live(before), node))) saw(self, SOMETIMES_ALL_DEAD);
}

static bool is_about_cuts(enum command_kind kind) {
    return kind == COMMAND_PARTITION || kind == COMMAND_ISOLATE || kind == COMMAND_CUT ||
           kind == COMMAND_HEAL;
}

static void on_command(struct sometimes *self, const struct state *before,
                       const struct event *event) {
    const struct command *command = &event->command;
    if (is_about_cuts(command->kind)) {
        self->kept = state_claimants(before);
        self->cut_us = event->t_us;
    }
    if (command->kind != COMMAND_DRIFT) return;
    self->fast = set_minus(self->fast, command->who);
    self->slow = set_minus(self->slow, command->who);
    if (command->drift_ppm > 0) self->fast = set_or(self->fast, command->who);
    if (command->drift_ppm < 0) self->slow = set_or(self->slow, command->who);
}

void sometimes_event(struct sometimes *self, const struct state *before,
                     const struct event *event) {
    switch (event->kind) {
    case EVENT_STOP: on_stop(self, before, event->node); return;
    case EVENT_STALL:
        if (event->node == self->duty_node && event->t_us == self->duty_t_us) {
            saw(self, SOMETIMES_MID_DUTY);
        }
        return;
    case EVENT_WAKE:
        if (set_has(state_lapsed(before, event->t_us), event->node)) saw(self, SOMETIMES_WOKE_LATE);
        return;
    case EVENT_ROLE: on_role(self, before, event); return;
    case EVENT_LEASE: on_lease(self, before, event); return;
    case EVENT_DUTY:
        self->duty_t_us = event->t_us;
        self->duty_node = event->node;
        return;
    case EVENT_WRITE:
        if (!event->accepted) saw(self, SOMETIMES_LATE_WRITE);
        return;
    case EVENT_SEND: on_send(self, before, event); return;
    case EVENT_DELIVER: on_deliver(self, event); return;
    case EVENT_DROP: on_drop(self, event); return;
    case EVENT_SKIP:
        if (set_has(state_awake(before), event->to)) saw(self, SOMETIMES_SKIPPED_LIVE);
        return;
    case EVENT_LIST: on_list(self, before, event); return;
    case EVENT_COMMAND: on_command(self, before, event); return;
    case EVENT_RELEASE: saw(self, SOMETIMES_HANDED_OVER); return;
    case EVENT_START:
    case EVENT_STAND:
    case EVENT_SIGN:
    case EVENT_FOLLOW:
    case EVENT_EXPECT:
    case EVENT_VIOLATION:
    case EVENT_ALARM:
    case EVENT_HANG:
    case EVENT_STORE:
    case EVENT_READY:
    case EVENT_CONFIRM:
    case EVENT_LOST:
    case EVENT_READ:
    case EVENT_ERROR:
    case EVENT_CLOCK:
    case EVENT_LOG:
    case EVENT_COUNT: return;
    }
}
