/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Tests that a program in real time is not blamed for a busy machine.  The load is simulated by
 * wrapping process_is_busy(); program_starved.c has a test with real load. */
#include <poll.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/process.h"
#include "runtime/program/realtime.h"
#include "runtime/program/response.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/sys.h"

#include "unit/program_fixture.h"
#include "unit/threads_fixture.h"

static const char functions[] = SHELL "ready() { send ringleader init_ok; }\n"
                                      "await_wake() {\n"
                                      "  send ringleader state '\"wake_in_ms\":20'; read -r line\n"
                                      "}\n"
                                      "respond() { send ringleader state; send B done; }\n"
                                      "listen() { while read -r line; do :; done; }\n"
                                      "read -r line\n"; /* init */

/* The first call of process_is_busy() comes half a second into a timeout.  So a call that is this
 * close to the timeout, counted from the first, is the one that lets it expire. */
#define LAST_CALL_NS (600 * NS_PER_MS)

/* The simulated load on A.  Times count from the first call of process_is_busy() for it. */
static struct load {
    int64_t runnable_ns; /* A appears to wait for a CPU up to the first call after this time */
    /* The first call after this time sends A an empty line, and lasts until A has written
     * something.  0: there is no such call. */
    int64_t slow_call_ns;
    int64_t first_call_ns; /* real time */
    int64_t previous_call_ns;
} load;

bool __real_process_is_busy(const struct process *, int64_t *);
typeof(__real_process_is_busy) __wrap_process_is_busy;

bool __wrap_process_is_busy(const struct process *self, int64_t *cpu_ns) {
    if (self->node_dir_id != 1) /* A's process is the launcher's first */
        return __real_process_is_busy(self, cpu_ns);
    if (load.first_call_ns == 0)
        load.first_call_ns = sys_real_ns();

    const int64_t elapsed_ns = sys_real_ns() - load.first_call_ns;
    const bool is_busy =
        __real_process_is_busy(self, cpu_ns) || load.previous_call_ns < load.runnable_ns;
    load.previous_call_ns = elapsed_ns;
    if (load.slow_call_ns > 0 && elapsed_ns >= load.slow_call_ns) {
        load.slow_call_ns = 0;
        (void)!write(self->stdin_fd, "\n", 1);
        (void)sys_poll(&(struct pollfd){ .fd = self->stdout_fd, .events = POLLIN }, 1, SILENCE_NS);
    }

    return is_busy;
}

/* Starts two nodes.  `a` is the shell code that A runs after it has read `init`. */
static void start_a(const char *a, struct load with) {
    static struct trace_header header;
    static char script[1000];
    snprintf(script, sizeof script, "%sif has '\"node_id\":\"A'; then %s; else ready; fi; listen",
             functions, a);
    header = header_of_programs(2, US_PER_MS, 1);
    watch(&header);
    load = with;
    if (realtime_open(&header, script, the_launcher(), &cluster, &info))
        fail_msg("%s", info.text);
}

AFTER_EACH_TEST {
    close_cluster();
    close_launcher();
    launcher = (struct launcher){};
}

static void assert_no_error_before(const char *expected) {
    RUN_UNTIL(TOTAL(EVENT_ERROR) > 0 || text_equal(last_event(), expected));
    EXPECT_TEXT(last_event(), expected);
}

/* Waits for the end of the run, and returns its error. */
static enum err await_error(void) {
    run_to(TIME_NEVER);
    assert_int_equal(TOTAL(EVENT_ERROR), 0);
    return cluster->network->err;
}

TEST(waiting_for_a_cpu_does_not_use_up_the_time_for_init) {
    start_a("sleep 12; ready", (struct load){ .runnable_ns = 8 * NS_PER_S });
    assert_no_error_before("B start");
}

TEST(waiting_for_a_cpu_does_not_use_up_the_time_for_a_response) {
    start_a("ready; await_wake; sleep 4; respond", (struct load){ .runnable_ns = 60 * NS_PER_S });
    assert_no_error_before("A send done");
}

TEST(init_ok_counts_if_it_arrives_during_the_last_check) {
    start_a("read -r line; ready",
            (struct load){ .slow_call_ns = RESPONSE_INIT_TIMEOUT_NS - LAST_CALL_NS });
    assert_no_error_before("B start");
}

TEST(a_response_counts_if_it_arrives_during_the_last_check) {
    start_a("ready; await_wake; read -r line; respond",
            (struct load){ .slow_call_ns = RESPONSE_TIMEOUT_NS - LAST_CALL_NS });
    assert_no_error_before("A send done");
}

TEST(a_program_that_stays_silent_is_blamed_once_the_load_ends) {
    start_a("ready; await_wake", (struct load){ .runnable_ns = NS_PER_S });
    wait_for("A error A did not end its response to \"wake\" with a \"state\" within 2 s[...]");
}

TEST(a_run_that_cannot_schedule_a_program_does_not_blame_it) {
    the_launcher()->response_wait_max_ns = NS_PER_S;
    start_a(":", (struct load){ .runnable_ns = TIME_NEVER });
    assert_int_equal(await_error(), ERR_BUSY);
    EXPECT_TEXT(cluster->network->info.text, "the machine is too busy: [...]");
}

TEST(a_quiet_machine_is_never_blamed) {
    the_launcher()->response_wait_max_ns = NS_PER_S;
    launcher.assumes_quiet_machine = true;
    start_a(":", (struct load){ .runnable_ns = TIME_NEVER });
    assert_int_equal(await_error(), ERR_START_FAILED);
}
