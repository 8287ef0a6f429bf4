/* The workers, with runs that need no cluster.  They wait for each other, never for a time. */
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <unistd.h>

#include "bench/pool/worker_executor.h"
#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"

#include "unit/test.h"

enum { FAKES_MAX = 3, NEVER = 99 };

enum outcome { PASSES, IS_IN_DOUBT, IS_SLOWED, FAILS_SLOWED, IS_INTERRUPTED, DIES };

struct fake {
    int priority;
    int waits_for; /* until so many have begun */
    enum outcome first, later;

    /* Its result. */
    int try, found_running; /* itself included */
    char autogroup[64];     /* /proc/self/autogroup while its cluster starts */
};

static struct {
    atomic_int begun, running, tries[FAKES_MAX];
    char folder[sizeof programs_launcher.folder];
} * shared;

static void *pool;
static struct job *jobs[FAKES_MAX];
static int job_count;

static void end_as(enum outcome outcome, struct run_result *result) {
    if (outcome == DIES)
        raise(SIGKILL);
    if (outcome == IS_IN_DOUBT)
        result->cause = CAUSE_BUSY_MACHINE;
    if (outcome == IS_INTERRUPTED)
        result->cause = CAUSE_INTERRUPTED;
    if (outcome == FAILS_SLOWED)
        result->verdict.exit = EXIT_VIOLATED;
    result->verdict.summary.is_busy[0] = outcome == IS_SLOWED || outcome == FAILS_SLOWED;
}

static void play(const struct campaign *unused, struct campaign_run *run) {
    struct fake *fake = run->own;
    (void)unused;
    fake->try = ++shared->tries[run->place.position];
    fake->found_running += ++shared->running;
    text_copy(shared->folder, sizeof shared->folder, programs_launcher.folder);
    shared->begun++;

    (void)sys_read_file("/proc/self/autogroup", fake->autogroup, sizeof fake->autogroup);
    run->spec.on_started();
    printf("try %d", fake->try);

    while (shared->begun < fake->waits_for)
        (void)sys_poll(NULL, 0, 10 * NS_PER_MS);
    shared->running--;
    end_as(fake->try == 1 ? fake->first : fake->later, &run->result);
}

static const struct campaign campaign = { .own_bytes = sizeof(struct fake), .play = play };

static void open_pool(int width) {
    const struct campaign_limits limits = { .jobs = width };
    setenv("RINGLEADER_ASSUME_QUIET", "1", 1);
    shared = sys_shared_memory(sizeof *shared);
    assert_int_equal(worker_executor.open(&limits, &pool, &(struct err_info){ "" }), ERR_NONE);
}

AFTER_EACH_TEST {
    worker_executor.interrupt(pool);
    worker_executor.close(pool);
    while (job_count > 0)
        campaign_run_release(&jobs[--job_count]->run);

    launcher_close(&programs_launcher);
    munmap(shared, sizeof *shared);
}

static void add(struct fake fake) {
    struct job *job = calloc(1, sizeof *job + sizeof fake);
    assert_non_null(job);
    job->campaign = &campaign;
    job->holders = 1;
    job->run.place.position = (uint64_t)job_count;
    job->run.priority = fake.priority;
    job->run.own = memcpy(job->own, &fake, sizeof fake);

    jobs[job_count++] = job;
    assert_int_equal(worker_executor.add(pool, job, &(struct err_info){ "" }), ERR_NONE);
}

/* Returns the index of the next job that ends. */
static uint64_t next_ended(void) {
    const struct job *job = NULL;
    while (job == NULL)
        job = worker_executor.collect(pool);
    return job->run.place.position;
}

static void play_both(struct fake one, struct fake other) {
    one.waits_for = other.waits_for = 2;
    open_pool(2);
    add(one);
    add(other);
    (void)next_ended();
    (void)next_ended();
}

static const struct fake *fake_at(int index) {
    return jobs[index]->run.own;
}

