/* Explains the decisions of the built-in election.  A table turns the reason in an event into the
 * rule, its guards and what would have changed the outcome.  A guard is a condition that a rule
 * tests. */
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
#include "core/trace/event.h"
#include "core/trace/state.h"

/* The message that a decision was about, as far as the events show it. */
struct seen_message {
    enum message_kind kind;
    uint8_t origin;
    uint32_t term, need;
    int64_t sent_us;       /* of a heartbeat; TIME_PAST: unknown */
    struct node_set votes; /* only if `known` */
    bool known, direct;
};

/* Who decided, when, and about which message. */
struct decision {
    const struct state *state;        /* before the step */
    const struct state_node *decider; /* the deciding node in that state */
    const struct timers *timers;
    uint8_t node; /* who decides */
    const char *name;
    int64_t t_us;
    struct seen_message message;
};

/* ---- the table ------------------------------------------------------------------------------- */

/* The order matters: describe_clause() takes those from IS_LEADING on for guards of a leader. */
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
    LEASE_OVER,
    LEASE_RENEWED,
    TIMED_OUT,
    VOTE_COVERED,
    HAS_RESIGNED,
};

/* The reason implies that a guard held (YES) or failed (NO), or leaves it to the state (LOOK). */
enum guard_outcome { LOOK, YES, NO };

struct clause {
    enum guard_outcome outcome;
    enum guard guard;
};

/* What-ifs with numbers in them. */
enum { IF_STILL_BOUND = 1, IF_FREE = 2, IF_VOTE_RENEWED = 4 };
enum { IF_LATE = 8, IF_QUORUM = 16, IF_TERM = 32, IF_RENEWED = 64 };

struct explanation {
    struct clause clauses[6]; /* in the order in which the protocol tests them */
    unsigned what_ifs;
    const char *what_if;
};

#define IF_RING "on the ring, one node that can receive but not send would stop every message"
#define IF_RULE_KEPT "with the rule kept it would not have voted"
#define IF_OTHER_LEADER "a resignation ends only the votes for the node that resigns"

/* clang-format off */
#define MAY_PRE_VOTE {YES, IS_FOLLOWER}, {YES, IS_FREE}, {YES, HAS_WAITED}, {YES, HAS_TURN}
#define OWN_TERM {YES, IS_LEADING}, {YES, IN_TERM}

/* Why a node did something. */
static const struct explanation by_reason[WHY_COUNT] = {
    [WHY_TURN] = {{MAY_PRE_VOTE}, .what_ifs = IF_VOTE_RENEWED},
    [WHY_RETRY] = {{MAY_PRE_VOTE, {NO, RING_ELECTED}}, IF_VOTE_RENEWED, IF_RING},
    [WHY_PRE_VOTE_WON] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {YES, HAS_QUORUM}},
        .what_ifs = IF_STILL_BOUND | IF_QUORUM},
    [WHY_BETTER] = {{{YES, IS_FREE}, {YES, IS_BETTER}}, .what_ifs = IF_STILL_BOUND},
    [WHY_FREE_SOON] = {{{YES, IS_FREE_SOON}, {YES, IS_BETTER}}, .what_ifs = IF_STILL_BOUND},
    [WHY_VOTED] = {{{YES, HAS_VOTED}, {YES, TERM_NOT_LOWER}},
        .what_if = "had it voted for another in a later term, it would have refused this one"},
    [WHY_FREE] = {{{LOOK, HAS_VOTED}, {YES, IS_FREE}, {YES, TERM_HIGHER}},
        .what_ifs = IF_STILL_BOUND},
    [WHY_ANY_TERM] = {{{LOOK, HAS_VOTED}, {LOOK, IS_FREE}, {NO, TERM_HIGHER}},
        .what_if = IF_RULE_KEPT},
    [WHY_SECOND_VOTE] = {{{LOOK, HAS_VOTED}, {YES, IS_FREE}, {NO, TERM_HIGHER}},
        .what_if = IF_RULE_KEPT},
    [WHY_NOT_FREE] = {{{LOOK, HAS_VOTED}, {NO, IS_FREE}, {LOOK, TERM_HIGHER}}, .what_ifs = IF_FREE},
    [WHY_LOW_TERM] = {{{LOOK, HAS_VOTED}, {YES, IS_FREE}, {NO, TERM_HIGHER}}, .what_ifs = IF_TERM},
    [WHY_BETTER_LEADER] = {{{YES, IS_BETTER}},
        .what_if = "with quorum active or majority, terms and votes decide, not names"},
    [WHY_QUORUM_VOTED] = {{OWN_TERM, {YES, HAS_QUORUM}, {YES, IN_TIME}},
        .what_ifs = IF_LATE | IF_QUORUM},
    [WHY_TERM_NEEDED] = {{{YES, TERM_NEEDED}},
        .what_if = "had nobody asked, it would stay in its term, and that node could never vote "
                   "for it (--break higher-term)"},
    [WHY_TERM_SPENT] = {{{YES, TERM_TAKEN}},
        .what_if = "had it led in that term, the resource would take its writes for another "
                   "leader's, or refuse them all (--break granted-term)"},
    [WHY_HEARTBEAT] = {{{YES, HEARTBEAT_DUE}},
        .what_if = "a follower sends no heartbeat of its own"},
    [WHY_NOT_RETURNED] = {{{YES, HEARTBEAT_DUE}, {NO, HEARTBEAT_RETURNED}}, .what_if = IF_RING},
    [WHY_LEASE_ENDED] = {{{YES, LEASE_OVER}, {NO, LEASE_RENEWED}}, .what_ifs = IF_RENEWED},
    [WHY_NEVER_LED] = {{{YES, TIMED_OUT}, {NO, HAS_QUORUM}},
        .what_if = "without this limit it would request votes forever (--break candidate-timeout)"},
    [WHY_RESIGNED] = {{{YES, IS_LEADING}},
        .what_if = "had it been killed instead, the others would have to wait until their "
                   "votes expire"},
    [WHY_GOES_FIRST] = {{{YES, IS_FREE}, {YES, HAS_RESIGNED}},
        .what_if = "a node that has not resigned stops a worse candidate "
                   "(--break resigned-goes-last)"},
    [WHY_RELEASED] = {{{NO, IS_FREE}, {YES, HAS_VOTED}, {YES, VOTE_COVERED}},
        .what_if = "a vote for the same leader in a later term would stay valid"},
    [WHY_NOT_ITS_LEADER] = {{{LOOK, IS_FREE}, {LOOK, HAS_VOTED}, {LOOK, VOTE_COVERED}},
        .what_if = IF_OTHER_LEADER},
};

