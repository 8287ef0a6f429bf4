#include "judge.h"

/* What one call works on. */
struct judging {
    struct judge_liveness *self;
    const struct state *state; /* before the event at deadlines, else after it */
    int64_t now_us;
    struct violations *out;
};

#define ACCUSE(j, property, ...) (void)violations_add((j)->out, property, __VA_ARGS__)

/* ---- is the ring calm? ------------------------------------------------------------- */

static bool has_link_faults(const struct state *state) {
    for (uint8_t from = 0; from < state->elect.nodes; from++) {
        for (uint8_t to = 0; to < state->elect.nodes; to++) {
            if (state->delay_us[from][to] != 0 || state->fault_ppm[0][from][to] != 0 ||
                state->fault_ppm[1][from][to] != 0 || state->fault_ppm[2][from][to] != 0) {
                return true;
            }
        }
    }
    return false;
}

/* By more than rho. */
static bool has_clock_faults(const struct state *state) {
    const int64_t rho = state->elect.timers.drift_ppm;
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (state->drift_ppm[node] > rho || state->drift_ppm[node] < -rho) return true;
    }
    return false;
}

/* The running nodes of the group that holds a quorum; empty when none does. */
static struct node_set quorum_group(const struct state *state) {
    const struct node_set awake = state_awake(state);
    for (uint8_t node = 0; node < state->elect.nodes; node++) {
        if (!set_has(awake, node)) continue;
        const struct node_set group = set_and(cuts_mutual(&state->cuts, node), awake);
        if (state_is_quorum(state, group)) return group;
    }
    return SET_EMPTY;
}

/* Whoever is cut off one way only may be anywhere: what counts is the quorum. */
static bool is_half_connected(const struct state *state) {
    return !cuts_are_clean(&state->cuts) && state_has_connected_quorum(state);
}

static bool is_whole_or_parted(const struct state *state) {
    return cuts_are_clean(&state->cuts) && !set_is_empty(quorum_group(state));
}

/* ---- is it agreed? ------------------------------------------------------------------- */

/* The leader the whole group acknowledges and that leads, or NODE_NONE. */
static uint8_t agreed_leader(const struct state *state, int64_t now_us) {
    const struct node_set group = quorum_group(state);
    const uint8_t leader = state_agreed(state, group, now_us);
    return set_has(group, leader) ? leader : NODE_NONE;
}

/* ---- phases ------------------------------------------------------------------------------ */

enum disturbance {
    DISTURBED_ANYHOW,
    LEADER_CRASHED, /* whom the group had agreed on */
    LEADER_RESIGNED /* in a whole ring, and all acknowledged it */
};

static int64_t recovery_bound(const struct judging *j, enum disturbance what) {
    const struct timers *t = &j->state->elect.timers;
    int64_t bound_us = what == LEADER_CRASHED    ? timers_crash_recovery_us(t)
                       : what == LEADER_RESIGNED ? timers_hand_over_us(t)
                                                 : timers_recovery_us(t);
    if (j->self->half_connected) bound_us = timers_half_connected_recovery_us(t);
    if (j->state->elect.policy != QUORUM_ACTIVE) return bound_us;
    bound_us +=
        (set_count(j->state->joining) + set_count(j->state->leaving)) * timers_hold_off_us(t);
    if (!set_is_empty(j->state->joining)) bound_us += timers_join_us(t);
    return bound_us;
}

/* Something was done to the ring: the clock of L1 starts anew. */
static void disturb(const struct judging *j, enum disturbance what) {
    struct judge_liveness *self = j->self;
    if (self->half_connected) self->steady = NODE_NONE;
    self->agreed = NODE_NONE;
    self->deadline_us = TIME_NEVER;
    const bool calm = !has_link_faults(j->state) && !has_clock_faults(j->state);
    self->half_connected = calm && is_half_connected(j->state);
    if (!self->half_connected && !(calm && is_whole_or_parted(j->state))) return;
    self->bound_us = recovery_bound(j, what);
    if (self->late_us > j->now_us) self->bound_us += self->late_us - j->now_us;
    self->deadline_us = j->now_us + self->bound_us;
}

/* L3 holds for an agreed leader in a whole, quiet ring. */
static void arm_stability(const struct judging *j) {
    struct judge_liveness *self = j->self;
    if (self->agreed == NODE_NONE || self->shaky) return;
    const bool all_awake = set_equal(state_awake(j->state), state_live(j->state));
    if (!cuts_any(&j->state->cuts) && all_awake) self->steady = self->agreed;
}

