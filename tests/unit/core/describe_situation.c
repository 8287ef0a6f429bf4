/* Tests the short and long descriptions of the cluster's situation.  For external programs, they
 * report the programs' own claims and never cite the rules of the built-in election.  See
 * trace_fixture.h for the notation. */
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/describe/situation.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_node.h"
#include "core/trace/availability.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"

#include "unit/trace_fixture.h"

static struct state cluster_state;
static struct view view;

static void fold(const struct event *event) {
    struct event numbered = *event;
    numbered.seq = cluster_state.event_count + 1;
    view_handle_event(&view, &numbered);
    state_apply_event(&cluster_state, &numbered);
}

static void begin_view(void) {
    state_init(&cluster_state, &trace.header);
    view_init(&view, &trace.header, &cluster_state);
}

static void unstarted(struct cluster_config config) {
    trace_begin(config, fold);
    begin_view();
}

/* A hop takes 40.  With quorum majority, L is 2000 for five nodes and 1100 for three. */
static void ring_of(uint8_t nodes, enum quorum_policy policy) {
    unstarted(config_of(nodes, policy, (struct timers){ .hop_us = MS(40) }));
    put_line(text_temp("%s start", letters(set_all(nodes)).data));
}

static void print_incident(struct text *out) {
    struct incident incident = view.incident;
    incident_handle_time(&incident, &cluster_state, trace.now_us);
    for (int i = 0; i < incident.count; i++) {
        if (i > 0)
            text_append(out, "; ");
        incident_step_describe(&incident.steps[i], INCIDENT_BRIEF, out);
    }
}

/* Takes a trace line, or a time and a query. */
static void step(const char *line, struct text *out) {
    static const char *const advice[] = {
        [ADVICE_NONE] = "",
        [ADVICE_HEAL] = " (heal)",
        [ADVICE_FIX_DISK] = " (free)",
        [ADVICE_RESUME] = " (resume)",
        [ADVICE_REVIVE] = " (revive)",
        [ADVICE_EXPLAIN] = " (why)",
    };
    line = consume_time(line);
    if (consume(&line, "summary")) {
        struct situation summary;
        situation_summarize(&cluster_state, trace.now_us, &summary);
        text_appendf(out, "%s%s", summary.text, advice[summary.advice]);
    } else if (consume(&line, "incident"))
        print_incident(out);
    else
        put_line(line);
}

TEST(without_a_quorum_the_summary_counts_the_votes_and_gives_advice) {
    unstarted(config_of(5, QUORUM_MAJORITY, (struct timers){}));
    SCRIPT(step,
           "summary => the nodes are starting\n"
           "ABCDE start\n"
           "partition A B | C D | E\n"
           "summary => no quorum: only 2 of 5 votes are reachable, and 3 are needed (heal)\n"
           "heal\n"
           "ABC pause\n"
           "summary => no quorum: only 2 of 5 votes are reachable, and 3 are needed (resume)\n"
           "ABC stop\n"
           "summary => no quorum: only 2 of 5 votes are reachable, and 3 are needed (revive)\n");
}

TEST(the_summary_predicts_the_end_of_a_leader_in_the_minority) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step,
           "400 A wins term 1 by ABCDE\n"
           "700 summary => all 5 nodes agree, and each heartbeat (♥) renews the lease of A\n"
           "700 partition A B C | D E\n"
           "700 summary => D and E are partitioned from A: no quorum with 2 of 5 votes (heal)\n"
           "700 partition A B | C D E\n"
           "700 summary => A has no quorum, but the others must wait until its lease has expired\n"
           "700 drift C 20000\n" /* A drift beyond rho voids the guarantees. */
           "700 summary => A cannot renew its lease: it reaches 2 of 5 votes, 3 needed (heal)\n"
           "700 drift C 0\n"
           "3000 C wins term 2 by CDE\n"
           "3000 summary => A still claims to lead term 1, but its lease has expired: it cannot "
           "act\n");
}