/* Why a node ignored a message: [reason][is it a heartbeat?] */
static const struct explanation by_drop[DROP_COUNT][2] = {
    [DROP_NOT_FREE][0] = {{{NO, IS_FREE}, {LOOK, IS_BETTER}}, .what_ifs = IF_FREE},
    [DROP_WORSE][0] = {{{YES, IS_FREE}, {NO, IS_BETTER}},
        .what_if = "without this node the pre-vote would go on: a better candidate that is "
                   "free to vote starts its own"},
    [DROP_NOT_FOLLOWER][0] = {{{NO, IS_FOLLOWER}, {LOOK, HAS_QUORUM}},
        .what_if = "a follower that is free to vote would request votes now"},
    [DROP_VOTED_MEANWHILE][0] = {{{YES, IS_FOLLOWER}, {NO, IS_FREE}, {LOOK, HAS_QUORUM}},
        .what_ifs = IF_FREE},
    [DROP_GAVE_WAY][0] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {NO, IS_CANDIDATE}},
        .what_if = "had it returned before the better one passed, it would have counted"},
    [DROP_NO_QUORUM][0] = {{{YES, IS_FOLLOWER}, {YES, IS_FREE}, {NO, HAS_QUORUM}},
        .what_ifs = IF_QUORUM},
    [DROP_NO_QUORUM][1] = {{OWN_TERM, {NO, HAS_QUORUM}}, .what_ifs = IF_QUORUM},
    [DROP_NOT_LEADING][1] = {{{NO, IS_LEADING}},
        .what_if = "had it returned before it became a follower, it would have counted"},
    [DROP_OTHER_TERM][1] = {{{YES, IS_LEADING}, {NO, IN_TERM}},
        .what_if = "votes count for one term only, or two nodes could lead the same term"},
    [DROP_SPENT_TERM][1] = {{OWN_TERM, {NO, TERM_UNUSED}},
        .what_if = "had it counted, two leaders would write with one fencing token "
                   "(--break granted-term)"},
    [DROP_TOO_LATE][1] = {{OWN_TERM, {YES, HAS_QUORUM}, {NO, IN_TIME}}, .what_ifs = IF_LATE},
    [DROP_OVERTAKEN][1] = {{OWN_TERM, {YES, HAS_QUORUM}, {YES, IN_TIME}, {NO, IS_NEWEST}},
        .what_if = "had it returned before the newer one, it would have renewed the lease"},
};

/* What a node tests when no event carries its reason: [message][is it the node's own?] */
static const struct explanation by_message[MESSAGE_COUNT][2] = {
    [MESSAGE_PRE_VOTE][0] = {{{LOOK, IS_FREE}, {LOOK, IS_BETTER}},
        .what_if = "a pre-vote ends at a better candidate, or at a node that is not free to vote"},
    [MESSAGE_PRE_VOTE][1] = {{{LOOK, IS_FOLLOWER}, {LOOK, IS_FREE}, {LOOK, HAS_QUORUM}},
        .what_ifs = IF_QUORUM},
    [MESSAGE_HEARTBEAT][0] = {{{LOOK, HAS_VOTED}, {LOOK, IS_FREE}, {LOOK, TERM_HIGHER}},
        .what_ifs = IF_TERM},
    [MESSAGE_HEARTBEAT][1] = {{{LOOK, IS_LEADING}, {LOOK, IN_TERM}, {LOOK, HAS_QUORUM},
        {LOOK, IN_TIME}}, .what_ifs = IF_QUORUM},
    [MESSAGE_RESIGNATION][0] = {{{LOOK, IS_FREE}, {LOOK, HAS_VOTED}, {LOOK, VOTE_COVERED}},
        .what_if = IF_OTHER_LEADER},
    [MESSAGE_RESIGNATION][1] = {
        .what_if = "a node that it did not reach waits until its vote expires, as after a crash"},
};
/* clang-format on */

/* Finds the explanation of an event, and adds its rule to the answer: by the reason for a drop,
 * else by the reason that the event gives, else by the kind of message. */
