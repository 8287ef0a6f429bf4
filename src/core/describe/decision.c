/* Explains the decisions of the built-in election.  Tables map the reason in an event to the rule,
 * its guards and its what-ifs. */
#include "core/describe/decision.h"

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/protocol.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_event.h"
#include "core/describe/explanation_lines.h"
#include "core/describe/compact.h"
#include "core/describe/phrase.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* The message that a decision was about, as far as the events show it. */
struct seen_message {
    enum message_kind kind;
    uint8_t origin;
    uint32_t term, needed_term;
    int64_t sent_us;       /* of a heartbeat; TIME_DISTANT_PAST if unknown */
    struct node_set votes; /* only if `is_known` */
    bool is_known, is_direct;
};

struct decision {
    const struct state *state;        /* before the step */
    const struct state_node *decider; /* the deciding node in `state` */
    const struct timers *timers;
    uint8_t node;
    const char *name;
    int64_t t_us;
    struct seen_message message;
};

/* ---- the table ------------------------------------------------------------------------------- */

/* The order matters: describe_clause() treats IS_LEADING and later entries as a leader's guards. */
enum guard {
    NO_GUARD,
    IS_FOLLOWER,
    IS_FREE,
    IS_FREE_SOON,
    HAS_QUORUM,
    IS_CANDIDATE,
    IS_BETTER,
    HAS_WAITED,
    HAS_TURN,
    RING_ELECTED,
    HAS_VOTED,
    TERM_NOT_LOWER,
    TERM_HIGHER,
    IS_LEADING,
    IN_TERM,
    TERM_UNUSED,
    IN_TIME,
    IS_NEWEST,
    TERM_NEEDED,
    TERM_TAKEN,
    HEARTBEAT_DUE,
    HEARTBEAT_RETURNED,
    LEASE_HAS_EXPIRED,
    LEASE_RENEWED,
    TIMED_OUT,
    VOTE_COVERED,
    HAS_RESIGNED,
};

/* Whether the reason implies that a guard held or failed, or the state must be consulted. */
enum guard_outcome { FROM_STATE, YES, NO };

struct clause {
    enum guard_outcome outcome;
    enum guard guard;
};

/* What-ifs whose text is computed. */
enum { IF_STILL_BOUND = 1, IF_FREE = 2, IF_VOTE_RENEWED = 4 };
enum { IF_LATE = 8, IF_QUORUM = 16, IF_TERM = 32, IF_RENEWED = 64 };

struct rule_description {
    struct clause clauses[6]; /* in the order in which the protocol tests them */
    unsigned what_ifs;
    const char *what_if;
};

#define IF_RING "on the ring, one node that can receive but not send would stop every message"
#define IF_RULE_OBEYED "with the rule intact it would not have voted"
#define IF_OTHER_LEADER "a resignation ends only the votes for the node that resigns"

/* clang-format off */
#define MAY_PRE_VOTE {YES, IS_FOLLOWER}, {YES, IS_FREE}, {YES, HAS_WAITED}, {YES, HAS_TURN}
#define LEADS_IN_TERM {YES, IS_LEADING}, {YES, IN_TERM}

/* Indexed by the reason for an action. */
static const struct rule_description by_reason[REASON_COUNT] = {
    [REASON_PRE_VOTE_DUE] = {{MAY_PRE_VOTE}, .what_ifs = IF_VOTE_RENEWED},
    [REASON_RETRY] = {{MAY_PRE_VOTE, {NO, RING_ELECTED}}, IF_VOTE_RENEWED, IF_RING},
    [REASON_PRE_VOTE_WON] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {YES, HAS_QUORUM}},
        .what_ifs = IF_STILL_BOUND | IF_QUORUM},
    [REASON_HIGHER_PRIORITY] = {{{YES, IS_FREE}, {YES, IS_BETTER}}, .what_ifs = IF_STILL_BOUND},
    [REASON_VOTE_EXPIRING] = {{{YES, IS_FREE_SOON}, {YES, IS_BETTER}}, .what_ifs = IF_STILL_BOUND},
    [REASON_VOTE_RENEWED] = {{{YES, HAS_VOTED}, {YES, TERM_NOT_LOWER}},
        .what_if = "had it voted for another node in a later term, it would have denied this vote"},
    [REASON_NEW_VOTE] = {{{FROM_STATE, HAS_VOTED}, {YES, IS_FREE}, {YES, TERM_HIGHER}},
        .what_ifs = IF_STILL_BOUND},
    [REASON_ANY_TERM] = {{{FROM_STATE, HAS_VOTED}, {FROM_STATE, IS_FREE}, {NO, TERM_HIGHER}},
        .what_if = IF_RULE_OBEYED},
    [REASON_SECOND_VOTE] = {{{FROM_STATE, HAS_VOTED}, {YES, IS_FREE}, {NO, TERM_HIGHER}},
        .what_if = IF_RULE_OBEYED},
    [REASON_VOTE_STILL_VALID] = {{{FROM_STATE, HAS_VOTED}, {NO, IS_FREE},
        {FROM_STATE, TERM_HIGHER}}, .what_ifs = IF_FREE},
    [REASON_LOW_TERM] = {{{FROM_STATE, HAS_VOTED}, {YES, IS_FREE}, {NO, TERM_HIGHER}},
        .what_ifs = IF_TERM},
    [REASON_HIGHER_PRIORITY_LEADER] = {{{YES, IS_BETTER}},
        .what_if = "with quorum active or majority, terms and votes decide, not names"},
    [REASON_QUORUM_VOTED] = {{LEADS_IN_TERM, {YES, HAS_QUORUM}, {YES, IN_TIME}},
        .what_ifs = IF_LATE | IF_QUORUM},
    [REASON_TERM_NEEDED] = {{{YES, TERM_NEEDED}},
        .what_if = "without that request it would stay in its term, and that node could never "
                   "vote for it (--break higher-term)"},
    [REASON_TERM_TAKEN] = {{{YES, TERM_TAKEN}},
        .what_if = "had it led in that term, the resource would confuse its writes with another "
                   "leader's, or refuse them all (--break granted-term)"},
    [REASON_HEARTBEAT] = {{{YES, HEARTBEAT_DUE}},
        .what_if = "a follower sends no heartbeat of its own"},
    [REASON_NOT_RETURNED] = {{{YES, HEARTBEAT_DUE}, {NO, HEARTBEAT_RETURNED}}, .what_if = IF_RING},
    [REASON_LEASE_EXPIRED] = {{{YES, LEASE_HAS_EXPIRED}, {NO, LEASE_RENEWED}},
        .what_ifs = IF_RENEWED},
    [REASON_CANDIDATE_TIMEOUT] = {{{YES, TIMED_OUT}, {NO, HAS_QUORUM}},
        .what_if = "without this limit it would request votes forever (--break candidate-timeout)"},
    [REASON_RESIGNED] = {{{YES, IS_LEADING}},
        .what_if = "had it been killed instead, the others would have to wait until their "
                   "votes expire"},
    [REASON_YIELDS_AFTER_RESIGNING] = {{{YES, IS_FREE}, {YES, HAS_RESIGNED}},
        .what_if = "a node that has not resigned stops a worse candidate "
                   "(--break resigned-goes-last)"},
    [REASON_RELEASED] = {{{NO, IS_FREE}, {YES, HAS_VOTED}, {YES, VOTE_COVERED}},
        .what_if = "a vote for the same leader in a later term would stay valid"},
    [REASON_NO_VOTE_TO_RELEASE] = {{{FROM_STATE, IS_FREE}, {FROM_STATE, HAS_VOTED},
        {FROM_STATE, VOTE_COVERED}}, .what_if = IF_OTHER_LEADER},
};

