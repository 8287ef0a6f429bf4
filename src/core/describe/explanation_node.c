/* Why a node leads, or what it still lacks. */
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
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"

/* ---- the built-in election ------------------------------------------------------------------- */

/* Adds the guard that the node is connected to a quorum, unless votes are not counted. */
static void guard_reach(const struct state *state, uint8_t node, struct why *out) {
    const struct node_set reach = set_and(state_component(state, node), state_voters(state));
    if (state->elect.policy == QUORUM_NONE)
        return;
    why_guard(out, state_reaches_quorum(state, node),
              "a quorum in reach: it can reach %s nodes (%s), and a quorum is %u",
              words_votes(state, reach).data, words_names(reach).data, state_quorum_size(state));
}

/* Adds the guard that the node is bound by no vote. */
static void guard_free(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const bool is_free = now_us >= state->node[node].vote_until_us;
    why_guard(out, is_free, "%s", decision_free_guard(state, node, now_us, is_free).data);
}

/* Explains a node that is down or has not started: what it has stored, and what a revival would
 * do. */
static void explain_down(const struct state *state, uint8_t node, int64_t now_us, struct why *out) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node);
    why_guard(out, false, "running: %s %s", name,
              node_state->started ? "is down" : "has not started");
    if (!node_state->started) {
        why_answer(out, "%s does not lead: it waits for the common start", name);
        why_if(out, "all nodes start together as soon as all are ready");
        return;
    }

    why_answer(out, "%s does not lead: it went down %s", name,
               words_ago(time_minus(now_us, node_state->changed_us)).data);
    why_so(out, "its stable storage holds term %u and its vote for %s", node_state->term,
           node_name(node_state->voted));
    if (node_state->voted == NODE_NONE)
        why_if(out,
               "`revive %s` (the key r) starts it again. It has never voted, so it is free to vote "
               "at once",
               name);
    else
        why_if(out,
               "`revive %s` (the key r) starts it again. It then votes for no other node for %s",
               name, short_time(state->elect.timers.vote_timeout_us).data);
}

/* Explains a paused node.  Its clock runs on, so it may still hold a lease, or have lost it
 * unawares. */
static void explain_paused(const struct state *state, uint8_t node, int64_t now_us,
                           struct why *out) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node);
    const bool leads = state_leads(state, node, now_us);
    if (leads)
        why_answer(
            out,
            "%s still leads in term %u, although it is paused: its lease is valid for another %s",
            name, node_state->lease_term,
            short_time(time_minus(node_state->lease_us, now_us)).data);
    else
        why_answer(out, "%s does not lead: it was paused %s", name,
                   words_ago(time_minus(now_us, node_state->changed_us)).data);

    why_guard(out, false, "running: %s is paused", name);
    if (node_state->role == ROLE_LEADER)
        why_guard(out, leads, "a valid lease: %s",
                  leads ? "its lease stays valid during the pause" : "its lease has expired");
    guard_free(state, node, now_us, out);
    why_if(
        out,
        "`resume %s` (the key s) lets it continue. It checks its lease before it reads any message",
        name);
}

/* Explains a node that calls itself leader: on whose votes its lease rests, or that it has run
 * out. */
static void explain_leader(const struct state *state, uint8_t node, int64_t now_us,
                           struct why *out) {
    const struct state_node *node_state = &state->node[node];
    const int64_t left_us = time_minus(node_state->lease_us, now_us);
    const struct node_set rivals = set_without(state_leaders(state, now_us), node);
    if (!state_leads(state, node, now_us)) {
        why_answer(out, "%s does not lead: its lease of term %u expired %s", node_name(node),
                   node_state->term, words_ago(time_minus(now_us, node_state->lease_us)).data);
        why_guard(out, false, "a valid lease: its lease expired at %s",
                  words_moment(node_state->lease_us).data);
        guard_reach(state, node, out);
        why_so(out, "it still calls itself leader, but it cannot write, for each write checks the "
                    "lease first. It will step down next");
        why_if(out,
               "a heartbeat that returned with a quorum before %s would have renewed the lease",
               words_moment(node_state->lease_us).data);
        return;
    }

    why_answer(out, "%s leads in term %u for another %s, by the votes of %s", node_name(node),
               node_state->lease_term, short_time(left_us).data,
               words_names(node_state->votes).data);
    why_guard(out, true, "a valid lease: its lease is valid until %s",
              words_moment(node_state->lease_us).data);
    why_guard(out, state_is_quorum(state, node_state->votes), "%s",
              decision_quorum_guard(state, MESSAGE_HEARTBEAT, node_state->votes).data);
    guard_reach(state, node, out);
    if (!set_is_empty(rivals))
        why_guard(out, false, "the only leader: a lease is also held by %s, which is a split brain",
                  words_names(rivals).data);

    why_if(out, "unless a quorum votes for it again within %s, it steps down",
           short_time(left_us).data);
}

