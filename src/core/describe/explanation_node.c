/* Explains why a node leads, or why it does not. */
#include "core/describe/explanation_node.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/rules.h"
#include "core/describe/decision.h"
#include "core/describe/node_faults.h"
#include "core/describe/subject_describe.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_lines.h"
#include "core/describe/compact.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* ---- the built-in election ------------------------------------------------------------------- */

static void add_reachability_guard(const struct state *state, uint8_t node,
                                   struct explanation *out) {
    const struct node_set reach = set_intersect(state_component(state, node), state_voters(state));
    if (state->cluster.policy == QUORUM_NONE)
        return;
    explanation_add_guard(out, state_reaches_quorum(state, node), "a reachable quorum",
                          "it can reach %s nodes (%s), and a quorum is %u",
                          compact_votes(state, reach).data, compact_node_names(reach).data,
                          state_quorum_size(state));
}

static void add_free_to_vote_guard(const struct state *state, uint8_t node, int64_t now_us,
                                   struct explanation *out) {
    const bool is_free = now_us >= state->node[node].vote_until_us;
    explanation_add_guard_text(out, is_free,
                               decision_describe_free_guard(state, node, now_us, is_free));
}

static void explain_down(const struct state *state, uint8_t node, int64_t now_us,
                         struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node);
    explanation_add_guard(out, false, "running", "%s %s", name,
                          node_state->started ? "is down" : "has not started");
    if (!node_state->started) {
        explanation_add_summary(out, "%s does not lead: it waits for the other nodes to start",
                                name);
        explanation_add_what_if(out, "all nodes start together as soon as all are ready");
        return;
    }

    explanation_add_summary(out, "%s does not lead: it went down %s", name,
                            compact_ago(time_minus(now_us, node_state->changed_us)).data);
    explanation_add_effect(out, "its stable storage holds term %u and its vote for %s",
                           node_state->term, node_name(node_state->voted_for));
    if (node_state->voted_for == NODE_NONE)
        explanation_add_what_if(out,
                                "`revive %s` (the key r) starts it again. It has never voted, so "
                                "it is free to vote immediately",
                                name);
    else
        explanation_add_what_if(
            out, "`revive %s` (the key r) starts it again. It then votes for no other node for %s",
            name, short_time(state->cluster.timers.vote_timeout_us).data);
}

/* Explains a paused node.  Its clock keeps running, so its lease may expire unnoticed. */
static void explain_paused(const struct state *state, uint8_t node, int64_t now_us,
                           struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node);
    const bool leads = state_is_leader(state, node, now_us);
    if (leads)
        explanation_add_summary(
            out,
            "%s still leads in term %u, although it is paused: its lease is valid for another %s",
            name, node_state->lease_term,
            short_time(time_minus(node_state->lease_until_us, now_us)).data);
    else
        explanation_add_summary(out, "%s does not lead: it was paused %s", name,
                                compact_ago(time_minus(now_us, node_state->changed_us)).data);

    explanation_add_guard(out, false, "running", "%s is paused", name);
    if (node_state->role == ROLE_LEADER)
        explanation_add_guard(out, leads, "a valid lease", "%s",
                              leads ? "its lease stays valid during the pause"
                                    : "its lease has expired");
    add_free_to_vote_guard(state, node, now_us, out);
    explanation_add_what_if(
        out,
        "`resume %s` (the key s) lets it continue. It checks its lease before it reads any message",
        name);
}

static void explain_leader(const struct state *state, uint8_t node, int64_t now_us,
                           struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    const int64_t left_us = time_minus(node_state->lease_until_us, now_us);
    const struct node_set other_leaders = set_without(state_leaders(state, now_us), node);
    if (!state_is_leader(state, node, now_us)) {
        explanation_add_summary(out, "%s does not lead: its lease of term %u expired %s",
                                node_name(node), node_state->term,
                                compact_ago(time_minus(now_us, node_state->lease_until_us)).data);
        explanation_add_guard(out, false, "a valid lease", "its lease expired at %s",
                              compact_timestamp(node_state->lease_until_us).data);
        add_reachability_guard(state, node, out);
        explanation_add_effect(out, "it still has the leader role, but it cannot write, because "
                                    "each write checks the lease first. It will step down next");
        explanation_add_what_if(
            out, "a heartbeat that returned with a quorum before %s would have renewed the lease",
            compact_timestamp(node_state->lease_until_us).data);
        return;
    }

    explanation_add_summary(out, "%s leads in term %u for another %s, by the votes of %s",
                            node_name(node), node_state->lease_term, short_time(left_us).data,
                            compact_node_names(node_state->votes).data);
    explanation_add_guard(out, true, "a valid lease", "its lease is valid until %s",
                          compact_timestamp(node_state->lease_until_us).data);
    explanation_add_guard_text(
        out, state_is_quorum(state, node_state->votes),
        decision_describe_quorum_guard(state, MESSAGE_HEARTBEAT, node_state->votes));
    add_reachability_guard(state, node, out);
    if (!set_is_empty(other_leaders))
        explanation_add_guard(out, false, "the only leader",
                              "a lease is also held by %s, which is a split brain",
                              compact_node_names(other_leaders).data);

    explanation_add_what_if(out, "unless a quorum votes for it again within %s, it steps down",
                            short_time(left_us).data);
}

