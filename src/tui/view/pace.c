#include "tui/view/pace.h"

enum { AT_REST = 1000, HURRIED = 2000, SLOWEST = 10 };

static uint32_t slow(const struct timers *timers, int64_t shown_us) {
    const int64_t permille = timers->hop_us * AT_REST / shown_us;
    const int64_t slowest = SLOWEST * PACE_HOP_US / shown_us;
    if (permille < slowest) return (uint32_t)slowest;
    return permille < AT_REST ? (uint32_t)permille : AT_REST;
}

/* Is a candidacy that begins at stood_us worth the time?  Not while somebody leads those who could
 * vote for it.  Without a quorum in reach it is in vain, and shown once, until its token is lost.
 * What has failed for longer than the protocol needs will go on failing. */
static bool is_shown(const struct state *state, uint8_t node, int64_t stood_us, int64_t now_us) {
    const struct timers *timers = &state->elect.timers;
    const struct node_set leaders = state_leaders(state, now_us);
    const struct node_set reached = state_component(state, node);
    if (!set_is_empty(set_and(leaders, reached))) return false;
    /* whoever joins the active list may be what is missing */
    if (state_is_quorum(state, reached) || !set_is_empty(set_and(state->joining, reached)))
        return stood_us <= time_plus(state->disturbed_us, timers_recovery_us(timers));
    const int64_t since_us = stood_us > state->disturbed_us ? stood_us : state->disturbed_us;
    return set_is_empty(leaders) && now_us <= time_plus(since_us, 2 * timers->hop_timeout_us) &&
           stood_us <= time_plus(state->disturbed_us, timers->promise_us + timers->hop_us);
}

/* Its token is under way, or waits for a node that does not answer. */
static bool is_candidate(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = state_status(state, node, now_us);
    return (status == STATUS_STANDING || status == STATUS_ELECTED) &&
           is_shown(state, node, state->node[node].tried_us, now_us);
}

/* A token of an election, whatever has become of its candidate: also the last votes of one who
 * leads by now. */
static bool is_of_election(const struct state *state, const struct state_flight *flight,
                           int64_t now_us) {
    if (flight->due_us <= now_us || flight->origin >= state->elect.nodes) return false;
    const struct state_node *origin = &state->node[flight->origin];
    if (flight->message == MESSAGE_ELECTION)
        return is_shown(state, flight->origin, flight->sent_us, now_us);
    if (flight->message == MESSAGE_RELEASE) return true;
    return flight->message == MESSAGE_LEADER && origin->role == ROLE_LEADER &&
           flight->left_us < origin->changed_us;
}

static bool is_election(const struct state *state, int64_t now_us) {
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (is_candidate(state, i, now_us)) return true;
    }
    for (int i = 0; i < state->flight_count; i++) {
        if (is_of_election(state, &state->flight[i], now_us)) return true;
    }
    return false;
}

/* When somebody stands next, as far as it can be known.  One whose time has come while it was
 * stalled or dead stands at once; one who has let its time pass has other reasons. */
static int64_t next_candidacy_us(const struct state *state, int64_t now_us) {
    const int64_t hop_us = state->elect.timers.hop_us;
    int64_t next_us = TIME_NEVER;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        const struct state_node *n = &state->node[i];
        if (!n->live || n->stalled || n->role != ROLE_FOLLOWER) continue;
        int64_t stands_us = state_stands_us(state, i);
        if (stands_us < n->changed_us) stands_us = n->changed_us;
        if (stands_us + hop_us <= now_us || stands_us >= next_us) continue;
        if (is_shown(state, i, stands_us, stands_us)) next_us = stands_us;
    }
    return next_us;
}

/* Nobody leads, and nothing is under way. */
static bool only_waits(const struct state *state, int64_t now_us) {
    if (!set_is_empty(state_leaders(state, now_us))) return false;
    for (int i = 0; i < state->flight_count; i++) {
        if (state->flight[i].due_us > now_us) return false;
    }
    return true;
}

/* ---- other people's programs ------------------------------------------------------------ */

/* Somebody awake can talk to no leader, and not for so long that it would go on for ever. */
static bool misses_leader(const struct state *state, int64_t now_us) {
    enum { NOBODY_US = 3000000, SOMEBODY_US = 600000 };
    const struct availability spent =
        state_availability(state, now_us); /* a leader may end by itself */
    const int64_t patience_us = set_is_empty(spent.leaders) ? NOBODY_US : SOMEBODY_US;
    const int64_t since_us =
        spent.since_us > state->disturbed_us ? spent.since_us : state->disturbed_us;
    if (now_us > time_plus(since_us, patience_us)) return false;
    for (uint8_t i = 0; i < state->elect.nodes; i++) {
        if (!set_has(state_awake(state), i)) continue;
        if (set_is_empty(set_and(spent.leaders, state_component(state, i)))) return true;
    }
    return false;
}

/* From a candidate or to one, or the first words of a new leader. */
static bool elects(const struct state *state, const struct state_flight *flight, int64_t now_us) {
    if (flight->due_us <= now_us || flight->from >= state->elect.nodes) return false;
    const struct state_node *from = &state->node[flight->from], *to = &state->node[flight->to];
    if (from->role == ROLE_LEADER) return flight->sent_us <= from->changed_us;
    return from->role == ROLE_ELECTED || to->role == ROLE_ELECTED;
}

/* When somebody will stand only its program knows: while a leader is missing time passes so slowly
 * that it is seen in time. */
static struct pace pace_of_programs(const struct state *state, int64_t now_us, uint32_t slowly) {
    enum { WAITING = 8 };
    const bool misses = misses_leader(state, now_us);
    uint32_t permille = misses ? WAITING * slowly : AT_REST;
    for (int i = 0; i < state->flight_count; i++) {
        const bool first = state->node[state->flight[i].from].role == ROLE_LEADER;
        if ((misses || first) && elects(state, &state->flight[i], now_us)) permille = slowly;
    }
    if (permille > AT_REST) permille = AT_REST;
    return (struct pace){ .permille = permille, .change_us = TIME_NEVER, .then = permille };
}

struct pace pace_of(const struct state *state, int64_t now_us, bool hurries, int64_t shown_us) {
    const uint32_t slowly = slow(&state->elect.timers, shown_us);
    if (state->elect.programs) return pace_of_programs(state, now_us, slowly);
    struct pace pace = { .permille = slowly, .change_us = TIME_NEVER, .then = slowly };
    /* all start at once, and stand */
    if (state->events == 0 || is_election(state, now_us)) return pace;
    const int64_t next_us = next_candidacy_us(state, now_us);
    if (next_us != TIME_NEVER) pace.change_us = next_us - state->elect.timers.hop_us;
    if (pace.change_us <= now_us) return pace;
    const bool waits = hurries && next_us != TIME_NEVER &&
                       pace.change_us - state->now_us >= PACE_WAIT_US && only_waits(state, now_us);
    pace.permille = waits ? HURRIED : AT_REST;
    return pace;
}
