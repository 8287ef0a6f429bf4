/* What may be asked of the state of the ring, at a time. */
#include "trace.h"

#include <string.h>

static const char *const standing_words[] = {
#define X(symbol, word) [STATUS_##symbol] = word,
    NODE_STATUSES(X)
#undef X
};

const char *status_word(enum node_status status) {
    REQUIRE(status < STATUS_COUNT);
    return standing_words[status];
}

/* ---- one node ----------------------------------------------------------------- */

bool state_leads(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && now_us < n->lease_us;
}

bool state_needs_majority(const struct state *self, uint8_t leader) {
    const struct state_node *n = &self->node[leader];
    if (!self->elect.programs || self->elect.system || self->elect.logs) return false;
    if (self->minority_elects || n->term == TERM_NONE || n->lease_us != TIME_NEVER) return false;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (i != leader && self->node[i].led && self->node[i].term == n->term) return false;
    }
    return true;
}

struct node_set state_backers(const struct state *self, uint8_t leader) {
    struct node_set backers = set_and(cuts_mutual(&self->cuts, leader), state_awake(self));
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        const uint32_t term = self->node[i].term;
        if (term != TERM_NONE && term > self->node[leader].term) backers = set_without(backers, i);
    }
    return backers;
}

bool state_can_commit(const struct state *self, uint8_t leader) {
    return !state_needs_majority(self, leader) ||
           2 * set_count(state_backers(self, leader)) > self->elect.nodes;
}

bool state_lease_pending(const struct state *self, uint8_t node) {
    const struct state_node *n = &self->node[node];
    return n->live && n->role == ROLE_LEADER && n->lease_us == TIME_PAST;
}

/* After E it stands again, whatever became of its token.  Whoever had nobody to ask was a
 * candidate for that instant only. */
static int64_t stands_until(const struct state *self, uint8_t node) {
    const struct state_node *n = &self->node[node];
    if (n->stood_us == TIME_PAST) return TIME_PAST;
    return time_plus(n->stood_us, set_is_empty(n->asked) ? 1 : self->elect.timers.stand_us);
}

enum node_status state_status(const struct state *self, uint8_t node, int64_t now_us) {
    REQUIRE(node < self->elect.nodes);
    const struct state_node *n = &self->node[node];
    if (!n->live) return STATUS_DOWN;
    if (n->stalled) return STATUS_STALLED;
    if (n->role == ROLE_ELECTED || state_lease_pending(self, node)) return STATUS_ELECTED;
    if (n->role == ROLE_LEADER) {
        return state_leads(self, node, now_us) ? STATUS_LEADER : STATUS_LAPSED;
    }
    return now_us < stands_until(self, node) ? STATUS_STANDING : STATUS_FOLLOWER;
}

uint8_t state_acknowledged(const struct state *self, uint8_t node, int64_t now_us) {
    const struct state_node *n = &self->node[node];
    if (!n->live) return NODE_NONE;
    if (state_leads(self, node, now_us)) return node;
    if (self->elect.programs) return n->follows;
    return n->voted == n->follows && now_us < n->promise_us ? n->follows : NODE_NONE;
}

bool state_stands_directly(const struct state *self, uint8_t node) {
    const bool may =
        self->elect.policy != QUORUM_NONE && !rule_broken(self->elect.broken, RULE_DIRECTLY);
    return may && self->node[node].tried_us != TIME_PAST;
}

int64_t state_stands_us(const struct state *self, uint8_t node) {
    if (self->elect.programs) return TIME_NEVER;
    const struct timers *t = &self->elect.timers;
    const struct state_node *n = &self->node[node];
    const int64_t turn_us = state_stands_directly(self, node) ? t->hop_timeout_us : t->stagger_us;
    int64_t due_us = n->promise_us == TIME_PAST ? 0 : n->promise_us;
    if (n->tried_us != TIME_PAST && time_plus(n->tried_us, t->stand_us) > due_us) {
        due_us = time_plus(n->tried_us, t->stand_us);
    }
    return time_plus(due_us, node * turn_us);
}

struct node_set state_signers(const struct state *self, uint8_t node) {
    struct node_set signers = SET_EMPTY;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        const struct state_node *n = &self->node[i];
        const bool own = i == node && n->role != ROLE_FOLLOWER; /* elected this very moment */
        if (own || (n->voted == node && n->term == self->node[node].term)) {
            signers = set_with(signers, i);
        }
    }
    return signers;
}

