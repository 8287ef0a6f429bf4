/* The system calls that give the kernel a time of day, or get one from it.
 *
 * To move only what a process reads would invent faults: "until one second from now" would be an
 * hour away, or long past.  So a seccomp filter stops these calls for the tracer, which converts
 * between the node's time and the true one.  An offset is how far the node's clock is ahead. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"
#include "systems/clock/vdso.h"

#if CAN_TRACE
enum { CLOCK_TIMERS_MAX = 1024 };

/* What the calls of all tasks have in common. */
struct clock_calls {
    int proc; /* a descriptor of /proc, in which tasks have the ids that we know; borrowed */
    int64_t offset_ns;
    struct clock_vdso vdso;
    int timer_count;
    struct clock_timer { /* a timerfd that has been set to a time of day */
        pid_t process;
        int fd;
    } timer[CLOCK_TIMERS_MAX];
};

struct clock_task {
    pid_t id, process; /* of the thread, and of its group */
    struct clock_addresses addresses;
    const struct timed_call *call; /* it is in this call, whose end we must see; or NULL */
    uint64_t argument;             /* the caller's own pointer to the call's time */
    int64_t call_offset_ns;        /* as the call began */
};

/* Installs the filter, for this process and all its children.  It must be traced already, or these
 * calls would fail.  False: errno. */
bool clock_calls_intercept(void);

/* For a task that the filter has stopped.  If task->call is set afterwards, the task must be
 * stopped again at the end of the call.  False: errno; the call goes on with the true time. */
bool clock_calls_begin(struct clock_calls *self, struct clock_task *task);
/* For a task that is stopped at the end of task->call. */
void clock_calls_end(const struct clock_calls *self, struct clock_task *task);
/* Does the task wait for a time of day?  If it is interrupted, the wait begins anew. */
bool clock_calls_is_waiting(const struct clock_task *task);

/* Brings the timerfds that are running forward by the step that the clock has just made. */
void clock_calls_move_timers(const struct clock_calls *self, int64_t step_ns);
/* Forgets the timers of a process that has ended. */
void clock_calls_remove_process(struct clock_calls *self, pid_t process);
#endif
