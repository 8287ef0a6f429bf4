/* Intercepts the system calls that pass a wall-clock time to or from the kernel.
 *
 * A call with a deadline gets a converted copy of it, and its pointer is restored on exit.  An
 * interrupted wait restarts its system call and is converted again, so a clock step ends it early
 * or late as on a real machine.  A call that reads the time has the offset added to its result.
 */
#include "systems/clock/calls.h"

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"
#include "systems/clock/tracee.h"
#include "systems/clock/vdso.h"
#include "systems/node/syscall_filter.h"

#if CAN_TRACE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <sys/user.h>
#include <time.h>
#include <unistd.h>

#include <linux/futex.h>

#define NS_PER_SECOND INT64_C(1000000000)
#define FAR_FUTURE_S INT64_C(7000000000) /* a later deadline means "never", in any time */
#define VSYSCALL_AT                                                                                \
    UINT64_C(0xffffffffff600000) /* the exit of calls from there cannot be traced                  \
                                  */

/* Not defined in older headers. */
enum {
    CALL_PIDFD_OPEN = 434,
    CALL_PIDFD_GETFD = 438,
    CALL_FUTEX_WAITV = 449,
    CALL_FUTEX_WAIT = 455
};
enum { FUTEX_OP_LOCK_PI2 = 13 };
/* What an interrupted call returns inside the kernel, which only a tracer sees. */
enum { RESTART_UNLESS_HANDLED = 514, RESTART_WITH_SAVED_TIME = 516 };

enum { NONE = -1, SYSCALL_INSTRUCTION_BYTES = 2, RED_ZONE_BYTES = 128 };

enum call_kind {
    WAITS,         /* until a struct timespec */
    SETS_TIMERFD,  /* to a struct itimerspec */
    SETS_TIMER,    /* the same for a timer of timer_create() */
    READS_NS,      /* into a struct timespec */
    READS_US,      /* into a struct timeval */
    READS_SECONDS, /* as its result, and into a time_t if there is one */
};

/* The intercepted calls.  Arguments are counted from 0. */
static const struct timed_call {
    int number;
    enum call_kind kind;
    int time_argument;   /* the argument that points to the time */
    int clock_argument;  /* the argument that must be a wall clock, or NONE */
    int flags_argument;  /* the flags argument, or NONE */
    uint32_t mask, bits; /* (flags & mask) must equal bits */
} timed_calls[] = {
#define FUTEX(op) SYS_futex, WAITS, 3, NONE, 1, ~(uint32_t)FUTEX_PRIVATE_FLAG, op
    { FUTEX(FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME) },
    { FUTEX(FUTEX_WAIT_REQUEUE_PI | FUTEX_CLOCK_REALTIME) },
    { FUTEX(FUTEX_OP_LOCK_PI2 | FUTEX_CLOCK_REALTIME) },
    { FUTEX(FUTEX_LOCK_PI) },
#undef FUTEX
    { CALL_FUTEX_WAITV, WAITS, 3, 4, NONE, 0, 0 },
    { CALL_FUTEX_WAIT, WAITS, 4, 5, NONE, 0, 0 },
    { SYS_clock_nanosleep, WAITS, 2, 0, 1, TIMER_ABSTIME, TIMER_ABSTIME },
    { SYS_mq_timedsend, WAITS, 4, NONE, NONE, 0, 0 },
    { SYS_mq_timedreceive, WAITS, 4, NONE, NONE, 0, 0 },
    { SYS_timerfd_settime, SETS_TIMERFD, 2, NONE, 1, TFD_TIMER_ABSTIME, TFD_TIMER_ABSTIME },
    { SYS_timer_settime, SETS_TIMER, 2, NONE, 1, TIMER_ABSTIME, TIMER_ABSTIME },
    { SYS_clock_gettime, READS_NS, 1, 0, NONE, 0, 0 },
    { SYS_gettimeofday, READS_US, 0, NONE, NONE, 0, 0 },
    { SYS_time, READS_SECONDS, 0, NONE, NONE, 0, 0 },
};

/* ---- the filter ------------------------------------------------------------------------- */

/* The filter passes FIRST_CALL_ID plus the index in timed_calls to the tracer.  A program's own
 * filter may pass other values. */
enum { FIRST_CALL_ID = 0x7200 };

