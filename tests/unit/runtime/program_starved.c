/* In virtual time, a program is not blamed for the time in which it waits for a core. */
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

static struct process program = { .in = -1, .out = -1 }, rival = { .in = -1, .out = -1 };
static struct answer answer;
static int errors;

AFTER_EACH_TEST {
    process_close(&program);
    process_close(&rival);
    answer_free(&answer);
    close_launcher();
}

/* The machine is not vouched for, and one answer is waited for at most so long. */
static void wait_at_most(int64_t ms) {
    the_launcher()->assumes_quiet = false;
    the_launcher()->wait_max_ns = ms * NS_PER_MS;
}

/* Starts a command, and waits for its first answer. */
static void start(struct process *process, const char *command) {
    wait_at_most(60000);
    assert_int_equal(process_start(process, the_launcher(), command, &info), ERR_NONE);
    assert_int_equal(answer_read(&answer, process, ANSWER_INIT_NS), ANSWER_WHOLE);
}

TEST(a_program_that_sleeps_or_spins_uses_up_its_time) {
    start(&program, SHELL READY "read -r line");
    assert_int_equal(answer_read(&answer, &program, 150 * NS_PER_MS), ANSWER_SILENT);
    start(&rival, SHELL READY SPIN);
    assert_int_equal(answer_read(&answer, &rival, 150 * NS_PER_MS), ANSWER_SILENT);
}

/* The program gets about a sixth of the core, and any other load leaves it even less. */
TEST(a_program_that_waits_for_a_core_does_not) {
#ifdef __linux__
    cpu_set_t all, one;
    CPU_ZERO(&one);
    CPU_SET((size_t)sched_getcpu(), &one);
    assert_int_equal(sched_getaffinity(0, sizeof all, &all), 0);
    assert_int_equal(sched_setaffinity(0, sizeof one, &one), 0);
    start(&program, SHELL READY "read -r line; " SPIN);
    start(&rival, SHELL READY SPIN);
    assert_int_equal(sched_setaffinity(0, sizeof all, &all), 0);
    assert_int_equal(setpriority(PRIO_PROCESS, (id_t)program.pid, getpriority(PRIO_PROCESS, 0) + 7),
                     0);

    assert_true(process_write_line(&program, "go", 2));
    wait_at_most(800);
    assert_int_equal(answer_read(&answer, &program, 500 * NS_PER_MS), ANSWER_STARVED);
    process_close(&rival); /* first, for even to die takes a core */
#endif
}

static void count_errors(struct event_sink *sink, const struct event *event) {
    (void)sink;
    errors += event->kind == EVENT_ERROR;
}

/* Starts a run whose first answer is given up long before its time is used up, and returns the
 * error that ends it. */
static enum err start_run(void) {
    struct trace_header header = header_of_programs(2, 5000, 1);
    struct event_sink sink = { .put = count_errors };
    struct sim *sim;
    header.engine = ENGINE_SIM;
    errors = 0;
    const enum err refusal = lockstep_open(&header, "cat > /dev/null", the_launcher(),
                                           LOCKSTEP_PLAIN, &sink, &sim, &info);
    if (refusal != ERR_NONE)
        return refusal;

    while (sim->ring.err == ERR_NONE && sim_step(sim, 1000, &sink))
        continue;

    const enum err err = sim->ring.err;
    sim->ring.kind->close(&sim->ring);
    free(sim);
    return err;
}

TEST(a_run_that_cannot_give_a_program_its_time_blames_nobody) {
    wait_at_most(1);
    assert_int_equal(start_run(), ERR_BUSY);
    assert_int_equal(errors, 0);
    assert_int_equal(err_exit_code(ERR_BUSY), EXIT_INCONCLUSIVE);

    the_launcher()->assumes_quiet = true;
    assert_int_equal(start_run(), ERR_NO_START);
}

TEST(nor_does_a_check) {
    static struct program_check check;
    const struct search_limits limits = { 0 };
    check.header = header_of_programs(2, 5000, 1);
    check.config.elect = check.header.elect;
    wait_at_most(1);
    const enum err err =
        program_check_run(&check, "cat > /dev/null", the_launcher(), &limits, &info);
    program_check_close(&check);
    assert_int_equal(err, ERR_BUSY);
}
