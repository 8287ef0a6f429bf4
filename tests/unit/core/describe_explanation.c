/* deep: more random cases. */
/* Tests that every event and every node state has an explanation with the right numbers.  See
 * trace_fixture.h for the notation.  With five nodes and quorum majority, L is 275 and P is
 * 280.556. */
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_event.h"
#include "core/describe/explanation_node.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "core/trace/subject_trace.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/log_search.h"

#include "unit/trace_fixture.h"

static struct state cluster_state;
static struct explanation explanation;

static void fold(const struct event *event) {
    state_apply_event(&cluster_state, event);
}

static void unstarted(uint8_t nodes, enum quorum_policy policy) {
    trace_begin(config_of(nodes, policy, (struct timers){}), fold);
    state_init(&cluster_state, &trace.header);
}

static void five(enum quorum_policy policy) {
    unstarted(5, policy);
    put_line("ABCDE start");
}

static void explain_event(const struct event *event, const struct event *cause,
                          const struct event *sent) {
    explanation_for_event(
        &cluster_state, &(struct explanation_query){ .event = event, .cause = cause, .sent = sent },
        &explanation);
}

/* Returns the event of a line about one node, without adding it to the state. */
static struct event event(const char *text) {
    char *line = text_temp("%s", consume_time(text));
    const uint8_t node = node_of(next_word(&line));
    const char *verb = next_word(&line);
    return event_of(node, verb, line, &(int64_t){ 0 });
}

static bool has(enum explanation_kind kind) {
    for (int i = 0; i < explanation.count; i++) {
        if (explanation.line[i].kind == kind && explanation.line[i].text[0] != '\0')
            return true;
    }
    return false;
}

static void fail_with_explanation(const char *problem) {
    for (int i = 0; i < explanation.count; i++) {
        print_error("%-8s %s\n", explanation_kind_info[explanation.line[i].kind].label,
                    explanation.line[i].text);
    }
    fail_msg("%s", problem);
}

static void assert_line(enum explanation_kind kind, const char *text) {
    for (int i = 0; i < explanation.count; i++) {
        if (explanation.line[i].kind == kind && text_matches(explanation.line[i].text, text))
            return;
    }
    fail_with_explanation(text_temp("no line `%s %s`", explanation_kind_info[kind].label, text));
}

/* ---- why a node does not lead ---- */

/* Takes a trace line, or a time and `why NODE`, which prints the first line of the explanation. */
static void step(const char *line, struct text *out) {
    line = consume_time(line);
    if (!consume(&line, "why")) {
        put_line(line);
        return;
    }
    static struct view view; /* large */
    view_init(&view, &trace.header, &cluster_state);
    explanation_for_node(&view, node_of(line), trace.now_us, &explanation);
    assert_true((has(EXPLANATION_HELD) || has(EXPLANATION_FAILED)) && has(EXPLANATION_WHAT_IF));
    text_append(out, explanation.line[0].text);
}

TEST(a_node_has_an_explanation_at_each_stage_of_an_election) {
    unstarted(5, QUORUM_MAJORITY);
    SCRIPT(
        step,
        "0 why A => A does not lead: it waits for the other nodes to start\n"
        "0 ABCDE start\n"
        "0 why B => B does not lead yet: it is free to vote, and is about to start a pre-vote\n"
        "0 A campaigns\n"
        "0 A sends pre-vote to B\n"
        "40 why A => A does not lead yet: it started a pre-vote 40 ms ago\n"
        "40 A is elected in term 1\n"
        "40 AB vote for A in term 1\n"
        "40 why A => A does not lead yet: it requests votes in term 1, has 2 of 5 and "
        "needs 3\n"
        "50 A wins term 1 by ABC until 300, bound 320\n"
        "61 why A => A leads in term 1 for another 239 ms, by the votes of A, B and C\n"
        "200 why B => B does not lead: it follows A, the leader of term 1, and its vote is valid "
        "for another 120 ms\n"
        "307 why A => A does not lead: its lease of term 1 expired 7.0 ms ago\n"
        "307 A is follower in term 1\n"
        "315 why A => A does not lead yet: it is free to vote, and lets others try first; its "
        "own pre-vote starts in 5.0 ms\n");
}

