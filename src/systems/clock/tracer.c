/* Traces the processes of a node.
 *
 * A task is a thread.  A traced task stops, and waitpid() reports it, when it starts another task
 * or a program, when a signal arrives, and at the system calls of calls.h.  It continues when the
 * tracer resumes it.  See ptrace(2) for the rules, especially those for SIGSTOP.
 */
#include "systems/clock/tracer.h"

#include "core/base/text.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/clock/calls.h"
#include "systems/clock/tracee.h"
#include "systems/clock/vdso.h"
#include "systems/node/sandbox_io.h"

#if CAN_TRACE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ptrace.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { TASKS_MAX = 32768, STOPS_PER_POLL = 64 };
enum { SYSCALL_STOP = SIGTRAP | 0x80 }; /* as reported with PTRACE_O_TRACESYSGOOD */
#define ORPHAN_TIMEOUT_NS (5000 * NS_PER_MS)

struct traced_task {
    struct clock_task task;
    /* A new task that stops before its creator's event has arrived is held until then. */
    int held_status;       /* status of that stop; 0: not held */
    int64_t held_since_ns; /* for a timeout, in case its creator was killed */
};

struct clock_tracer {
    struct clock_calls calls;
    bool has_warned;
    int signal_fd; /* a signalfd */
    int task_count;
    struct traced_task traced[TASKS_MAX];
};

/* Warns, once, that something does not follow the clock, with the reason from errno.  Exiting tasks
 * are ignored. */
static void warn(struct clock_tracer *self, const char *description) {
    if (errno == ESRCH || self->has_warned)
        return;

    self->has_warned = true;
    sandbox_io_report("warning ",
                      text_temp("has %s that is not affected by `clock`: %s", description,
                                errno == ENOEXEC ? "it is a 32-bit program" : strerror(errno)));
}

/* ---- the table of tasks ----------------------------------------------------------------- */

static struct traced_task *find_task(struct clock_tracer *self, pid_t id) {
    for (int i = 0; i < self->task_count; i++) {
        if (self->traced[i].task.id == id)
            return &self->traced[i];
    }

    return NULL;
}

/* Adds a task.  If the table is full, kills the task and returns NULL. */
static struct traced_task *add_task(struct clock_tracer *self, pid_t id) {
    if (self->task_count == TASKS_MAX) {
        sandbox_io_report("error ", "has too many threads for a separate clock");
        (void)kill(id, SIGKILL);
        return NULL;
    }

    self->traced[self->task_count] = (struct traced_task){ .task = { .id = id, .process = id } };
    return &self->traced[self->task_count++];
}

static void remove_task(struct clock_tracer *self, pid_t id) {
    struct traced_task *traced = find_task(self, id);
    if (traced != NULL)
        *traced = self->traced[--self->task_count];
}

/* ---- stops ------------------------------------------------------------------------------ */

/* Resumes a task as if it were not traced: it receives its signal, and SIGSTOP stops it. */
static void resume(const struct clock_task *task, int status) {
    const int event = status >> 16, number = WSTOPSIG(status);
    const bool is_signal = event == 0 && number != SYSCALL_STOP;
    if (event == PTRACE_EVENT_STOP && number != SIGTRAP)
        (void)tracee_request(PTRACE_LISTEN, task->id, 0, 0);
    else
        (void)tracee_request(task->call != NULL ? PTRACE_SYSCALL : PTRACE_CONT, task->id, 0,
                             is_signal ? (uint64_t)number : 0);
}

static void release_task(struct traced_task *traced) {
    if (traced->held_status != 0)
        resume(&traced->task, traced->held_status);
    traced->held_status = 0;
}

static bool write_offset(const struct clock_tracer *self, const struct clock_task *task) {
    return tracee_write(task->id, task->addresses.offset_address, &self->calls.offset_ns,
                        sizeof(int64_t));
}

