/* Why a node leads, or why it does not: the first step on the way to a lease that it has
 * not made, from its state as events tell it. */
#include "why.h"

/* ---- the steps on the way ------------------------------------------------------------ */

static void guard_runs(const struct state *state, uint8_t node, struct why *out) {
    const struct state_node *n = &state->node[node];
    const bool runs = n->live && !n->stalled;
    why_guard(out, runs, "running: %s %s", node_name(node),
              runs         ? "is neither down nor stalled"
              : n->live    ? "is stalled"
              : n->started ? "is down"
                           : "has not started");
}

static bool guard_reach(const struct state *state, uint8_t node, struct why *out) {
    const struct node_set reach = set_and(state_component(state, node), state_voters(state));
    const bool enough = state_reaches_quorum(state, node);
    if (state->elect.policy == QUORUM_NONE) return true;
    why_guard(out, enough, "a quorum in reach: it can talk to %u of %u (%s), %u needed",
              set_count(reach), set_count(state_voters(state)), why_names(reach),
              state_quorum_size(state));
    return enough;
}

static void guard_signed(const struct state *state, uint8_t node, struct node_set signatures,
                         struct why *out) {
    const struct about about = {
        .state = state,
        .node = node,
        .token = { .kind = MESSAGE_LEADER, .origin = node, .signatures = signatures, .known = true }
    };
    guard_quorum(&about, BY_FACTS, out);
}

static void guard_promise(const struct state *state, uint8_t node, int64_t now_us,
                          struct why *out) {
    const struct about about = {
        .state = state, .node = node, .t_us = now_us, .token.origin = node
    };
    guard_free(&about, BY_FACTS, out);
}

/* ---- one answer for each standing ------------------------------------------------------- */

static void down(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const int64_t promise_us = state->elect.timers.promise_us;
    if (!n->started) {
        why_say(out, WHY_IS_SAYS, "%s does not lead: it waits for the common start",
                node_name(node));
        guard_runs(state, node, out);
        why_if(out, "once all are ready the clock leaves 0 and all start at once");
        return;
    }
    why_say(out, WHY_IS_SAYS, "%s does not lead: it went down %s", node_name(node),
            why_ago(time_minus(now_us, n->changed_us)));
    guard_runs(state, node, out);
    why_so(out, "on its stable storage: term %u, its vote for %s", n->term, node_name(n->voted));
    why_if(out,
           n->voted == NODE_NONE
               ? "`revive %s` (the key r): it has never voted and is free to vote at once"
               : "`revive %s` (the key r): it then votes for nobody else for P = %s (rule 0)",
           node_name(node), why_time(promise_us));
}

static void stalled(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const char *name = node_name(node);
    if (state_leads(state, node, now_us)) {
        why_say(out, WHY_IS_SAYS,
                "%s still leads in term %u, though stalled: its lease runs for another %s", name,
                n->lease_term, why_time(time_minus(n->lease_us, now_us)));
    } else {
        why_say(out, WHY_IS_SAYS, "%s does not lead: it was stalled %s", name,
                why_ago(time_minus(now_us, n->changed_us)));
    }
    guard_runs(state, node, out);
    if (n->role == ROLE_LEADER) {
        why_guard(out, state_leads(state, node, now_us), "its lease runs: %s",
                  state_leads(state, node, now_us) ? "on, though it sleeps; nobody else can lead"
                                                   : "it is over");
    }
    guard_promise(state, node, now_us, out);
    why_if(out, "`wake %s` (the key s): rule 6 comes first, then the messages that wait", name);
}

static void leading(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const int64_t left_us = time_minus(n->lease_us, now_us);
    const struct node_set others = set_without(state_leaders(state, now_us), node);
    why_say(out, WHY_IS_SAYS, "%s leads in term %u for another %s, by the votes of %s",
            node_name(node), n->lease_term, why_time(left_us), why_names(n->signatures));
    why_guard(out, true, "its lease runs: until %s", why_clock(n->lease_us));
    guard_signed(state, node, n->signatures, out);
    const bool renews = guard_reach(state, node, out);
    if (!set_is_empty(others)) {
        why_guard(out, false, "the only leader: %s holds a lease, too (S2)", why_names(others));
    }
    why_if(out,
           renews ? "no quorum voted again within %s: it would step down (rule 6)"
                  : "the links do not heal within %s: it steps down (rule 6)",
           why_time(left_us));
}

