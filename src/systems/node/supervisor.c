/* Runs the start command, the actions and the components of one member.
 *
 * Each runs in its own process group and writes to the node's log, which is our stderr.  We adopt
 * their orphans, so all processes of the service descend from us.  The state command and the
 * clients do not, and so are never mistaken for a component.
 */
#include "systems/node/supervisor.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"
#include "systems/node/components.h"
#include "systems/node/sandbox_io.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/operator_action.h"

enum { LINE_BYTES = 200 };
#define WATCH_MS 100       /* poll interval for a component that is down or paused */
#define REVIVE_WATCH_MS 10 /* the same while it is being revived, so that a crash is seen too */
/* A component that has not shut down by then is killed, as systemd does. */
#define STOP_TIMEOUT_S 90
/* While this file exists, the start command should not restart the server. */
#define SERVER_STOPPED_PATH "/run/server-stopped"

struct child {
    pid_t group;     /* also the pid of its leader; 0: not started */
    bool is_running; /* the group leader */
    int status;      /* valid after it exits */
};

struct supervisor {
    struct supervisor_commands commands;
    struct process requests; /* only `out`, our stdin, and its buffer */
    int signal_fd;           /* a signalfd for SIGTERM and SIGCHLD */
    struct child start_child, action;
    struct child revived[COMPONENT_COUNT]; /* the verbs `manager` and `server` */
    /* How long a revived component may still take to appear once its verb has ended, or 0.  It is
     * counted down by the polls, so neither a pause nor a busy machine uses it up. */
    long appears_within_ms[COMPONENT_COUNT];
    enum component_status status[COMPONENT_COUNT];
    int64_t next_watch_ns;
    struct graceful_stop {
        int count; /* the component's processes; 0: not shutting down */
        int64_t until_ns;
    } stop[COMPONENT_COUNT];
    bool is_stopping;
    bool outlives_start_command; /* a component has been killed, which may end the start command */

    long action_id;
    bool is_setup_step;   /* the action is a one-time setup step, not a fault */
    int action_output_fd; /* the action's stdout and stderr; -1: none */
    char last_line[2048]; /* the start of the last non-blank line of `output` */
    bool line_has_ended;
};

static void reply(const char *text) {
    sandbox_io_report(SUPERVISOR_PREFIX, text);
}

/* ---- children --------------------------------------------------------------------------- */

/* Sets $TARGET, and $LOG_FD as a direct path to the node's log.  Background processes of the action
 * can write there without their output being mistaken for its last line. */
static void prepare_action(const char *target) {
    enum { FIRST_FD_ABOVE_SHELL = 20 };
    const int log = fcntl(STDERR_FILENO, F_DUPFD, FIRST_FD_ABOVE_SHELL);
    if (setenv("TARGET", target, 1) != 0 ||
        (log >= 0 && setenv("LOG_FD", text_temp("%d", log), 1) != 0))
        sandbox_io_fail("cannot set a variable: ", strerror(errno));
}

/* Starts a child for sandbox_io_exec_shell().  Only an action has a `target`, which may be "". */
static struct child spawn(const char *command, const char *verb, const char *target, int input,
                          int output) {
    const pid_t pid = fork();
    if (pid < 0)
        sandbox_io_fail("cannot start a process: ", strerror(errno));
    if (pid > 0)
        return (struct child){ .group = pid, .is_running = true };

    sigset_t none;
    (void)setsid();
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, NULL);
    if (target != NULL)
        prepare_action(target);
    sandbox_io_exec_shell(command, verb, input, output, output);
}

/* Signals a child's process group, or the child itself if it has not created its group yet.
 * Returns false if no process is left. */
static bool signal_child(const struct child *child, int signal_number) {
    if (child->group == 0)
        return false;
    return kill(-child->group, signal_number) == 0 ||
           (child->is_running && kill(child->group, signal_number) == 0);
}

/* Records an exit.  Returns true if `pid` is this child. */
static bool record_exit(struct child *child, pid_t pid, int status) {
    if (child->group != pid || !child->is_running)
        return false;

    child->is_running = false;
    child->status = process_shell_status(status);
    return true;
}

static void report_component(struct supervisor *self, enum component component,
                             enum component_status status, const char *keyword, int number) {
    self->status[component] = status;
    if (status != COMPONENT_IS_DOWN)
        self->appears_within_ms[component] = 0;
    if (component == COMPONENT_SERVER && status == COMPONENT_IS_RUNNING)
        (void)unlink(SERVER_STOPPED_PATH);
    reply(text_temp("%s %d %d", keyword, (int)component, number));
}