TEST(a_paused_down_or_revived_node_has_an_explanation) {
    five(QUORUM_MAJORITY);
    SCRIPT(step,
           "50 A wins term 1 by ABCDE until 300\n"
           "60 A pauses\n"
           "270 why A => A still leads in term 1, although it is paused: its lease is valid for "
           "another 30 ms\n"
           "270 B stops\n"
           "520 why A => A does not lead: it was paused 460 ms ago\n"
           "520 why B => B does not lead: it went down 250 ms ago\n"
           "520 B starts in term 1, voted A, until 800\n"
           "740 why B => B does not lead: its vote for A, from before it was killed, may be valid "
           "for another 60 ms\n");
}

/* ---- why something happened ---- */

TEST(a_bound_node_does_not_vote_and_reports_when_it_would_have) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 1 by ABCDE, bound 300");
    const struct event came = event("296 D gets heartbeat from C, term 2");
    struct event on = event("296 D sends C's heartbeat to E, term 2");
    on.reason = REASON_VOTE_STILL_VALID;
    explanation_for_event(
        &cluster_state,
        &(struct explanation_query){ .event = &came, .sent = &came, .response = &on },
        &explanation);
    assert_line(EXPLANATION_FAILED, "free to vote: D's vote for A is valid for another 4.0 ms");
    assert_line(EXPLANATION_WHAT_IF,
                "4.0 ms later D would be free to vote, and would have voted for it");
    assert_line(EXPLANATION_EFFECT, "it does not vote for it, but still passes it on");
}

TEST(a_skip_names_its_cause) {
    five(QUORUM_MAJORITY);
    struct event skip = blank_event(EVENT_SKIP, B);
    put_line("cut B > C");
    skip.skipped = C;
    explain_event(&skip, NULL, NULL);
    assert_line(EXPLANATION_EFFECT, "the link from B to C is cut, so the message is lost");
    skip.node = C;
    skip.skipped = B;
    explain_event(&skip, NULL, NULL);
    assert_line(EXPLANATION_EFFECT, "the link from B to C is cut, so the answer is lost");
    put_line("B stops");
    explain_event(&skip, NULL, NULL);
    assert_line(EXPLANATION_EFFECT, "B is down");
}

TEST(a_campaign_long_after_the_last_vote_blames_no_single_heartbeat) {
    five(QUORUM_MAJORITY);
    SCRIPT(step, "10 A wins term 1 by ABCDE");
    struct event candidacy = event("17000 B campaigns");
    candidacy.reason = REASON_PRE_VOTE_DUE;
    explain_event(&candidacy, NULL, NULL);
    assert_line(EXPLANATION_WHAT_IF, "had it voted within the last 280 ms, [...]");
}

static void five_without(enum rule rule) {
    five(QUORUM_MAJORITY);
    cluster_state.cluster.broken_rules = rule_set_with(cluster_state.cluster.broken_rules, rule);
}

TEST(a_quorum_that_a_broken_rule_does_not_count_is_not_claimed) {
    five_without(RULE_PRE_VOTE_QUORUM);
    const struct event sent = event("500 B sends pre-vote to B, by B");
    const struct event home = event("500 B gets pre-vote from B");
    struct event role = event("500 B is in term 1");
    role.role = ROLE_CANDIDATE;
    role.reason = REASON_PRE_VOTE_WON;
    explain_event(&role, &home, &sent);
    assert_null(strstr(explanation.line[0].text, "a quorum would vote"));
    assert_line(EXPLANATION_FAILED,
                "passed on by a quorum: 1 of 5 nodes (B) support the pre-vote, and a quorum is 3");
    assert_line(EXPLANATION_BROKEN,
                "rule pre-vote-quorum is broken: a pre-vote succeeds without a quorum");

    five_without(RULE_REPLY_QUORUM);
    struct event lease = event("500 B leases term 1 by B");
    lease.reason = REASON_QUORUM_VOTED;
    explain_event(&lease, NULL, NULL);
    assert_line(EXPLANATION_FAILED,
                "the votes of a quorum: it has 1 of 5 votes (B), and a quorum is 3");
    assert_line(EXPLANATION_BROKEN,
                "rule reply-quorum is broken: a candidate leads with too few votes");
}