/* Adds the rule that stops the call of a row.  `clock` is ignored if the call has no such argument.
 * The flags and the clock are an int, so the upper half of their register is masked. */
static void add_rule(struct syscall_filter *filter, uint32_t index, uint32_t clock) {
    const struct timed_call *call = &timed_calls[index];
    struct scmp_arg_cmp tests[3];
    unsigned count = 0;
    if (call->flags_argument != NONE)
        tests[count++] = (struct scmp_arg_cmp){ (unsigned)call->flags_argument, SCMP_CMP_MASKED_EQ,
                                                call->mask, call->bits };
    if (call->clock_argument != NONE)
        tests[count++] = (struct scmp_arg_cmp){ (unsigned)call->clock_argument, SCMP_CMP_MASKED_EQ,
                                                UINT32_MAX, clock };
    /* Most waits have no deadline, and need not be slowed down. */
    if (call->kind == WAITS)
        tests[count++] = (struct scmp_arg_cmp){ (unsigned)call->time_argument, SCMP_CMP_NE, 0, 0 };

    syscall_filter_add(filter, SCMP_ACT_TRACE(FIRST_CALL_ID + index), call->number, tests, count);
}

bool clock_calls_intercept(void) {
    struct syscall_filter filter = {};
    for (uint32_t index = 0; index < COUNT_OF(timed_calls); index++) {
        const uint32_t last = timed_calls[index].clock_argument != NONE ? WALL_CLOCK_LAST : 0;
        for (uint32_t clock = 0; clock <= last; clock++) {
            if ((WALL_CLOCKS >> clock & 1) != 0)
                add_rule(&filter, index, clock);
        }
    }

    return syscall_filter_install(&filter, 0, 0) == 0;
}

/* ---- times ------------------------------------------------------------------------------ */

static int64_t ns_of(struct timespec time) {
    return time.tv_sec * NS_PER_SECOND + time.tv_nsec;
}

/* Returns true if `time` is a real deadline.  It is not if it is invalid, is 0 (which disarms a
 * timer), or is so late that it means "never". */
static bool is_deadline(struct timespec time) {
    return time.tv_sec > 0 && time.tv_sec < FAR_FUTURE_S && time.tv_nsec >= 0 &&
           time.tv_nsec < NS_PER_SECOND;
}

/* Returns a deadline for the kernel, clamped to just after 1970. */
static struct timespec deadline_at(int64_t ns) {
    ns = time_max(ns, 1);
    return (struct timespec){ ns / NS_PER_SECOND, ns % NS_PER_SECOND };
}

/* ---- timers ----------------------------------------------------------------------------- */

/* Searches a /proc file for a line that starts with `after`, then for one that starts with `label`,
 * and returns the number that follows.  Returns -1 if there is none. */
static long read_field(const struct clock_calls *self, const char *path, const char *after,
                       const char *label) {
    int fd = openat(self->proc_fd, path, O_RDONLY | O_CLOEXEC);
    FILE *file = fd >= 0 ? fdopen(fd, "r") : NULL;
    if (file == NULL) {
        sys_close(&fd);
        return -1;
    }

    char line[256];
    long number = -1;
    for (bool is_after = false; fgets(line, sizeof line, file) != NULL;) {
        is_after |= text_starts_with(line, after);
        if (is_after && text_starts_with(line, label)) {
            number = strtol(line + strlen(label), NULL, 0);
            break;
        }
    }

    fclose(file);
    return number;
}

static bool is_wall_clock(long clock) {
    return clock >= 0 && clock <= WALL_CLOCK_LAST && (WALL_CLOCKS >> clock & 1) != 0;
}

/* Returns a field from the fdinfo of one of the tracer's timerfds, or -1. */
static long timerfd_field(const struct clock_calls *self, int fd, const char *label) {
    return read_field(self, text_temp("self/fdinfo/%d", fd), "", label);
}

/* Returns a duplicate of a traced process's descriptor, or -1. */
static int copy_timer_fd(struct clock_timer timer) {
    int process = (int)syscall(CALL_PIDFD_OPEN, timer.process, 0);
    const int fd = process >= 0 ? (int)syscall(CALL_PIDFD_GETFD, process, timer.fd, 0) : -1;
    const int error = errno;
    sys_close(&process);
    errno = error;
    return fd;
}

/* Sets *is_wall if a timerfd uses a wall clock, and then tracks it for later steps.  On error,
 * returns false and sets errno. */