/* Reaps all exited processes.  The verb `manager` must stay in the foreground, but `server` may
 * delegate and exit. */
static void reap(struct supervisor *self) {
    int status;
    for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
        (void)record_exit(&self->start_child, pid, status);
        (void)record_exit(&self->action, pid, status);

        for (enum component i = 0; i < COMPONENT_COUNT; i++) {
            struct child *verb = &self->revived[i];
            if (!record_exit(verb, pid, status) || self->is_stopping ||
                self->appears_within_ms[i] > 0 || (i == COMPONENT_SERVER && verb->status == 0))
                continue;

            components_resume(self->commands.components, i);
            report_component(self, i, COMPONENT_IS_DOWN, "exited", verb->status);
        }
    }
}

/* ---- actions ---------------------------------------------------------------------------- */

static void begin_action(struct supervisor *self, const char *request) {
    char verb[LINE_BYTES] = "", target[LINE_BYTES] = "";
    int pipe_fds[2];
    if (pipe2(pipe_fds, O_CLOEXEC) != 0)
        sandbox_io_fail("cannot create a pipe: ", strerror(errno));

    self->action_id = strtol(request, NULL, 10);
    (void)sscanf(request, "%*s %99s %99s", verb, target);
    self->is_setup_step = action_is_listed(VERBS_ONCE, verb);
    self->action = spawn(self->commands.verb_command, verb, target, -1, pipe_fds[1]);
    self->action_output_fd = pipe_fds[0];
    self->last_line[0] = '\0';
    close(pipe_fds[1]);
    (void)fcntl(self->action_output_fd, F_SETFL, O_NONBLOCK);
}

static void track_last_line(struct supervisor *self, const char *bytes, size_t count) {
    size_t length = strlen(self->last_line);
    for (size_t i = 0; i < count; i++) {
        const bool is_blank = (unsigned char)bytes[i] <= ' ';
        self->line_has_ended |= bytes[i] == '\n' || bytes[i] == '\r';
        if (is_blank && (self->line_has_ended || length == 0))
            continue;

        if (self->line_has_ended)
            length = 0;
        self->line_has_ended = false;
        if (length + 1 < sizeof self->last_line)
            self->last_line[length++] = (char)(is_blank ? ' ' : bytes[i]);
    }

    self->last_line[length] = '\0';
}

/* Copies what the action has printed to the log, at most what a pipe holds. */
static void log_action_output(struct supervisor *self) {
    char bytes[64 * 1024];
    const ssize_t count =
        self->action_output_fd >= 0 ? read(self->action_output_fd, bytes, sizeof bytes) : -1;
    if (count == 0)
        sys_close(&self->action_output_fd);
    if (count <= 0)
        return;

    (void)!write(STDERR_FILENO, bytes, (size_t)count);
    track_last_line(self, bytes, (size_t)count);
}

/* Detaches from the action.  A server that it started may keep printing, so a `cat` process copies
 * the remaining output to the log. */
static void release_action(struct supervisor *self) {
    log_action_output(self);
    if (self->last_line[0] != '\0' && !self->line_has_ended)
        (void)!write(STDERR_FILENO, "\n", 1);
    if (self->action_output_fd >= 0) {
        (void)fcntl(self->action_output_fd, F_SETFL, 0);
        (void)spawn("exec cat", NULL, NULL, self->action_output_fd, STDERR_FILENO);
    }

    sys_close(&self->action_output_fd);
    self->action = (struct child){};
}

static void poll_action(struct supervisor *self) {
    log_action_output(self);
    if (self->action.group == 0 || self->action.is_running)
        return;

    if (self->action.status == 0 && !self->is_setup_step)
        sandbox_io_report_impact(IMPACT_ADAPTER_ACTIONS_RUN, 1);

    struct text message = text_local(LINE_BYTES);
    text_appendf(&message, "ended %ld %d ", self->action_id, self->action.status);
    text_append_redacted(&message, self->last_line, strlen(self->last_line));
    reply(message.data);
    release_action(self);
}

/* ---- the manager and the server --------------------------------------------------------- */

static void kill_component(struct supervisor *self, enum component component) {
    const int count = components_kill(self->commands.components, component, self->action.group);
    if (count > 0) {
        sandbox_io_report_impact(IMPACT_PROCESSES_KILLED, (uint64_t)count);
        self->stop[component].count = 0;
        self->outlives_start_command = true;
        self->revived[component].is_running = false; /* its exit is expected */
    }
    report_component(self, component, count > 0 ? COMPONENT_IS_DOWN : self->status[component],
                     "killed", count);
}