/* Gives a new thread or process the clock of the task that created it. */
static void on_creation(struct clock_tracer *self, const struct clock_task *creator) {
    unsigned long number = 0;
    siginfo_t unused;
    if (!tracee_exchange(PTRACE_GETEVENTMSG, creator->id, &number))
        return;

    /* Do not add a task that has already exited, since its ID may be reused. */
    const pid_t id = (pid_t)number;
    if (waitid(P_PID, (id_t)id, &unused, WEXITED | WNOHANG | WNOWAIT | __WALL) != 0)
        return;

    struct traced_task *traced = find_task(self, id);
    if (traced == NULL && (traced = add_task(self, id)) == NULL)
        return;

    /* Signal 0 only asks whether there is such a thread in that process. */
    const bool is_thread = syscall(SYS_tgkill, creator->process, id, 0) == 0;
    traced->task.process = is_thread ? creator->process : id;
    traced->task.addresses = creator->addresses;

    /* The clock may have been stepped since the memory was copied. */
    if (!is_thread && creator->addresses.offset_address != 0 && !write_offset(self, &traced->task))
        warn(self, "a process");
    release_task(traced);
}

/* Installs the clock in a new program.  The thread that called execve() now has the ID of the
 * process. */
static void on_exec(struct clock_tracer *self, pid_t id) {
    unsigned long former = (unsigned long)id;
    if (tracee_exchange(PTRACE_GETEVENTMSG, id, &former) && (pid_t)former != id)
        remove_task(self, (pid_t)former);

    struct clock_task *task = &find_task(self, id)->task;
    *task = (struct clock_task){ .id = id, .process = id };
    if (!clock_vdso_install(&self->calls.vdso, id, &task->addresses) || !write_offset(self, task))
        warn(self, "a program");
}

static void on_stop(struct clock_tracer *self, pid_t id, int status) {
    const int event = status >> 16;
    struct traced_task *traced = find_task(self, id);
    if (traced == NULL) {
        traced = add_task(self, id);
        if (traced != NULL) {
            traced->held_status = status;
            traced->held_since_ns = sys_real_ns();
        }
        return;
    }

    if (event == PTRACE_EVENT_EXEC) {
        on_exec(self, id);
        traced = find_task(self, id);
    } else if (event == PTRACE_EVENT_FORK || event == PTRACE_EVENT_VFORK ||
               event == PTRACE_EVENT_CLONE) {
        on_creation(self, &traced->task);
    } else if (event == PTRACE_EVENT_SECCOMP) {
        if (!clock_calls_handle_entry(&self->calls, &traced->task))
            warn(self, "a wait or a timer");
    } else if (WSTOPSIG(status) == SYSCALL_STOP) {
        clock_calls_handle_exit(&self->calls, &traced->task);
    }

    resume(&traced->task, status);
}

/* Releases the tasks whose creator's event never arrived.  Their clocks cannot jump until they
 * start a program. */
static void release_orphans(struct clock_tracer *self) {
    for (struct traced_task *traced = self->traced; traced < self->traced + self->task_count;
         traced++) {
        if (traced->held_status == 0 || sys_real_ns() - traced->held_since_ns < ORPHAN_TIMEOUT_NS)
            continue;

        errno = EOWNERDEAD;
        warn(self, "a process");
        release_task(traced);
    }
}

/* ---- requests --------------------------------------------------------------------------- */

/* Writes the new offset to a task, unless that was already done for another thread of its process.
 * Returns false if the task has no clock, as after an exec that has not been reported yet. */
static bool step_clock(struct clock_tracer *self, const struct clock_task *task, int64_t old_ns) {
    int64_t found_ns = 0;
    if (task->addresses.offset_address == 0)
        return false;

    const bool is_read =
        tracee_read(task->id, task->addresses.offset_address, &found_ns, sizeof found_ns);
    if (is_read && found_ns != old_ns)
        return found_ns == self->calls.offset_ns;
    if (is_read && write_offset(self, task))
        return true;

    if (errno != EFAULT)
        warn(self, "a process");
    return false;
}

/* Steps the clock.  Returns the number of processes affected. */
static int64_t set_offset(struct clock_tracer *self, int64_t offset_ns) {
    const int64_t old_ns = self->calls.offset_ns;
    struct clock_calls *calls = &self->calls;
    int64_t stepped = 0;
    if (offset_ns == old_ns)
        return 0;

    /* Tasks woken by the step must read the new time, so update the offsets first. */
    calls->offset_ns = offset_ns;
    for (int i = 0; i < self->task_count; i++) {
        const struct clock_task *task = &self->traced[i].task;
        stepped += step_clock(self, task, old_ns) && task->id == task->process;
    }

    clock_calls_adjust_timers(calls, offset_ns - old_ns);
    for (int i = 0; i < self->task_count; i++) {
        if (clock_calls_is_waiting(&self->traced[i].task))
            (void)tracee_request(PTRACE_INTERRUPT, self->traced[i].task.id, 0, 0);
    }

    return stepped;
}

