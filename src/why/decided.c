/* What the protocol decided: the reason it gave, turned into rule, guards and what-ifs. */
#include "why.h"

/* ---- what would have changed it ------------------------------------------------------------ */

typedef void what_if_fn(const struct about *about, struct why *out);

/* What a node that is bound makes of the token. */
static const char *if_bound_it_would(const struct about *a) {
    const bool home = a->token.origin == a->node;
    if (a->token.kind == MESSAGE_LEADER) return "not have voted for it";
    return home ? "have ignored its own candidacy" : "have ignored the candidacy";
}

static void what_if_bound(const struct about *a, struct why *out) {
    const struct state_node *n = &a->state->node[a->node];
    const int64_t promise_us = a->state->elect.timers.promise_us;
    const int64_t free_us = time_minus(a->t_us, n->promise_us);
    if (n->promise_us == TIME_PAST || n->voted == NODE_NONE || free_us > promise_us) {
        why_if(out, "had %s promised another within the last P = %s, it would %s",
               node_name(a->node), why_time(promise_us), if_bound_it_would(a));
    } else {
        why_if(out, "had %s's promise to %s run %s longer, it would %s", node_name(a->node),
               n->voted == a->node ? "itself" : node_name(n->voted),
               why_time(time_plus(free_us, 1)), if_bound_it_would(a));
    }
}

static void what_if_free(const struct about *a, struct why *out) {
    const struct state_node *n = &a->state->node[a->node];
    const char *left = why_time(time_minus(n->promise_us, a->t_us)), *name = node_name(a->node);
    const char *then = "have voted for it";
    if (a->token.kind == MESSAGE_ELECTION) {
        then = a->token.origin == a->node  ? "ask for votes after such a candidacy"
               : a->token.origin < a->node ? "pass the candidacy on"
                                           : "end it all the same, as the better candidate";
    } else if (a->token.term <= n->term) {
        why_if(out, "it would take both: a term above %u, and %s free to vote, which it is in %s",
               n->term, name, left);
        return;
    }
    why_if(out, "%s later %s would be free to vote, and would %s", left, name, then);
}

static void what_if_quorum(const struct about *a, struct why *out) {
    const struct node_set counted = state_voters(a->state);
    const int have = set_count(set_and(a->token.signatures, counted));
    const int needed = state_quorum_size(a->state);
    const bool election = a->token.kind == MESSAGE_ELECTION;
    const enum rule rule = election ? RULE_ELECTION_QUORUM : RULE_HOME_QUORUM;
    const char *without = election ? "have been ignored" : "have been worth nothing";
    if (a->state->elect.policy == QUORUM_NONE || !a->token.known) return;
    if (have >= needed) {
        const int fewer = have - needed + 1;
        if (why_broken(a->state, rule)) return;
        why_if(out, "with %d fewer it would %s", fewer, without);
    } else if (why_broken(a->state, rule)) {
        why_if(out, "with the rule kept (%s) it would %s", rule_table[rule].name, without);
    } else {
        why_if(out, "%d more of %s would have been enough", needed - have,
               why_names(set_minus(counted, a->token.signatures)));
    }
}

static void what_if_late(const struct about *a, struct why *out) {
    const int64_t age_us = time_minus(a->t_us, a->token.sent_us);
    const int64_t left_us = time_minus(a->state->elect.timers.lease_us, age_us);
    if (!a->token.known || a->token.sent_us == TIME_PAST) return;
    if (why_broken(a->state, RULE_LEASE_FROM_SEND)) {
        why_if(out, "with the rule kept (lease-from-send) its lease would end %s earlier",
               why_time(age_us));
    } else if (left_us > 0) {
        why_if(out, "had it come back %s later, the lease would have been over on arrival",
               why_time(left_us));
    } else {
        why_if(out, "had it come back %s sooner, %s would have the lease",
               why_time(time_plus(-left_us, 1)), node_name(a->node));
    }
}

static void what_if_term(const struct about *a, struct why *out) {
    const uint32_t term = a->state->node[a->node].term;
    why_if(out, "with term %u or later it would have got the vote",
           term == UINT32_MAX ? term : term + 1);
}