static void lapsed(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    why_say(out, WHY_IS_SAYS, "%s does not lead: its lease of term %u ran out %s", node_name(node),
            n->term, why_ago(time_minus(now_us, n->lease_us)));
    why_guard(out, false, "its lease runs: it ended at %s", why_clock(n->lease_us));
    (void)guard_reach(state, node, out);
    why_so(out, "it still calls itself leader, but cannot act: each write asks for the lease "
                "first. It steps down in its next step (rule 6)");
    why_if(out, "a heartbeat back before %s would have renewed it", why_clock(n->lease_us));
}

static void elected(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const struct node_set signers = set_and(state_signers(state, node), state_voters(state));
    if (state_lease_pending(state, node)) {
        why_say(out, WHY_IS_SAYS, "%s does not lead yet: its lease comes with this very step",
                node_name(node));
        return;
    }
    const int64_t until_us = time_plus(n->changed_us, state->elect.timers.lease_us);
    why_say(out, WHY_IS_SAYS,
            "%s does not lead yet: it asks for votes in term %u, has %u of %u and needs %u",
            node_name(node), n->term, set_count(signers), set_count(state_voters(state)),
            state_quorum_size(state));
    why_guard(out, true, "asking for votes: its candidacy came back %s, %s",
              why_ago(time_minus(now_us, n->changed_us)),
              why_broken(state, RULE_ELECTION_QUORUM)
                  ? "whoever passed it on (--break election-quorum)"
                  : "passed on by a quorum");
    const bool enough = state_is_quorum(state, signers);
    guard_signed(state, node, signers, out);
    why_guard(out, false, "its heartbeat is back: not with enough votes yet");
    (void)guard_reach(state, node, out);
    why_if(
        out,
        enough
            ? "once the heartbeat that carries them is back it leads; after %s it gives up (rule 6)"
            : "without a quorum it gives up in %s (rule 6)",
        why_time(time_minus(until_us, now_us)));
}

static void status(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const struct timers *t = &state->elect.timers;
    const bool reach = state_reaches_quorum(state, node);
    why_say(out, WHY_IS_SAYS, "%s does not lead yet: it stands for election, for %s so far",
            node_name(node), why_time(time_minus(now_us, n->stood_us)));
    guard_promise(state, node, now_us, out);
    (void)guard_reach(state, node, out);
    why_guard(out, false, "its candidacy is back: not yet, a round takes at most R = %s",
              why_time(t->ring_us));
    uint8_t better = NODE_NONE;
    for (uint8_t i = node; i-- > 0;) {
        const bool runs = state->node[i].live && !state->node[i].stalled;
        if (runs && set_has(state_component(state, node), i)) better = i;
    }
    if (better != NODE_NONE) {
        why_so(out,
               "%s is the better candidate: if free to vote it ends this candidacy (rule 2), and "
               "stands itself",
               node_name(better));
    }
    why_if(out,
           reach ? "it does not come back: %s %s in %s (rule 1)"
           : why_broken(state, RULE_ELECTION_QUORUM)
               ? "once back it asks for votes, whoever passed it on; else %s %s in %s"
               : "back without a quorum it is ignored; %s %s in %s",
           node_name(node),
           state_stands_directly(state, node) ? "asks the others directly" : "stands again",
           why_time(time_minus(state_stands_us(state, node), now_us)));
}