struct node_set state_answers(const struct state *self, const struct state_flight *flight) {
    if (!flight->direct || flight->to != flight->origin) return SET_EMPTY;
    if (flight->message == MESSAGE_HOPACK) return SET_EMPTY;
    const struct state_node *home = &self->node[flight->to];
    const bool follower = home->role == ROLE_FOLLOWER;
    const bool is_last = flight->message == MESSAGE_ELECTION
                             ? follower
                             : !follower && flight->left_us == home->left_us;
    return is_last ? home->answers : SET_EMPTY;
}

/* ---- all of them --------------------------------------------------------------- */

struct node_set state_leaders(const struct state *self, int64_t now_us) {
    struct node_set leaders = SET_EMPTY;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (state_leads(self, i, now_us)) leaders = set_with(leaders, i);
    }
    return leaders;
}

uint8_t state_leader(const struct state *self, int64_t now_us) {
    uint8_t best = NODE_NONE;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (!state_leads(self, i, now_us)) continue;
        if (best == NODE_NONE || self->node[i].lease_term > self->node[best].lease_term) best = i;
    }
    return best;
}

struct node_set state_silent(const struct state *self, int64_t now_us) {
    struct node_set silent = SET_EMPTY;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        const struct state_node *n = &self->node[i];
        const bool asked = n->role == ROLE_ELECTED || state_leads(self, i, now_us);
        if (n->silent && !asked) silent = set_with(silent, i);
    }
    return set_and(silent, state_awake(self));
}

uint8_t state_agreed(const struct state *self, struct node_set among, int64_t now_us) {
    const struct node_set running = set_and(among, state_awake(self));
    const struct node_set silent = set_and(running, state_silent(self, now_us));
    const struct node_set asked = set_minus(running, silent);
    uint8_t agreed = set_is_empty(asked) ? state_leader(self, now_us) : NODE_NONE;
    if (set_is_empty(running)) return NODE_NONE;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (!set_has(asked, i)) continue;
        const uint8_t leader = state_acknowledged(self, i, now_us);
        if (leader == NODE_NONE || (agreed != NODE_NONE && leader != agreed)) return NODE_NONE;
        agreed = leader;
    }
    if (agreed == NODE_NONE || !state_leads(self, agreed, now_us)) return NODE_NONE;
    return set_is_empty(silent) || now_us >= state_announced_us(self, agreed) ? agreed : NODE_NONE;
}

int64_t state_announced_us(const struct state *self, uint8_t leader) {
    return self->node[leader].changed_us + SILENCE_HOPS * self->elect.timers.hop_us;
}

struct node_set state_claimants(const struct state *self) {
    struct node_set claimants = SET_EMPTY;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        const struct state_node *n = &self->node[i];
        if (n->live && n->role == ROLE_LEADER) claimants = set_with(claimants, i);
    }
    return claimants;
}

struct node_set state_lapsed(const struct state *self, int64_t now_us) {
    struct node_set lapsed = set_minus(state_claimants(self), state_leaders(self, now_us));
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (state_lease_pending(self, i)) lapsed = set_without(lapsed, i);
    }
    return lapsed;
}

struct node_set state_live(const struct state *self) {
    struct node_set live = SET_EMPTY;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (self->node[i].live) live = set_with(live, i);
    }
    return live;
}

struct node_set state_awake(const struct state *self) {
    struct node_set awake = state_live(self);
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (self->node[i].stalled) awake = set_without(awake, i);
    }
    return awake;
}

void outage_say(const struct outage *self, struct text *out) {
    static const char *const says[] = {
#define X(symbol, says) [OUTAGE_##symbol] = says,
        OUTAGE_CAUSES(X)
#undef X
    };
    text_addf(out, " from %ld.%03ld s on: %s%s", (long)(self->from_us / US_PER_S),
              (long)(self->from_us % US_PER_S / US_PER_MS),
              self->cause == OUTAGE_START || self->cause == OUTAGE_WRITES ? ""
                                                                          : node_name(self->node),
              says[self->cause]);
}

int64_t state_next_change(const struct state *self, int64_t now_us) {
    int64_t next_us = TIME_NEVER;
    for (uint8_t node = 0; node < self->elect.nodes; node++) {
        const int64_t times[] = { self->node[node].lease_us, self->node[node].promise_us,
                                  stands_until(self, node) };
        for (int i = 0; i < 3; i++) {
            if (times[i] > now_us && times[i] < next_us) next_us = times[i];
        }
    }
    return next_us;
}