/* Why a node ignored a message, indexed by [reason][is_heartbeat]. */
static const struct rule_description by_drop[DROP_COUNT][2] = {
    [DROP_VOTE_STILL_VALID][0] = {{{NO, IS_FREE}, {FROM_STATE, IS_BETTER}}, .what_ifs = IF_FREE},
    [DROP_LOWER_PRIORITY][0] = {{{YES, IS_FREE}, {NO, IS_BETTER}},
        .what_if = "without this node the pre-vote would continue: a better candidate that is "
                   "free to vote starts its own"},
    [DROP_NOT_FOLLOWER][0] = {{{NO, IS_FOLLOWER}, {FROM_STATE, HAS_QUORUM}},
        .what_if = "a follower that is free to vote would request votes now"},
    [DROP_VOTED_MEANWHILE][0] = {{{YES, IS_FOLLOWER}, {NO, IS_FREE}, {FROM_STATE, HAS_QUORUM}},
        .what_ifs = IF_FREE},
    [DROP_YIELDED][0] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {NO, IS_CANDIDATE}},
        .what_if = "had it returned before the better one passed, it would have counted"},
    [DROP_NO_QUORUM][0] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {NO, HAS_QUORUM}},
        .what_ifs = IF_QUORUM},
    [DROP_NO_QUORUM][1] = {{LEADS_IN_TERM, {NO, HAS_QUORUM}}, .what_ifs = IF_QUORUM},
    [DROP_NOT_LEADING][1] = {{{NO, IS_LEADING}},
        .what_if = "had it returned before it became a follower, it would have counted"},
    [DROP_OTHER_TERM][1] = {{{YES, IS_LEADING}, {NO, IN_TERM}},
        .what_if = "votes count for one term only, or two nodes could lead the same term"},
    [DROP_SPENT_TERM][1] = {{LEADS_IN_TERM, {NO, TERM_UNUSED}},
        .what_if = "had it counted, two leaders would write with one fencing token "
                   "(--break granted-term)"},
    [DROP_TOO_LATE][1] = {{LEADS_IN_TERM, {YES, HAS_QUORUM}, {NO, IN_TIME}}, .what_ifs = IF_LATE},
    [DROP_OVERTAKEN][1] = {{LEADS_IN_TERM, {YES, HAS_QUORUM}, {YES, IN_TIME}, {NO, IS_NEWEST}},
        .what_if = "had it returned before the newer one, it would have renewed the lease"},
};

/* What a node tests when no event carries a reason, indexed by [message][is_own_message]. */
static const struct rule_description by_message[MESSAGE_COUNT][2] = {
    [MESSAGE_PRE_VOTE][0] = {{{FROM_STATE, IS_FREE}, {FROM_STATE, IS_BETTER}},
        .what_if = "a pre-vote ends at a better candidate, or at a node that is not free to vote"},
    [MESSAGE_PRE_VOTE][1] = {{{FROM_STATE, IS_FOLLOWER}, {FROM_STATE, IS_FREE},
        {FROM_STATE, HAS_QUORUM}}, .what_ifs = IF_QUORUM},
    [MESSAGE_HEARTBEAT][0] = {{{FROM_STATE, HAS_VOTED}, {FROM_STATE, IS_FREE},
        {FROM_STATE, TERM_HIGHER}}, .what_ifs = IF_TERM},
    [MESSAGE_HEARTBEAT][1] = {{{FROM_STATE, IS_LEADING}, {FROM_STATE, IN_TERM},
        {FROM_STATE, HAS_QUORUM}, {FROM_STATE, IN_TIME}}, .what_ifs = IF_QUORUM},
    [MESSAGE_RESIGNATION][0] = {{{FROM_STATE, IS_FREE}, {FROM_STATE, HAS_VOTED},
        {FROM_STATE, VOTE_COVERED}}, .what_if = IF_OTHER_LEADER},
    [MESSAGE_RESIGNATION][1] = {
        .what_if = "a node that it did not reach waits until its vote expires, as after a crash"},
};
/* clang-format on */

/* Returns the table entry for an event, and adds its rule to *out.  The entry is chosen by the drop
 * reason, else by the event's reason, else by the kind of message. */