TEST(the_summary_follows_an_election_step_by_step) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(step,
           "0 summary => A is about to start a pre-vote\n"
           "0 A campaigns\n"
           "0 A sends pre-vote to B\n"
           "0 summary => the pre-vote (◇) of A checks that it can win before it requests votes\n"
           "120 A is elected in term 1\n"
           "120 summary => the request (◉) of A is going round the ring, and needs 2 of 3 votes\n"
           "160 AB vote for A in term 1\n"
           "160 summary => A has a quorum, and will lead when its request (◉) has gone round the "
           "ring\n"
           "240 A is leader in term 1\n"
           "240 summary => A has won the election, and is about to get its lease\n"
           "240 A wins term 1 by ABC\n"
           "300 kill A\n"
           "300 A stops\n"
           "300 summary => the votes for A must expire before a new election, to prevent a split "
           "brain\n"
           "1400 summary => B is about to start a pre-vote\n"
           "1400 BC campaign\n"
           "1840 summary => B starts a pre-vote in 100 ms\n");
}

TEST(the_summary_does_not_wait_for_a_candidate_that_cannot_win) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step, "400 A wins term 1 by ABCDE\n"
                 "400 partition A B | C D E\n"
                 "2500 A is follower in term 1\n"
                 "2500 B campaigns\n"
                 "2500 B sends pre-vote to C\n"
                 "2500 summary => C is about to start a pre-vote\n");
}

TEST(the_summary_shows_a_resignation_while_it_is_in_flight) {
    ring_of(3, QUORUM_MAJORITY);
    SCRIPT(
        step,
        "0 A sends resignation to B\n"
        "39 summary => the leader has resigned and releases (○) its votes, so no node has to wait\n"
        "41 summary => A is about to start a pre-vote\n");
}

TEST(with_quorum_none_each_side_elects_its_own_leader) {
    ring_of(3, QUORUM_NONE);
    SCRIPT(step,
           "200 A wins term 1 by ABC\n"
           "300 summary => all 3 nodes agree, and each heartbeat (♥) tells them that A leads\n"
           "300 partition A | B C\n"
           "300 summary => B and C are partitioned from A, and will elect their own leader (heal)\n"
           "900 B wins term 2 by BC\n"
           "900 summary => each side has its own leader, because none needs a majority (why)\n");
}

TEST(the_summary_of_a_split_brain_has_its_terms) {
    ring_of(5, QUORUM_MAJORITY);
    SCRIPT(step, "100 A wins term 1 by AB\n"
                 "200 C wins term 2 by CDE\n"
                 "200 summary => A (term 1) and C (term 2) hold valid leases concurrently (why)\n"
                 "300 A wins term 2 by AB\n"
                 "300 summary => A (term 2) and C (term 2) hold valid leases concurrently (why)\n"
                 "400 D wins term 2 by DE\n"
                 "400 summary => A (term 2), C (term 2) and D (term 2) hold valid leases "
                 "concurrently (why)\n");
}

/* ---- programs ---- */

static void send_to_both(uint8_t from, const char *type) {
    for (uint8_t to = A; to <= C; to++) {
        if (to == from)
            continue;
        put_line(text_temp("%s sends to %s, type %s", node_name(from), node_name(to), type));
        put_line(text_temp("%s gets from %s, type %s", node_name(to), node_name(from), type));
    }
}

/* Advances to 1210, when A has led term 1 for a second. */
static void programs(void) {
    trace_begin_programs(fold);
    begin_view();
    SCRIPT(step, "0 ABC start\n0 ABC is follower in term 0\n200");
    send_to_both(A, "ask");
    SCRIPT(step, "200 A is candidate in term 1\n210 A leads term 1\n210 BC follow A");
    for (int i = 0; i < 20; i++) {
        trace.now_us += MS(50);
        send_to_both(A, "beat");
    }
}

TEST(an_election_of_programs_is_described_by_their_roles_alone) {
    programs();
    SCRIPT(step, "1210 incident => all start; A is a candidate; A leads term 1; B,C follow A\n"
                 "1210 summary => all 3 nodes agree that A leads\n"
                 "1210 A stops\n"
                 "1210 summary => B and C still follow A, which is down\n"
                 "1410 B is candidate in term 2\n"
                 "1410 B follows -\n"
                 "1410 summary => B is a candidate in term 2\n"
                 "1420 B leads term 2\n"
                 "1420 C follows B\n"
                 "1420 incident => A is killed; B is a candidate; B leads term 2; C follows B\n"
                 "1420 summary => the 2 running nodes agree that B leads\n");
}

