/* Tests which runs a campaign executes, and the order in which it receives their results.  Most
 * runs are fakes. */
#include "unit/test.h"

#include <unistd.h>

#include "harness/worker_pool/thread_executor.h"
#include "harness/worker_pool/worker_executor.h"
#include "campaign/campaign.h"
#include "runtime/program/launcher.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/programs.h"
#include "runtime/session/run_header.h"
#include "runtime/threads/sys.h"

static char consumed_names[400];
static struct text consumed;

static enum campaign_next next(struct campaign *self, struct campaign_run *run) {
    run->spec.header.engine = ENGINE_SIM;
    text_format(run->name, sizeof run->name, "%d", (int)run->order.position);
    return run->order.position < self->count ? NEXT_RUN : NEXT_NONE;
}

static void pass(const struct campaign *self, struct campaign_run *run) {
    run->result.has_started = true;
    ++*(int *)run->private_data;
}

/* Records the run's name, and a dot for each execution. */
static void note(struct campaign *self, struct campaign_run *run) {
    text_appendf(&consumed, "%s%.*s ", run->name, *(int *)run->private_data, "...");
}

static struct campaign campaign_of(uint64_t count) {
    return (struct campaign){ .count = count,
                              .private_data_bytes = sizeof(int),
                              .next = next,
                              .execute = pass,
                              .on_result = note };
}

static const char *run_campaign(struct campaign *campaign, struct campaign_limits limits) {
    consumed = text_init(consumed_names, sizeof consumed_names);
    limits.hides_progress = true;
    limits.max_parallel_runs = 2;
    limits.executors[CAMPAIGN_THREADS] = &thread_executor;
    limits.executors[CAMPAIGN_WORKERS] = &worker_executor;

    campaign_execute(campaign, &limits);
    launcher_close(&programs_launcher);
    return consumed_names;
}

static const struct campaign_limits no_limits;

TEST(a_shard_has_every_nth_position_and_can_be_resumed) {
    const struct campaign_limits second = { .shard = { 2, 3 } };
    struct campaign campaign = campaign_of(7);
    assert_string_equal(run_campaign(&campaign, second), "1. 4. ");

    campaign.count = 11;
    assert_string_equal(run_campaign(&campaign, second), "7. 10. ");
    assert_int_equal(campaign.runs_executed, 4);
}

static enum campaign_next next_with_more(struct campaign *self, struct campaign_run *run) {
    static const enum campaign_next answers[] = { NEXT_EXTRA, NEXT_RUN, NEXT_PART, NEXT_NONE };
    int *asked = self->context;

    run->spec.header.engine = ENGINE_SIM;
    run->name[0] = "erp-"[*asked];
    return answers[(*asked)++];
}

TEST(parts_are_repeated_and_counted_but_extras_are_not) {
    struct campaign campaign = campaign_of(1);
    campaign.context = &(int){ 0 };
    campaign.next = next_with_more;

    assert_string_equal(run_campaign(&campaign, (struct campaign_limits){ .repeats = 2 }),
                        "e. r, run 1. r, run 2. p, run 1. p, run 2. ");
    assert_int_equal(campaign.runs_executed, 4);
}

TEST(the_private_data_of_a_run_comes_back_in_every_mode) {
    for (enum campaign_mode mode = 0; mode < CAMPAIGN_MODE_COUNT; mode++) {
        struct campaign campaign = campaign_of(2);
        campaign.mode = mode;
        assert_string_equal(run_campaign(&campaign, no_limits), "0. 1. ");
    }
}

/* The first run ends only after the third has started, and therefore after the second. */
static void overtake(const struct campaign *self, struct campaign_run *run) {
    atomic_int *begun = self->context;

    ++*begun;
    while (run->order.position == 0 && *begun < 3)
        (void)sys_poll(NULL, 0, NS_PER_MS);
    pass(self, run);
}

TEST(results_arrive_in_order_unless_any_order_is_allowed) {
    atomic_int begun = 0;
    struct campaign ordered = campaign_of(3);
    ordered.mode = CAMPAIGN_THREADS;
    ordered.execute = overtake;
    ordered.context = &begun;

    struct campaign any = ordered;
    any.accepts_any_order = true;

    assert_string_equal(run_campaign(&ordered, no_limits), "0. 1. 2. ");
    begun = 0;
    assert_true(text_starts_with(run_campaign(&any, no_limits), "1. "));
}