/* A token that came before the promise ended would have renewed it, but only until P later. */
static void what_if_signed(const struct about *a, struct why *out) {
    const struct state_node *n = &a->state->node[a->node];
    const struct timers *t = &a->state->elect.timers;
    const bool other = n->promise_us != TIME_PAST && n->voted != NODE_NONE && n->voted != a->node &&
                       !why_broken(a->state, RULE_PROMISE);
    if (other && time_minus(a->t_us, n->promise_us) <= t->stand_us) {
        why_if(out,
               "had a heartbeat of %s come before %s, it would have promised anew and not stood",
               node_name(n->voted), why_clock(n->promise_us));
    } else {
        why_if(out,
               "had it promised anything in the last P = %s before it stood, it would not be free "
               "to vote yet, nor have stood",
               why_time(t->promise_us));
    }
}

static void what_if_renewed(const struct about *a, struct why *out) {
    why_if(out, "a heartbeat back before %s with %u of %u votes would have renewed it",
           why_clock(a->state->node[a->node].lease_us), state_quorum_size(a->state),
           set_count(state_voters(a->state)));
}

/* ---- the table --------------------------------------------------------------------------- */

enum { GUARDS_MAX = 5, WHAT_IFS_MAX = 2 };

struct clause {
    guard_fn *guard;
    enum held held;
};
struct answer {
    enum protocol_rule rule;
    struct clause guards[GUARDS_MAX + 1]; /* in the order in which the protocol asks */
    what_if_fn *what_ifs[WHAT_IFS_MAX + 1];
    const char *what_if; /* one without numbers */
};