/* Explains a candidate: it has won the pre-vote and collects votes, and gives up if it has no
 * lease after the length of one. */
static void explain_candidate(const struct state *state, uint8_t node, int64_t now_us,
                              struct why *out) {
    const struct state_node *node_state = &state->node[node];
    /* The nodes that have voted for it in its term, itself included. */
    const struct node_set votes = state_votes_for(state, node);
    const int64_t until_us = time_plus(node_state->changed_us, state->elect.timers.lease_us);
    /* Between its event of becoming leader and that of its lease, a node still counts as a
     * candidate. */
    if (state_lease_pending(state, node)) {
        why_answer(out, "%s does not lead yet: its lease comes with this very step",
                   node_name(node));
        return;
    }

    why_answer(out, "%s does not lead yet: it requests votes in term %u, has %s and needs %u",
               node_name(node), node_state->term, words_votes(state, votes).data,
               state_quorum_size(state));
    why_guard(out, true, "a candidate: its pre-vote succeeded %s",
              words_ago(time_minus(now_us, node_state->changed_us)).data);
    why_guard(out, state_is_quorum(state, votes), "%s",
              decision_quorum_guard(state, MESSAGE_HEARTBEAT, votes).data);
    why_guard(out, false, "elected: its request has not yet returned with enough votes");
    guard_reach(state, node, out);
    why_if(out, "unless its request returns with a quorum, it gives up in %s",
           short_time(time_minus(until_us, now_us)).data);
}

/* Explains a node whose pre-vote is under way: what may stop it, and when it tries again. */
static void explain_pre_candidate(const struct state *state, uint8_t node, int64_t now_us,
                                  struct why *out) {
    const struct state_node *node_state = &state->node[node];
    /* The best candidate in reach is the lowest number.  With the rule `pre-vote-quorum` broken,
     * a pre-vote wins without a quorum. */
    const uint8_t best = set_first(set_and(state_component(state, node), state_awake(state)));
    const bool can_win =
        state_reaches_quorum(state, node) || rule_broken(state->elect.broken, RULE_PRE_VOTE_QUORUM);
    why_answer(out, "%s does not lead yet: it started a pre-vote %s", node_name(node),
               words_ago(time_minus(now_us, node_state->pre_vote_us)).data);
    guard_free(state, node, now_us, out);
    guard_reach(state, node, out);
    why_guard(out, false,
              "a successful pre-vote: its pre-vote has not succeeded yet; a round of the ring "
              "takes at most %s",
              short_time(state->elect.timers.ring_us).data);
    if (best < node)
        why_so(out,
               "%s is the better candidate. If it is free to vote, it stops this pre-vote and "
               "starts its own",
               node_name(best));

    /* It asks directly if an earlier try round the ring has brought no leader. */
    why_if(out, "%s %s tries again in %s%s",
           can_win ? "unless the pre-vote succeeds," : "the pre-vote cannot find a quorum, so",
           node_name(node),
           short_time(time_minus(state_next_pre_vote_us(state, node), now_us)).data,
           state_pre_votes_directly(state, node) ? ", with direct messages" : "");
}

/* Explains a follower by the first reason that keeps it from seeking election: a vote for the
 * leader, no quorum in reach, another vote, or that it is not its turn yet. */