/* All runs except the first continue until they are stopped. */
static void linger(const struct campaign *self, struct campaign_run *run) {
    pass(self, run);
    if (run->order.position == 0)
        return;

    while (!run_must_stop(&run->spec))
        (void)sys_poll(NULL, 0, NS_PER_MS);
    run->result.cause = CAUSE_INTERRUPTED;
}

static bool needs_only_first(const struct campaign *self, const struct campaign_run *run) {
    return self->runs_executed == 0;
}

TEST(runs_that_are_no_longer_needed_are_stopped_and_dropped) {
    for (enum campaign_mode mode = CAMPAIGN_THREADS; mode < CAMPAIGN_MODE_COUNT; mode++) {
        struct campaign campaign = campaign_of(5);
        campaign.mode = mode;
        campaign.execute = linger;
        campaign.is_needed = needs_only_first;

        assert_string_equal(run_campaign(&campaign, no_limits), "0. ");
        assert_int_equal(campaign.ending, ENDING_COMPLETE);
    }
}

TEST(a_run_that_the_time_limit_ends_does_not_count) {
    for (enum campaign_mode mode = 0; mode < CAMPAIGN_MODE_COUNT; mode++) {
        const struct campaign_limits limits = { .shard = { 2, 2 },
                                                .deadline_us = clock_now_us() + 50000 };
        struct campaign campaign = campaign_of(7);
        campaign.mode = mode;
        campaign.execute = linger;

        assert_string_equal(run_campaign(&campaign, limits), "");
        assert_int_equal(campaign.ending, ENDING_TIME_LIMIT);
        assert_int_equal(campaign.runs_remaining, 3);
    }
}

static void linger_uncertain(const struct campaign *self, struct campaign_run *run) {
    linger(self, run);
    run->result.is_uncertain = true;
}

static void note_uncertain(struct campaign *self, struct campaign_run *run) {
    assert_int_equal(run->result.cause, CAUSE_BUSY_MACHINE);
    assert_int_equal(run->result.verdict.exit, EXIT_INCONCLUSIVE);
}

TEST(a_run_that_has_missed_a_limit_counts_although_the_time_is_up) {
    struct campaign campaign = campaign_of(2);
    campaign.execute = linger_uncertain;
    campaign.on_result = note_uncertain;

    while (campaign.positions_started == 0)
        run_campaign(&campaign,
                     (struct campaign_limits){ { 2, 2 }, .deadline_us = clock_now_us() + 5000 });
    assert_int_equal(campaign.runs_executed, 1);
}

static void start_only_third(const struct campaign *self, struct campaign_run *run) {
    run->result.has_started = run->order.position == 2;
}

TEST(a_campaign_gives_up_only_if_no_cluster_has_started) {
    struct campaign all = campaign_of(8), odd = all;
    all.execute = odd.execute = start_only_third;

    assert_string_equal(run_campaign(&all, no_limits), "0 1 2 3 4 5 6 7 ");
    assert_string_equal(run_campaign(&odd, (struct campaign_limits){ .shard = { 2, 2 } }),
                        "1 3 5 ");
    assert_int_equal(odd.ending, ENDING_START_FAILED);
}

static enum campaign_next next_long_run(struct campaign *self, struct campaign_run *run) {
    struct settings settings;
    struct diagnostics wrong;
    settings_init(&settings);
    assert_true(run_header_build(&settings, NULL, NULL, &run->spec.header, &wrong));

    run->spec.min_duration_us = run->order.position == 0 ? US_PER_S : 200 * US_PER_S;
    return next(self, run);
}

static void note_trace(struct campaign *self, struct campaign_run *run) {
    struct err_info info = { .text = "written" };
    const enum err err = campaign_run_ensure_trace(run, &info);

    assert_int_equal(run->result.cause, CAUSE_PASSED);
    assert_int_equal(access(run->scratch.trace_path, F_OK) == 0, err == ERR_NONE);
    text_appendf(&consumed, "%s. ", info.text);
}

TEST(a_scratch_trace_is_dropped_beyond_its_limit) {
    struct campaign campaign = { .count = 2, .next = next_long_run, .on_result = note_trace };

    assert_string_equal(
        run_campaign(&campaign, (struct campaign_limits){ .scratch_bytes_max = 1 << 20 }),
        "written. the trace of 1 exceeds 1 MiB (--keep DIR has no limit). ");
}