static const struct explanation *look_up(const struct decision *decision, const struct event *event,
                                         struct why *out) {
    const bool heartbeat = decision->message.kind == MESSAGE_HEARTBEAT,
               own = decision->message.origin == decision->node;
    if (event->kind == EVENT_DROP) {
        why_rule(heartbeat ? PROTOCOL_HEARTBEAT_RETURNED : PROTOCOL_PRE_VOTE, out);
        why_see(out, "ringleader list rules");
        return &by_drop[event->reason][heartbeat];
    }

    /* A node that is asked directly and does not vote stays silent, so no event has its reason.
     * There are only two: it is still bound, or else the term is too low. */
    enum reason why = event->why;
    if (event->kind == EVENT_DELIVER && event->direct && !own)
        why = decision->t_us < decision->decider->vote_until_us ? WHY_NOT_FREE : WHY_LOW_TERM;
    /* A reason without a row has no guard.  reason_table[] has the rule that a reason belongs
     * to, but asking directly is rule 8 whatever the reason. */
    if (by_reason[why].clauses[0].guard != NO_GUARD) {
        const bool asks = event->kind == EVENT_SEND && event->direct && own;
        why_rule(asks ? PROTOCOL_DIRECT : (enum protocol_rule)reason_table[why].rule, out);
        return &by_reason[why];
    }

    if (heartbeat)
        why_rule(own ? PROTOCOL_HEARTBEAT_RETURNED : PROTOCOL_VOTE, out);
    else
        why_rule(decision->message.kind == MESSAGE_RESIGNATION ? PROTOCOL_RESIGN
                                                               : PROTOCOL_PRE_VOTE,
                 out);
    return &by_message[decision->message.kind][own];
}

/* ---- guards ---------------------------------------------------------------------------------- */

struct phrase decision_free_guard(const struct state *state, uint8_t node, int64_t now_us,
                                  bool held) {
    const struct state_node *node_state = &state->node[node];
    const char *name = node_name(node),
               *whom = node_state->voted == node ? "itself" : node_name(node_state->voted);
    const int64_t left_us = time_minus(node_state->vote_until_us, now_us);

    /* The rule that its last vote came from, for the case that this is switched off.  Without
     * a heartbeat since its start, it is the wait after a revival (RULE_WAIT_AFTER_REVIVE); else a
     * vote for itself or for another. */
    enum rule rule = node_state->voted == node ? RULE_OWN_VOTE_TIMEOUT : RULE_VOTE_TIMEOUT;
    if (node_state->heartbeat_us == TIME_PAST)
        rule = RULE_WAIT_AFTER_REVIVE;

    if (node_state->vote_until_us == TIME_PAST || node_state->voted == NODE_NONE)
        return why_phrase("free to vote: %s is bound by no earlier vote", name);
    if (!held)
        return why_phrase("free to vote: %s's vote for %s is valid for another %s", name, whom,
                          short_time(left_us).data);
    if (node_state->gave_up)
        return why_phrase("free to vote: %s stepped down %s, which ended its vote for itself", name,
                          words_ago(-left_us).data);
    if (node_state->released_us != TIME_PAST)
        return why_phrase("free to vote: %s resigned, which ended %s's vote for it %s", whom, name,
                          words_ago(time_minus(now_us, node_state->released_us)).data);
    if (rule_broken(state->elect.broken, rule))
        return why_phrase("free to vote: %s is not bound by its vote for %s (--break %s)", name,
                          whom, rule_table[rule].name);

    return why_phrase("free to vote: %s's vote for %s expired %s", name, whom,
                      words_ago(-left_us).data);
}

struct phrase decision_quorum_guard(const struct state *state, enum message_kind kind,
                                    struct node_set votes) {
    const char *what = kind == MESSAGE_PRE_VOTE ? "passed on by a quorum" : "the votes of a quorum";
    if (state->elect.policy == QUORUM_NONE)
        return why_phrase("%s: with quorum none, votes are not counted", what);
    return why_phrase(
        kind == MESSAGE_PRE_VOTE ? "%s: %s nodes (%s) support the pre-vote, and a quorum is %u"
                                 : "%s: it has %s votes (%s), and a quorum is %u",
        what, words_votes(state, votes).data, words_names(set_and(votes, state_voters(state))).data,
        state_quorum_size(state));
}

/* Does the guard hold according to the state? */
static bool is_true(const struct decision *decision, enum guard guard) {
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
        return decision->decider->voted == message->origin;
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
        /* All others are never LOOK in the tables, and rule_of() has no rule for them. */
        UNREACHABLE();
    }
}

