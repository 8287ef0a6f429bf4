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
    int waits_for; /* waits until this many jobs have started */
    int64_t millicores;
    bool dies, is_uncertain;

    int found_running; /* result: the number of running jobs, including this one */
};

static struct {
    atomic_int begun, running;
    char dir[sizeof programs_launcher.dir];
} *shared;

static void *pool;
static struct job *jobs[FAKES_MAX];
static int job_count;

static void run_fake(const struct campaign *unused, struct campaign_run *run) {
    struct fake *fake = run->private_data;
    (void)unused;
    fake->found_running += ++shared->running;
    text_copy(shared->dir, sizeof shared->dir, programs_launcher.dir);
    run->spec.on_phase("failover");
    printf("job %d", ++shared->begun);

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
    while (job_count > 0)
        campaign_run_release(&jobs[--job_count]->run);

    launcher_close(&programs_launcher);
    munmap(shared, sizeof *shared);
}

static void add(struct fake fake) {
    struct job *job = calloc(1, sizeof *job + sizeof fake);
    assert_non_null(job);
    job->campaign = &campaign;
    job->reference_count = 1;
    job->run.order.position = (uint64_t)job_count;
    job->run.priority = fake.priority;
    job->run.spec.header.subject = &subject_system;
    job->run.spec.header.elect.nodes = 3;
    system_setup(&job->run.spec.header)->node_resources.millicores = fake.millicores;
    text_copy(job->run.name, sizeof job->run.name, "kill");
    job->run.private_data = memcpy(job->private_data, &fake, sizeof fake);

    jobs[job_count++] = job;
    assert_int_equal(worker_executor.add(pool, job, &(struct err_info){}), ERR_NONE);
}

/* Returns the index of the next job that ends. */
static uint64_t next_ended(void) {
    const struct job *job = NULL;
    while (job == NULL)
        job = worker_executor.collect(pool);
    return job->run.order.position;
}

/* Terminates only if both jobs run concurrently. */
static void run_two_in_parallel(int width, struct fake fake) {
    fake.waits_for = 2;
    open_pool(width);
    add(fake);
    add(fake);
    (void)next_ended();
    (void)next_ended();
}

static const struct fake *fake_at(int index) {
    return jobs[index]->run.private_data;
}

TEST(jobs_start_by_priority_and_bring_their_output) {
    open_pool(1);
    add((struct fake){});
    add((struct fake){ .priority = 5 });
    add((struct fake){});

    assert_int_equal(next_ended(), 1);
    assert_int_equal(next_ended(), 0);
    assert_int_equal(next_ended(), 2);
    assert_string_equal(jobs[2]->stdout_text, "job 3");
    assert_int_equal(fake_at(2)->found_running, 1);
}

TEST(cheap_jobs_run_in_parallel_and_only_once_even_if_the_machine_was_busy) {
    run_two_in_parallel(0, (struct fake){ .millicores = 1, .is_uncertain = true });

    assert_int_equal(shared->begun, 2);
    assert_int_equal(jobs[0]->run.result.cause, CAUSE_BUSY_MACHINE);
}

TEST(a_job_that_costs_more_than_the_machine_has_runs_alone) {
    open_pool(0);
    add((struct fake){ .millicores = HUGE_COST, .waits_for = NEVER });
    add((struct fake){ .millicores = 1 });
    while (shared->begun == 0)
        assert_null(worker_executor.collect(pool));
    assert_null(worker_executor.collect(pool));

    struct text progress = text_local(200);
    worker_executor.describe_jobs(pool, &progress);
    EXPECT_TEXT(progress.data, "kill [...] s  failover\n");
    assert_false(jobs[1]->run.has_worker);

    worker_executor.interrupt(pool);
    (void)next_ended();
    (void)next_ended();
    assert_false(jobs[1]->has_result);
}

TEST(the_number_of_jobs_overrides_the_cost) {
    run_two_in_parallel(2, (struct fake){ .millicores = HUGE_COST });
    assert_int_equal(fake_at(1)->found_running, 2);
}

TEST(a_worker_that_dies_costs_only_its_job_and_leaves_no_dir) {
    open_pool(1);
    add((struct fake){ .dies = true });
    add((struct fake){});

    assert_int_equal(next_ended(), 0);
    EXPECT_TEXT(jobs[0]->run.result.info.text,
                "the run was not finished: its process was killed[...]");
    assert_false(jobs[0]->is_fatal);
    assert_int_equal(access(shared->dir, F_OK), -1);

    assert_int_equal(next_ended(), 1);
    assert_string_equal(jobs[1]->stdout_text, "job 2");
}

TEST(a_cancelled_job_is_stopped_and_gives_no_result) {
    open_pool(1);
    add((struct fake){ .waits_for = NEVER });
    add((struct fake){});
    add((struct fake){});
    while (shared->begun == 0)
        assert_null(worker_executor.collect(pool));

    worker_executor.cancel(pool, jobs[0]);
    worker_executor.cancel(pool, jobs[1]);
    assert_int_equal(next_ended(), 2);
    assert_int_equal(shared->begun, 2);
}