static const struct rule_description *find_rule_description(const struct decision *decision,
                                                            const struct event *event,
                                                            struct explanation *out) {
    const bool heartbeat = decision->message.kind == MESSAGE_HEARTBEAT,
               is_own = decision->message.origin == decision->node;
    if (event->kind == EVENT_DROP) {
        explanation_add_rule(heartbeat ? PROTOCOL_HEARTBEAT_RETURNED : PROTOCOL_PRE_VOTE, out);
        explanation_add_reference(out, "ringleader list rules");
        return &by_drop[event->drop_reason][heartbeat];
    }

    /* A node that denies a direct request stays silent, so no event has the reason.  Either the
     * node is still bound by a vote, or the term is too low. */
    enum reason reason = event->reason;
    if (event->kind == EVENT_DELIVER && event->direct && !is_own)
        reason = decision->t_us < decision->decider->vote_until_us ? REASON_VOTE_STILL_VALID
                                                                   : REASON_LOW_TERM;
    /* A reason without a table entry has no guard.  reason_table[] maps reasons to rules, but a
     * direct request is always PROTOCOL_DIRECT. */
    if (by_reason[reason].clauses[0].guard != NO_GUARD) {
        const bool is_request = event->kind == EVENT_SEND && event->direct && is_own;
        explanation_add_rule(
            is_request ? PROTOCOL_DIRECT : (enum protocol_rule)reason_table[reason].rule, out);
        return &by_reason[reason];
    }

    if (heartbeat)
        explanation_add_rule(is_own ? PROTOCOL_HEARTBEAT_RETURNED : PROTOCOL_VOTE, out);
    else
        explanation_add_rule(decision->message.kind == MESSAGE_RESIGNATION ? PROTOCOL_RESIGN
                                                                           : PROTOCOL_PRE_VOTE,
                             out);
    return &by_message[decision->message.kind][is_own];
}

/* ---- guards ---------------------------------------------------------------------------------- */

struct guard_text decision_describe_free_guard(const struct state *state, uint8_t node,
                                               int64_t now_us, bool holds) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node), *voted_for = node_state->voted_for == node
                                                         ? "itself"
                                                         : node_name(node_state->voted_for);
    const int64_t left_us = time_minus(node_state->vote_until_us, now_us);

    /* Find the rule that binds the node's last vote, in case that rule is disabled.  Without a
     * vote since the node started, it is RULE_WAIT_AFTER_REVIVE. */
    enum rule rule = node_state->voted_for == node ? RULE_OWN_VOTE_TIMEOUT : RULE_VOTE_TIMEOUT;
    if (node_state->voted_us == TIME_DISTANT_PAST)
        rule = RULE_WAIT_AFTER_REVIVE;

    if (node_state->vote_until_us == TIME_DISTANT_PAST || node_state->voted_for == NODE_NONE)
        return guard_format("free to vote", "%s is bound by no earlier vote", name);
    if (!holds)
        return guard_format("free to vote", "%s's vote for %s is valid for another %s", name,
                            voted_for, short_time(left_us).data);
    if (node_state->stepped_down)
        return guard_format("free to vote", "%s stepped down %s, which ended its vote for itself",
                            name, compact_ago(-left_us).data);
    if (node_state->released_us != TIME_DISTANT_PAST)
        return guard_format("free to vote", "%s resigned, which ended %s's vote for it %s",
                            voted_for, name,
                            compact_ago(time_minus(now_us, node_state->released_us)).data);
    if (rule_is_broken(state->cluster.broken_rules, rule))
        return guard_format("free to vote", "%s is not bound by its vote for %s (--break %s)", name,
                            voted_for, rule_table[rule].name);

    return guard_format("free to vote", "%s's vote for %s expired %s", name, voted_for,
                        compact_ago(-left_us).data);
}

struct guard_text decision_describe_quorum_guard(const struct state *state, enum message_kind kind,
                                                 struct node_set votes) {
    const char *label =
        kind == MESSAGE_PRE_VOTE ? "passed on by a quorum" : "the votes of a quorum";
    if (state->cluster.policy == QUORUM_NONE)
        return guard_format(label, "with quorum none, votes are not counted");
    return guard_format(label,
                        kind == MESSAGE_PRE_VOTE
                            ? "%s nodes (%s) support the pre-vote, and a quorum is %u"
                            : "it has %s votes (%s), and a quorum is %u",
                        compact_votes(state, votes).data,
                        compact_node_names(set_intersect(votes, state_voters(state))).data,
                        state_quorum_size(state));
}

static bool guard_holds(const struct decision *decision, enum guard guard) {
    const struct seen_message *message = &decision->message;
    switch (guard) {
    case IS_FOLLOWER:
        return decision->decider->role == ROLE_FOLLOWER;
    case IS_FREE:
        return decision->decider->vote_until_us <= decision->t_us;
    case HAS_QUORUM:
        return state_is_quorum(decision->state, message->votes);
    case IS_BETTER:
        return message->origin < decision->node;
    case HAS_VOTED:
        return decision->decider->voted_for == message->origin;
    case TERM_HIGHER:
        return message->term > decision->decider->term;
    case IS_LEADING:
        return decision->decider->role != ROLE_FOLLOWER;
    case IN_TERM:
        return message->term == decision->decider->term;
    case IN_TIME:
        return time_minus(decision->t_us, message->sent_us) < decision->timers->lease_us;
    case VOTE_COVERED:
        return decision->decider->term <= message->term;
    default:
        /* Other guards are never FROM_STATE, and cannot be skipped. */
        UNREACHABLE();
    }
}

/* Returns the rule that skips this guard when broken with --break, or RULE_COUNT. */
static enum rule rule_for_guard(const struct decision *decision, enum guard guard) {
    const bool pre_vote = decision->message.kind == MESSAGE_PRE_VOTE;
    switch (guard) {
    case IS_FREE:
        /* Only the test before forwarding another node's pre-vote can be disabled. */
        return pre_vote && decision->message.origin != decision->node ? RULE_LEADER_STICKINESS
                                                                      : RULE_COUNT;
    case HAS_QUORUM:
        return pre_vote ? RULE_PRE_VOTE_QUORUM : RULE_REPLY_QUORUM;
    case IS_BETTER:
        return RULE_EXTINCTION;
    case IN_TERM:
        return RULE_REPLY_TERM;
    case IN_TIME:
        return RULE_LEASE_FROM_SEND;
    case VOTE_COVERED:
        return RULE_RELEASE_TERM;
    default:
        return RULE_COUNT;
    }
}