/* Handles one request.  Returns false if the socket is closed. */
static bool serve_request(struct clock_tracer *self, int requests) {
    int64_t offset_us;
    if (recv(requests, &offset_us, sizeof offset_us, 0) != (ssize_t)sizeof offset_us)
        return false;

    const int64_t stepped = set_offset(self, 1000 * offset_us);
    return send(requests, &stepped, sizeof stepped, MSG_NOSIGNAL) > 0;
}

/* Handles the next signal.  SIGCHLD only wakes the tracer. */
static void serve_signal(struct clock_tracer *self) {
    struct signalfd_siginfo got;
    if (read(self->signal_fd, &got, sizeof got) != (ssize_t)sizeof got ||
        (int)got.ssi_signo != CLOCK_TRACER_SIGNAL)
        return;

    const union sigval reply = { .sival_int = clock_tracer_attach(self, got.ssi_int) ? 0 : errno };
    (void)sigqueue((pid_t)got.ssi_pid, CLOCK_TRACER_SIGNAL, reply);
}

static sigset_t awaited_signals(void) {
    sigset_t set;
    (void)sigemptyset(&set);
    (void)sigaddset(&set, SIGCHLD);
    (void)sigaddset(&set, CLOCK_TRACER_SIGNAL);
    return set;
}

struct clock_tracer *clock_tracer_new(void) {
    const sigset_t set = awaited_signals();
    struct clock_tracer *self = xcalloc(1, sizeof *self);

    if (!clock_vdso_init(&self->calls.vdso)) {
        free(self);
        errno = ENOTSUP;
        return NULL;
    }

    self->calls.proc_fd = open("/proc", O_PATH | O_CLOEXEC);
    self->signal_fd = signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC);
    if (self->calls.proc_fd >= 0 && self->signal_fd >= 0 && sigprocmask(SIG_BLOCK, &set, NULL) == 0)
        return self;

    const int error = errno;
    clock_tracer_free(self);
    errno = error;
    return NULL;
}

void clock_tracer_free(struct clock_tracer *self) {
    const sigset_t set = awaited_signals();
    (void)sigprocmask(SIG_UNBLOCK, &set, NULL);
    sys_close(&self->calls.proc_fd);
    sys_close(&self->signal_fd);
    free(self);
}

bool clock_tracer_attach(struct clock_tracer *self, pid_t process) {
    const uint64_t options = PTRACE_O_TRACEEXEC | PTRACE_O_TRACEFORK | PTRACE_O_TRACEVFORK |
                             PTRACE_O_TRACECLONE | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACESYSGOOD |
                             PTRACE_O_EXITKILL;
    return tracee_request(PTRACE_SEIZE, process, 0, options) && add_task(self, process) != NULL;
}

int clock_tracer_serve(struct clock_tracer *self, pid_t first, int requests) {
    struct pollfd fds[] = { { requests, POLLIN, 0 }, { self->signal_fd, POLLIN, 0 } };
    for (bool has_more = true;;) {
        (void)sys_poll(fds, 2, has_more ? 0 : ORPHAN_TIMEOUT_NS);
        if (fds[0].revents != 0 && !serve_request(self, requests))
            fds[0].fd = -1;
        if (fds[1].revents != 0)
            serve_signal(self);

        has_more = true;
        for (int i = 0; i < STOPS_PER_POLL && has_more; i++) {
            int status = 0;
            const pid_t id = waitpid(-1, &status, WNOHANG | __WALL);
            has_more = id > 0;
            if (has_more && WIFSTOPPED(status)) {
                on_stop(self, id, status);
            } else if (id == first) {
                return status;
            } else if (has_more) {
                remove_task(self, id);
                clock_calls_remove_process(&self->calls, id);
            }
        }

        release_orphans(self);
    }
}
#endif