static void explain_candidate(const struct state *state, uint8_t node, int64_t now_us,
                              struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    const struct node_set votes = state_votes_for(state, node);
    const int64_t until_us = time_plus(node_state->changed_us, state->cluster.timers.lease_us);
    /* Between its role event and its first lease, a new leader still counts as a candidate. */
    if (state_lease_pending(state, node)) {
        explanation_add_summary(out, "%s does not lead yet: it gets its lease later in this step",
                                node_name(node));
        return;
    }

    explanation_add_summary(
        out, "%s does not lead yet: it requests votes in term %u, has %s and needs %u",
        node_name(node), node_state->term, compact_votes(state, votes).data,
        state_quorum_size(state));
    explanation_add_guard(out, true, "a candidate", "its pre-vote succeeded %s",
                          compact_ago(time_minus(now_us, node_state->changed_us)).data);
    explanation_add_guard_text(out, state_is_quorum(state, votes),
                               decision_describe_quorum_guard(state, MESSAGE_HEARTBEAT, votes));
    explanation_add_guard(out, false, "elected",
                          "its request has not yet returned with enough votes");
    add_reachability_guard(state, node, out);
    explanation_add_what_if(out, "unless its request returns with a quorum, it gives up in %s",
                            short_time(time_minus(until_us, now_us)).data);
}

static void explain_pre_candidate(const struct state *state, uint8_t node, int64_t now_us,
                                  struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    /* The best reachable candidate has the lowest number.  With the rule `pre-vote-quorum` broken,
     * a pre-vote wins without a quorum. */
    const uint8_t best =
        set_first(set_intersect(state_component(state, node), state_running(state)));
    const bool can_win = state_reaches_quorum(state, node) ||
                         rule_is_broken(state->cluster.broken_rules, RULE_PRE_VOTE_QUORUM);
    explanation_add_summary(out, "%s does not lead yet: it started a pre-vote %s", node_name(node),
                            compact_ago(time_minus(now_us, node_state->pre_vote_us)).data);
    add_free_to_vote_guard(state, node, now_us, out);
    add_reachability_guard(state, node, out);
    explanation_add_guard(out, false, "a successful pre-vote",
                          "its pre-vote has not succeeded yet; a round of the ring "
                          "takes at most %s",
                          short_time(state->cluster.timers.round_us).data);
    if (best < node)
        explanation_add_effect(
            out,
            "%s is the better candidate. If it is free to vote, it stops this pre-vote and "
            "starts its own",
            node_name(best));

    /* The node asks directly if an earlier attempt round the ring elected no leader. */
    explanation_add_what_if(
        out, "%s %s tries again in %s%s",
        can_win ? "unless the pre-vote succeeds," : "the pre-vote cannot find a quorum, so",
        node_name(node), short_time(time_minus(state_next_pre_vote_us(state, node), now_us)).data,
        state_will_broadcast_pre_vote(state, node) ? ", with direct messages" : "");
}

/* Explains a follower by the first reason why it does not start an election: a vote for the leader,
 * no reachable quorum, another vote, or waiting for its turn. */