/* Describes a guard of the rules for pre-votes and voting (1 to 3).  May return NO_GUARD_TEXT. */
static struct guard_text describe_voting_guard(const struct decision *decision, enum guard guard,
                                               bool held) {
    const struct state_node *decider = decision->decider;
    const char *origin = node_name(decision->message.origin);
    const char *role = decider->role == ROLE_CANDIDATE ? "is a candidate already" : "is the leader";
    const bool directly = state_will_broadcast_pre_vote(decision->state, decision->node);
    /* Node i waits i turns longer.  A turn is the hop timeout for direct requests, else the
     * stagger. */
    const int64_t turn_us =
        directly ? decision->timers->hop_timeout_us : decision->timers->stagger_us;

    switch (guard) {
    case IS_FOLLOWER:
        return guard_format("a follower", "%s %s", decision->name,
                            held ? "is neither a leader nor a candidate" : role);
    case IS_FREE_SOON:
        return guard_format("free to vote soon",
                            "%s's vote expires in %s, and a pre-vote binds nobody", decision->name,
                            short_time(time_minus(decider->vote_until_us, decision->t_us)).data);
    case IS_CANDIDATE:
        return guard_format("a candidate",
                            "%s has voted, or yielded to a better candidate, since "
                            "it started the pre-vote",
                            decision->name);
    case IS_BETTER:
        return guard_format("a better candidate",
                            "%s comes %s %s in the alphabet, and the earlier "
                            "name is the better candidate",
                            origin, decision->message.origin < decision->node ? "before" : "after",
                            decision->name);
    case HAS_WAITED:
        if (decider->stepped_down)
            return guard_format("it has let others try", "it has waited until its vote for itself "
                                                         "would have expired");
        if (decider->last_attempt_us == TIME_DISTANT_PAST)
            return NO_GUARD_TEXT;
        return guard_format("the pre-vote interval has passed",
                            "it waits %s after a pre-vote before "
                            "it tries again, and the last one was %s",
                            short_time(decision->timers->pre_vote_interval_us).data,
                            compact_ago(time_minus(decision->t_us, decider->last_attempt_us)).data);
    case HAS_TURN:
        /* Node 0 has the first turn, and does not wait. */
        if (decision->node == 0)
            return NO_GUARD_TEXT;
        return guard_format("its turn",
                            "nodes take turns by name, so it has waited %s longer than A would",
                            short_time(decision->node * turn_us).data);
    case RING_ELECTED:
        return guard_format("elected on the ring",
                            "there has been a pre-vote since %s last voted, "
                            "and it elected no leader",
                            decision->name);
    case HAS_VOTED:
        if (decider->voted_for == NODE_NONE)
            return guard_format(text_temp("voted for %s", origin), "%s has never voted",
                                decision->name);
        return guard_format(text_temp("voted for %s", origin), "%s's vote of term %u is for %s",
                            decision->name, decider->term,
                            decider->voted_for == decision->node ? "itself"
                                                                 : node_name(decider->voted_for));
    /* TERM_HIGHER and TERM_NOT_LOWER */
    default:
        return guard_format(guard == TERM_HIGHER ? "a higher term" : "a term not lower",
                            "the heartbeat is of term %u, and %s was in term %u",
                            decision->message.term, decision->name, decider->term);
    }
}

/* Describes a guard of the rules for leading, stepping down and handing over (4 to 9).  May return
 * NO_GUARD_TEXT. */
static struct guard_text describe_leader_guard(const struct decision *decision, enum guard guard,
                                               bool held) {
    const struct state_node *decider = decision->decider;
    const struct seen_message *message = &decision->message;
    const char *role = decider->role == ROLE_LEADER ? "is the leader" : "is a candidate";
    const struct short_text lease = short_time(decision->timers->lease_us);

    switch (guard) {
    case IS_LEADING:
        return guard_format("a leader or a candidate", "%s %s", decision->name,
                            held ? role : "has stepped down");
    case IN_TERM:
        return guard_format("in its term", "the heartbeat is of term %u, and %s is in term %u",
                            message->term, decision->name, decider->term);
    case TERM_UNUSED:
        return guard_format("a new term", "another node has led in term %u or a later one",
                            message->term);
    case IN_TIME:
        if (!message->is_known || message->sent_us == TIME_DISTANT_PAST)
            return NO_GUARD_TEXT;
        return guard_format("in time", "the heartbeat was sent %s, and a lease lasts %s from then",
                            compact_ago(time_minus(decision->t_us, message->sent_us)).data,
                            lease.data);
    case IS_NEWEST:
        return guard_format("the newest heartbeat",
                            "a newer heartbeat has renewed the lease until %s",
                            compact_timestamp(decider->lease_until_us).data);
    case TERM_NEEDED:
        return guard_format("a higher term is needed",
                            "a node that is free to vote needs term %u, and "
                            "this is term %u",
                            message->needed_term, decider->term);
    case TERM_TAKEN:
        return guard_format("a higher term is needed",
                            "another node has led in term %u or a later one", decider->term);
    case HEARTBEAT_DUE:
        return guard_format("its heartbeat is due",
                            "as a leader or candidate, %s sends a heartbeat every %s",
                            decision->name, short_time(decision->timers->heartbeat_us).data);
    case HEARTBEAT_RETURNED:
        return guard_format("a quorum voted on the ring",
                            "the last heartbeat of %s did not collect "
                            "the votes of a quorum",
                            decision->name);
    case LEASE_HAS_EXPIRED:
        if (decider->lease_until_us == TIME_DISTANT_PAST)
            return guard_format("its lease has expired", "it had no lease");
        return guard_format("its lease has expired", "its lease expired %s",
                            compact_ago(time_minus(decision->t_us, decider->lease_until_us)).data);
    case LEASE_RENEWED:
        if (decider->lease_until_us == TIME_DISTANT_PAST)
            return NO_GUARD_TEXT;
        return guard_format(
            "renewed in time", "the lease was last renewed %s",
            compact_ago(time_minus(decision->t_us, decider->lease_granted_us)).data);
    case TIMED_OUT:
        return guard_format(
            "timed out", "it first requested votes %s, and a candidate gives up after %s",
            compact_ago(time_minus(decision->t_us, decider->changed_us)).data, lease.data);
    case VOTE_COVERED:
        return guard_format("a vote that the resignation covers",
                            "the resignation is of term %u, and "
                            "%s's vote is of term %u",
                            message->term, decision->name, decider->term);
    /* HAS_RESIGNED */
    default:
        return guard_format("it has resigned",
                            "%s has resigned, and has neither started a pre-vote nor voted since",
                            decision->name);
    }
}

