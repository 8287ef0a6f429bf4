/* The story of an incident has five to ten steps in their order, and says how it ended. */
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

static struct story incident;

static void follow_story(const struct event *event) {
    story_event(&incident, &seen, event);
}

/* `MS COMMAND` gives the command and runs for so long.  A story that is not over ends in `...`. */
static void then(const char *text, struct text *out) {
    char *line = text_temp("%s", text);
    const int64_t for_us = next_time(&line);
    if (*line != '\0')
        command(line);
    if (for_us > 0)
        run_for(for_us);
    struct story now = incident;
    story_time(&now, &seen, sim.ring.now_us);
    for (int i = 0; i < now.count; i++) {
        if (i > 0)
            text_add(out, "; ");
        story_step_describe(&now.step[i], STORY_BRIEF, out);
    }
    if (!now.over)
        text_add(out, " ...");
}

static void a_second_of(uint8_t nodes, enum quorum_policy policy) {
    prepare(config_of(nodes, policy, (struct timers){ 0 }), 42);
    story_init(&incident);
    on_event = follow_story;
    sim_start(&sim, &sink);
    run_for(MS(1000));
}

TEST(a_leader_is_elected_hands_over_and_is_killed) {
    a_second_of(5, QUORUM_MAJORITY);
    STORY(then,
          "0 => all start; pre-vote by A; A requests votes; A leads term 1\n"
          "1000 resign A => A resigns; pre-vote by B; B requests votes; B leads term 2\n"
          "1000 kill B "
          "=> B is killed; vote for B expires; pre-vote by A; A requests votes; A leads term 3\n");
}

TEST(a_leader_is_paused_and_finds_another_when_it_resumes) {
    a_second_of(5, QUORUM_MAJORITY);
    STORY(then,
          "1000 pause A => A is paused; A's lease expires; vote for A expires; pre-vote by B; "
          "B requests votes; B leads term 2\n"
          "1000 resume A => A resumes; A follows B\n");
}

TEST(a_leader_is_cut_off_and_its_links_are_healed_one_by_one) {
    a_second_of(3, QUORUM_MAJORITY);
    STORY(then, "2000 isolate A => partition A|BC; heartbeat lost; A's lease expires; "
                "vote for A expires; pre-vote by B; B requests votes; B leads term 2\n"
                "0 heal A B => [...]\n"
                "1000 heal A C => links are healed; A follows B\n");
}

TEST(a_partition_costs_only_a_leader_in_the_minority_its_place) {
    a_second_of(5, QUORUM_ACTIVE);
    STORY(then,
          "2000 partition A B | C D E => partition AB|CDE; heartbeat lost; A's lease expires; "
          "vote for A expires; pre-vote by C; C requests votes; C leads term 2\n"
          "1000 heal => links are healed; A,B follow C\n");
    a_second_of(5, QUORUM_MAJORITY);
    STORY(then, "2000 partition A B C | D E => partition ABC|DE; heartbeat lost; A still leads\n");
}

TEST(without_a_majority_the_story_goes_on_and_repetitions_are_one_step) {
    a_second_of(5, QUORUM_MAJORITY);
    STORY(then, "9000 partition A B | C D | E "
                "=> partition AB|CD|E; heartbeat lost; A's lease expires; no quorum; pre-vote by "
                "all ...\n");
    assert_true(incident.step[4].times > 5);
    STORY(then,
          "1000 heal => partition AB|CD|E; heartbeat lost; A's lease expires; no quorum; "
          "pre-vote by all; links are healed; pre-vote by B; B requests votes; B leads term 2\n");
}

TEST(a_candidate_dies_in_its_election) {
    a_second_of(5, QUORUM_MAJORITY);
    command("kill A");
    while (seen.node[B].role != ROLE_CANDIDATE)
        run_for(MS(1));
    STORY(then,
          "1000 kill B => A is killed; vote for A expires; pre-vote by B; B requests votes; "
          "B is killed; vote for B expires; pre-vote by C; C requests votes; C leads term 3\n");
}

TEST(nodes_die_and_return) {
    a_second_of(3, QUORUM_MAJORITY);
    STORY(then, "1000 kill A B C => all are killed; no node is running ...\n"
                "1000 revive A B C => all are killed; no node is running; all are back; vote for A "
                "expires; "
                "pre-vote by A; A requests votes; A leads term 2\n");
    a_second_of(5, QUORUM_ACTIVE);
    STORY(then, "1000 kill C => C is killed; A still leads\n"
                "2000 revive C => C is back; C follows A\n");
}