static void explain_follower(const struct state *state, uint8_t node, int64_t now_us,
                             struct why *out) {
    const struct state_node *node_state = &state->node[node];
    const uint8_t leader = state_acknowledged(state, node, now_us);
    const char *name = node_name(node);
    const struct short_text left = short_time(time_minus(node_state->vote_until_us, now_us));
    const bool bound = now_us < node_state->vote_until_us,
               reach = state_reaches_quorum(state, node);
    /* How long until it sends a pre-vote, if nothing happens before. */
    const int64_t pre_vote_in_us = time_minus(state_next_pre_vote_us(state, node), now_us);

    struct phrase reason = why_phrase("is about to start a pre-vote");
    if (bound && leader != NODE_NONE && !state_leads(state, leader, now_us))
        reason =
            why_phrase("it follows %s, which does not lead, and its vote is valid for another %s",
                       node_name(leader), left.data);
    else if (bound && leader != NODE_NONE)
        reason =
            why_phrase("it follows %s, the leader of term %u, and its vote is valid for another %s",
                       node_name(leader), node_state->follows_term, left.data);
    else if (!reach)
        reason = why_phrase("it can reach only %s nodes, and a quorum is %u",
                            words_votes(state, state_component(state, node)).data,
                            state_quorum_size(state));
    else if (bound && node_state->voted == node)
        reason = why_phrase("its vote for itself is valid for another %s", left.data);
    else if (bound && node_state->voted == NODE_NONE)
        /* It was revived, and has forgotten its vote. */
        reason =
            why_phrase("a vote from before it was killed may be valid for another %s", left.data);
    else if (bound)
        /* Bound to another that it does not follow: that is the wait after a revival. */
        reason =
            why_phrase("its vote for %s, from before it was killed, may be valid for another %s",
                       node_name(node_state->voted), left.data);
    else if (node_state->tried_us != TIME_PAST && pre_vote_in_us > 0)
        reason = why_phrase("lets others try first; its own pre-vote starts in %s",
                            short_time(pre_vote_in_us).data);
    if (bound || !reach)
        why_answer(out, "%s does not lead: %s", name, reason.data);
    else
        why_answer(out, "%s does not lead yet: it is free to vote, and %s", name, reason.data);

    why_guard(out, true, "running: %s is neither down nor paused", name);
    out->line[out->count - 1].on_request = true;
    guard_free(state, node, now_us, out);
    guard_reach(state, node, out);
    /* A node that keeps trying is a follower between its pre-votes. */
    why_guard(out, false, "a candidate: %s",
              node_state->tried_us != TIME_PAST ? "it has not won a pre-vote"
                                                : "no pre-vote of its own is under way");
    /* With RULE_VOTE_TIMEOUT broken, a vote for another expires at once and cannot be renewed. */
    if (bound && leader != NODE_NONE && leader != node &&
        !rule_broken(state->elect.broken, RULE_VOTE_TIMEOUT))
        why_so(out, "each heartbeat of %s renews the vote for %s", node_name(leader),
               short_time(state->elect.timers.vote_timeout_us).data);

    if (bound)
        why_if(out,
               "without another heartbeat of %s, its vote expires in %s, and it can then start a "
               "pre-vote%s",
               node_name(node_state->voted), left.data, reach ? "" : ", which will find no quorum");
    else if (reach)
        why_if(out, "it would vote for the first node that requests its vote in a higher term");
    else
        why_if(out, "it will keep trying, but it cannot win without a quorum");
}

static void (*const explain[STATUS_COUNT])(const struct state *, uint8_t, int64_t, struct why *) = {
    [STATUS_DOWN] = explain_down,           [STATUS_PAUSED] = explain_paused,
    [STATUS_LEADER] = explain_leader,       [STATUS_LAPSED] = explain_leader,
    [STATUS_CANDIDATE] = explain_candidate, [STATUS_PRE_CANDIDATE] = explain_pre_candidate,
    [STATUS_FOLLOWER] = explain_follower,
};

/* ---- programs -------------------------------------------------------------------------------- */

/* Adds who votes and what part the node has, where not all are alike, and whom the node itself
 * counts if that differs. */
static void add_voters(const struct state *state, uint8_t node, struct why *out) {
    const struct node_set voters = state_voters(state), own = state->voters.view[node].voters;
    const bool votes = set_has(voters, node), can_lead = set_has(state_electable(state), node);
    if (set_count(voters) < state->elect.nodes)
        why_fact(out, "voters", "%s%s", words_names(voters).data,
                 votes ? "" : text_temp("; %s has no vote", node_name(node)));
    if (votes && !can_lead)
        why_so(out, "%s", "by its role it has a say in who leads, but does not lead itself");
    if (!set_is_empty(own) && !set_equal(own, voters))
        why_so(out, "it counts the votes of %s, a list that the cluster %s", words_names(own).data,
               set_has(state->voters.outdated, node) ? "does not go by" : "has not agreed on");
}

