/* real time: it waits for the timeouts of processes. */
/* Tests that a program in virtual time is not blamed for the time that it waits for a CPU. */
#include <sched.h>
#include <stdlib.h>
#include <sys/resource.h>

#include "harness/program_model/program_check.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/lockstep.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"

#include "unit/program_fixture.h"

#define SPIN "while :; do :; done"
#define READY "send ringleader state; "

static struct process program = { .stdin_fd = -1, .stdout_fd = -1 },
                      competitor = { .stdin_fd = -1, .stdout_fd = -1 };
static struct response response;
static int errors;

AFTER_EACH_TEST {
    process_close(&program);
    process_close(&competitor);
    response_free(&response);
    close_launcher();
}

/* Limits the wait for one response to `ms`, without assuming an idle machine. */
static void wait_at_most(int64_t ms) {
    the_launcher()->assumes_quiet_machine = false;
    the_launcher()->response_wait_max_ns = ms * NS_PER_MS;
}

/* Starts a command, and waits for its first response. */
static void start(struct process *process, const char *command) {
    wait_at_most(60000);
    assert_int_equal(process_start(process, the_launcher(), command, &info), ERR_NONE);
    assert_int_equal(response_read(&response, process, RESPONSE_INIT_TIMEOUT_NS),
                     RESPONSE_COMPLETE);
}

TEST(a_program_that_sleeps_or_spins_uses_up_its_time) {
    start(&program, SHELL READY "read -r line");
    assert_int_equal(response_read(&response, &program, 150 * NS_PER_MS), RESPONSE_TIMED_OUT);
    start(&competitor, SHELL READY SPIN);
    assert_int_equal(response_read(&response, &competitor, 150 * NS_PER_MS), RESPONSE_TIMED_OUT);
}

/* The program gets about a sixth of the core, and any other load leaves it even less. */
TEST(a_program_that_waits_for_a_cpu_does_not_use_up_its_time) {
#ifdef __linux__
    cpu_set_t all, one;
    CPU_ZERO(&one);
    CPU_SET((size_t)sched_getcpu(), &one);
    assert_int_equal(sched_getaffinity(0, sizeof all, &all), 0);
    assert_int_equal(sched_setaffinity(0, sizeof one, &one), 0);
    start(&program, SHELL READY "read -r line; " SPIN);
    start(&competitor, SHELL READY SPIN);
    assert_int_equal(sched_setaffinity(0, sizeof all, &all), 0);
    assert_int_equal(setpriority(PRIO_PROCESS, (id_t)program.pid, getpriority(PRIO_PROCESS, 0) + 7),
                     0);

    assert_true(process_write_line(&program, "go", 2));
    wait_at_most(800);
    assert_int_equal(response_read(&response, &program, 500 * NS_PER_MS), RESPONSE_CPU_STARVED);
    process_close(&competitor); /* first, because even exiting needs a CPU */
#endif
}

static void count_errors(struct event_sink *sink, const struct event *event) {
    (void)sink;
    errors += event->kind == EVENT_ERROR;
}

/* Starts a run that abandons the first response long before the program's time limit.  Returns the
 * error that ends the run. */
static enum err start_run(void) {
    struct trace_header header = header_of_programs(2, 5000, 1);
    struct event_sink sink = { .put = count_errors };
    struct sim *sim;
    header.engine = ENGINE_SIM;
    errors = 0;
    const enum err rejection = lockstep_open(&header, "cat > /dev/null", the_launcher(),
                                             LOCKSTEP_PLAIN, &sink, &sim, &info);
    if (rejection != ERR_NONE)
        return rejection;

    while (sim->network.err == ERR_NONE && sim_step(sim, 1000, &sink))
        continue;

    const enum err err = sim->network.err;
    sim->network.kind->close(&sim->network);
    free(sim);
    return err;
}

TEST(a_run_that_cannot_schedule_a_program_does_not_blame_it) {
    wait_at_most(1);
    assert_int_equal(start_run(), ERR_BUSY);
    assert_int_equal(errors, 0);
    assert_int_equal(err_exit_code(ERR_BUSY), EXIT_INCONCLUSIVE);

    the_launcher()->assumes_quiet_machine = true;
    assert_int_equal(start_run(), ERR_START_FAILED);
}

TEST(a_model_check_that_cannot_schedule_a_program_does_not_blame_it) {
    static struct program_check check;
    const struct search_limits limits = {};
    check.header = header_of_programs(2, 5000, 1);
    check.config.cluster = check.header.cluster;
    wait_at_most(1);
    const enum err err =
        program_check_run(&check, "cat > /dev/null", the_launcher(), &limits, &info);
    program_check_close(&check);
    assert_int_equal(err, ERR_BUSY);
}