TEST(jobs_start_by_priority_and_bring_their_output) {
    open_pool(1);
    add((struct fake){ 0 });
    add((struct fake){ .priority = 5 });
    add((struct fake){ 0 });

    assert_int_equal(next_ended(), 1);
    assert_int_equal(next_ended(), 0);
    assert_int_equal(next_ended(), 2);
    assert_string_equal(jobs[2]->output, "try 1");
    assert_int_equal(fake_at(2)->found_running, 1);
}

TEST(a_run_in_doubt_is_played_again_with_fewer_beside_it_until_it_was_alone) {
    play_both((struct fake){ .first = IS_IN_DOUBT, .later = IS_IN_DOUBT },
              (struct fake){ .first = IS_IN_DOUBT });

    assert_int_equal(jobs[0]->run.result.cause, CAUSE_BUSY_MACHINE);
    assert_int_equal(jobs[1]->run.result.cause, CAUSE_HELD);
    for (int i = 0; i < 2; i++) {
        assert_string_equal(jobs[i]->output, "try 2");
        assert_int_equal(fake_at(i)->found_running, 1);
    }
}

TEST(a_slowed_run_is_played_again_unless_it_has_failed) {
    play_both((struct fake){ .first = IS_SLOWED }, (struct fake){ .first = FAILS_SLOWED });

    assert_int_equal(fake_at(0)->try, 2);
    assert_int_equal(shared->tries[1], 1);
}

TEST(a_busy_try_counts_if_the_next_does_not_come_to_its_end) {
    play_both((struct fake){ .first = IS_IN_DOUBT, .later = DIES },
              (struct fake){ .first = IS_IN_DOUBT, .later = IS_INTERRUPTED });

    for (int i = 0; i < 2; i++) {
        assert_int_equal(shared->tries[i], 2);
        assert_int_equal(jobs[i]->run.result.cause, CAUSE_BUSY_MACHINE);
        assert_string_equal(jobs[i]->output, "try 1");
    }
}

TEST(a_worker_that_dies_costs_only_its_job_and_leaves_no_folder) {
    open_pool(1);
    add((struct fake){ .first = DIES });
    add((struct fake){ 0 });

    assert_int_equal(next_ended(), 0);
    EXPECT_TEXT(jobs[0]->run.result.info.text,
                "the run was not finished: its process was killed[...]");
    assert_false(jobs[0]->is_last);
    assert_int_equal(access(shared->folder, F_OK), -1);

    assert_int_equal(next_ended(), 1);
    assert_int_equal(fake_at(1)->try, 1);
}

TEST(a_cancelled_job_is_stopped_and_gives_no_result) {
    open_pool(1);
    add((struct fake){ .waits_for = NEVER });
    add((struct fake){ 0 });
    add((struct fake){ 0 });
    while (shared->begun == 0)
        assert_null(worker_executor.collect(pool));

    worker_executor.cancel(pool, jobs[0]);
    worker_executor.cancel(pool, jobs[1]);
    assert_int_equal(next_ended(), 2);
    assert_int_equal(shared->begun, 2);
}

TEST(an_interrupted_pool_gives_the_busy_try_of_a_job_that_waits_for_its_next) {
    open_pool(2);
    add((struct fake){ .waits_for = 2, .first = IS_IN_DOUBT });
    add((struct fake){ .waits_for = NEVER });
    while (shared->begun < 2 || jobs[0]->run.has_worker)
        assert_null(worker_executor.collect(pool));

    worker_executor.interrupt(pool);
    (void)next_ended();
    (void)next_ended();
    assert_int_equal(jobs[0]->run.result.cause, CAUSE_BUSY_MACHINE);
    assert_false(jobs[1]->has_result);
}

TEST(each_starting_cluster_has_a_full_cpu_share_of_its_own) {
    play_both((struct fake){ 0 }, (struct fake){ 0 });
    if (access("/proc/self/autogroup", R_OK) != 0)
        skip();

    assert_string_not_equal(fake_at(0)->autogroup, fake_at(1)->autogroup);
    for (int i = 0; i < 2; i++)
        assert_non_null(strstr(fake_at(i)->autogroup, "nice 0"));
}