/* Adds the line for one guard.  The outcome normally comes from the table.  For FROM_STATE, or if a
 * broken rule skips the test, it is computed from the state.  If the node proceeded despite a
 * failed guard, the broken rule is named.  Guards that did not decide, or nearly always hold, are
 * marked as minor. */
static void describe_clause(const struct decision *decision, struct clause clause,
                            struct explanation *out) {
    const enum guard guard = clause.guard;
    const enum rule rule = rule_for_guard(decision, guard);
    const bool skipped =
        rule != RULE_COUNT && rule_is_broken(decision->state->cluster.broken_rules, rule);
    const bool held = clause.outcome == FROM_STATE || skipped ? guard_holds(decision, guard)
                                                              : clause.outcome == YES;
    struct guard_text description = NO_GUARD_TEXT;
    if (guard == IS_FREE)
        description =
            decision_describe_free_guard(decision->state, decision->node, decision->t_us, held);
    else if (guard >= IS_LEADING)
        description = describe_leader_guard(decision, guard, held);
    else if (guard != HAS_QUORUM)
        description = describe_voting_guard(decision, guard, held);
    else if (decision->message.is_known)
        description = decision_describe_quorum_guard(decision->state, decision->message.kind,
                                                     decision->message.votes);
    if (description.condition[0] == '\0')
        return;

    /* With `quorum none`, votes are not counted. */
    const bool is_satisfied =
        held || (guard == HAS_QUORUM && decision->state->cluster.policy == QUORUM_NONE);
    const bool is_routine =
        guard == IS_FOLLOWER || guard == HAS_TURN || guard == IS_LEADING || guard == IN_TERM;
    explanation_add_guard_text(out, is_satisfied, description);
    const bool is_described_below = guard == RING_ELECTED; /* by describe_after_pre_vote() */
    out->line[out->count - 1].is_minor =
        clause.outcome == FROM_STATE || (is_routine && held) || is_described_below;
    /* YES can fail only if the test was skipped, so `rule` is valid here. */
    if (clause.outcome == YES && !is_satisfied)
        (void)explanation_add_if_broken(decision->state, rule, out);
}

/* ---- what-ifs ---- */

/* Adds the selected what-ifs about the node's vote: had it still been bound (IF_STILL_BOUND), been
 * free already (IF_FREE), or voted again instead of sending a pre-vote (IF_VOTE_RENEWED). */
static void describe_if_bound(const struct decision *decision, unsigned what_ifs,
                              struct explanation *out) {
    const struct state_node *decider = decision->decider;
    const bool heartbeat = decision->message.kind != MESSAGE_PRE_VOTE,
               is_own = decision->message.origin == decision->node;
    const bool bound =
        decider->vote_until_us != TIME_DISTANT_PAST && decider->voted_for != NODE_NONE;
    const int64_t free_us = time_minus(decision->t_us, decider->vote_until_us);
    const struct short_text vote_timeout = short_time(decision->timers->vote_timeout_us);

    if (what_ifs & IF_STILL_BOUND) {
        const char *outcome =
            is_own ? "have ignored its own pre-vote" : "have ignored the pre-vote";
        if (heartbeat)
            outcome = "not have voted for it";
        const int64_t grace_us =
            heartbeat
                ? 0
                : elect_pre_vote_grace_us(&decision->state->cluster, decision->node, decider->role,
                                          decision->message.origin, decision->message.is_direct);
        /* free_us is the time since the vote expired.  Quote it only if it is within the vote
         * timeout, and add 1 us, since a node is free at the instant of expiry. */
        if (bound && free_us <= decision->timers->vote_timeout_us)
            explanation_add_what_if(
                out, "had %s's vote for %s been valid %s longer, it would %s", decision->name,
                decider->voted_for == decision->node ? "itself" : node_name(decider->voted_for),
                short_time(time_plus(free_us, grace_us + 1)).data, outcome);
        else
            explanation_add_what_if(
                out, "had %s voted for another node within the last %s, it would %s",
                decision->name,
                short_time(time_max(0, decision->timers->vote_timeout_us - grace_us)).data,
                outcome);
    }

    if (what_ifs & IF_FREE) {
        const struct short_text left =
            short_time(time_minus(decider->vote_until_us, decision->t_us));
        const char *outcome =
            is_own ? "request votes after such a pre-vote" : "pass the pre-vote on";
        /* The origin has a higher number, and so is the worse candidate. */
        if (decision->message.origin > decision->node)
            outcome = "still stop it, being the better candidate";
        if (heartbeat && decision->message.term <= decider->term)
            explanation_add_what_if(out,
                                    "a vote needs both a term above %u and %s being free to vote, "
                                    "which it will be in %s",
                                    decider->term, decision->name, left.data);
        else
            explanation_add_what_if(out, "%s later %s would be free to vote, and would %s",
                                    left.data, decision->name,
                                    heartbeat ? "have voted for it" : outcome);
    }

    if (what_ifs & IF_VOTE_RENEWED) {
        /* One more heartbeat would have renewed the vote.  Name its sender only if that is another
         * node, the vote expired within the pre-vote interval, and votes are binding in this
         * run. */
        if (bound && decider->voted_for != decision->node &&
            free_us <= decision->timers->pre_vote_interval_us &&
            !rule_is_broken(decision->state->cluster.broken_rules, RULE_VOTE_TIMEOUT))
            explanation_add_what_if(
                out,
                "had a heartbeat of %s come before %s, it would have renewed its vote and "
                "started no pre-vote",
                node_name(decider->voted_for), compact_timestamp(decider->vote_until_us).data);
        else
            explanation_add_what_if(
                out, "had it voted within the last %s, it would have started no pre-vote",
                vote_timeout.data);
    }
}