static void explain_follower(const struct state *state, uint8_t node, int64_t now_us,
                             struct explanation *out) {
    const struct state_node *node_state = &state->node[node];
    const uint8_t leader = state_accepted_leader(state, node, now_us);
    const char *name = node_name(node);
    const struct short_text left = short_time(time_minus(node_state->vote_until_us, now_us));
    const bool bound = now_us < node_state->vote_until_us,
               reach = state_reaches_quorum(state, node);
    const int64_t pre_vote_in_us = time_minus(state_next_pre_vote_us(state, node), now_us);

    struct phrase reason = phrase_format("is about to start a pre-vote");
    if (bound && leader != NODE_NONE && !state_is_leader(state, leader, now_us))
        reason = phrase_format(
            "it follows %s, which does not lead, and its vote is valid for another %s",
            node_name(leader), left.data);
    else if (bound && leader != NODE_NONE)
        reason = phrase_format(
            "it follows %s, the leader of term %u, and its vote is valid for another %s",
            node_name(leader), node_state->follows_term, left.data);
    else if (!reach)
        reason = phrase_format("it can reach only %s nodes, and a quorum is %u",
                               compact_votes(state, state_component(state, node)).data,
                               state_quorum_size(state));
    else if (bound && node_state->voted_for == node)
        reason = phrase_format("its vote for itself is valid for another %s", left.data);
    else if (bound && node_state->voted_for == NODE_NONE)
        /* The node was revived, and has forgotten its vote. */
        reason = phrase_format("a vote from before it was killed may be valid for another %s",
                               left.data);
    else if (bound)
        /* Bound to a node that it does not follow: this is the wait after a revival. */
        reason =
            phrase_format("its vote for %s, from before it was killed, may be valid for another %s",
                          node_name(node_state->voted_for), left.data);
    else if (node_state->last_attempt_us != TIME_DISTANT_PAST && pre_vote_in_us > 0)
        reason = phrase_format("lets others try first; its own pre-vote starts in %s",
                               short_time(pre_vote_in_us).data);
    if (bound || !reach)
        explanation_add_summary(out, "%s does not lead: %s", name, reason.data);
    else
        explanation_add_summary(out, "%s does not lead yet: it is free to vote, and %s", name,
                                reason.data);

    explanation_add_guard(out, true, "running", "%s is neither down nor paused", name);
    out->line[out->count - 1].is_detail = true;
    add_free_to_vote_guard(state, node, now_us, out);
    add_reachability_guard(state, node, out);
    /* A node that keeps trying is a follower between its pre-votes. */
    explanation_add_guard(out, false, "a candidate", "%s",
                          node_state->last_attempt_us != TIME_DISTANT_PAST
                              ? "it has not won a pre-vote"
                              : "no pre-vote of its own is under way");
    /* With RULE_VOTE_TIMEOUT broken, a vote for another expires at once and cannot be renewed. */
    if (bound && leader != NODE_NONE && leader != node &&
        !rule_is_broken(state->cluster.broken_rules, RULE_VOTE_TIMEOUT))
        explanation_add_effect(out, "each heartbeat of %s renews the vote for %s",
                               node_name(leader),
                               short_time(state->cluster.timers.vote_timeout_us).data);

    if (bound)
        explanation_add_what_if(
            out,
            "without another heartbeat of %s, its vote expires in %s, and it can then start a "
            "pre-vote%s",
            node_name(node_state->voted_for), left.data,
            reach ? "" : ", which will find no quorum");
    else if (reach)
        explanation_add_what_if(
            out, "it would vote for the first node that requests its vote in a higher term");
    else
        explanation_add_what_if(out, "it will keep trying, but it cannot win without a quorum");
}

static void (*const explain_by_status[STATUS_COUNT])(const struct state *, uint8_t, int64_t,
                                                     struct explanation *) = {
    [STATUS_DOWN] = explain_down,           [STATUS_PAUSED] = explain_paused,
    [STATUS_LEADER] = explain_leader,       [STATUS_LEASE_EXPIRED] = explain_leader,
    [STATUS_CANDIDATE] = explain_candidate, [STATUS_PRE_CANDIDATE] = explain_pre_candidate,
    [STATUS_FOLLOWER] = explain_follower,
};

/* ---- programs -------------------------------------------------------------------------------- */

/* Adds the voters if some nodes do not vote, whether `node` can lead, and the node's own list of
 * voters if it differs from the cluster's. */
static void add_voters(const struct state *state, uint8_t node, struct explanation *out) {
    const struct node_set voters = state_voters(state),
                          local_voters = state->voters.view[node].voters;
    const bool votes = set_has(voters, node), can_lead = set_has(state_electable(state), node);
    if (set_count(voters) < state->cluster.node_count)
        explanation_add_fact(out, "voters", "%s%s", compact_node_names(voters).data,
                             votes ? "" : text_temp("; %s has no vote", node_name(node)));
    if (votes && !can_lead)
        explanation_add_effect(out, "%s", "in its role it votes, but cannot lead");
    if (!set_is_empty(local_voters) && !set_equal(local_voters, voters))
        explanation_add_effect(out, "it counts the votes of %s, a list that the cluster %s",
                               compact_node_names(local_voters).data,
                               set_has(state->voters.outdated, node) ? "does not use"
                                                                     : "has not agreed on");
}