/* The rule that, when broken, skips this guard; RULE_COUNT: none. */
static enum rule rule_of(const struct decision *decision, enum guard guard) {
    const bool pre_vote = decision->message.kind == MESSAGE_PRE_VOTE;
    switch (guard) {
    case IS_FREE:
        /* Only the test before passing on another's pre-vote can be switched off. */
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

/* Words a guard of the rules for pre-votes and voting (1 to 3) with its facts; `held` says
 * whether it held.  Empty if there is nothing to say. */
static struct phrase voting_guard(const struct decision *decision, enum guard guard, bool held) {
    const struct state_node *decider = decision->decider;
    const char *origin = node_name(decision->message.origin);
    const char *role = decider->role == ROLE_CANDIDATE ? "is a candidate already" : "is the leader";
    const bool directly = state_pre_votes_directly(decision->state, decision->node);
    /* Node number i waits i turns longer: of a hop's timeout if it asks directly, else of the
     * stagger. */
    const int64_t turn_us =
        directly ? decision->timers->hop_timeout_us : decision->timers->stagger_us;

    switch (guard) {
    case IS_FOLLOWER:
        return why_phrase("a follower: %s %s", decision->name,
                          held ? "is neither a leader nor a candidate" : role);
    case IS_FREE_SOON:
        return why_phrase("free to vote soon: %s's vote expires in %s, and a pre-vote binds nobody",
                          decision->name,
                          short_time(time_minus(decider->vote_until_us, decision->t_us)).data);
    case IS_CANDIDATE:
        return why_phrase("a candidate: %s has voted, or given way to a better candidate, since it "
                          "started the pre-vote",
                          decision->name);
    case IS_BETTER:
        return why_phrase("a better candidate: %s comes %s %s in the alphabet, and the earlier "
                          "name is the better candidate",
                          origin, decision->message.origin < decision->node ? "before" : "after",
                          decision->name);
    case HAS_WAITED:
        if (decider->gave_up)
            return why_phrase("it has let others try: it has waited until its vote for itself "
                              "would have expired");
        if (decider->tried_us == TIME_PAST)
            return NO_PHRASE;
        return why_phrase("the pre-vote interval has passed: it waits %s after a pre-vote before "
                          "it tries again, and the last one was %s",
                          short_time(decision->timers->pre_vote_interval_us).data,
                          words_ago(time_minus(decision->t_us, decider->tried_us)).data);
    case HAS_TURN:
        /* Node 0 has the first turn, and does not wait. */
        if (decision->node == 0)
            return NO_PHRASE;
        return why_phrase(
            "its turn: nodes take turns by name, so it has waited %s longer than A would",
            short_time(decision->node * turn_us).data);
    case RING_ELECTED:
        return why_phrase("elected on the ring: there has been a pre-vote since %s last voted, and "
                          "it has brought no leader",
                          decision->name);
    case HAS_VOTED:
        if (decider->voted == NODE_NONE)
            return why_phrase("voted for %s: %s has never voted", origin, decision->name);
        return why_phrase("voted for %s: %s's vote of term %u is for %s", origin, decision->name,
                          decider->term,
                          decider->voted == decision->node ? "itself" : node_name(decider->voted));
    /* TERM_HIGHER and TERM_NOT_LOWER */
    default:
        return why_phrase("%s: the heartbeat is of term %u, and %s was in term %u",
                          guard == TERM_HIGHER ? "a higher term" : "a term not lower",
                          decision->message.term, decision->name, decider->term);
    }
}

/* Words a guard of the rules for leading, stepping down and handing over (4 to 9) with its
 * facts; `held` says whether it held.  Empty if there is nothing to say. */
static struct phrase leading_guard(const struct decision *decision, enum guard guard, bool held) {
    const struct state_node *decider = decision->decider;
    const struct seen_message *message = &decision->message;
    const char *role = decider->role == ROLE_LEADER ? "is the leader" : "is a candidate";
    const struct short_text lease = short_time(decision->timers->lease_us);

    switch (guard) {
    case IS_LEADING:
        return why_phrase("a leader or a candidate: %s %s", decision->name,
                          held ? role : "has stepped down");
    case IN_TERM:
        return why_phrase("in its term: the heartbeat is of term %u, and %s is in term %u",
                          message->term, decision->name, decider->term);
    case TERM_UNUSED:
        return why_phrase("a new term: another node has led in term %u or a later one",
                          message->term);
    case IN_TIME:
        if (!message->known || message->sent_us == TIME_PAST)
            return NO_PHRASE;
        return why_phrase("in time: the heartbeat was sent %s, and a lease lasts %s from then",
                          words_ago(time_minus(decision->t_us, message->sent_us)).data, lease.data);
    case IS_NEWEST:
        return why_phrase("the newest heartbeat: a newer heartbeat has renewed the lease until %s",
                          words_moment(decider->lease_us).data);
    case TERM_NEEDED:
        return why_phrase("a higher term is needed: a node that is free to vote needs term %u, and "
                          "this is term %u",
                          message->need, decider->term);
    case TERM_TAKEN:
        return why_phrase("a higher term is needed: another node has led in term %u or a later one",
                          decider->term);
    case HEARTBEAT_DUE:
        return why_phrase(
            "its heartbeat is due: as a leader or candidate, %s sends a heartbeat every %s",
            decision->name, short_time(decision->timers->heartbeat_us).data);
    case HEARTBEAT_RETURNED:
        return why_phrase("a quorum voted on the ring: the last heartbeat of %s did not bring the "
                          "votes of a quorum",
                          decision->name);
    case LEASE_OVER:
        if (decider->lease_us == TIME_PAST)
            return why_phrase("its lease has expired: it had no lease");
        return why_phrase("its lease has expired: its lease expired %s",
                          words_ago(time_minus(decision->t_us, decider->lease_us)).data);
    case LEASE_RENEWED:
        if (decider->lease_us == TIME_PAST)
            return NO_PHRASE;
        return why_phrase("renewed in time: the lease was last renewed %s",
                          words_ago(time_minus(decision->t_us, decider->leased_us)).data);
    case TIMED_OUT:
        return why_phrase(
            "its time is up: it first requested votes %s, and a candidate gives up after %s",
            words_ago(time_minus(decision->t_us, decider->changed_us)).data, lease.data);
    case VOTE_COVERED:
        return why_phrase("a vote that the resignation covers: the resignation is of term %u, and "
                          "%s's vote is of term %u",
                          message->term, decision->name, decider->term);
    /* HAS_RESIGNED */
    default:
        return why_phrase(
            "it has resigned: %s has resigned, and has neither started a pre-vote nor voted since",
            decision->name);
    }
}

/* Adds the line for one guard.  Whether it held is taken from the table, or from the state if
 * the table leaves it open or a broken rule skips the test.  If the node went on although the
 * guard failed, the broken rule is named.  Guards that did not decide, or that nearly always
 * hold, are marked as minor. */
static void describe_clause(const struct decision *decision, struct clause clause,
                            struct why *out) {
    const enum guard guard = clause.guard;
    const enum rule rule = rule_of(decision, guard);
    const bool skipped = rule != RULE_COUNT && rule_broken(decision->state->elect.broken, rule);
    const bool held =
        clause.outcome == LOOK || skipped ? is_true(decision, guard) : clause.outcome == YES;
    struct phrase words = NO_PHRASE;
    if (guard == IS_FREE)
        words = decision_free_guard(decision->state, decision->node, decision->t_us, held);
    else if (guard >= IS_LEADING)
        words = leading_guard(decision, guard, held);
    else if (guard != HAS_QUORUM)
        words = voting_guard(decision, guard, held);
    else if (decision->message.known)
        words =
            decision_quorum_guard(decision->state, decision->message.kind, decision->message.votes);
    if (why_phrase_is_empty(&words))
        return;

    /* With `quorum none` votes are not counted, so any number will do. */
    const bool holds =
        held || (guard == HAS_QUORUM && decision->state->elect.policy == QUORUM_NONE);
    const bool usual =
        guard == IS_FOLLOWER || guard == HAS_TURN || guard == IS_LEADING || guard == IN_TERM;
    why_guard(out, holds, "%s", words.data);
    /* This is the line that why_guard() has just added; the short form of an answer leaves out
     * minor ones. */
    const bool is_told_below = guard == RING_ELECTED; /* by describe_after_pre_vote() */
    out->line[out->count - 1].minor = clause.outcome == LOOK || (usual && held) || is_told_below;
    /* YES can fail only if the test was skipped, so `rule` is a real one here. */
    if (clause.outcome == YES && !holds)
        (void)why_broken(decision->state, rule, out);
}

/* ---- what would have changed it -------------------------------------------------------------- */

/* Adds the what-ifs about the node's vote that the bits of what_ifs ask for: had it still
 * been bound (IF_STILL_BOUND), been free already (IF_FREE), or voted again instead of
 * sending a pre-vote (IF_VOTE_RENEWED). */
static void describe_if_bound(const struct decision *decision, unsigned what_ifs, struct why *out) {
    const struct state_node *decider = decision->decider;
    const bool heartbeat = decision->message.kind != MESSAGE_PRE_VOTE,
               own = decision->message.origin == decision->node;
    const bool bound = decider->vote_until_us != TIME_PAST && decider->voted != NODE_NONE;
    const int64_t free_us = time_minus(decision->t_us, decider->vote_until_us);
    const struct short_text vote_timeout = short_time(decision->timers->vote_timeout_us);

    if (what_ifs & IF_STILL_BOUND) {
        const char *then = own ? "have ignored its own pre-vote" : "have ignored the pre-vote";
        if (heartbeat)
            then = "not have voted for it";
        const int64_t grace_us =
            heartbeat
                ? 0
                : elect_pre_vote_grace_us(&decision->state->elect, decision->node, decider->role,
                                          decision->message.origin, decision->message.direct);
        /* free_us is how long ago the vote ended.  It is quoted only if that was within the
         * last P, and with 1 us more, since a node is free at the very end of its vote. */
        if (bound && free_us <= decision->timers->vote_timeout_us)
            why_if(out, "had %s's vote for %s been valid %s longer, it would %s", decision->name,
                   decider->voted == decision->node ? "itself" : node_name(decider->voted),
                   short_time(time_plus(free_us, grace_us + 1)).data, then);
        else
            why_if(out, "had %s voted for another node within the last %s, it would %s",
                   decision->name,
                   short_time(time_max(0, decision->timers->vote_timeout_us - grace_us)).data,
                   then);
    }

    if (what_ifs & IF_FREE) {
        const struct short_text left =
            short_time(time_minus(decider->vote_until_us, decision->t_us));
        const char *then = own ? "request votes after such a pre-vote" : "pass the pre-vote on";
        /* The origin has a higher number, and so is the worse candidate. */
        if (decision->message.origin > decision->node)
            then = "still stop it, being the better candidate";
        if (heartbeat && decision->message.term <= decider->term)
            why_if(out,
                   "it would take both: a term above %u, and %s free to vote, which it is in %s",
                   decider->term, decision->name, left.data);
        else
            why_if(out, "%s later %s would be free to vote, and would %s", left.data,
                   decision->name, heartbeat ? "have voted for it" : then);
    }

    if (what_ifs & IF_VOTE_RENEWED) {
        /* One more heartbeat would have renewed the vote.  Its sender is named only if that
         * is another node, the vote ended within the last E, and votes bind in this run. */
        if (bound && decider->voted != decision->node &&
            free_us <= decision->timers->pre_vote_interval_us &&
            !rule_broken(decision->state->elect.broken, RULE_VOTE_TIMEOUT))
            why_if(out,
                   "had a heartbeat of %s come before %s, it would have renewed its vote and "
                   "started no pre-vote",
                   node_name(decider->voted), words_moment(decider->vote_until_us).data);
        else
            why_if(out, "had it voted within the last %s, it would have started no pre-vote",
                   vote_timeout.data);
    }
}

/* Adds the what-ifs about the message that the bits of what_ifs ask for: had it renewed the
 * lease, had a higher term, come sooner or later, or had more or fewer votes. */
static void describe_if_message(const struct decision *decision, unsigned what_ifs,
                                struct why *out) {
    const struct seen_message *message = &decision->message;
    const struct rule_set broken = decision->state->elect.broken;
    if ((what_ifs & IF_RENEWED) && decision->decider->lease_us != TIME_PAST)
        why_if(out, "a heartbeat that returned before %s with %u of %u votes would have renewed it",
               words_moment(decision->decider->lease_us).data, state_quorum_size(decision->state),
               set_count(state_voters(decision->state)));
    if (what_ifs & IF_TERM)
        /* The next term, without overflow. */
        why_if(out, "with term %u or later it would have got the vote",
               decision->decider->term + (decision->decider->term < UINT32_MAX));
    /* The rest needs the message's votes or its time of sending. */
    if (!message->known)
        return;

    if ((what_ifs & IF_LATE) && message->sent_us != TIME_PAST &&
        !rule_broken(broken, RULE_LEASE_FROM_SEND)) {
        /* What is left of L since the sending.  At 0 it is too late already, hence the 1 us
         * below. */
        const int64_t left_us =
            time_minus(decision->timers->lease_us, time_minus(decision->t_us, message->sent_us));
        if (left_us > 0)
            why_if(out, "had it returned %s later, the lease would have expired already",
                   short_time(left_us).data);
        else
            why_if(out, "had it returned %s sooner, %s would have the lease",
                   short_time(time_plus(-left_us, 1)).data, decision->name);
    }

    if ((what_ifs & IF_QUORUM) && decision->state->elect.policy != QUORUM_NONE &&
        !rule_broken(broken, rule_of(decision, HAS_QUORUM))) {
        /* spare: the votes beyond a quorum; negative if some are missing. */
        const int spare =
            state_votes(decision->state, message->votes) - state_quorum_size(decision->state);
        if (spare >= 0)
            why_if(out, "had it been supported by %d fewer, it would have been ignored", spare + 1);
        else
            why_if(out, "%d more of %s would have been enough", -spare,
                   words_names(set_minus(state_voters(decision->state), message->votes)).data);
    }
}

/* ---- what follows from it -------------------------------------------------------------------- */

/* Adds the consequences of a node's sending a pre-vote: how it asks, and what it does if it
 * wins. */
static void describe_after_pre_vote(const struct decision *decision, struct why *out) {
    const struct state *state = decision->state;
    /* An earlier attempt has failed, so with the rule kept it asks directly now.  With `quorum
     * none` no node ever does. */
    if (decision->decider->tried_us != TIME_PAST && state->elect.policy != QUORUM_NONE)
        (void)why_broken(state, RULE_DIRECT_MESSAGES, out);
    if (state_pre_votes_directly(state, decision->node))
        why_so(
            out,
            "an earlier pre-vote on the ring has failed, so this time it asks the others directly");
    /* With this rule broken a pre-vote needs no quorum, so the sentence would be false. */
    if (rule_broken(state->elect.broken, RULE_PRE_VOTE_QUORUM))
        return;

    why_so(out, "if a quorum (%u of %u) supports its pre-vote, it will request votes in term %u",
           state_quorum_size(state), set_count(state_voters(state)), decision->decider->term + 1);
}

/* Adds the consequences of a vote: what is stored and how long the vote lasts.  A vote
 * that is over at once can only come from a broken rule. */
static void describe_after_vote(const struct decision *decision, const struct event *event,
                                struct why *out) {
    const struct short_text left = short_time(time_minus(event->vote_until_us, event->t_us));
    const bool own = event->leader == event->node;
    if (event->why == WHY_ANY_TERM)
        (void)why_broken(decision->state, RULE_TERM_ORDER, out);
    if (event->why == WHY_SECOND_VOTE)
        (void)why_broken(decision->state, RULE_VOTE_ONCE, out);

    if (event->vote_until_us <= event->t_us) {
        (void)why_broken(decision->state, own ? RULE_OWN_VOTE_TIMEOUT : RULE_VOTE_TIMEOUT, out);
        why_so(out, "it is free to vote for another at once");
    } else if (own) {
        why_so(out, "its own vote binds it, too: it votes for no other node for %s", left.data);
        why_if(out, "were it not bound, it could vote in a higher term while it still leads "
                    "(--break own-vote-timeout)");
    } else {
        why_so(out, "it stores its vote and term %u, and votes for no other node for %s",
               event->term, left.data);
    }

    /* Where a lease may outlast a vote, the answer about any vote says so. */
    (void)why_broken(decision->state, RULE_LEASE_WITHIN_VOTES, out);
}

/* Adds the consequences of a change of role, by the reason that the event gives. */
static void describe_after_role(const struct decision *decision, const struct event *event,
                                struct why *out) {
    const struct state *state = decision->state;
    switch (event->why) {
    case WHY_PRE_VOTE_WON:
        why_so(out,
               "it votes for itself in term %u and stores that vote. It will lead once a quorum "
               "has voted for it",
               event->term);
        break;
    case WHY_QUORUM_VOTED:
        why_so(out, "it leads from now on, and its writes carry term %u as their fencing token",
               event->term);
        break;
    case WHY_TERM_NEEDED:
    case WHY_TERM_SPENT:
        if (!why_broken(state, RULE_TERM_AT_ONCE, out))
            why_so(out, "it requests votes in term %u at once", event->term);
        break;
    case WHY_LEASE_ENDED:
    case WHY_RESIGNED:
    case WHY_NEVER_LED:
        if (event->why == WHY_LEASE_ENDED && !state_reaches_quorum(state, decision->node))
            why_so(out,
                   "the lease could not be renewed, because %s can reach only %s nodes, and a "
                   "quorum is %u",
                   decision->name, words_votes(state, state_component(state, decision->node)).data,
                   state_quorum_size(state));
        /* Stepping down ends its vote for itself, unless the rule `release` is broken. */
        if (decision->decider->vote_until_us > decision->t_us &&
            !why_broken(state, RULE_RELEASE, out))
            why_so(out, "it may vote for another node at once, but it starts no pre-vote for %s",
                   short_time(time_minus(decision->decider->vote_until_us, decision->t_us)).data);
        break;
    case WHY_BETTER_LEADER:
        why_so(out, "with quorum none, votes are not counted, so a split brain is possible");
        break;
    default:
        /* What remains is WHY_VOTED_FOR_ANOTHER. */
        why_so(out, "a node that votes for another stops leading");
    }
}

/* Adds the consequences of sending a message, the node's own or one that it passes on, and names
 * the nodes that the hop skips. */
static void describe_after_send(const struct decision *decision, const struct event *event,
                                struct why *out) {
    const struct state *state = decision->state;
    const char *forwards = event->direct ? "sends it straight back" : "passes it on";
    /* own: it is the message's origin.  asks: the message names a higher term that a voter
     * needs. */
    const bool own = event->origin == event->from, asks = event->need > decision->decider->term;
    if (event->message == MESSAGE_RESIGNATION) {
        why_so(out, "the resignation ends every vote for %s in term %u or earlier",
               node_name(event->origin), event->term);
    } else if (own && event->direct) {
        why_so(out, "it asks all the others directly, and those that can answer do");
    } else if (own && event->message == MESSAGE_PRE_VOTE) {
        describe_after_pre_vote(decision, out);
    } else if (own) {
        why_so(out, "if it returns before %s with %u of %u votes, it gives a lease until then",
               words_moment(time_plus(event->sent_us, decision->timers->lease_us)).data,
               state_quorum_size(state), set_count(state_voters(state)));
    } else if (event->message == MESSAGE_PRE_VOTE) {
        why_so(out, "it has no objection, and %s", forwards);
        /* It has passed on a better candidate, to which it should give way. */
        if (event->origin < event->from)
            (void)why_broken(state, RULE_GIVE_WAY, out);
    } else if (set_has(event->votes, event->from)) {
        why_so(out, "it has voted for it, and %s", forwards);
    } else {
        why_so(out, "it does not vote for it, but still %s", forwards);
        /* Only a free node may ask for a higher term, and it must: a bound one that asks
         * breaks RULE_HIGHER_TERM_WHEN_FREE, and with RULE_HIGHER_TERM broken a free one does not
         * ask. */
        if (event->why == WHY_NOT_FREE && asks)
            (void)why_broken(state, RULE_HIGHER_TERM_WHEN_FREE, out);
        if (event->why != WHY_NOT_FREE && !why_broken(state, RULE_HIGHER_TERM, out) && asks)
            why_so(out, "it is free to vote, so it asks for term %u, in which it could vote",
                   event->need);
    }

    if (event->direct)
        return;

    /* The nodes that the message skips lie between sender and receiver; next[] is each node's
     * successor on the ring.  Under `quorum active` only state->members are tried at all. */
    uint8_t node = event->from;
    for (int hops = 1; hops < state->elect.nodes; hops++) {
        node = state->elect.next[node];
        if (node == event->to || node >= state->elect.nodes)
            break;
        const bool listed = set_has(state->members, node) || state->elect.policy != QUORUM_ACTIVE;
        why_so(out, "%s comes before it on the ring, but %s", node_name(node),
               listed ? "did not answer" : "is not in the membership");
    }
}

/* Adds what follows from the event of a decision, by its kind. */
static void describe_consequences(const struct decision *decision, const struct event *event,
                                  struct why *out) {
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
        why_so(out, "with its vote it accepts %s as the leader of term %u",
               node_name(event->leader), event->term);
        break;
    case EVENT_RELEASE:
        why_so(out, "it may vote for another at once, or start a pre-vote itself");
        break;
    case EVENT_LEASE:
        why_so(out, "it leads until %s, for another %s", words_moment(event->lease_until_us).data,
               short_time(time_minus(event->lease_until_us, event->t_us)).data);
        if (!why_broken(decision->state, RULE_LEASE_FROM_SEND, out))
            why_if(out, "counted from the heartbeat's return and not from its sending, the lease "
                        "would outlast the votes that it rests on (--break lease-from-send)");
        (void)why_broken(decision->state, RULE_GRANTED_TERM, out);
        break;
    case EVENT_DROP:
        why_so(out, "the message ends here: %s", drop_table[event->reason].words);
        break;
    default: /* a message arrived, and no event followed */
        if (decision->message.origin == decision->node) {
            why_so(out, "the message ends here%s",
                   event->direct ? "; other answers may still come" : "");
            break;
        }
        why_so(out, event->direct ? "it does not answer" : "the message goes no further");
        /* A free node that refuses should have asked for a higher term. */
        if (decision->t_us >= decision->decider->vote_until_us)
            (void)why_broken(decision->state, RULE_HIGHER_TERM, out);
    }
}

/* ---- the message ----------------------------------------------------------------------------- */

/* The message as its SEND event shows it.  A direct answer also counts the votes of earlier
 * answers. */
static struct seen_message message_as_sent(const struct state *state, const struct event *sent) {
    struct seen_message message = { .kind = sent->message,
                                    .origin = sent->origin,
                                    .term = sent->term,
                                    .need = sent->need,
                                    .sent_us = sent->message == MESSAGE_HEARTBEAT ? sent->sent_us
                                                                                  : TIME_PAST,
                                    .votes = sent->votes,
                                    .known = true,
                                    .direct = sent->direct };
    /* The message while it is on its way, or NULL. */
    const struct state_flight *flight = state_flight(state, sent->id);