static void stop_component(struct supervisor *self, enum component component, int signal_number) {
    if (component == COMPONENT_SERVER)
        (void)mknod(SERVER_STOPPED_PATH, S_IFREG | 0644, 0);

    const int count =
        components_stop(self->commands.components, component, self->action.group, signal_number);
    if (count <= 0) {
        report_component(self, component, self->status[component], "stopped", count);
        return;
    }

    self->status[component] = COMPONENT_IS_RUNNING;
    self->outlives_start_command = true;
    self->revived[component].is_running = false; /* its exit is expected */
    self->stop[component] =
        (struct graceful_stop){ count, sys_real_ns() + STOP_TIMEOUT_S * NS_PER_S };
}

/* Reports when a graceful shutdown has finished, or kills the component after the timeout. */
static void poll_graceful_stop(struct supervisor *self, enum component component) {
    struct graceful_stop *stop = &self->stop[component];
    const bool any_remaining = components_are_stopping(self->commands.components, component);
    if (any_remaining && sys_real_ns() < stop->until_ns)
        return;

    if (any_remaining) {
        (void)components_kill(self->commands.components, component, self->action.group);
        report_component(self, component, COMPONENT_IS_DOWN, "overdue", STOP_TIMEOUT_S);
    } else {
        report_component(self, component, COMPONENT_IS_DOWN, "stopped", stop->count);
    }
    stop->count = 0;
}

static void pause_component(struct supervisor *self, enum component component) {
    const int count = components_pause(self->commands.components, component, self->action.group);
    if (count > 0 && self->status[component] != COMPONENT_IS_PAUSED)
        sandbox_io_report_impact(IMPACT_PROCESSES_PAUSED, (uint64_t)count);
    report_component(self, component, count > 0 ? COMPONENT_IS_PAUSED : self->status[component],
                     "paused", count);
}

static void resume_component(struct supervisor *self, enum component component) {
    if (self->status[component] != COMPONENT_IS_PAUSED)
        return;

    components_resume(self->commands.components, component);
    report_component(self, component, COMPONENT_IS_RUNNING, "resumed", 0);
}

/* Runs a component's verb, unless the system has already restarted the component. */
static void revive_component(struct supervisor *self, enum component component, long grace_ms) {
    (void)unlink(SERVER_STOPPED_PATH);
    if (self->status[component] != COMPONENT_IS_DOWN || self->revived[component].is_running ||
        components_have_processes(self->commands.components, component, self->action.group))
        return;

    self->revived[component] =
        spawn(self->commands.verb_command, component_name(component), NULL, -1, STDERR_FILENO);
    self->appears_within_ms[component] = grace_ms;
    self->next_watch_ns = 0;
}

static int watch_ms(const struct supervisor *self) {
    const long *left_ms = self->appears_within_ms;
    return left_ms[COMPONENT_MANAGER] > 0 || left_ms[COMPONENT_SERVER] > 0 ? REVIVE_WATCH_MS
                                                                           : WATCH_MS;
}

static void await_component(struct supervisor *self, enum component component) {
    long *left_ms = &self->appears_within_ms[component];
    *left_ms = *left_ms > REVIVE_WATCH_MS ? *left_ms - REVIVE_WATCH_MS : 0;
    if (*left_ms == 0)
        report_component(self, component, COMPONENT_IS_DOWN, "absent",
                         self->revived[component].status);
}

/* Reports changes that the system itself made to a component that is down or paused. */
static void watch_components(struct supervisor *self) {
    struct components *components = self->commands.components;
    if (self->is_stopping || sys_real_ns() < self->next_watch_ns)
        return;

    self->next_watch_ns = sys_real_ns() + watch_ms(self) * NS_PER_MS;
    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (self->stop[i].count > 0) {
            poll_graceful_stop(self, i);
        } else if (self->status[i] == COMPONENT_IS_DOWN &&
                   components_have_processes(components, i, self->action.group)) {
            report_component(self, i, COMPONENT_IS_RUNNING, "running", 0);
        } else if (self->appears_within_ms[i] > 0 && !self->revived[i].is_running) {
            await_component(self, i);
        } else if (self->status[i] == COMPONENT_IS_PAUSED &&
                   !components_are_paused(components, i)) {
            components_resume(components, i);
            self->revived[i].is_running = false;
            report_component(self, i, COMPONENT_IS_DOWN, "died", 0);
        }
    }
}

