/* Intercepts the system calls that pass a wall-clock time to or from the kernel, for a node whose
 * clock is offset from the true time.
 *
 * Shifting only the times that a process reads would create false faults: "until one second from
 * now" would be an hour away, or long past.  A seccomp filter therefore stops these calls for the
 * tracer (tracer.h), which converts between the node's time and the true time.  An offset is how
 * far the node's clock is ahead.  A task is a thread.
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"
#include "systems/clock/vdso.h"

#if CAN_TRACE
enum { CLOCK_TIMERS_MAX = 1024 };

/* State shared by all tasks. */
struct clock_calls {
    int proc_fd; /* borrowed; the /proc of the tracer's PID namespace */
    int64_t offset_ns;
    struct clock_vdso vdso;
    int timer_count;
    struct clock_timer { /* a timerfd with an absolute wall-clock deadline */
        pid_t process;
        int fd;
    } timers[CLOCK_TIMERS_MAX];
};

struct clock_task {
    pid_t id, process; /* thread ID and thread group ID */
    struct clock_addresses addresses;
    const struct timed_call *call; /* call in progress whose exit must be intercepted, or NULL */
    uint64_t time_argument;        /* the call's original time pointer */
    int64_t call_offset_ns;        /* offset when the call began */
};

/* Installs the filter for this process and its children.  The process must already be traced, or
 * the intercepted calls would fail.  On error, returns false and sets errno. */
bool clock_calls_intercept(void);

/* Handles a task that the seccomp filter has stopped.  If this sets task->call, the caller must
 * stop the task again at the exit of the system call.  On error, returns false and sets errno, and
 * the system call uses the true time. */
bool clock_calls_handle_entry(struct clock_calls *self, struct clock_task *task);
/* Handles a task that is stopped at the exit of task->call. */
void clock_calls_handle_exit(const struct clock_calls *self, struct clock_task *task);
/* Returns true if the task is waiting for a wall-clock deadline.  Interrupting it restarts the
 * wait. */
bool clock_calls_is_waiting(const struct clock_task *task);

/* Adjusts the armed timerfds after the clock was stepped by `step_ns`. */
void clock_calls_adjust_timers(const struct clock_calls *self, int64_t step_ns);
/* Removes the timers of a process that has exited. */
void clock_calls_remove_process(struct clock_calls *self, pid_t process);
#endif
