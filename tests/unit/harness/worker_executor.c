/* Tests the worker pool with fake runs that need no cluster.  The runs wait for each other, never
 * for a fixed time. */
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <unistd.h>

#include "harness/worker_pool/worker_executor.h"
#include "campaign/campaign.h"
#include "campaign/executor.h"
#include "campaign/run.h"
#include "runtime/program/launcher.h"
#include "runtime/session/programs.h"
#include "runtime/threads/sys.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_setup.h"

#include "unit/test.h"

enum { FAKES_MAX = 3, NEVER = 99, HUGE_COST = 1000000 };

struct fake {
    int priority;
    int waits_for; /* waits until this many runs have started */
    int64_t millicores;
    bool dies, is_uncertain;

    int found_running; /* result: the number of active runs, including this one */
};

static struct {
    atomic_int begun, running;
    char dir[sizeof programs_launcher.dir];
} *shared;

static void *pool;
static struct pending_run *pending_runs[FAKES_MAX];
static int pending_count;

static void run_fake(const struct campaign *unused, struct campaign_run *run) {
    struct fake *fake = run->private_data;
    (void)unused;
    fake->found_running += ++shared->running;
    text_copy(shared->dir, sizeof shared->dir, programs_launcher.dir);
    run->spec.on_phase("failover");
    printf("run %d", ++shared->begun);

    while (shared->begun < fake->waits_for)
        (void)sys_poll(NULL, 0, 10 * NS_PER_MS);
    shared->running--;
    if (fake->dies)
        raise(SIGKILL);
    if (fake->is_uncertain)
        run->result.cause = CAUSE_BUSY_MACHINE;
}

static const struct campaign campaign = { .private_data_bytes = sizeof(struct fake),
                                          .execute = run_fake };

static void open_pool(int width) {
    const struct campaign_limits limits = { .max_parallel_runs = width };
    shared = sys_shared_memory(sizeof *shared);
    assert_int_equal(worker_executor.open(&limits, &pool, &(struct err_info){}), ERR_NONE);
}

AFTER_EACH_TEST {
    worker_executor.interrupt(pool);
    worker_executor.close(pool);
    while (pending_count > 0)
        campaign_run_release(&pending_runs[--pending_count]->run);

    launcher_close(&programs_launcher);
    munmap(shared, sizeof *shared);
}

static void add(struct fake fake) {
    struct pending_run *pending = calloc(1, sizeof *pending + sizeof fake);
    assert_non_null(pending);
    pending->campaign = &campaign;
    pending->reference_count = 1;
    pending->run.order.position = (uint64_t)pending_count;
    pending->run.priority = fake.priority;
    pending->run.spec.header.subject = &subject_system;
    pending->run.spec.header.cluster.node_count = 3;
    system_setup(&pending->run.spec.header)->node_resources.millicores = fake.millicores;
    text_copy(pending->run.name, sizeof pending->run.name, "kill");
    pending->run.private_data = memcpy(pending->private_data, &fake, sizeof fake);

    pending_runs[pending_count++] = pending;
    assert_int_equal(worker_executor.add(pool, pending, &(struct err_info){}), ERR_NONE);
}

/* Returns the index of the next run that ends. */
static uint64_t next_ended(void) {
    const struct pending_run *pending = NULL;
    while (pending == NULL)
        pending = worker_executor.collect(pool);
    return pending->run.order.position;
}

/* Terminates only if both runs run concurrently. */
static void run_two_in_parallel(int width, struct fake fake) {
    fake.waits_for = 2;
    open_pool(width);
    add(fake);
    add(fake);
    (void)next_ended();
    (void)next_ended();
}

static const struct fake *fake_at(int index) {
    return pending_runs[index]->run.private_data;
}

TEST(runs_start_by_priority_and_bring_their_output) {
    open_pool(1);
    add((struct fake){});
    add((struct fake){ .priority = 5 });
    add((struct fake){});

    assert_int_equal(next_ended(), 1);
    assert_int_equal(next_ended(), 0);
    assert_int_equal(next_ended(), 2);
    assert_string_equal(pending_runs[2]->stdout_text, "run 3");
    assert_int_equal(fake_at(2)->found_running, 1);
}

TEST(cheap_runs_run_in_parallel_and_only_once_even_if_the_machine_was_busy) {
    run_two_in_parallel(0, (struct fake){ .millicores = 1, .is_uncertain = true });

    assert_int_equal(shared->begun, 2);
    assert_int_equal(pending_runs[0]->run.result.cause, CAUSE_BUSY_MACHINE);
}

TEST(a_run_that_costs_more_than_the_machine_has_runs_alone) {
    open_pool(0);
    add((struct fake){ .millicores = HUGE_COST, .waits_for = NEVER });
    add((struct fake){ .millicores = 1 });
    while (shared->begun == 0)
        assert_null(worker_executor.collect(pool));
    assert_null(worker_executor.collect(pool));

    struct text progress = text_local(200);
    worker_executor.describe_runs(pool, &progress);
    EXPECT_TEXT(progress.data, "kill [...] s  failover\n");
    assert_false(pending_runs[1]->run.has_worker);

    worker_executor.interrupt(pool);
    (void)next_ended();
    (void)next_ended();
    assert_false(pending_runs[1]->has_result);
}

TEST(the_number_of_runs_overrides_the_cost) {
    run_two_in_parallel(2, (struct fake){ .millicores = HUGE_COST });
    assert_int_equal(fake_at(1)->found_running, 2);
}

TEST(a_worker_that_dies_costs_only_its_run_and_leaves_no_dir) {
    open_pool(1);
    add((struct fake){ .dies = true });
    add((struct fake){});

    assert_int_equal(next_ended(), 0);
    EXPECT_TEXT(pending_runs[0]->run.result.info.text,
                "the run was not finished: its process was killed[...]");
    assert_false(pending_runs[0]->is_fatal);
    assert_int_equal(access(shared->dir, F_OK), -1);

    assert_int_equal(next_ended(), 1);
    assert_string_equal(pending_runs[1]->stdout_text, "run 2");
}

TEST(a_cancelled_run_is_stopped_and_gives_no_result) {
    open_pool(1);
    add((struct fake){ .waits_for = NEVER });
    add((struct fake){});
    add((struct fake){});
    while (shared->begun == 0)
        assert_null(worker_executor.collect(pool));

    worker_executor.cancel(pool, pending_runs[0]);
    worker_executor.cancel(pool, pending_runs[1]);
    assert_int_equal(next_ended(), 2);
    assert_int_equal(shared->begun, 2);
}
