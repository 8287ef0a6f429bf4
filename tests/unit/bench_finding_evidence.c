/* Which of the failing runs of one schedule a sweep in real time tells. */
#include "bench/pool/cluster_pool.h"
#include "bench/sweep/cluster_sum.h"
#include "bench/sweep/finding_evidence.h"
#include "bench/sweep/findings.h"
#include "bench/sweep/harm.h"
#include "bench/sweep/schedule_run.h"
#include "core/base/error.h"
#include "runtime/session/programs.h"
#include "test.h"

static struct cluster_pool *pool; /* it stays empty, so the runs have no events */
static struct evidence evidence;

AFTER_EACH_TEST {
    cluster_pool_close(pool);
    launcher_close(&programs_launcher);
    evidence_free(&evidence);
}

static void found(const struct schedule_run *run) {
    struct err_info info;
    assert_int_equal(cluster_pool_open(&(struct cluster_pool_options){ 1, true }, &pool, &info),
                     ERR_NONE);
    assert_int_equal(evidence_take(&evidence, run, pool), ERR_NONE);
}

static void repeated(const struct schedule_run *run) {
    assert_int_equal(evidence_take_worse(&evidence, run, pool), ERR_NONE);
}

static const char *told_detail(void) {
    static struct cluster_failure failure;
    evidence_describe(&evidence, &(struct finding){ .harm = evidence.run.harm }, &failure);
    return failure.detail;
}

#define LOST(...)                                                                                  \
    (&(struct schedule_run){                                                                       \
        .header.subject = &subject_system, .harm = HARM_LOST_WRITES, __VA_ARGS__ })
#define SPLIT(...)                                                                                 \
    (&(struct schedule_run){                                                                       \
        .header.subject = &subject_system, .harm = HARM_SPLIT_BRAIN, __VA_ARGS__ })

TEST(the_run_with_the_most_lost_writes_is_told_and_the_fewest_are_named) {
    found(LOST(.lost_writes = 2, .detail = "first"));
    assert_string_equal(told_detail(), "first");

    repeated(LOST(.lost_writes = 600, .detail = "second"));
    repeated(LOST(.lost_writes = 3, .split_brain_us = 9, .detail = "third"));
    assert_string_equal(told_detail(),
                        "second (the worst of the failing runs; the mildest lost 2)");
}

TEST(the_longest_split_brain_is_told) {
    found(SPLIT(.split_brain_us = 2, .detail = "first"));
    repeated(SPLIT(.split_brain_us = 9, .detail = "second"));
    repeated(SPLIT(.split_brain_us = 3, .detail = "third"));
    assert_string_equal(told_detail(), "second");
}

TEST(a_run_with_faults_beyond_the_schedule_gives_way_to_any_repeat) {
    found(LOST(.lost_writes = 600, .has_later_faults = true, .detail = "first"));
    repeated(LOST(.lost_writes = 2, .detail = "second"));
    assert_string_equal(told_detail(), "second");
}