static bool shows_message_fault(const struct state *self, const struct command *command) {
    const bool all = command->x >= self->elect.nodes;
    for (uint8_t from = 0; from < self->elect.nodes; from++) {
        for (uint8_t to = 0; to < self->elect.nodes; to++) {
            if (!all && (command->x != from || command->y != to)) continue;
            const bool same =
                command->kind == COMMAND_DELAY
                    ? self->delay_us[from][to] == command->delay_us
                    : self->fault_ppm[command->kind - COMMAND_LOSS][from][to] == command->ppm;
            if (!same) return false;
        }
    }
    return true;
}

bool state_reflects(const struct state *self, const struct command *command) {
    const struct node_set live = state_live(self);
    struct node_set stalled = SET_EMPTY;
    struct cuts cuts = self->cuts;
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (self->node[i].frozen) stalled = set_with(stalled, i);
    }
    if (cuts_command(&cuts, command)) {
        return memcmp(cuts.blocked, self->cuts.blocked, sizeof cuts.blocked) == 0;
    }
    if (command_affects_links(command->kind)) return shows_message_fault(self, command);
    switch ((int)command->kind) {
    case COMMAND_SHUTDOWN:
    case COMMAND_KILL: return set_is_empty(set_and(command->who, live));
    case COMMAND_REVIVE: return set_is_empty(set_minus(command->who, live));
    case COMMAND_STALL: return !command->midway && set_is_empty(set_minus(command->who, stalled));
    case COMMAND_WAKE: return set_is_empty(set_and(command->who, stalled));
    case COMMAND_DISK:
        return command->hangs && set_is_empty(set_minus(command->who, self->hung_disks));
    case COMMAND_RESIGN:
        return set_is_empty(set_and(command->who, state_leaders(self, self->now_us)));
    case COMMAND_DRIFT:
        for (uint8_t node = 0; node < self->elect.nodes; node++) {
            if (set_has(command->who, node) && self->drift_ppm[node] != command->drift_ppm) {
                return false;
            }
        }
        return true;
    default: return false;
    }
}

/* ---- quorum and links ---------------------------------------------------------- */

struct node_set state_voters(const struct state *self) {
    return self->elect.policy == QUORUM_ACTIVE ? self->members : set_all(self->elect.nodes);
}

uint8_t state_votes(const struct state *self, struct node_set signatures) {
    return set_count(set_and(signatures, state_voters(self)));
}

uint8_t state_quorum_size(const struct state *self) {
    return quorum_size(self->elect.policy, self->elect.nodes, self->members);
}

bool state_is_quorum(const struct state *self, struct node_set signatures) {
    return quorum_holds(self->elect.policy, self->elect.nodes, self->members, signatures);
}

bool state_reaches(const struct state *self, uint8_t from, uint8_t to) {
    return cuts_reach(&self->cuts, from, to);
}

/* A token goes on only where its hop-ack comes back, so a link counts both ways. */
struct node_set state_component(const struct state *self, uint8_t node) {
    return cuts_group(&self->cuts, state_awake(self), node);
}

struct node_set state_connected(const struct state *self) {
    const struct node_set awake = state_awake(self);
    struct node_set best = SET_EMPTY, seen = SET_EMPTY;
    for (uint8_t node = 0; node < self->elect.nodes; node++) {
        if (!set_has(awake, node) || set_has(seen, node)) continue;
        const struct node_set group = state_component(self, node);
        seen = set_or(seen, group);
        if (set_count(group) > set_count(best)) best = group;
    }
    return best;
}

bool state_reaches_quorum(const struct state *self, uint8_t node) {
    return state_is_quorum(self, state_component(self, node));
}

bool state_isolated(const struct state *self, uint8_t node) {
    for (uint8_t i = 0; i < self->elect.nodes; i++) {
        if (i != node && (state_reaches(self, node, i) || state_reaches(self, i, node))) {
            return false;
        }
    }
    return true;
}

bool state_has_connected_quorum(const struct state *state) {
    return timers_outlast_a_loss(&state->elect.timers) &&
           quorum_is_connected(state->elect.policy, state->elect.nodes, state->members,
                               state_awake(state), state->cuts.blocked);
}