/* Adds the selected what-ifs about the message: had it renewed the lease, had a higher term, come
 * sooner or later, or had more or fewer votes. */
static void describe_if_message(const struct decision *decision, unsigned what_ifs,
                                struct explanation *out) {
    const struct seen_message *message = &decision->message;
    const struct rule_set broken = decision->state->cluster.broken_rules;
    if ((what_ifs & IF_RENEWED) && decision->decider->lease_until_us != TIME_DISTANT_PAST)
        explanation_add_what_if(
            out, "a heartbeat that returned before %s with %u of %u votes would have renewed it",
            compact_timestamp(decision->decider->lease_until_us).data,
            state_quorum_size(decision->state), set_count(state_voters(decision->state)));
    if (what_ifs & IF_TERM)
        explanation_add_what_if(out, "with term %u or later it would have got the vote",
                                decision->decider->term + (decision->decider->term < UINT32_MAX));
    if (!message->is_known)
        return;

    if ((what_ifs & IF_LATE) && message->sent_us != TIME_DISTANT_PAST &&
        !rule_is_broken(broken, RULE_LEASE_FROM_SEND)) {
        /* The lease time left since the message was sent.  0 is already too late, hence the 1 us
         * below. */
        const int64_t left_us =
            time_minus(decision->timers->lease_us, time_minus(decision->t_us, message->sent_us));
        if (left_us > 0)
            explanation_add_what_if(
                out, "had it returned %s later, the lease would have expired already",
                short_time(left_us).data);
        else
            explanation_add_what_if(out, "had it returned %s sooner, %s would have the lease",
                                    short_time(time_plus(-left_us, 1)).data, decision->name);
    }

    if ((what_ifs & IF_QUORUM) && decision->state->cluster.policy != QUORUM_NONE &&
        !rule_is_broken(broken, rule_for_guard(decision, HAS_QUORUM))) {
        const int surplus =
            state_count_votes(decision->state, message->votes) - state_quorum_size(decision->state);
        if (surplus >= 0)
            explanation_add_what_if(
                out, "had it been supported by %d fewer, it would have been ignored", surplus + 1);
        else
            explanation_add_what_if(
                out, "%d more of %s would have been enough", -surplus,
                compact_node_names(set_minus(state_voters(decision->state), message->votes)).data);
    }
}

/* ---- consequences ---- */

/* Adds the consequences of sending a pre-vote: how it is sent, and what happens if it wins. */
static void describe_after_pre_vote(const struct decision *decision, struct explanation *out) {
    const struct state *state = decision->state;
    /* After a failed attempt the node asks directly, unless that rule is broken.  With `quorum
     * none` no node ever does. */
    if (decision->decider->last_attempt_us != TIME_DISTANT_PAST &&
        state->cluster.policy != QUORUM_NONE)
        (void)explanation_add_if_broken(state, RULE_DIRECT_MESSAGES, out);
    if (state_will_broadcast_pre_vote(state, decision->node))
        explanation_add_effect(
            out,
            "an earlier pre-vote on the ring has failed, so this time it asks the others directly");
    /* With this rule broken a pre-vote needs no quorum, so the sentence would be false. */
    if (rule_is_broken(state->cluster.broken_rules, RULE_PRE_VOTE_QUORUM))
        return;

    explanation_add_effect(
        out, "if a quorum (%u of %u) supports its pre-vote, it will request votes in term %u",
        state_quorum_size(state), set_count(state_voters(state)), decision->decider->term + 1);
}

/* Adds the consequences of a vote: what is stored and how long the vote lasts.  A vote expires
 * immediately only if a rule is broken. */
static void describe_after_vote(const struct decision *decision, const struct event *event,
                                struct explanation *out) {
    const struct short_text left = short_time(time_minus(event->vote_until_us, event->t_us));
    const bool is_own = event->leader == event->node;
    if (event->reason == REASON_ANY_TERM)
        (void)explanation_add_if_broken(decision->state, RULE_TERM_ORDER, out);
    if (event->reason == REASON_SECOND_VOTE)
        (void)explanation_add_if_broken(decision->state, RULE_VOTE_ONCE, out);

    if (event->vote_until_us <= event->t_us) {
        (void)explanation_add_if_broken(decision->state,
                                        is_own ? RULE_OWN_VOTE_TIMEOUT : RULE_VOTE_TIMEOUT, out);
        explanation_add_effect(out, "it is immediately free to vote for another node");
    } else if (is_own) {
        explanation_add_effect(out, "its own vote binds it, too: it votes for no other node for %s",
                               left.data);
        explanation_add_what_if(
            out, "were it not bound, it could vote in a higher term while it still leads "
                 "(--break own-vote-timeout)");
    } else {
        explanation_add_effect(out,
                               "it stores its vote and term %u, and votes for no other node for %s",
                               event->term, left.data);
    }

    /* If a lease may outlast a vote, every vote's explanation mentions that. */
    (void)explanation_add_if_broken(decision->state, RULE_LEASE_WITHIN_VOTES, out);
}