/* What held by virtue of the reason, what did not, and what only the facts tell. */
#define YES(name)                                                                                  \
    { guard_##name, HELD }
#define NO(name)                                                                                   \
    { guard_##name, FAILED }
#define FACT(name)                                                                                 \
    { guard_##name, BY_FACTS }
#define STANDS YES(follower), YES(free), YES(waited), YES(turn)
#define HOME YES(leading), YES(in_term)

/* Why a node did something; the rule is that of the reason. */
static const struct answer answers[WHY_COUNT] = {
    [WHY_TURN] = { .guards = { STANDS }, .what_ifs = { what_if_signed } },
    [WHY_STOOD_IN_VAIN] = { .guards = { STANDS, NO(ring) },
                            .what_ifs = { what_if_signed },
                            .what_if = "round the ring one node that hears, but is not heard, "
                                       "would stop every message" },
    [WHY_TOKEN_HOME] = { .guards = { YES(follower), YES(free), YES(quorum) },
                         .what_ifs = { what_if_bound, what_if_quorum } },
    [WHY_BETTER] = { .guards = { YES(free), YES(better) }, .what_ifs = { what_if_bound } },
    [WHY_VOTED] = { .guards = { YES(voted), YES(not_lower) },
                    .what_if = "had it voted for another in a later term, it would not have voted "
                               "for this one" },
    [WHY_FREE] = { .guards = { FACT(voted), YES(free), YES(higher) },
                   .what_ifs = { what_if_bound } },
    [WHY_ANY_TERM] = { .guards = { FACT(voted), FACT(free), NO(higher) },
                       .what_if = "with the rule kept it would not have voted" },
    [WHY_SECOND_VOTE] = { .guards = { FACT(voted), YES(free), NO(higher) },
                          .what_if = "with the rule kept it would not have voted" },
    [WHY_BOUND] = { .guards = { FACT(voted), NO(free), FACT(higher) },
                    .what_ifs = { what_if_free } },
    [WHY_LOW_TERM] = { .guards = { FACT(voted), YES(free), NO(higher) },
                       .what_ifs = { what_if_term } },
    [WHY_BETTER_LEADER] = { .guards = { YES(better) },
                            .what_if = "with quorum active or majority terms and promises decide, "
                                       "not letters" },
    [WHY_QUORUM_SIGNED] = { .guards = { HOME, YES(quorum), YES(in_time) },
                            .what_ifs = { what_if_late, what_if_quorum } },
    [WHY_TERM_NEEDED] = { .guards = { YES(needed) },
                          .what_if = "had nobody asked, it would go on in its term, and that node "
                                     "could never vote for it (--break need)" },
    [WHY_TERM_SPENT] = { .guards = { YES(spent) },
                         .what_if =
                             "had it led in that term, the resource would take its writes for "
                             "another leader's, or refuse them all (--break granted-term)" },
    [WHY_HEARTBEAT] = { .guards = { YES(due) },
                        .what_if = "a follower sends no heartbeat of its own" },
    [WHY_NOT_HOME] = { .guards = { YES(due), NO(home) },
                       .what_if = "round the ring one node that hears, but is not heard, would "
                                  "stop every message" },
    [WHY_LEASE_ENDED] = { .guards = { YES(over), NO(renewed) }, .what_ifs = { what_if_renewed } },
    [WHY_NEVER_LED] = { .guards = { YES(timeout), NO(quorum) },
                        .what_if = "without this limit it would ask for votes for ever (--break "
                                   "elected-timeout)" },
    [WHY_RESIGNED] = { .guards = { YES(leading) },
                       .what_if = "killed instead, it would leave the others bound until their "
                                  "promises end" },
    [WHY_GOES_FIRST] = { .guards = { YES(free), YES(stands_last) },
                         .what_if = "a node that has not resigned ends the token of a worse "
                                    "candidate (--break stand-last)" },
    [WHY_RELEASED] = { .guards = { NO(free), YES(voted), YES(reign) },
                       .what_if = "a promise for a later term, when the same node leads again, "
                                  "would go on however late this token came" },
    [WHY_NOT_ITS_LEADER] = { .guards = { FACT(free), FACT(voted), FACT(reign) },
                             .what_if = "only what was promised to the old leader ends" },
};

/* Why a token came to nothing, by a decision of rule 2 or 4. */
static const struct answer discards[DROP_COUNT] = {
    [DROP_NOT_FREE] = { PROTOCOL_ELECTION,
                        { NO(free), FACT(better) },
                        .what_ifs = { what_if_free } },
    [DROP_WORSE] = { PROTOCOL_ELECTION,
                     { YES(free), NO(better) },
                     .what_if = "were it not on the ring, the candidacy would pass: a better "
                                "candidate that is free to vote stands itself (rule 1)" },
    [DROP_NOT_FOLLOWER] = { PROTOCOL_ELECTION,
                            { NO(follower), FACT(quorum) },
                            .what_if = "a follower that is free to vote would ask for votes now" },
    [DROP_HOME_BOUND] = { PROTOCOL_ELECTION,
                          { YES(follower), NO(free), FACT(quorum) },
                          .what_ifs = { what_if_free } },
    [DROP_GAVE_WAY] = { PROTOCOL_ELECTION,
                        { YES(follower), YES(free), NO(candidate) },
                        .what_if = "had it come back before the better one passed, it would have "
                                   "counted" },
    [DROP_NOT_LEADING] = { PROTOCOL_HOME,
                           { NO(leading) },
                           .what_if = "back before it became a follower it would have counted" },
    [DROP_OTHER_TERM] = { PROTOCOL_HOME,
                          { YES(leading), NO(in_term) },
                          .what_if = "votes count for one term only: else two nodes could lead the "
                                     "same term" },
    [DROP_SPENT_TERM] = { PROTOCOL_HOME,
                          { HOME, NO(unspent) },
                          .what_if = "had it counted, two leaders would write with one fencing "
                                     "number (--break granted-term)" },
    [DROP_TOO_LATE] = { PROTOCOL_HOME,
                        { HOME, YES(quorum), NO(in_time) },
                        .what_ifs = { what_if_late } },
    [DROP_OVERTAKEN] = { PROTOCOL_HOME,
                         { HOME, YES(quorum), YES(in_time), NO(newest) },
                         .what_if = "had it come back before the newer one, it would have renewed "
                                    "the lease" },
};

/* DROP_NO_QUORUM, of an ELECTION and of a LEADER token. */
static const struct answer no_quorum[] = {
    { PROTOCOL_ELECTION, { YES(follower), YES(free), NO(quorum) }, .what_ifs = { what_if_quorum } },
    { PROTOCOL_HOME, { HOME, NO(quorum) }, .what_ifs = { what_if_quorum } },
};

/* What is asked where no reason is told: [token][home?] */
static const struct answer untold[MESSAGE_COUNT][2] = {
    [MESSAGE_ELECTION] = { { PROTOCOL_ELECTION,
                             { FACT(free), FACT(better) },
                             .what_if = "a worse candidate's token ends here, and so does one that "
                                        "meets a node that is "
                                        "bound" },
                           { PROTOCOL_ELECTION,
                             { FACT(follower), FACT(free), FACT(quorum) },
                             .what_ifs = { what_if_quorum } } },
    [MESSAGE_LEADER] = { { PROTOCOL_SIGN,
                           { FACT(voted), FACT(free), FACT(higher) },
                           .what_ifs = { what_if_term } },
                         { PROTOCOL_HOME,
                           { FACT(leading), FACT(in_term), FACT(quorum), FACT(in_time) },
                           .what_ifs = { what_if_quorum } } },
    [MESSAGE_RELEASE] = { { PROTOCOL_HAND_OVER,
                            { FACT(free), FACT(voted), FACT(reign) },
                            .what_if = "only what was promised to the old leader ends" },
                          { PROTOCOL_HAND_OVER, .what_if = "whom it did not reach waits for its "
                                                           "promise to end, as after a crash" } },
};

/* ---- finding it ------------------------------------------------------------------------------ */

/* Whoever is asked directly and does not vote is silent, so no event tells why. */
static enum reason reason_of(const struct about *a, const struct event *event) {
    if (event->kind != EVENT_DELIVER || !event->direct || a->token.origin == a->node)
        return event->why;
    return a->t_us < a->state->node[a->node].promise_us ? WHY_BOUND : WHY_LOW_TERM;
}

static struct answer find(const struct about *a, const struct event *event) {
    const enum message_kind kind = a->token.kind;
    if (event->kind == EVENT_DROP) {
        return event->reason == DROP_NO_QUORUM ? no_quorum[kind == MESSAGE_LEADER]
                                               : discards[event->reason];
    }
    const enum reason why = reason_of(a, event);
    struct answer answer = answers[why];
    if (answer.guards[0].guard == NULL) return untold[kind][a->token.origin == a->node];
    answer.rule = (enum protocol_rule)reason_table[why].rule;
    /* who asks the others directly does so by a rule of its own */
    if (event->kind == EVENT_SEND && event->direct && event->origin == event->from) {
        answer.rule = PROTOCOL_DIRECT;
    }
    return answer;
}

/* A guard that told facts only, or one that held as nearly always. */
static bool is_aside(const struct about *a, const struct clause *clause,
                     const struct why_line *line) {
    guard_fn *guard = clause->guard;
    const bool first = guard == guard_waited && a->state->node[a->node].tried_us == TIME_PAST;
    const bool usual = guard == guard_follower || guard == guard_turn || guard == guard_leading ||
                       guard == guard_in_term || first;
    return clause->held == BY_FACTS || (usual && line->kind == WHY_IS_HELD);
}

/* Not every trace says whose a message's event is. */
static uint8_t decider(const struct event *event) {
    if (event->kind == EVENT_SEND) return event->from;
    return event->kind == EVENT_DELIVER ? event->to : event->node;
}

void why_decided(const struct state *before, const struct why_case *about, struct why *out) {
    const struct event *event = about->answer != NULL ? about->answer : about->event;
    const struct about a = { .state = before,
                             .node = decider(about->event),
                             .t_us = event->t_us,
                             .token = why_token(before, about) };
    const struct answer answer = find(&a, event);
    why_rule(before, answer.rule, out);
    for (int i = 0; answer.guards[i].guard != NULL; i++) {
        const struct clause *clause = &answer.guards[i];
        const int line = out->count;
        clause->guard(&a, clause->held, out);
        if (line < out->count) out->line[line].aside = is_aside(&a, clause, &out->line[line]);
    }
    /* what would have changed this one first, then what holds for all of its kind */
    for (int i = 0; answer.what_ifs[i] != NULL; i++) answer.what_ifs[i](&a, out);
    if (answer.what_if != NULL) why_if(out, "%s", answer.what_if);
    why_follows(&a, about, out);
    why_source(out, event->kind == EVENT_DROP ? "ringleader list drops" : "");
}