static bool track_timerfd(struct clock_calls *self, struct clock_timer timer, bool *is_wall) {
    const int fd = copy_timer_fd(timer);
    *is_wall = fd >= 0 && is_wall_clock(timerfd_field(self, fd, "clockid:"));
    if (fd < 0)
        return errno == EBADF; /* the kernel will report that to the caller */

    close(fd);
    int i = 0;
    while (i < self->timer_count &&
           (self->timers[i].process != timer.process || self->timers[i].fd != timer.fd))
        i++;
    if (!*is_wall || i < self->timer_count)
        return true;

    errno = EMFILE;
    if (i < CLOCK_TIMERS_MAX)
        self->timers[self->timer_count++] = timer;
    return i < CLOCK_TIMERS_MAX;
}

/* Sets *out if the deadline of a starting call is a wall-clock time.  For timers, this must be
 * queried from the kernel.  On error, returns false and sets errno. */
static bool classify_deadline(struct clock_calls *self, const struct clock_task *task,
                              enum call_kind kind, int timer, bool *out) {
    *out = true;
    if (kind == SETS_TIMERFD)
        return track_timerfd(self, (struct clock_timer){ task->process, timer }, out);
    if (kind == WAITS)
        return true;

    const struct short_text path = short_format("%ld/timers", (long)task->id);
    *out = is_wall_clock(read_field(self, path.data, text_temp("ID: %d\n", timer), "ClockID:"));
    return faccessat(self->proc_fd, path.data, R_OK, 0) == 0;
}

/* Computes the new setting of a timerfd after a step, and returns its flags.  Returns 0 if it has
 * no wall-clock deadline, since the descriptor may have been reused. */
static int plan_timerfd(const struct clock_calls *self, struct clock_timer timer, int64_t step_ns,
                        struct itimerspec *out) {
    int fd = copy_timer_fd(timer);
    const bool is_wall = fd >= 0 && is_wall_clock(timerfd_field(self, fd, "clockid:"));
    const long flags = is_wall ? timerfd_field(self, fd, "settime flags:") : 0;
    const bool is_armed = flags > 0 && (flags & TFD_TIMER_ABSTIME) != 0 &&
                          timerfd_gettime(fd, out) == 0 &&
                          out->it_value.tv_sec < FAR_FUTURE_S / 2 && ns_of(out->it_value) > 0;
    if (is_armed)
        out->it_value = deadline_at(1000 * sys_wall_clock_us() + ns_of(out->it_value) - step_ns);

    sys_close(&fd);
    return is_armed ? (int)flags : 0;
}

void clock_calls_adjust_timers(const struct clock_calls *self, int64_t step_ns) {
    struct itimerspec times[CLOCK_TIMERS_MAX];
    int flags[CLOCK_TIMERS_MAX];
    const int count = self->timer_count;

    /* Read all timers before setting any, since two descriptors may be the same timer. */
    for (int i = 0; i < count; i++)
        flags[i] = plan_timerfd(self, self->timers[i], step_ns, &times[i]);

    for (int i = 0; i < count; i++) {
        int fd = flags[i] != 0 ? copy_timer_fd(self->timers[i]) : -1;
        if (fd >= 0)
            (void)timerfd_settime(fd, flags[i], &times[i], NULL);
        sys_close(&fd);
    }
}

void clock_calls_remove_process(struct clock_calls *self, pid_t process) {
    for (int i = self->timer_count - 1; i >= 0; i--) {
        if (self->timers[i].process == process)
            self->timers[i] = self->timers[--self->timer_count];
    }
}

/* ---- system call entry and exit ---- */

static unsigned long long *argument_of(struct user_regs_struct *registers, int argument) {
    unsigned long long *const all[] = { &registers->rdi, &registers->rsi, &registers->rdx,
                                        &registers->r10, &registers->r8,  &registers->r9 };
    return all[argument];
}

static bool reads_time(const struct timed_call *call) {
    return call->kind == READS_NS || call->kind == READS_US || call->kind == READS_SECONDS;
}

/* Points the call at a copy of its deadline in true time.  The original may be shared with other
 * threads, so the copy goes on the caller's stack, where a signal frame would. */