/* Adds the consequences of a change of role, by the reason that the event gives. */
static void describe_after_role(const struct decision *decision, const struct event *event,
                                struct explanation *out) {
    const struct state *state = decision->state;
    switch (event->reason) {
    case REASON_PRE_VOTE_WON:
        explanation_add_effect(
            out,
            "it votes for itself in term %u and stores that vote. It will lead once a quorum "
            "has voted for it",
            event->term);
        break;
    case REASON_QUORUM_VOTED:
        explanation_add_effect(
            out, "it leads from now on, and its writes carry term %u as their fencing token",
            event->term);
        break;
    case REASON_TERM_NEEDED:
    case REASON_TERM_TAKEN:
        if (!explanation_add_if_broken(state, RULE_TERM_AT_ONCE, out))
            explanation_add_effect(out, "it immediately requests votes in term %u", event->term);
        break;
    case REASON_LEASE_EXPIRED:
    case REASON_RESIGNED:
    case REASON_CANDIDATE_TIMEOUT:
        if (event->reason == REASON_LEASE_EXPIRED && !state_reaches_quorum(state, decision->node))
            explanation_add_effect(
                out,
                "the lease could not be renewed, because %s can reach only %s nodes, and a "
                "quorum is %u",
                decision->name, compact_votes(state, state_component(state, decision->node)).data,
                state_quorum_size(state));
        /* Stepping down ends its vote for itself, unless the rule `release` is broken. */
        if (decision->decider->vote_until_us > decision->t_us &&
            !explanation_add_if_broken(state, RULE_RELEASE, out))
            explanation_add_effect(
                out, "it may vote for another node immediately, but it starts no pre-vote for %s",
                short_time(time_minus(decision->decider->vote_until_us, decision->t_us)).data);
        break;
    case REASON_HIGHER_PRIORITY_LEADER:
        explanation_add_effect(
            out, "with quorum none, votes are not counted, so a split brain is possible");
        break;
    default:
        /* REASON_VOTED_FOR_ANOTHER */
        explanation_add_effect(out, "a node that votes for another stops leading");
    }
}

/* Adds the consequences of sending or forwarding a message, and names the nodes that the hop
 * skips. */
static void describe_after_send(const struct decision *decision, const struct event *event,
                                struct explanation *out) {
    const struct state *state = decision->state;
    const char *forwards = event->direct ? "sends it straight back" : "passes it on";
    const bool is_own = event->origin == event->from,
               is_request = event->needed_term > decision->decider->term;
    if (event->message == MESSAGE_RESIGNATION) {
        explanation_add_effect(out, "the resignation ends every vote for %s in term %u or earlier",
                               node_name(event->origin), event->term);
    } else if (is_own && event->direct) {
        explanation_add_effect(out,
                               "it asks all other nodes directly, and the reachable ones reply");
    } else if (is_own && event->message == MESSAGE_PRE_VOTE) {
        describe_after_pre_vote(decision, out);
    } else if (is_own) {
        explanation_add_effect(
            out, "if it returns before %s with %u of %u votes, it grants a lease until then",
            compact_timestamp(time_plus(event->sent_us, decision->timers->lease_us)).data,
            state_quorum_size(state), set_count(state_voters(state)));
    } else if (event->message == MESSAGE_PRE_VOTE) {
        explanation_add_effect(out, "it has no objection, and %s", forwards);
        /* The node has forwarded a better candidate's pre-vote, and should yield. */
        if (event->origin < event->from)
            (void)explanation_add_if_broken(state, RULE_GIVE_WAY, out);
    } else if (set_has(event->votes, event->from)) {
        explanation_add_effect(out, "it has voted for it, and %s", forwards);
    } else {
        explanation_add_effect(out, "it does not vote for it, but still %s", forwards);
        /* A node must request a higher term exactly when it is free.  A bound node that does breaks
         * RULE_HIGHER_TERM_WHEN_FREE; a free node that does not breaks RULE_HIGHER_TERM. */
        if (event->reason == REASON_VOTE_STILL_VALID && is_request)
            (void)explanation_add_if_broken(state, RULE_HIGHER_TERM_WHEN_FREE, out);
        if (event->reason != REASON_VOTE_STILL_VALID &&
            !explanation_add_if_broken(state, RULE_HIGHER_TERM, out) && is_request)
            explanation_add_effect(
                out, "it is free to vote, so it asks for term %u, in which it could vote",
                event->needed_term);
    }

    if (event->direct)
        return;

    /* The skipped nodes lie between sender and receiver on the ring.  With `quorum active`, only
     * state->members are tried. */
    uint8_t node = event->from;
    for (int hops = 1; hops < state->cluster.node_count; hops++) {
        node = state->cluster.next[node];
        if (node == event->to || node >= state->cluster.node_count)
            break;
        const bool listed = set_has(state->members, node) || state->cluster.policy != QUORUM_ACTIVE;
        explanation_add_effect(out, "%s comes before it on the ring, but %s", node_name(node),
                               listed ? "did not answer" : "is not in the membership");
    }
}

static void describe_consequences(const struct decision *decision, const struct event *event,
                                  struct explanation *out) {
    switch (event->kind) {
    case EVENT_PRE_VOTE:
        describe_after_pre_vote(decision, out);
        break;
    case EVENT_VOTE:
        describe_after_vote(decision, event, out);
        break;
    case EVENT_ROLE:
        describe_after_role(decision, event, out);
        break;
    case EVENT_SEND:
        describe_after_send(decision, event, out);
        break;
    case EVENT_FOLLOW:
        explanation_add_effect(out, "with its vote it accepts %s as the leader of term %u",
                               node_name(event->leader), event->term);
        break;
    case EVENT_RELEASE:
        explanation_add_effect(
            out, "it may vote for another node immediately, or start a pre-vote itself");
        break;
    case EVENT_LEASE:
        explanation_add_effect(out, "it leads until %s, for another %s",
                               compact_timestamp(event->lease_until_us).data,
                               short_time(time_minus(event->lease_until_us, event->t_us)).data);
        if (!explanation_add_if_broken(decision->state, RULE_LEASE_FROM_SEND, out))
            explanation_add_what_if(
                out, "a lease counted from the heartbeat's return instead of its send time would "
                     "outlast the votes that it rests on (--break lease-from-send)");
        (void)explanation_add_if_broken(decision->state, RULE_GRANTED_TERM, out);
        break;
    case EVENT_DROP:
        explanation_add_effect(out, "the message ends here: %s",
                               drop_table[event->drop_reason].description);
        break;
    default: /* a message arrived, and no event followed */
        if (decision->message.origin == decision->node) {
            explanation_add_effect(out, "the message ends here%s",
                                   event->direct ? "; other answers may still come" : "");
            break;
        }
        explanation_add_effect(out, event->direct ? "it does not answer"
                                                  : "the message goes no further");
        /* A free node that denies its vote should have requested a higher term. */
        if (decision->t_us >= decision->decider->vote_until_us)
            (void)explanation_add_if_broken(decision->state, RULE_HIGHER_TERM, out);
    }
}