static void follower(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *n = &state->node[node];
    const struct timers *t = &state->elect.timers;
    const uint8_t acknowledged = state_acknowledged(state, node, now_us);
    const char *name = node_name(node);
    const bool is_free = now_us >= n->promise_us;
    const bool reach = state_reaches_quorum(state, node);
    if (!reach && (is_free || acknowledged == NODE_NONE)) {
        why_say(out, WHY_IS_SAYS, "%s does not lead: no quorum, %u of %u reachable, %u needed",
                name, state_votes(state, state_component(state, node)),
                set_count(state_voters(state)), state_quorum_size(state));
    } else if (!is_free && acknowledged != NODE_NONE) {
        why_say(
            out, WHY_IS_SAYS,
            "%s does not lead: it has promised its vote to %s, leader of term %u, for another %s",
            name, node_name(acknowledged), n->follows_term,
            why_time(time_minus(n->promise_us, now_us)));
    } else if (!is_free && n->voted == node) {
        why_say(out, WHY_IS_SAYS,
                "%s does not lead: it has promised its vote to itself for another %s", name,
                why_time(time_minus(n->promise_us, now_us)));
    } else if (!is_free) {
        why_say(out, WHY_IS_SAYS,
                "%s does not lead: its vote may still be promised to %s, from before it died, for "
                "another %s",
                name, node_name(n->voted), why_time(time_minus(n->promise_us, now_us)));
    } else if (n->tried_us != TIME_PAST && state_stands_us(state, node) > now_us) {
        why_say(out, WHY_IS_SAYS,
                "%s does not lead yet: it is free to vote, and lets others try before it stands, "
                "in %s (rule 1)",
                name, why_time(time_minus(state_stands_us(state, node), now_us)));
    } else {
        why_say(out, WHY_IS_SAYS,
                "%s does not lead yet: it is free to vote, and stands in a moment (rule 1)", name);
    }
    guard_runs(state, node, out);
    guard_promise(state, node, now_us, out);
    (void)guard_reach(state, node, out);
    why_guard(out, false, "a candidate: it does not stand for election");
    if (!is_free && acknowledged != NODE_NONE && acknowledged != node &&
        !why_broken(state, RULE_PROMISE)) {
        why_so(out, "each heartbeat of %s renews the promise: P = %s", node_name(acknowledged),
               why_time(t->promise_us));
    }
    if (!is_free && n->voted == node) {
        why_if(out, "nothing renews it: in %s it is free to vote, and stands (rule 1)%s",
               why_time(time_minus(n->promise_us, now_us)),
               reach ? "" : ", in vain without a quorum");
    } else if (!is_free) {
        why_if(
            out,
            "without another heartbeat of %s it would be free to vote in %s, and stand (rule 1)%s",
            node_name(n->voted), why_time(time_minus(n->promise_us, now_us)),
            reach ? "" : ", in vain without a quorum");
    } else if (!reach) {
        why_if(out, why_broken(state, RULE_ELECTION_QUORUM)
                        ? "it may stand as often as it likes: it may ask for votes without a "
                          "quorum (--break election-quorum), and no quorum votes"
                        : "it may stand as often as it likes: back without a quorum, its candidacy "
                          "is ignored (rule 2)");
    } else {
        why_if(out, "it would vote for whoever asks first");
    }
}

static void answer(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    switch (state_status(state, node, now_us)) {
    case STATUS_DOWN: down(state, node, now_us, out); return;
    case STATUS_STALLED: stalled(state, node, now_us, out); return;
    case STATUS_LEADER: leading(state, node, now_us, out); return;
    case STATUS_LAPSED: lapsed(state, node, now_us, out); return;
    case STATUS_ELECTED: elected(state, node, now_us, out); return;
    case STATUS_STANDING: status(state, node, now_us, out); return;
    case STATUS_FOLLOWER: follower(state, node, now_us, out); return;
    case STATUS_COUNT: break;
    }
    UNREACHABLE();
}

void why_node(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    REQUIRE(node < state->elect.nodes);
    *out = (struct why){ .rule = -1 };
    if (state->elect.programs) {
        told_node(state, NULL, node, now_us, out);
        return;
    }
    answer(state, node, now_us, out);
    why_order(out);
}