static bool convert_deadline(struct clock_calls *self, struct clock_task *task,
                             const struct timed_call *call, struct user_regs_struct *registers) {
    struct timespec times[2] = {}; /* a timer's interval comes first */
    const size_t count = call->kind == WAITS ? 1 : 2, bytes = count * sizeof times[0];
    struct timespec *deadline = &times[count - 1];
    bool is_wall;
    if (!tracee_read(task->id, task->time_argument, times, bytes))
        return errno == EFAULT;
    if (!is_deadline(*deadline))
        return true;
    if (!classify_deadline(self, task, call->kind, (int)registers->rdi, &is_wall))
        return false;
    if (!is_wall)
        return true;

    task->call = call;
    if (self->offset_ns == 0)
        return true;

    const uint64_t copy_at = (registers->rsp - RED_ZONE_BYTES - bytes) & ~UINT64_C(15);
    *deadline = deadline_at(ns_of(*deadline) - self->offset_ns);
    *argument_of(registers, call->time_argument) = copy_at;
    return tracee_write(task->id, copy_at, times, bytes) &&
           tracee_exchange(PTRACE_SETREGS, task->id, registers);
}

bool clock_calls_handle_entry(struct clock_calls *self, struct clock_task *task) {
    struct user_regs_struct registers = {};
    unsigned long event_message = 0;
    if (task->addresses.offset_address == 0)
        return true;
    if (!tracee_exchange(PTRACE_GETEVENTMSG, task->id, &event_message) ||
        !tracee_exchange(PTRACE_GETREGS, task->id, &registers))
        return false;
    if (event_message - FIRST_CALL_ID >= COUNT_OF(timed_calls) || registers.rip >= VSYSCALL_AT)
        return true;

    const struct timed_call *call = &timed_calls[event_message - FIRST_CALL_ID];
    task->time_argument = *argument_of(&registers, call->time_argument);
    task->call_offset_ns = self->offset_ns;
    if (!reads_time(call))
        return convert_deadline(self, task, call, &registers);

    /* On some machines the vDSO makes a system call, and the stub then adds the offset itself. */
    if (!clock_vdso_contains(&self->vdso, task->addresses, registers.rip))
        task->call = call;
    return true;
}

/* Adds the offset to the time that a call has read. */
static void convert_result(const struct clock_calls *self, const struct clock_task *task,
                           struct user_regs_struct *registers) {
    if (task->call->kind == READS_SECONDS) {
        const int64_t seconds = (1000 * sys_wall_clock_us() + self->offset_ns) / NS_PER_SECOND;
        registers->rax = (uint64_t)seconds;
        if (task->time_argument != 0)
            (void)tracee_write(task->id, task->time_argument, &seconds, sizeof seconds);
        return;
    }

    const int64_t unit_ns = task->call->kind == READS_US ? 1000 : 1;
    int64_t time[2] = {}; /* seconds, and the rest */
    if (!tracee_read(task->id, task->time_argument, time, sizeof time))
        return;

    const int64_t ns = time[0] * NS_PER_SECOND + time[1] * unit_ns + self->offset_ns;
    time[0] = ns / NS_PER_SECOND;
    time[1] = ns % NS_PER_SECOND / unit_ns;
    (void)tracee_write(task->id, task->time_argument, time, sizeof time);
}

void clock_calls_handle_exit(const struct clock_calls *self, struct clock_task *task) {
    struct user_regs_struct registers = {};
    const struct timed_call *call = task->call;
    if (call == NULL || !tracee_exchange(PTRACE_GETREGS, task->id, &registers)) {
        task->call = NULL;
        return;
    }

    const int64_t result = (int64_t)registers.rax;
    *argument_of(&registers, call->time_argument) = task->time_argument;
    if (reads_time(call)) {
        if (result >= 0)
            convert_result(self, task, &registers);
    } else if (call->kind == WAITS) {
        if (result == -RESTART_WITH_SAVED_TIME)
            registers.rax = (uint64_t)-RESTART_UNLESS_HANDLED;
    } else if (result == 0 && task->call_offset_ns != self->offset_ns) {
        /* The clock was stepped while the timer was being set, so repeat the call. */
        registers.rax = registers.orig_rax;
        registers.rip -= SYSCALL_INSTRUCTION_BYTES;
    }

    (void)tracee_exchange(PTRACE_SETREGS, task->id, &registers);
    task->call = NULL;
}

bool clock_calls_is_waiting(const struct clock_task *task) {
    return task->call != NULL && task->call->kind == WAITS;
}
#endif