/* ---- the loop --------------------------------------------------------------------------- */

static void on_request(struct supervisor *self, const char *line) {
    if (text_equal(line, "start")) {
        self->start_child = spawn(self->commands.start_command, NULL, NULL, -1, STDERR_FILENO);
        reply("started");
    } else if (text_starts_with(line, "call ")) {
        begin_action(self, line + strlen("call "));
    } else if (text_equal(line, "abandon")) {
        (void)signal_child(&self->action, SIGKILL);
        release_action(self);
    } else if (text_starts_with(line, "kill ")) {
        kill_component(self, supervisor_parse_component(line));
    } else if (text_starts_with(line, "stop ")) {
        stop_component(self, supervisor_parse_component(line),
                       (int)strtol(strrchr(line, ' '), NULL, 10));
    } else if (text_starts_with(line, "pause ")) {
        pause_component(self, supervisor_parse_component(line));
    } else if (text_starts_with(line, "resume ")) {
        resume_component(self, supervisor_parse_component(line));
    } else if (text_starts_with(line, "revive ")) {
        revive_component(self, supervisor_parse_component(line),
                         strtol(strrchr(line, ' '), NULL, 10));
    }
}

static void handle_requests(struct supervisor *self) {
    struct text request = text_local(LINE_BYTES);
    while (!self->is_stopping && sandbox_io_read_line(&self->requests, &request))
        on_request(self, request.data);
}

/* Signals the groups of the start command and of revived components.  Returns false if nothing is
 * left of them. */
static bool signal_server_groups(const struct supervisor *self, int signal_number) {
    bool any_remaining = false;
    for (enum component i = 0; i < COMPONENT_COUNT; i++)
        any_remaining |= signal_child(&self->revived[i], signal_number);
    return signal_child(&self->start_child, signal_number) || any_remaining;
}

/* A paused process cannot handle SIGTERM, so it also gets SIGCONT, as with systemd. */
static void handle_signals(struct supervisor *self) {
    struct signalfd_siginfo signal;
    while (read(self->signal_fd, &signal, sizeof signal) == (ssize_t)sizeof signal) {
        if (signal.ssi_signo != SIGTERM)
            continue;

        self->is_stopping = true;
        (void)signal_server_groups(self, SIGTERM);
        for (enum component i = 0; i < COMPONENT_COUNT; i++)
            resume_component(self, i);
    }
}

/* A graceful stop is complete when all process groups of the service are gone. */
static bool should_exit(const struct supervisor *self) {
    if (self->is_stopping)
        return !signal_server_groups(self, 0);
    return self->start_child.group != 0 && !self->start_child.is_running &&
           !self->outlives_start_command;
}

/* Returns the poll timeout, or -1 to wait for input only. */
static int sleep_ms(const struct supervisor *self) {
    enum { STOPPING_POLL_MS = 20 }; /* the last process of a group may not be our child */
    if (self->is_stopping)
        return STOPPING_POLL_MS;

    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (self->status[i] != COMPONENT_IS_RUNNING || self->stop[i].count > 0)
            return watch_ms(self);
    }
    return -1;
}

void supervisor_main(struct supervisor_commands commands) {
    struct supervisor self = { .commands = commands,
                               .requests = { .stdin_fd = -1, .stdout_fd = STDIN_FILENO },
                               .action_output_fd = -1 };
    sigset_t watched;
    (void)sigemptyset(&watched);
    (void)sigaddset(&watched, SIGTERM);
    (void)sigaddset(&watched, SIGCHLD);
    (void)sigprocmask(SIG_BLOCK, &watched, NULL);
    self.signal_fd = signalfd(-1, &watched, SFD_NONBLOCK | SFD_CLOEXEC);
    if (self.signal_fd < 0)
        sandbox_io_fail("cannot watch for signals: ", strerror(errno));

    (void)prctl(PR_SET_NAME, "ringleader-verb");
    (void)prctl(PR_SET_CHILD_SUBREAPER, 1);
    (void)fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);

    while (!should_exit(&self)) {
        struct pollfd fds[] = { { self.is_stopping ? -1 : self.requests.stdout_fd, POLLIN, 0 },
                                { self.signal_fd, POLLIN, 0 },
                                { self.action_output_fd, POLLIN, 0 } };
        (void)poll(fds, COUNT_OF(fds), sleep_ms(&self));

        handle_requests(&self);
        handle_signals(&self);
        reap(&self);
        poll_action(&self);
        watch_components(&self);
    }

    _exit(self.start_child.status);
}
#endif