/* Adds the status of a node program, and what it has reported. */
static void explain_from_reports(const struct view *view, uint8_t node, int64_t now_us,
                                 struct explanation *out) {
    const struct state *state = view->state;
    const struct view_report *report = &view->reported[node];
    const struct state_node *node_state = &state->node[node];
    const uint8_t leader = node_state->follows == node ? NODE_NONE : node_state->follows;
    const char *status = text_temp("follows %s", node_name(leader));

    switch (state_status(state, node, now_us)) {
    case STATUS_DOWN:
        status = node_state->started ? "is down" : "has not started";
        break;
    case STATUS_PAUSED:
        status = node_state->hung ? "waits for its disk" : "is paused";
        break;
    case STATUS_LEADER:
        status = "leads";
        break;
    case STATUS_LEASE_EXPIRED:
        status = state_reported_expired_lease(node_state)
                     ? "has the role of leader, but holds no lease"
                     : "no longer leads: its lease has expired";
        break;
    case STATUS_CANDIDATE:
        status = "is a candidate";
        break;
    default:
        break;
    }

    if (node_state->term == TERM_NONE)
        explanation_add_summary(out, "%s %s", node_name(node), status);
    else
        explanation_add_summary(out, "%s %s, term %s", node_name(node), status,
                                compact_term(node_state->term).data);
    if (!node_state->started)
        return;

    if (report->role[0] != '\0')
        /* The reported role ended when the node went down. */
        explanation_add_fact(
            out, "role", "%s %s %s", report->role, node_state->live ? "since" : "until",
            compact_timestamp(node_state->live ? report->role_since_us : node_state->changed_us)
                .data);
    if (report->reason[0] != '\0')
        explanation_add_fact(out, "why", "%s", report->reason);
    if (report->leader_changed_us != TIME_DISTANT_PAST && node_state->live)
        explanation_add_fact(out, "follows", "%s since %s",
                             node_state->follows == node ? "itself" : node_name(leader),
                             compact_timestamp(report->leader_changed_us).data);
    add_voters(state, node, out);
    if (node_faults_any(state, node))
        explanation_add_fact(out, "fault", "%s",
                             node_faults_describe(state, node, EXPLANATION_TEXT_BYTES).data);
    if (state->clock_offset_us[node] != 0)
        explanation_add_fact(out, "clock", "%s", short_offset(state->clock_offset_us[node]).data);

    if (node_state->heartbeat_us != TIME_DISTANT_PAST)
        explanation_add_fact(out, "last", "heartbeat %s",
                             compact_ago(time_minus(now_us, node_state->heartbeat_us)).data);
    /* TIME_NEVER: the program reports no lease. */
    if (node_state->live && node_state->role == ROLE_LEADER &&
        node_state->lease_until_us != TIME_NEVER)
        explanation_add_fact(out, "lease", "until %s",
                             compact_timestamp(node_state->lease_until_us).data);
    if (report->last_alarm_us != TIME_DISTANT_PAST)
        explanation_add_fact(out, "timer", "fired %s",
                             compact_ago(time_minus(now_us, report->last_alarm_us)).data);
    if (report->stored_us != TIME_DISTANT_PAST)
        explanation_add_fact(out, "stored", "%s, %s", report->stored,
                             compact_ago(time_minus(now_us, report->stored_us)).data);
    if (report->error_us != TIME_DISTANT_PAST)
        explanation_add_fact(out, "error", "%s, %s", report->error,
                             compact_ago(time_minus(now_us, report->error_us)).data);
}

static void explain_election_node(const struct view *view, uint8_t node, int64_t now_us,
                                  struct explanation *out) {
    explain_by_status[state_status(view->state, node, now_us)](view->state, node, now_us, out);
    explanation_sort(out);
}

void explanation_for_node(const struct view *view, uint8_t node, int64_t now_us,
                          struct explanation *out) {
    const struct subject_describe *hooks = subject_describe_of(view->header.subject);
    REQUIRE(node < view->header.cluster.node_count);
    *out = (struct explanation){ .rule = -1 };

    if (hooks->explain_node != NULL)
        hooks->explain_node(view, node, now_us, out);
    else if (view->header.subject->has_known_rules)
        explain_election_node(view, node, now_us, out);
    else
        explain_from_reports(view, node, now_us, out);
}
