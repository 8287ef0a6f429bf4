/* Tests incident summaries of simulated runs: they have five to ten steps in time order, and report
 * the outcome. */
#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/trial.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/sim/sim.h"
#include "core/describe/incident.h"
#include "core/describe/incident_text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/subject_builtin.h"

#include "unit/sim_fixture.h"

static struct incident incident;

static void update_incident(const struct event *event) {
    incident_handle_event(&incident, &seen, event);
}

/* `MS COMMAND` submits the command and runs for MS milliseconds.  An unfinished incident ends in
 * `...`. */
static void then(const char *text, struct text *out) {
    char *line = text_temp("%s", text);
    const int64_t for_us = next_time(&line);
    if (*line != '\0')
        command(line);
    if (for_us > 0)
        run_for(for_us);
    struct incident now = incident;
    incident_handle_time(&now, &seen, sim.network.now_us);
    for (int i = 0; i < now.count; i++) {
        if (i > 0)
            text_append(out, "; ");
        incident_step_describe(&now.steps[i], INCIDENT_BRIEF, out);
    }
    if (!now.is_over)
        text_append(out, " ...");
}

static void a_second_of(uint8_t nodes, enum quorum_policy policy) {
    prepare(config_of(nodes, policy, (struct timers){}), 42);
    incident_init(&incident);
    on_event = update_incident;
    sim_start(&sim, &sink);
    run_for(MS(1000));
}

TEST(a_leader_is_elected_hands_over_and_is_killed) {
    a_second_of(5, QUORUM_MAJORITY);
    SCRIPT(then,
           "0 => all start; pre-vote by A; A requests votes; A leads term 1\n"
           "1000 resign A => A resigns; pre-vote by B; B requests votes; B leads term 2\n"
           "1000 kill B "
           "=> B is killed; vote for B expires; pre-vote by A; A requests votes; A leads term 3\n");
}

TEST(a_leader_is_paused_and_finds_another_when_it_resumes) {
    a_second_of(5, QUORUM_MAJORITY);
    SCRIPT(then,
           "1000 pause A => A is paused; A's lease expires; vote for A expires; pre-vote by B; "
           "B requests votes; B leads term 2\n"
           "1000 resume A => A resumes; A follows B\n");
}

TEST(a_leader_is_isolated_and_its_links_are_healed_one_by_one) {
    a_second_of(3, QUORUM_MAJORITY);
    SCRIPT(then, "2000 isolate A => partition A|BC; heartbeat lost; A's lease expires; "
                 "vote for A expires; pre-vote by B; B requests votes; B leads term 2\n"
                 "0 heal A B => [...]\n"
                 "1000 heal A C => links are healed; A follows B\n");
}

TEST(a_partition_deposes_only_a_leader_in_the_minority) {
    a_second_of(5, QUORUM_ACTIVE);
    SCRIPT(then,
           "2000 partition A B | C D E => partition AB|CDE; heartbeat lost; A's lease expires; "
           "vote for A expires; pre-vote by C; C requests votes; C leads term 2\n"
           "1000 heal => links are healed; A,B follow C\n");
    a_second_of(5, QUORUM_MAJORITY);
    SCRIPT(then, "2000 partition A B C | D E => partition ABC|DE; heartbeat lost; A still leads\n");
}

TEST(without_a_majority_the_incident_continues_and_repetitions_are_one_step) {
    a_second_of(5, QUORUM_MAJORITY);
    SCRIPT(then, "9000 partition A B | C D | E "
                 "=> partition AB|CD|E; heartbeat lost; A's lease expires; no quorum; pre-vote by "
                 "all ...\n");
    assert_true(incident.steps[4].repeat_count > 5);
    SCRIPT(then,
           "1000 heal => partition AB|CD|E; heartbeat lost; A's lease expires; no quorum; "
           "pre-vote by all; links are healed; pre-vote by B; B requests votes; B leads term 2\n");
}

TEST(a_candidate_dies_in_its_election) {
    a_second_of(5, QUORUM_MAJORITY);
    command("kill A");
    while (seen.node[B].role != ROLE_CANDIDATE)
        run_for(MS(1));
    SCRIPT(then,
           "1000 kill B => A is killed; vote for A expires; pre-vote by B; B requests votes; "
           "B is killed; vote for B expires; pre-vote by C; C requests votes; C leads term 3\n");
}

TEST(nodes_die_and_return) {
    a_second_of(3, QUORUM_MAJORITY);
    SCRIPT(then,
           "1000 kill A B C => all are killed; no node is running ...\n"
           "1000 revive A B C => all are killed; no node is running; all are back; vote for A "
           "expires; "
           "pre-vote by A; A requests votes; A leads term 2\n");
    a_second_of(5, QUORUM_ACTIVE);
    SCRIPT(then, "1000 kill C => C is killed; A still leads\n"
                 "2000 revive C => C is back; C follows A\n");
}