    /* Direct answers are counted together. */
    if (flight != NULL)
        message.votes = set_or(message.votes, state_answers(state, flight));
    return message;
}

/* Reconstructs the message that an event is about: from its SEND event if that is known, else
 * from what the event itself implies. */
static struct seen_message find_message(const struct state *state, const struct why_case *about) {
    const struct event *event = about->event, *sent = about->sent;
    const bool arrives = event->kind == EVENT_DELIVER || event->kind == EVENT_DROP;
    if (event->kind == EVENT_SEND)
        return message_as_sent(state, event);
    if (arrives && sent != NULL)
        return message_as_sent(state, sent);

    /* What the event itself shows of it.  A lease, or a change of role for any other reason, is
     * about the node's own heartbeat.  A node that steps down because it voted has the vote in
     * `answer`.  The remaining events (vote, follow, release) name the origin as `leader`. */
    struct seen_message message = {
        .kind = MESSAGE_HEARTBEAT, .origin = event->node, .term = event->term, .sent_us = TIME_PAST
    };
    if (arrives) {
        message.kind = event->message;
        message.origin = event->origin;
        message.direct = event->direct;
    } else if (event->kind == EVENT_PRE_VOTE || event->why == WHY_PRE_VOTE_WON) {
        message.kind = MESSAGE_PRE_VOTE;
    } else if (event->why == WHY_VOTED_FOR_ANOTHER) {
        message.origin = about->answer != NULL ? about->answer->leader : NODE_NONE;
    } else if (event->kind != EVENT_ROLE && event->kind != EVENT_LEASE) {
        message.kind = event->kind == EVENT_RELEASE ? MESSAGE_RESIGNATION : MESSAGE_HEARTBEAT;
        message.origin = event->leader;
    }

