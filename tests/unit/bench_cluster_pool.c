/* The pool with jobs that need no cluster.  They wait for each other, and never for a time. */
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <unistd.h>

#include "bench/pool/cluster_pool.h"
#include "core/trace/event.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"

#include "unit/test.h"

static struct cluster_pool *pool;
static struct {
    atomic_int begun, running;
    char folder[sizeof programs_launcher.folder];
} * shared;

struct task {
    int waits_for; /* until so many have begun */
    enum job_answer first, later;
    bool dies, dies_later, shows_harm;
    int found_running; /* the result: itself included */
    char share[2][64]; /* as the kernel tells it, before and after its cluster is ready */
};

static enum job_answer play(void *data) {
    struct task *task = data;
    task->found_running += ++shared->running;
    text_copy(shared->folder, sizeof shared->folder, programs_launcher.folder);
    shared->begun++;
    (void)sys_read_file("/proc/self/autogroup", task->share[0], sizeof task->share[0]);
    cluster_job_event(&(struct event){ .kind = EVENT_READY, .t_us = 7 });
    (void)sys_read_file("/proc/self/autogroup", task->share[1], sizeof task->share[1]);
    printf("%s", cluster_job_is_replay() ? "again" : "first");
    if (cluster_job_is_replay() ? task->dies_later : task->dies)
        raise(SIGKILL);

    while (shared->begun < task->waits_for)
        (void)sys_poll(NULL, 0, 10 * NS_PER_MS);
    shared->running--;
    task->shows_harm &= !cluster_job_is_replay();
    return cluster_job_is_replay() ? task->later : task->first;
}

static bool has_failed(const void *data) {
    return ((const struct task *)data)->shows_harm;
}

static void open_pool(int jobs) {
    struct err_info info;
    shared = sys_shared_memory(sizeof *shared);
    assert_int_equal(cluster_pool_open(&(struct cluster_pool_options){ jobs, true }, &pool, &info),
                     ERR_NONE);
}

AFTER_EACH_TEST {
    cluster_pool_close(pool);
    launcher_close(&programs_launcher);
    munmap(shared, sizeof *shared);
}

static void add(uint64_t id, int priority, struct task task) {
    const struct cluster_job job = { .id = id,
                                     .priority = priority,
                                     .data = &task,
                                     .data_bytes = sizeof task,
                                     .keeps_events = true,
                                     .play = play,
                                     .has_failed = has_failed };
    assert_int_equal(cluster_pool_add(pool, &job, &(struct err_info){ "" }), ERR_NONE);
}

static struct job_result next_result(void) {
    struct job_result result;
    do
        assert_true(cluster_pool_count(pool) > 0);
    while (!cluster_pool_next(pool, &result));
    return result;
}

TEST(jobs_start_by_priority_and_bring_their_output_and_events) {
    struct event event;
    open_pool(1);
    add(1, 0, (struct task){ 0 });
    add(2, 5, (struct task){ 0 });
    add(3, 0, (struct task){ 0 });

    assert_int_equal(next_result().id, 2);
    assert_int_equal(next_result().id, 1);
    assert_string_equal(next_result().output, "first");
    assert_true(cluster_pool_event(pool, &event) && event.t_us == 7);
    assert_false(cluster_pool_event(pool, &event));
    assert_int_equal(cluster_pool_peak(pool), 1);
}

TEST(a_busy_job_is_played_again_with_fewer_beside_it_until_it_was_alone) {
    open_pool(2);
    add(1, 0, (struct task){ .waits_for = 2, .first = JOB_WAS_BUSY, .later = JOB_WAS_BUSY });
    add(2, 0, (struct task){ .waits_for = 2, .first = JOB_WAS_BUSY, .later = JOB_IS_DONE });

    for (int i = 0; i < 2; i++) {
        const struct job_result result = next_result();
        assert_int_equal(result.tries, 2);
        assert_string_equal(result.output, "again");
        assert_int_equal(((struct task *)result.data)->found_running, 1);
    }
}

TEST(a_busy_try_counts_if_the_next_has_no_result_or_would_hide_its_harm) {
    open_pool(2);
    add(1, 0, (struct task){ .waits_for = 2, .first = JOB_WAS_BUSY, .dies_later = true });
    add(2, 0, (struct task){ .waits_for = 2, .first = JOB_WAS_BUSY, .shows_harm = true });

    for (int i = 0; i < 2; i++) {
        const struct job_result result = next_result();
        assert_true(result.end == JOB_PLAYED && result.tries == 2);
        assert_string_equal(result.output, "first");
    }
}

TEST(a_worker_that_dies_costs_only_its_job_and_leaves_no_folder) {
    open_pool(1);
    add(1, 0, (struct task){ .dies = true });
    add(2, 0, (struct task){ 0 });

    const struct job_result lost = next_result();
    assert_int_equal(lost.end, JOB_LOST);
    EXPECT_TEXT(lost.info.text, "its process was killed[...]");
    assert_int_equal(access(shared->folder, F_OK), -1);
    assert_int_equal(next_result().end, JOB_PLAYED);
}

TEST(a_cancelled_job_is_stopped_and_gives_no_result) {
    struct job_result none;
    open_pool(1);
    add(1, 0, (struct task){ .waits_for = 99 });
    add(1, 0, (struct task){ 0 });
    add(2, 0, (struct task){ 0 });
    while (shared->begun == 0)
        assert_false(cluster_pool_next(pool, &none));

    cluster_pool_cancel(pool, 1);
    assert_int_equal(next_result().id, 2);
    assert_int_equal(cluster_pool_count(pool), 0);
}

TEST(an_interrupted_pool_gives_the_busy_try_of_a_job_that_waits_for_its_next) {
    struct job_result none;
    open_pool(2);
    add(1, 0, (struct task){ .waits_for = 2, .first = JOB_WAS_BUSY });
    add(2, 0, (struct task){ .waits_for = 99 });
    while (shared->begun < 2 || cluster_pool_queued(pool) == 0)
        assert_false(cluster_pool_next(pool, &none));

    cluster_pool_interrupt(pool);
    for (int i = 0; i < 2; i++) {
        const struct job_result result = next_result();
        assert_int_equal(result.end, result.id == 1 ? JOB_PLAYED : JOB_LOST);
        assert_int_equal(result.tries, 1);
    }
}

TEST(a_start_gives_way_only_beside_others_and_only_until_it_is_over) {
    open_pool(2);
    if (access("/proc/self/autogroup", W_OK) != 0)
        skip();
    add(1, 0, (struct task){ .waits_for = 2 });
    add(2, 0, (struct task){ 0 });

    for (int i = 0; i < 2; i++) {
        const struct job_result result = next_result();
        const struct task *task = result.data;
        assert_non_null(strstr(task->share[0], result.id == 1 ? "nice 0" : "nice 10"));
        assert_non_null(strstr(task->share[1], "nice 0"));
    }
}