TEST(a_fault_at_the_very_end_of_an_incident_begins_another) {
    a_second_of(5, QUORUM_MAJORITY);
    command("kill A");
    while (!incident.is_over) {
        run_for(100);
        incident_handle_time(&incident, &seen, sim.network.now_us);
    }
    SCRIPT(then, "0 kill B => B is killed ...\n"
                 "0 note nothing => B is killed ...\n"
                 "0 kill B => B is killed ...\n");
    assert_int_equal(incident.steps[0].repeat_count, 1);
}

TEST(an_isolated_leader_is_not_healthy_just_because_its_clock_is_slow) {
    a_second_of(3, QUORUM_MAJORITY);
    command("drift A -600000");
    SCRIPT(then, "100 isolate A => [...] ...");
}

TEST(a_split_brain_heals) {
    a_second_of(5, QUORUM_NONE);
    SCRIPT(
        then,
        "2000 partition A B | C D E => partition AB|CDE; vote for A expires; pre-vote by C,D,E; "
        "C announces itself; C leads term 2; split brain; resource refuses A ...\n"
        "2000 heal => partition AB|CDE; vote for A expires; pre-vote by C,D,E; C announces itself; "
        "C leads term 2; split brain; resource refuses A; links are healed; "
        "C steps down; C,D,E follow A\n");
}

/* ---- random faults ---- */

static int incidents, long_ones, without_cause;

static void check_incident(const struct incident *whole) {
    if (whole->count == 0)
        return;
    incidents++;
    long_ones += whole->count > 10;
    without_cause += whole->steps[0].kind == INCIDENT_HEARTBEAT;
    assert_true(whole->steps[0].kind != INCIDENT_PRE_VOTE &&
                whole->steps[0].kind != INCIDENT_FOLLOW);
    for (int i = 0; i < whole->count; i++) {
        const struct incident_step *step = &whole->steps[i];
        struct text brief = text_local(200), full = text_local(200);
        incident_step_describe(step, INCIDENT_BRIEF, &brief);
        incident_step_describe(step, INCIDENT_SHORT, &full);
        assert_uint_in_range(text_columns(brief.data), 1, 18);
        assert_uint_in_range(text_columns(full.data), 1, 35);
        assert_int_equal(text_columns(incident_step_info_of(step)->glyph), 1);
        assert_true(step->first_event <= step->last_event && step->last_event <= seen.event_count);
        assert_true(step->t_us >= (i > 0 ? step[-1].t_us : whole->began_us));
    }
}

static void check_each_incident(const struct event *event) {
    const struct incident before = incident;
    update_incident(event);
    if (incident.began_us != before.began_us)
        check_incident(&before);
}

/* Adds an incident without a recent cause, for which random faults are too frequent. */
static void lose_messages_for_long(struct fault_plan *plan) {
    assert_true(command_parse("loss 30", plan->config.node_count,
                              &plan->commands[plan->command_count++].command));
    plan->is_recorded = true;
    plan->faults_end_us = 20 * plan->config.timers.lease_us;
    plan->end_us = plan->faults_end_us + 2 * plan_recovery_us(plan);
    plan_add_final_repairs(plan);
}

TEST(random_incidents_are_short_and_in_order_and_end_with_the_leader) {
    static struct trial trial;
    static struct run_result result;
    static struct fault_plan plan;
    for (uint64_t seed = 1; seed <= 120; seed++) {
        const struct plan_options options = { .nodes_min = NODES_MIN,
                                              .nodes_max = NODES_MAX,
                                              .policy = (enum quorum_policy)(seed % QUORUM_COUNT),
                                              .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
        plan_generate(&plan, &options, seed);
        if (plan.config.node_count == NODES_MIN && seed < 80 && options.policy != QUORUM_NONE)
            lose_messages_for_long(&plan);
        state_init(&seen,
                   &(struct trace_header){ .subject = &subject_builtin, .cluster = plan.config });
        incident_init(&incident);
        on_event = check_each_incident;
        trial_execute(&trial, &plan, &(struct run_spec){}, &sink, &result);
        assert_int_equal(result.cause, CAUSE_PASSED);
        incident_handle_time(&incident, &seen, result.end_us);
        check_incident(&incident);
        if (state_leader(&seen, result.end_us) == NODE_NONE)
            continue; /* all nodes are down */
        if (!incident.is_over)
            fail_msg("seed %d: the incident is not over", (int)seed);
        int last = incident.count - 1;
        while (incident.steps[last].kind == INCIDENT_WRITE_REFUSED)
            last--; /* a node that woke up late */
        assert_int_equal(incident.steps[last].node, state_leader(&seen, result.end_us));
    }
    assert_true(without_cause > 0);                    /* lost messages, long after the command */
    assert_uint_in_range(long_ones, 0, incidents / 4); /* several faults in one */
}