static void look_for_agreement(const struct judging *j) {
    struct judge_liveness *self = j->self;
    if (self->deadline_us == TIME_NEVER || self->half_connected) return;
    self->agreed = agreed_leader(j->state, j->now_us);
    if (self->agreed == NODE_NONE) return;
    self->deadline_us = TIME_NEVER;
    arm_stability(j);
}

/* A fault came or went.  The leases and promises that still run may be remains of
 * the time before: L3 rests until a renewal shows that the ring works. */
static void unsettle(const struct judging *j) {
    j->self->steady = NODE_NONE;
    j->self->shaky = true;
    disturb(j, DISTURBED_ANYHOW);
}

/* Do those who acknowledge the steady leader still make a quorum?  A revived node
 * is live, but abstains for P. */
static bool can_renew(const struct judging *j) {
    struct node_set signers = SET_EMPTY;
    if (j->self->steady == NODE_NONE) return false;
    for (uint8_t node = 0; node < j->state->elect.nodes; node++) {
        if (state_acknowledged(j->state, node, j->now_us) == j->self->steady)
            signers = set_with(signers, node);
    }
    return state_is_quorum(j->state, set_and(signers, state_awake(j->state)));
}

/* Renewed by a token that was under way for no longer than a ring takes. */
static bool is_fresh(const struct judging *j, const struct event *lease) {
    const struct timers *t = &j->state->elect.timers;
    const int64_t slack_us = 2 * (t->lease_us / 1000 * t->drift_ppm / 1000 + 1);
    return lease->t_us >= j->self->late_us &&
           lease->until_us - lease->t_us >= t->lease_us - t->ring_us - slack_us;
}

/* The steady leader is none any more: "A leads instead of B although ...". */
static void lose_steady(const struct judging *j, uint8_t node, const char *what,
                        const char *other) {
    ACCUSE(j, j->self->half_connected ? PROPERTY_L1 : PROPERTY_L3, "%s%s%s although %s",
           node_name(node), what, other,
           j->self->half_connected
               ? "nothing disturbed the ring and a quorum is connected both ways"
               : "nothing but revivals and crashes of followers disturbed the ring");
    j->self->steady = NODE_NONE;
}

/* L1's time is up: in a half-connected ring whoever leads now leads on. */
static void end_recovery(const struct judging *j) {
    struct judge_liveness *self = j->self;
    const char *missing = ", but do not agree on a leader";
    if (self->half_connected) {
        self->steady = state_leader(j->state, self->deadline_us);
        missing = " and reach each other both ways, but nobody leads";
    }
    self->deadline_us = TIME_NEVER;
    if (self->half_connected && self->steady != NODE_NONE) return;
    ACCUSE(j, PROPERTY_L1, "%s have had a quorum and no fault for %s%s",
           self->half_connected ? "some nodes" : short_set(quorum_group(j->state)).at,
           short_time(self->bound_us).at, missing);
}

/* ---- events --------------------------------------------------------------------------------- */

/* Kill, revive and resign are judged by the stop, start and change of role they lead to; of the
 * rest all but notes disturb. */
static void on_command(const struct judging *j, const struct command *command) {
    struct judge_liveness *self = j->self;
    if (command->kind == COMMAND_NOTE) return;
    self->start_deadline_us = TIME_NEVER;
    if (command->kind == COMMAND_KILL || command->kind == COMMAND_REVIVE ||
        command->kind == COMMAND_RESIGN) {
        return;
    }
    if (self->faulty) { /* held back for up to four hops by `reorder` */
        self->late_us = j->now_us + self->slowest_us + 5 * j->state->elect.timers.hop_us;
    }
    if (command->kind == COMMAND_DELAY && command->delay_us > self->slowest_us) {
        self->slowest_us = command->delay_us;
    }
    self->faulty = has_link_faults(j->state);
    unsettle(j);
}

/* A node takes what it was to forward with it: the default lease outlasts the
 * loss of one heartbeat, not of two. */
static bool crash_hurts(const struct judging *j) {
    const struct timers *t = &j->state->elect.timers;
    if (!timers_outlast_a_loss(t)) return true;
    return j->self->crash_us != TIME_PAST && j->now_us - j->self->crash_us < t->lease_us;
}