static bool old_leader_lingers(void) {
    return situation_has_only_stale_leaders(&cluster_state,
                                            situation_leaders(&cluster_state, trace.now_us));
}

TEST(an_old_leader_that_has_not_heard_of_the_new_one_is_no_split_brain) {
    programs();
    SCRIPT(
        step,
        "1210 partition A | B C\n"
        "1410 B is candidate in term 2\n"
        "1410 B leads term 2\n"
        "1410 summary => A still claims to lead, but cannot commit with 1 of 3 nodes (heal)\n"
        "1410 incident => partition A|BC; B is a candidate; B leads term 2; A,B claim to lead\n");
    assert_true(set_count(situation_leaders(&cluster_state, trace.now_us)) == 2 &&
                old_leader_lingers());
    put_line("C leads term 2");
    assert_false(old_leader_lingers());
}

TEST(an_old_leader_can_commit_until_a_majority_knows_the_new_term) {
    programs();
    SCRIPT(step,
           "1210 B leads term 2\n"
           "1210 summary => the old leader A can still commit: a majority still backs the old term "
           "(why)\n"
           "1211 C is follower in term 2\n"
           "1211 summary => A still claims to lead, but cannot commit with 1 of 3 nodes (why)\n");
    assert_int_equal(state_availability(&cluster_state, MS(1216)).split_brain_us, MS(1));
    assert_int_equal(state_availability(&cluster_state, MS(1216)).overlap_us, MS(6));
}

TEST(an_old_leader_can_still_commit_if_a_minority_was_able_to_elect) {
    programs();
    SCRIPT(step, "1210 partition A B | C\n"
                 "1211 C is candidate in term 2\n"
                 "1211 C leads term 2\n"
                 "1211 summary => the old leader A can still commit: here a leader needs no "
                 "majority (heal)\n");
    assert_int_equal(state_availability(&cluster_state, MS(1216)).split_brain_us, MS(5));
}

TEST(a_paused_program_is_shown_as_the_leader_only_while_there_is_no_other) {
    programs();
    SCRIPT(step, "A pauses\n"
                 "summary => A was the leader when it was paused (resume)\n"
                 "B leads term 2\n");
    EXPECT_TEXT(letters(situation_leaders(&cluster_state, trace.now_us)).data, "B");
}

TEST(the_end_of_a_program_is_one_step_of_the_incident) {
    programs();
    SCRIPT(step, "B fails saying B exited unexpectedly with status 1\n"
                 "B stops\n"
                 "incident => B has ended; A still leads\n");
    EXPECT_TEXT(view.reported[B].error, "B exited unexpectedly with status 1");
}

TEST(only_the_repeated_messages_of_a_steady_node_are_routine) {
    programs();
    assert_true(view_is_routine_message(&view, A, "beat", MS(1210)));
    assert_false(view_is_routine_message(&view, A, "ask", MS(1210)));
    SCRIPT(step, "1211 B leads term 2"); /* Its first heartbeat is not routine. */
    assert_false(view_is_routine_message(&view, B, "beat", MS(1211)));
    assert_true(view_is_routine_message(&view, B, "beat", MS(1211) + 1));
}

TEST(a_repeated_message_to_all_is_one_line_of_the_log) {
    programs();
    const int before = view_log_count(&view);
    for (int i = 0; i < 3; i++) {
        trace.now_us += MS(1);
        send_to_both(C, "ask");
    }
    assert_int_equal(view_log_count(&view), before + 1);
    assert_int_equal(view_log_at(&view, 0)->repeat_count, 3);
    EXPECT_TEXT(letters(view_log_at(&view, 0)->to).data, "AB");
}

TEST(the_explanation_of_a_program_uses_its_own_text) {
    struct explanation explanation;
    programs();
    put_line("C stores saying [1,\"A\"]");
    put_line("C is looking, saying too quiet here");
    explanation_for_node(&view, C, MS(1222), &explanation);
    EXPECT_TEXT(explanation.line[0].text, "C follows A");
    EXPECT_TEXT(explanation.line[1].label, "role");
    EXPECT_TEXT(explanation.line[1].text, "looking since 1.210 s");
    EXPECT_TEXT(explanation.line[2].text, "too quiet here");
    EXPECT_TEXT(explanation.line[explanation.count - 1].text, "[1,\"A\"], 12 ms ago");
}
