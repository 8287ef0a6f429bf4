/* Sets up the tracing of a member's processes, and verifies that it works.
 *
 * A kernel or container may forbid ptrace, or the vDSO may not be writable.  Each member therefore
 * first starts a probe, which is ringleader itself, steps the clock, and reads the probe's time.
 */
#include "systems/clock/member_clock.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"
#include "systems/clock/calls.h"
#include "systems/clock/tracee.h"
#include "systems/clock/tracer.h"
#include "systems/node/member.h"

#define UNSUPPORTED_PREFIX "a node's clock cannot jump on this machine: "

#if CAN_TRACE
#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

static const char probe_value[] = "probe"; /* as the value of MEMBER_CLOCK_VARIABLE */
#define PROBE_STEP_US US_PER_DAY
enum { ATTACH_TIMEOUT_S = 10 };

static bool open_sockets(int ends[2]) {
    return socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) == 0;
}

static bool send_number(int socket, int64_t number) {
    return send(socket, &number, sizeof number, MSG_NOSIGNAL) == (ssize_t)sizeof number;
}

/* Waits for the next number.  Returns -1 if the other end has closed. */
static int64_t receive_number(int socket) {
    int64_t number;
    ssize_t got;
    do
        got = recv(socket, &number, sizeof number, 0);
    while (got < 0 && errno == EINTR);

    return got == (ssize_t)sizeof number ? number : -1;
}

/* ---- the probe -------------------------------------------------------------------------- */

/* Signals that it is running, waits for the step, and sends the time according to the vDSO and to
 * the kernel. */
[[noreturn]] static void probe_main(void) {
    struct timespec kernel_time = {};
    (void)send_number(STDIN_FILENO, 0);
    (void)receive_number(STDIN_FILENO);

    (void)syscall(SYS_clock_gettime, CLOCK_REALTIME, &kernel_time);
    (void)send_number(STDIN_FILENO, sys_wall_clock_us());
    (void)send_number(STDIN_FILENO, kernel_time.tv_sec * US_PER_S);
    _exit(0);
}

/* Returns true if a program sees a clock step while this process's clock stays true. */
static bool probe_sees_step(const struct member_clock *self) {
    int ends[2];
    if (!open_sockets(ends))
        return false;

    const pid_t probe = fork();
    if (probe == 0) {
        (void)dup2(ends[1], STDIN_FILENO);
        (void)setenv(MEMBER_CLOCK_VARIABLE, probe_value, 1);
        execl("/proc/self/exe", "ringleader", MEMBER_ARGUMENT, (char *)NULL);
        _exit(EXIT_ENVIRONMENT);
    }

    close(ends[1]);
    bool sees = receive_number(ends[0]) == 0 && member_clock_set(self, PROBE_STEP_US) > 0 &&
                send_number(ends[0], 0);
    for (int reading = 0; reading < 2 && sees; reading++) {
        const int64_t read_us = receive_number(ends[0]);
        sees = llabs(read_us - sys_wall_clock_us() - PROBE_STEP_US) < PROBE_STEP_US / 4;
    }

    close(ends[0]);
    while (probe > 0 && waitpid(probe, NULL, 0) < 0 && errno == EINTR)
        continue;
    return sees;
}

/* ---- a member --------------------------------------------------------------------------- */

bool member_clock_prepare(struct member_clock *self, const char *value, struct err_info *info) {
    if (text_equal(value, probe_value))
        probe_main();

    *self = (struct member_clock){ .is_adjustable = value[0] != '\0',
                                   .initial_offset_us = strtoll(value, NULL, 10) };
    if (!self->is_adjustable)
        return true;

    self->tracer = clock_tracer_new();
    if (self->tracer != NULL && open_sockets(self->socket))
        return true;

    return err_describe(info, false, UNSUPPORTED_PREFIX "%s",
                        errno == ENOTSUP ? "the kernel has no vDSO that ringleader can patch"
                                         : strerror(errno));
}

int member_clock_trace(struct member_clock *self, pid_t first) {
    close(self->socket[0]);
    (void)send_number(self->socket[1], clock_tracer_attach(self->tracer, first) ? 0 : errno);
    return clock_tracer_serve(self->tracer, first, self->socket[1]);
}

bool member_clock_begin(struct member_clock *self, struct err_info *info) {
    if (!self->is_adjustable)
        return true;

    clock_tracer_free(self->tracer);
    self->tracer = NULL;
    close(self->socket[1]);
    const int64_t error = receive_number(self->socket[0]);
    if (error != 0)
        return err_describe(
            info, false,
            UNSUPPORTED_PREFIX
            "ptrace is not permitted (%s); causes include kernel.yama.ptrace_scope=3, some "
            "containers, and running under a debugger",
            strerror(error > 0 ? (int)error : ESRCH));

    if (!clock_calls_intercept())
        return err_describe(info, false, UNSUPPORTED_PREFIX "seccomp is not permitted (%s)",
                            strerror(errno));
    if (!probe_sees_step(self) || member_clock_set(self, self->initial_offset_us) < 0)
        return err_describe(info, false,
                            UNSUPPORTED_PREFIX "a test program still saw the true time; the kernel "
                                               "may not let a tracer write to the vDSO");

    return true;
}

int64_t member_clock_set(const struct member_clock *self, int64_t offset_us) {
    const bool is_sent = self->is_adjustable && send_number(self->socket[0], offset_us);
    return is_sent ? receive_number(self->socket[0]) : -1;
}

/* ---- exec ------------------------------------------------------------------------------- */

/* Asks the tracer to trace one more process.  Returns 0 or an errno. */
static int request_attach(pid_t tracer, pid_t process) {
    const struct timespec timeout = { .tv_sec = ATTACH_TIMEOUT_S };
    siginfo_t reply;
    sigset_t set;
    (void)sigemptyset(&set);
    (void)sigaddset(&set, CLOCK_TRACER_SIGNAL);
    (void)sigprocmask(SIG_BLOCK, &set, NULL);

    if (sigqueue(tracer, CLOCK_TRACER_SIGNAL, (union sigval){ .sival_int = process }) != 0 ||
        sigtimedwait(&set, &reply, &timeout) < 0)
        return errno;
    return reply.si_value.sival_int;
}

pid_t member_clock_fork(pid_t opener, int *error) {
    int ends[2];
    *error = 0;
    if (!open_sockets(ends))
        return -1;

    const pid_t child = fork();
    close(ends[child == 0 ? 0 : 1]);
    if (child > 0) {
        *error = request_attach(opener, child);
        (void)send_number(ends[0], *error);
    }

    if (child == 0 && receive_number(ends[1]) == 0)
        (void)clock_calls_intercept(); /* the first process has shown that this works */
    close(ends[child == 0 ? 1 : 0]);
    return child;
}

#else
bool member_clock_prepare(struct member_clock *self, const char *value, struct err_info *info) {
    *self = (struct member_clock){};
    return value[0] == '\0' ||
           err_describe(info, false, UNSUPPORTED_PREFIX "it requires Linux on an x86-64 processor");
}

int member_clock_trace(struct member_clock *self, pid_t first) {
    (void)self;
    (void)first;
    return 0;
}

bool member_clock_begin(struct member_clock *self, struct err_info *info) {
    (void)self;
    (void)info;
    return true;
}

int64_t member_clock_set(const struct member_clock *self, int64_t offset_us) {
    (void)self;
    (void)offset_us;
    return -1;
}

pid_t member_clock_fork(pid_t opener, int *error) {
    (void)opener;
    *error = ENOTSUP;
    return fork();
}
#endif