TEST(a_vote_that_was_not_given_is_not_claimed) {
    five_without(RULE_VOTE_TIMEOUT);
    const struct event vote = event("500 D votes for C in term 2 until 490");
    explain_event(&vote, NULL, NULL);
    assert_line(EXPLANATION_SUMMARY, "D votes for C in term 2 (the vote expires immediately)");
    assert_line(EXPLANATION_BROKEN,
                "rule vote-timeout is broken: a vote for another node expires immediately");
    assert_line(EXPLANATION_EFFECT, "it is immediately free to vote for another node");
    fold(&vote);
    SCRIPT(step, "500 why D => [...]");
    assert_line(EXPLANATION_HELD,
                "free to vote: D is not bound by its vote for C (--break vote-timeout)");
}

TEST(every_reason_has_its_rule_and_its_conditions) {
    five(QUORUM_MAJORITY);
    for (enum reason reason = 0; reason < REASON_COUNT; reason++) {
        if (reason == REASON_NONE || reason == REASON_CLOCK_RATE_CHANGED)
            continue;
        const struct event skip = blank_event(EVENT_SKIP, B);
        struct event about = event("B sends pre-vote to C");
        if (reason != REASON_HOP_TIMEOUT)
            about.kind = EVENT_ROLE;
        about.reason = reason;
        explain_event(&about, reason == REASON_HOP_TIMEOUT ? &skip : NULL, NULL);
        assert_true(has(EXPLANATION_HELD) || has(EXPLANATION_FAILED));
        assert_int_equal(explanation.rule, reason_table[reason].rule);
    }
}

TEST(every_broken_rule_is_named_in_some_explanation) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        bool named = false;
        five(QUORUM_ACTIVE);
        cluster_state.cluster.broken_rules =
            rule_set_with(cluster_state.cluster.broken_rules, rule);
        struct event about = event("A sends B's pre-vote to C");
        about.leader = B;
        for (about.kind = 0; about.kind < EVENT_CUSTOM && !named; about.kind++) {
            about.message = about.kind % 2 == 0 ? MESSAGE_PRE_VOTE : MESSAGE_HEARTBEAT;
            for (about.reason = 0; about.reason < REASON_COUNT; about.reason++) {
                explain_event(&about, NULL, NULL);
                named = named || has(EXPLANATION_NOTE) || has(EXPLANATION_BROKEN);
            }
        }
        if (!named)
            fail_msg("no answer names %s", rule_table[rule].name);
    }
}

/* ---- every event has an explanation ---- */

/* Checks that the brief explanation gives a reason without rules, formulas, timer letters or
 * property codes. */
static void check_brief_explanation(bool has_reasons) {
    static const char *const unwanted[] = { "(rule ", "rule 0", " = ", "rho", "TH", "(S", "src/" };
    static struct explanation plain;
    plain = explanation;
    explanation_simplify(&plain);
    assert_true(plain.count > 1 || !has_reasons);

    for (const struct explanation_line *line = plain.line + 1; line < plain.line + plain.count;
         line++) {
        assert_true(line->kind != EXPLANATION_RULE && line->kind != EXPLANATION_WHEN);
        for (size_t i = 0; i < COUNT_OF(unwanted); i++) {
            if (strstr(line->text, unwanted[i]) != NULL)
                fail_with_explanation(text_temp("`%s` is in the first answer", unwanted[i]));
        }
    }
}

/* An event that names no node of the ring needs only a minimal explanation. */
static void check_explanation(const struct event *about, const struct event *cause,
                              const struct event *sent) {
    const bool is_strange = about->node == NODE_NONE || about->from == NODE_NONE;
    explain_event(about, cause, sent);
    assert_true(explanation.line[0].kind == EXPLANATION_SUMMARY &&
                explanation.count <= EXPLANATION_LINES_MAX);
    for (const struct explanation_line *line = explanation.line + 1;
         line < explanation.line + explanation.count; line++) {
        const bool is_condition =
            line->kind == EXPLANATION_HELD || line->kind == EXPLANATION_FAILED;
        if (line->text[0] == '\0')
            fail_with_explanation("an empty line");
        if (is_condition && (!strstr(line->text, ": ") || strstr(line->text, " not free"))) {
            fail_with_explanation(
                "a condition says what is asked, without a negation; then the fact");
        }
        if (line->kind == EXPLANATION_WHAT_IF && text_starts_with(line->text, "if ")) {
            fail_with_explanation("the label says `what if` already");
        }
    }
    const bool has_reasons =
        has(EXPLANATION_HELD) || has(EXPLANATION_FAILED) || has(EXPLANATION_EFFECT);
    check_brief_explanation(has_reasons);
    if (has(EXPLANATION_RULE) && has(EXPLANATION_REFERENCE) && (has_reasons || is_strange))
        return;
    fail_with_explanation("the rule, the source or the reasons are missing");
}