TEST(a_fault_at_the_very_end_of_an_incident_begins_another) {
    a_second_of(5, QUORUM_MAJORITY);
    command("kill A");
    while (!incident.over) {
        run_for(100);
        story_time(&incident, &seen, sim.ring.now_us);
    }
    STORY(then, "0 kill B => B is killed ...\n"
                "0 note nothing => B is killed ...\n"
                "0 kill B => B is killed ...\n");
    assert_int_equal(incident.step[0].times, 1);
}

TEST(a_leader_that_is_cut_off_is_not_well_just_because_its_clock_is_slow) {
    a_second_of(3, QUORUM_MAJORITY);
    command("drift A -600000");
    STORY(then, "100 isolate A => [...] ...");
}

TEST(a_split_brain_heals) {
    a_second_of(5, QUORUM_NONE);
    STORY(
        then,
        "2000 partition A B | C D E => partition AB|CDE; vote for A expires; pre-vote by C,D,E; "
        "C announces itself; C leads term 2; split brain; resource refuses A ...\n"
        "2000 heal => partition AB|CDE; vote for A expires; pre-vote by C,D,E; C announces itself; "
        "C leads term 2; split brain; resource refuses A; links are healed; "
        "C steps down; C,D,E follow A\n");
}

/* ---- random faults ---- */

static int incidents, long_ones, without_cause;

static void check_story(const struct story *whole) {
    if (whole->count == 0)
        return;
    incidents++;
    long_ones += whole->count > 10;
    without_cause += whole->step[0].kind == STORY_HEARTBEAT;
    assert_true(whole->step[0].kind != STORY_PRE_VOTE && whole->step[0].kind != STORY_FOLLOW);
    for (int i = 0; i < whole->count; i++) {
        const struct story_step *step = &whole->step[i];
        struct text brief = text_local(200), full = text_local(200);
        story_step_describe(step, STORY_BRIEF, &brief);
        story_step_describe(step, STORY_SHORT, &full);
        assert_uint_in_range(text_columns(brief.data), 1, 18);
        assert_uint_in_range(text_columns(full.data), 1, 35);
        assert_int_equal(text_columns(story_info_of(step)->glyph), 1);
        assert_true(step->first <= step->last && step->last <= seen.events);
        assert_true(step->t_us >= (i > 0 ? step[-1].t_us : whole->began_us));
    }
}

static void check_each_story(const struct event *event) {
    const struct story before = incident;
    follow_story(event);
    if (incident.began_us != before.began_us)
        check_story(&before);
}

/* Random faults follow each other too closely for an incident that has no recent cause. */
static void lose_messages_for_long(struct fault_plan *plan) {
    assert_true(command_parse("loss 30", plan->config.nodes, &plan->fault[plan->count++].command));
    plan->as_done = true;
    plan->calm_us = 20 * plan->config.timers.lease_us;
    plan->end_us = plan->calm_us + 2 * plan_recovery_us(plan);
    plan_add_cures(plan);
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
        plan_draw(&plan, &options, seed);
        if (plan.config.nodes == NODES_MIN && seed < 80 && options.policy != QUORUM_NONE)
            lose_messages_for_long(&plan);
        state_init(&seen,
                   &(struct trace_header){ .subject = &subject_builtin, .elect = plan.config });
        story_init(&incident);
        on_event = check_each_story;
        trial_play(&trial, &plan, &(struct run_spec){ 0 }, &sink, &result);
        assert_int_equal(result.cause, CAUSE_HELD);
        story_time(&incident, &seen, result.end_us);
        check_story(&incident);
        if (state_leader(&seen, result.end_us) == NODE_NONE)
            continue; /* all are dead */
        if (!incident.over)
            fail_msg("seed %d: the incident is not over", (int)seed);
        int last = incident.count - 1;
        while (incident.step[last].kind == STORY_REFUSED)
            last--; /* a node that woke up late */
        assert_int_equal(incident.step[last].node, state_leader(&seen, result.end_us));
    }
    assert_true(without_cause > 0);                    /* lost messages, long after the command */
    assert_uint_in_range(long_ones, 0, incidents / 4); /* several faults in one */
}