/* ---- the message ----------------------------------------------------------------------------- */

/* Returns the message of an EVENT_SEND.  A direct reply includes the votes of earlier replies. */
static struct seen_message message_as_sent(const struct state *state, const struct event *sent) {
    struct seen_message message = { .kind = sent->message,
                                    .origin = sent->origin,
                                    .term = sent->term,
                                    .needed_term = sent->needed_term,
                                    .sent_us = sent->message == MESSAGE_HEARTBEAT
                                                   ? sent->sent_us
                                                   : TIME_DISTANT_PAST,
                                    .votes = sent->votes,
                                    .is_known = true,
                                    .is_direct = sent->direct };
    const struct state_message *in_flight = state_find_message(state, sent->id);

    if (in_flight != NULL)
        message.votes = set_union(message.votes, state_collected_votes(state, in_flight));
    return message;
}

/* Reconstructs the message that an event is about, from its EVENT_SEND if known, else from the
 * event itself. */
static struct seen_message find_message(const struct state *state,
                                        const struct explanation_query *query) {
    const struct event *event = query->event, *sent = query->sent;
    const bool arrives = event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    if (event->kind == EVENT_SEND)
        return message_as_sent(state, event);
    if (arrives && sent != NULL)
        return message_as_sent(state, sent);

    /* Infer the message from the event.  A lease, or a role change for any other reason, is about
     * the node's own heartbeat.  If a node steps down because it voted, the vote is the query's
     * response.  Vote, follow and release events have the origin in `leader`. */
    struct seen_message message = { .kind = MESSAGE_HEARTBEAT,
                                    .origin = event->node,
                                    .term = event->term,
                                    .sent_us = TIME_DISTANT_PAST };
    if (arrives) {
        message.kind = event->message;
        message.origin = event->origin;
        message.is_direct = event->direct;
    } else if (event->kind == EVENT_PRE_VOTE || event->reason == REASON_PRE_VOTE_WON) {
        message.kind = MESSAGE_PRE_VOTE;
    } else if (event->reason == REASON_VOTED_FOR_ANOTHER) {
        message.origin = query->response != NULL ? query->response->leader : NODE_NONE;
    } else if (event->kind != EVENT_ROLE && event->kind != EVENT_LEASE) {
        message.kind = event->kind == EVENT_RELEASE ? MESSAGE_RESIGNATION : MESSAGE_HEARTBEAT;
        message.origin = event->leader;
    }

    /* Use the EVENT_SEND only if it is for the same message. */
    const bool is_own = message.origin == event->node;
    if (sent != NULL && sent->message == message.kind && is_own == (sent->origin == event->node)) {
        message = message_as_sent(state, sent);
    } else if (is_own && (query->cause == NULL || query->cause->kind == EVENT_PRE_VOTE)) {
        /* No other message caused the step, so the node is alone on the ring, and its message
         * returns immediately with its own vote. */
        message.sent_us = event->t_us;
        message.votes = set_of(event->node);
        message.is_known = true;
    }

    /* The event has the requested term.  A lease has its votes; for a candidate that gives up, the
     * state has them. */
    if (event->reason == REASON_TERM_NEEDED)
        message.needed_term = event->term;
    if (event->kind == EVENT_LEASE || event->reason == REASON_CANDIDATE_TIMEOUT) {
        message.votes =
            event->kind == EVENT_LEASE ? event->votes : state_votes_for(state, event->node);
        message.is_known = true;
    }

    return message;
}

void decision_explain(const struct state *before, const struct explanation_query *query,
                      struct explanation *out) {
    /* Take the reason from the response if there is one, because a delivery carries none. */
    const struct event *event = query->event;
    const struct event *outcome = query->response != NULL ? query->response : event;

    /* Some traces omit `node` in message events. */
    uint8_t node = event->node;
    if (event->kind == EVENT_SEND)
        node = event->from;
    if (event->kind == EVENT_DELIVER)
        node = event->to;

    const struct decision decision = { .state = before,
                                       .decider = &before->node[node],
                                       .timers = &before->cluster.timers,
                                       .node = node,
                                       .name = node_name(node),
                                       .t_us = outcome->t_us,
                                       .message = find_message(before, query) };

    const struct rule_description *rule_description =
        find_rule_description(&decision, outcome, out);
    /* Every entry has fewer clauses than its array holds, so NO_GUARD ends the list. */
    for (const struct clause *clause = rule_description->clauses; clause->guard != NO_GUARD;
         clause++)
        describe_clause(&decision, *clause, out);
    describe_if_bound(&decision, rule_description->what_ifs, out);
    describe_if_message(&decision, rule_description->what_ifs, out);
    if (rule_description->what_if != NULL)
        explanation_add_what_if(out, "%s", rule_description->what_if);

    /* A delivery has the consequences of the event that it led to. */
    if (event->kind == EVENT_DELIVER && outcome->kind == EVENT_VOTE)
        explanation_add_effect(out, "it votes for it");
    describe_consequences(&decision, event->kind == EVENT_DELIVER ? outcome : event, out);
}