static void check_with_each_cause(const struct event *about) {
    struct event cause = blank_event(EVENT_DELIVER, about->node), sent = blank_event(EVENT_SEND, B);
    cause.message = sent.message = MESSAGE_HEARTBEAT;
    cause.from = sent.from = B;
    cause.to = sent.to = about->node == NODE_NONE ? A : about->node;
    cause.origin = sent.origin = C;
    sent.votes = nodes_of("BC");
    check_explanation(about, NULL, NULL);
    check_explanation(about, &cause, NULL);
    check_explanation(about, &cause, &sent);
    sent.origin = sent.to;
    check_explanation(about, &cause, &sent);
    cause.kind = EVENT_SKIP;
    check_explanation(about, &cause, NULL);
}

/* Returns the number of values of the member that shares its byte with `work_kind`. */
static unsigned variants_of(enum system_event_kind kind) {
    if (kind == SYSTEM_EVENT_SERVED || kind == SYSTEM_EVENT_APP_STATUS)
        return 2; /* a bool */
    if (kind == SYSTEM_EVENT_ACTION)
        return ACTION_STAGE_COUNT;
    if (kind == SYSTEM_EVENT_MANAGER || kind == SYSTEM_EVENT_SERVER)
        return COMPONENT_CHANGE_COUNT;
    if (kind == SYSTEM_EVENT_SETTING)
        return SETTING_SOURCE_COUNT;
    if (kind == SYSTEM_EVENT_FENCE)
        return FENCE_ACTION_COUNT;
    if (kind == SYSTEM_EVENT_SEARCHED)
        return SEARCH_RESULT_COUNT;
    if (kind == SYSTEM_EVENT_COMPARED)
        return COMPARISON_RESULT_COUNT;
    return kind == SYSTEM_EVENT_WORK ? WORK_ENDS + 1 : (int)property_count_in_use();
}

/* Checks each event kind with every row of every table, and messages between all nodes or none. */
static void check_events_of(uint8_t node) {
    const bool all = runs_all_cases();
    for (unsigned i = 0; subjects_event_at((int)i / DROP_COUNT) != NULL; i++) {
        const unsigned row = i % DROP_COUNT;
        const unsigned kind = i / DROP_COUNT;
        struct event about = kind < EVENT_CUSTOM ? blank_event(kind, node)
                                                 : blank_system_event(kind - EVENT_CUSTOM, node);
        about.drop_reason = row;
        about.reason = row % REASON_COUNT;
        about.property = row % (int)property_count_in_use();
        if (about.kind == EVENT_CUSTOM)
            system_event(&about)->work_kind = row % variants_of(system_event_kind(&about));
        about.term = 1 + row % 3;
        about.leader = row % 6 == 5 ? NODE_NONE : row % 6;
        about.accepted = about.met = row % 2 == 0;
        if (about.kind == EVENT_COMMAND) {
            about.command =
                (struct command){ row % COMMAND_CUSTOM, .from = NODE_NONE, .to = NODE_NONE };
        } else
            text_copy(about.detail, sizeof about.detail, "some words");
        check_with_each_cause(&about);

        const bool is_message = about.kind >= EVENT_SEND && about.kind <= EVENT_SKIP;
        for (unsigned k = 0; k < MESSAGE_COUNT * 5; k++) {
            if (!all && !is_message && (k + row) % 7 != 0)
                continue;
            about.message = k % MESSAGE_COUNT;
            about.origin = k / MESSAGE_COUNT;
            about.from = node == NODE_NONE ? A : node;
            about.to = (about.from + 1 + about.origin) % 5;
            check_with_each_cause(&about);
        }
    }
}

TEST(every_event_has_an_explanation) {
    for (enum quorum_policy policy = 0; policy < QUORUM_COUNT; policy++) {
        five(policy);
        SCRIPT(step, "10 A wins term 1 by ABCDE\n20 kill E\n20 E stops");
        if (policy == QUORUM_ACTIVE)
            put_line("list 2 ABCD");
        check_events_of(A);
        check_events_of(D);
        check_events_of(NODE_NONE);
    }
    unstarted(5, QUORUM_MAJORITY);
    check_events_of(B);
}