static void on_stop(const struct judging *j, uint8_t node) {
    struct judge_liveness *self = j->self;
    const bool crashed = self->agreed == node;
    if (crash_hurts(j)) self->shaky = true;
    self->crash_us = j->now_us;
    if (self->steady == node || self->shaky || !can_renew(j)) self->steady = NODE_NONE;
    disturb(j, crashed ? LEADER_CRASHED : DISTURBED_ANYHOW);
}

static void on_lease(const struct judging *j, const struct event *event) {
    struct judge_liveness *self = j->self;
    self->start_deadline_us = TIME_NEVER;
    if (self->shaky && self->agreed == event->node && is_fresh(j, event)) {
        self->shaky = false;
        arm_stability(j);
    }
    if (self->steady == NODE_NONE || self->steady == event->node) return;
    lose_steady(j, event->node, " leads instead of ", node_name(self->steady));
}

/* Is there another node, does each acknowledge it, and will it hear of it at once? */
static bool is_acknowledged_by_all(const struct judging *j, uint8_t leader) {
    const struct node_set live = state_live(j->state);
    for (uint8_t node = 0; node < j->state->elect.nodes; node++) {
        if (node == leader || !set_has(live, node)) continue;
        if (state_acknowledged(j->state, node, j->now_us) != leader) return false;
    }
    return set_count(live) > 1 && set_equal(live, state_awake(j->state)) &&
           !cuts_any(&j->state->cuts);
}

static void on_role(const struct judging *j, const struct event *event) {
    struct judge_liveness *self = j->self;
    if (event->why != WHY_RESIGNED) {
        if (event->node == self->steady && event->role == ROLE_FOLLOWER)
            lose_steady(j, event->node, " was deposed", "");
    } else if (!is_acknowledged_by_all(j, event->node) || self->shaky) {
        unsettle(j);
    } else {
        self->steady = NODE_NONE;
        disturb(j, LEADER_RESIGNED);
    }
}

static void on_list(const struct judging *j) {
    struct judge_liveness *self = j->self;
    if (j->state->elect.policy != QUORUM_ACTIVE) return; /* there it only saves timeouts */
    /* While a removal that gives the leader its quorum back was queued, it could not
     * renew: what is left of its lease shows nothing. */
    if (self->steady == NODE_NONE && j->now_us != self->crash_us) self->shaky = true;
    disturb(j, DISTURBED_ANYHOW);
}

/* ---- all together --------------------------------------------------------------------------- */

void judge_liveness_init(struct judge_liveness *self, const struct trace_header *header) {
    const struct timers *t = &header->elect.timers;
    *self = (struct judge_liveness){
        .judged = !header->elect.programs && property_applies(PROPERTY_L1, &header->elect) &&
                  timers_broken(t) == INEQUALITY_COUNT,
        .deadline_us = TIME_NEVER,
        .agreed = NODE_NONE,
        .steady = NODE_NONE,
        .late_us = TIME_PAST,
        .crash_us = TIME_PAST,
    };
    self->start_deadline_us =
        self->judged ? 2 * t->ring_us + header->elect.nodes * t->stagger_us : TIME_NEVER;
}

void judge_liveness_time(struct judge_liveness *self, const struct state *state, int64_t now_us,
                         struct violations *out) {
    const struct judging j = { self, state, now_us, out };
    if (!self->judged) return;
    if (now_us > self->deadline_us) end_recovery(&j);
    if (now_us > self->start_deadline_us) {
        ACCUSE(&j, PROPERTY_L2, "nobody leads %s after the common start",
               short_time(self->start_deadline_us).at);
        self->start_deadline_us = TIME_NEVER;
    }
    if (self->steady != NODE_NONE && now_us > state->node[self->steady].lease_us) {
        lose_steady(&j, self->steady, "'s lease lapsed", "");
    }
}

void judge_liveness_event(struct judge_liveness *self, const struct state *state,
                          const struct event *event, struct violations *out) {
    const struct judging j = { self, state, event->t_us, out };
    if (!self->judged) return;
    switch ((int)event->kind) {
    case EVENT_COMMAND: on_command(&j, &event->command); break;
    case EVENT_START: disturb(&j, DISTURBED_ANYHOW); break;
    case EVENT_STOP: on_stop(&j, event->node); break;
    case EVENT_STALL:
    case EVENT_WAKE: unsettle(&j); break;
    case EVENT_LIST: on_list(&j); break;
    case EVENT_LEASE: on_lease(&j, event); break;
    case EVENT_ROLE: on_role(&j, event); break;
    default: break;
    }
    look_for_agreement(&j);
}