/* Adds the status of a program, and what it has reported. */
static void why_node_by_reports(const struct view *view, uint8_t node, int64_t now_us,
                                struct why *out) {
    const struct state *state = view->state;
    /* The program's last words on its role, its reason, what it stored and its error, with their
     * times; "" or TIME_PAST if it has given none. */
    const struct view_report *report = &view->reported[node];
    const struct state_node *node_state = &state->node[node];
    /* Whom it follows, other than itself.  The status is "follows" unless the switch finds
     * another; node_name() accepts NODE_NONE. */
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
    case STATUS_LAPSED:
        status = state_denies_lease(node_state) ? "has the role of leader, but holds no lease"
                                                : "no longer leads: its lease has expired";
        break;
    case STATUS_CANDIDATE:
        status = "is a candidate";
        break;
    default:
        break;
    }

    if (node_state->term == TERM_NONE)
        why_answer(out, "%s %s", node_name(node), status);
    else
        why_answer(out, "%s %s, term %s", node_name(node), status,
                   words_term(node_state->term).data);
    if (!node_state->started)
        return;

    if (report->role[0] != '\0')
        /* The role is in the program's own word, and ended when the node went down. */
        why_fact(
            out, "role", "%s %s %s", report->role, node_state->live ? "since" : "until",
            words_moment(node_state->live ? report->role_word_us : node_state->changed_us).data);
    if (report->why[0] != '\0')
        why_fact(out, "why", "%s", report->why);
    if (report->follows_us != TIME_PAST && node_state->live)
        why_fact(out, "follows", "%s since %s",
                 node_state->follows == node ? "itself" : node_name(leader),
                 words_moment(report->follows_us).data);
    add_voters(state, node, out);
    if (node_faults_any(state, node))
        why_fact(out, "fault", "%s", node_faults_describe(state, node, WHY_TEXT_BYTES).data);
    if (state->clock_offset_us[node] != 0)
        why_fact(out, "clock", "%s", short_offset(state->clock_offset_us[node]).data);

    if (leader != NODE_NONE && (node_state->live || node_state->heartbeat_us != TIME_PAST))
        why_fact(out, "heard", "%s",
                 node_state->heartbeat_us == TIME_PAST
                     ? "never; another node told it"
                     : words_ago(time_minus(now_us, node_state->heartbeat_us)).data);
    /* TIME_NEVER: the program reports no lease. */
    if (node_state->live && node_state->role == ROLE_LEADER && node_state->lease_us != TIME_NEVER)
        why_fact(out, "lease", "until %s", words_moment(node_state->lease_us).data);
    if (report->woken_us != TIME_PAST)
        why_fact(out, "timer", "fired %s", words_ago(time_minus(now_us, report->woken_us)).data);
    if (report->stored_us != TIME_PAST)
        why_fact(out, "stored", "%s, %s", report->stored,
                 words_ago(time_minus(now_us, report->stored_us)).data);
    if (report->error_us != TIME_PAST)
        why_fact(out, "error", "%s, %s", report->error,
                 words_ago(time_minus(now_us, report->error_us)).data);
}

/* Explains a node of the built-in election, by its status. */
static void why_election_node(const struct view *view, uint8_t node, int64_t now_us,
                              struct why *out) {
    explain[state_status(view->state, node, now_us)](view->state, node, now_us, out);
    why_sort(out);
}

void why_node(const struct view *view, uint8_t node, int64_t now_us, struct why *out) {
    const struct subject_tell *tell = subject_tell_of(view->header.subject);
    REQUIRE(node < view->header.elect.nodes);
    *out = (struct why){ .rule = -1 };

    if (tell->why_node != NULL)
        tell->why_node(view, node, now_us, out);
    else if (view->header.subject->has_known_rules)
        why_election_node(view, node, now_us, out);
    else
        why_node_by_reports(view, node, now_us, out);
}
