/* Each kind of failure of a sweep in real time is shrunk, repeated and told once. */
#include "bench/faults/schedule.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/harm.h"
#include "schedule_rig.h"
#include "test.h"

static struct findings findings;

AFTER_EACH_TEST {
    memset(&findings, 0, sizeof findings);
}

/* A seed fails after one fault of the leader, or after two in one episode. */
static int fails(enum harm harm, const char *first, const char *second) {
    struct schedule schedule = { 1, { aimed(MOMENT_SETTLED, first, TARGET_LEADER) } };
    if (second != NULL)
        schedule.fault[schedule.count++] = aimed(MOMENT_RETURN, second, TARGET_LEADER);
    return findings_add(&findings, 1, harm, &schedule);
}

static struct finding_run next_run(enum finding_stage stage) {
    struct finding_run run;
    assert_true(findings_next(&findings, stage, &run));
    return run;
}

TEST(a_kind_is_a_harm_and_a_family_of_faults) {
    assert_int_equal(fails(HARM_LOST_WRITES, "isolate @", NULL), 0);
    assert_int_equal(fails(HARM_LOST_WRITES, "unplug @", "kill @"), -1);
    assert_int_equal(findings.finding[0].alike, 1);

    assert_int_equal(fails(HARM_LOST_WRITES, "pause @", NULL), 1);
    assert_int_equal(fails(HARM_SPLIT_BRAIN, "isolate @", NULL), 2);

    assert_int_equal(fails(HARM_SPLIT_BRAIN, "cut < > ^", NULL), 3);
    assert_int_equal(fails(HARM_SPLIT_BRAIN, "cut < ^", NULL), 4);
}

TEST(a_similar_failure_waits_and_is_shrunk_only_if_it_has_another_cause) {
    fails(HARM_LOST_WRITES, "kill @", "pause @");
    fails(HARM_LOST_WRITES, "pause @", "isolate @");
    fails(HARM_LOST_WRITES, "kill @", "isolate @");

    const struct finding_run pause = next_run(FINDING_SHRINKING);
    const struct finding_run kill = next_run(FINDING_SHRINKING);
    assert_false(findings_next(&findings, FINDING_SHRINKING, &(struct finding_run){ 0 }));
    assert_true(findings_need(&findings, kill));

    assert_true(findings_result(&findings, pause, RERUN_FAILED));
    assert_false(findings_need(&findings, kill));
    assert_int_equal(findings.finding[1].stage, FINDING_FREE);
    assert_int_equal(next_run(FINDING_SHRINKING).index, 2);
}

TEST(a_repeat_without_a_verdict_does_not_count) {
    const enum rerun_result results[FINDING_REPEATS] = { RERUN_FAILED, RERUN_OPEN, RERUN_PASSED,
                                                         RERUN_FAILED, RERUN_FAILED };
    fails(HARM_SPLIT_BRAIN, "pause @", NULL);
    for (int i = 0; i < FINDING_REPEATS; i++)
        findings_result(&findings, next_run(FINDING_REPEATING), results[i]);

    assert_int_equal(findings.finding[0].stage, FINDING_COMPLETE);
    assert_int_equal(findings.finding[0].recurrences, 3);
    assert_int_equal(findings.finding[0].repeats, 4);
}

TEST(when_time_is_up_a_failure_is_told_once_and_not_called_shrunk) {
    fails(HARM_NO_RECOVERY, "kill @", "pause @");
    fails(HARM_NO_RECOVERY, "pause @", "crash @");
    findings_end(&findings);

    assert_int_equal(findings.finding[0].stage, FINDING_COMPLETE);
    assert_false(findings.finding[0].is_shrunk);
    assert_int_equal(findings.finding[1].stage, FINDING_FREE);
}

TEST(parts_without_a_verdict_do_not_show_that_each_fault_is_needed) {
    fails(HARM_LOST_WRITES, "kill @", "pause @");
    while (findings.finding[0].stage == FINDING_SHRINKING)
        findings_result(&findings, next_run(FINDING_SHRINKING), RERUN_OPEN);

    assert_int_equal(findings.finding[0].stage, FINDING_REPEATING);
    assert_false(findings.finding[0].is_shrunk);
}