    /* The SEND counts only if it is of the message that this event is about. */
    const bool own = message.origin == event->node;
    if (sent != NULL && sent->message == message.kind && own == (sent->origin == event->node)) {
        message = message_as_sent(state, sent);
    } else if (own && (about->cause == NULL || about->cause->kind == EVENT_PRE_VOTE)) {
        /* No other message caused the step, so the node is alone on the ring, and has its own
         * message back at once, with its own vote. */
        message.sent_us = event->t_us;
        message.votes = set_of(event->node);
        message.known = true;
    }

    /* The event has the term that was asked for.  A lease has its votes; for a candidate that
     * gives up, the state knows who voted for it. */
    if (event->why == WHY_TERM_NEEDED)
        message.need = event->term;
    if (event->kind == EVENT_LEASE || event->why == WHY_NEVER_LED) {
        message.votes =
            event->kind == EVENT_LEASE ? event->votes : state_votes_for(state, event->node);
        message.known = true;
    }

    return message;
}

void decision_explain(const struct state *before, const struct why_case *about, struct why *out) {
    /* The reason is taken from about->answer if there is one, because the arrival of a message
     * carries none. */
    const struct event *event = about->event;
    const struct event *outcome = about->answer != NULL ? about->answer : event;

    /* not every trace gives a message's event a node */
    uint8_t node = event->node;
    if (event->kind == EVENT_SEND)
        node = event->from;
    if (event->kind == EVENT_DELIVER)
        node = event->to;

    const struct decision decision = { .state = before,
                                       .decider = &before->node[node],
                                       .timers = &before->elect.timers,
                                       .node = node,
                                       .name = node_name(node),
                                       .t_us = outcome->t_us,
                                       .message = find_message(before, about) };

    const struct explanation *explanation = look_up(&decision, outcome, out);
    /* Every row has fewer clauses than its array holds, so NO_GUARD ends the list. */
    for (const struct clause *clause = explanation->clauses; clause->guard != NO_GUARD; clause++)
        describe_clause(&decision, *clause, out);
    describe_if_bound(&decision, explanation->what_ifs, out);
    describe_if_message(&decision, explanation->what_ifs, out);
    if (explanation->what_if != NULL)
        why_if(out, "%s", explanation->what_if);

    /* An arrival has the consequences of the event that it led to. */
    if (event->kind == EVENT_DELIVER && outcome->kind == EVENT_VOTE)
        why_so(out, "it votes for it");
    describe_consequences(&decision, event->kind == EVENT_DELIVER ? outcome : event, out);
}
