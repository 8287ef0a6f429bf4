/* The init process of a member's sandbox.  A member is one node of a real system, such as etcd, in
 * its own Linux namespaces.
 *
 * This process is PID 1 there, so kill(-1) reaches only the sandbox.  It reads requests from
 * ringleader on stdin and writes reports to stdout.  Times are real time.  It runs these verbs,
 * which are shell commands:
 *
 *     verb           purpose                       request   reports
 *     MEMBER_VERB_START     the service itself
 *     MEMBER_VERB_AGENT     runs a class's verbs (agent.h)
 *     MEMBER_VERB_STATE     prints the member's state               state, state-fails
 *     MEMBER_VERB_SETTINGS  prints the server's settings  settings  settings line, done or failed
 *     MEMBER_VERB_WRITE     writes the given numbers      write     wrote, client-error,
 * client-silent MEMBER_VERB_READ      reads all numbers back        read      found, read
 *     MEMBER_VERB_LOOKUP    looks up single numbers       lookup    looked-up
 *     MEMBER_VERB_REPLICA   reads this member's replica   replica   replica-line, -done, -fails
 *
 * Beside the external client, the request `fresh-client` starts MEMBER_VERB_FRESH_CLIENT, a second
 * instance of MEMBER_VERB_WRITE for one number.  If it is acknowledged, the report is
 * `fresh-client-served`.
 *
 * Other requests are freeze, thaw, shutdown, disk, sync, clock and power-loss, which is answered on
 * stdin with a struct member_last_report.  Other reports are client-exits, note, warning and
 * error.  The external client has only MEMBER_VERB_AGENT, MEMBER_VERB_WRITE and
 * MEMBER_VERB_LOOKUP.
 *
 * An instance of the user's service has only MEMBER_VERB_START, which starts on the request `begin`
 * and is restarted whenever it exits.  Its output is read here (instance_output.h), and `blocked`
 * and `unblocked` report whether it is blocked on its store.  The output of a user-defined system
 * is read the same way if it has work patterns.
 *
 * The application's sandbox has no verbs.  It runs the application's processes (app_processes.h)
 * and optionally requests (requests.h).  It also reports `blocked` and `unblocked`, and
 * `intermediary NAME` if it finds a connection pooler.  Without --app it only holds its namespaces.
 * The request `leader` gives the address for published ports (forwarder.h), or has no argument.
 */
#include "systems/node/member.h"

#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "runtime/program/stderr_tail.h"
#include "runtime/program/process.h"
#include "runtime/session/control_socket.h"
#include "runtime/session/known_secrets.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "systems/clock/member_clock.h"
#include "systems/disk/disk.h"
#include "systems/disk/listeners.h"
#include "systems/disk/page_cache.h"
#include "systems/network/forwarder.h"
#include "systems/network/intermediary.h"
#include "systems/network/blocked_socket.h"
#include "systems/node/agent.h"
#include "systems/node/components.h"
#include "systems/node/fence_socket.h"
#include "systems/node/sandbox_io.h"
#include "systems/node/mounts.h"
#include "systems/node/resolver.h"
#include "systems/node/sandbox.h"
#include "systems/node/supervisor.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/port_list.h"
#include "systems/subject/trace/writes.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/app_processes.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/patterns.h"
#include "systems/workload/requests.h"

const char *const member_verb_names[MEMBER_VERB_COUNT] = { "start",    "agent",   "state",
                                                           "settings", "write",   "read",
                                                           "lookup",   "replica", "write" };
const char *const member_verb_variables[MEMBER_VERB_COUNT] = {
    "RINGLEADER_START",    "RINGLEADER_AGENT",   "RINGLEADER_STATE",
    "RINGLEADER_SETTINGS", "RINGLEADER_WRITE",   "RINGLEADER_READ",
    "RINGLEADER_LOOKUP",   "RINGLEADER_REPLICA", "RINGLEADER_FRESH_CLIENT"
};
const char *const member_pattern_variables[] = { "RINGLEADER_WORKS", "RINGLEADER_BEGINS",
                                                 "RINGLEADER_ENDS" };

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>

#define TICK_US (50 * US_PER_MS)
#define VERB_RESTART_DELAY_US                                                                      \
    (200 * US_PER_MS)                      /* delay before restarting a state command or a client */
#define STATE_EXPIRY_US (3 * US_PER_S)     /* after this much silence the state is `unknown` */
#define SILENCE_TIMEOUT_US (15 * US_PER_S) /* after this much silence a state command is killed */

struct verb_process {
    char *command; /* NULL: none */
    pid_t pid;     /* also its process group; 0: not running */
    /* Not 0 while the verb is inside the agent, whose `pid` it then has. */
    uint64_t request_id;
    bool has_exited; /* with `status`; its output may still be unread */
    int status;
    bool has_input, has_errors;     /* its stdout or stderr may have lines to read */
    bool is_silent;                 /* the client's reply is overdue, and this was reported */
    bool has_output;                /* since it was started */
    int64_t since_us;               /* last start, request, output line or exit */
    struct process io;              /* only its pipes and their buffers */
    struct process errors;          /* its stderr, if captures_stderr(); copied to the log */
    struct stderr_tail stderr_tail; /* since its last reply */
};

struct member_process {
    struct process ringleader; /* our stdin; only its pipe and buffer */
    struct verb_process verbs[MEMBER_VERB_COUNT];
    struct disk disk;
    bool intercepts_disk; /* for faults and power losses, and to time the lines of `output` */
    struct member_clock clock;
    struct fence_socket fencing;
    int64_t now_us;
    int64_t state_expires_us;
    char state[SANDBOX_LINE_BYTES]; /* the newest state, until it is reported */
    int64_t next_state_report_us;
    bool is_paused, is_stopping, is_write_pending;
    bool is_lookup_pending;
    bool has_supervisor; /* MEMBER_VERB_START runs the supervisor instead of the service
                            (supervisor.h) */
    struct supervisor_commands supervised;
    bool is_user_verb[MEMBER_VERB_COUNT]; /* its command is not the adapter's */
    bool locks_cwd;         /* only the user's verbs may write to the current directory */
    uint64_t request_count; /* sent to the agent */

    bool reads_output; /* the output of MEMBER_VERB_START is read through `output` */

    /* Only for a service instance. */
    bool is_instance, is_app;
    int64_t start_due_us; /* when to start the service, or TIME_NEVER */
    struct instance_output output;
    struct blocked_socket blocked_socket;

    /* Only for the application, which also uses `blocked_socket`. */
    struct app_processes app;
    struct requests requests;
    struct intermediary intermediary;
    struct forwarder forwarder;
};

/* Poll slots: each verb's stdout (the slot of MEMBER_VERB_START holds the disk listener), each
 * verb's stderr, our stdin, the disk's guests, and the output of an instance. */
enum {
    WATCH_ERRORS = MEMBER_VERB_COUNT,
    WATCH_STDIN = WATCH_ERRORS + MEMBER_VERB_COUNT,
    WATCH_GUESTS,
    WATCH_OUTPUT,
    WATCH_COUNT = WATCH_OUTPUT + INSTANCE_STREAMS
};

static void write_redacted_line(int fd, const char *prefix, const char *line) {
    struct text shown = text_local(200);
    text_append_redacted(&shown, line, strlen(line));
    sandbox_io_write_line(fd, prefix, shown.data);
}

/* ---- verbs ------------------------------------------------------------------------------- */

/* Returns true for a verb that runs continuously and replies to each number that it is sent. */
static bool is_client(enum member_verb kind) {
    return kind == MEMBER_VERB_WRITE || kind == MEMBER_VERB_LOOKUP;
}

/* Returns true if the verb's stderr passes through us, so that we can report why it fails. */
static bool captures_stderr(enum member_verb kind) {
    return kind != MEMBER_VERB_START && kind != MEMBER_VERB_READ;
}

/* Returns true for a verb that runs once for each request.  The others run all the time. */
static bool is_query(enum member_verb kind) {
    return kind == MEMBER_VERB_SETTINGS || kind == MEMBER_VERB_READ ||
           kind == MEMBER_VERB_REPLICA || kind == MEMBER_VERB_FRESH_CLIENT;
}

/* Creates the pipe for a verb's stdin, or a socket where a descriptor must pass through it. */
static bool open_stdin(enum member_verb kind, int ends[2]) {
    if (kind != MEMBER_VERB_START && kind != MEMBER_VERB_AGENT)
        return pipe2(ends, O_CLOEXEC) == 0;

    const int type = kind == MEMBER_VERB_AGENT ? SOCK_SEQPACKET : SOCK_STREAM;
    return socketpair(AF_UNIX, type | SOCK_CLOEXEC, 0, ends) == 0;
}

/* Runs a verb's command in a shell, in its own process group.  Returns its pid. */
static pid_t spawn_verb(struct member_process *self, enum member_verb kind, int in, int out,
                        int errors) {
    const pid_t pid = fork();
    if (pid < 0)
        sandbox_io_fail("cannot start a process: ", strerror(errno));
    if (pid > 0)
        return pid;

    (void)setsid();
    if (!self->intercepts_disk)
        listener_skip_sync();
    if (self->is_user_verb[kind] && self->locks_cwd)
        mounts_make_cwd_writable_for_process();

    /* The service sends us its disk listener.  All its output goes to its log. */
    if (kind == MEMBER_VERB_START) {
        (void)sandbox_send_fd(in, self->intercepts_disk ? listener_install() : -1);
        if (self->has_supervisor && dup2(in, STDIN_FILENO) >= 0)
            supervisor_main(self->supervised);
        in = -1;
        out = self->reads_output ? self->output.slave_fds[0] : STDERR_FILENO;
        errors = self->reads_output ? self->output.slave_fds[1] : STDERR_FILENO;
    } else {
        listener_join_as_guest();
    }

    sandbox_io_exec_shell(self->verbs[kind].command, NULL, in, out, errors);
}

/* Starts a verb with pipes for stdin and stdout.  A verb of a class is passed to the agent, unless
 * that is down.  Stdin stays open only for verbs that get requests.  On failure the member
 * exits. */
static void start_verb(struct member_process *self, enum member_verb kind) {
    struct verb_process *verb = &self->verbs[kind];
    const struct verb_process *agent = &self->verbs[MEMBER_VERB_AGENT];
    int in[2], out[2], errors[2] = { -1, STDERR_FILENO };
    if (!open_stdin(kind, in) || pipe2(out, O_CLOEXEC) != 0 ||
        (captures_stderr(kind) && pipe2(errors, O_CLOEXEC) != 0))
        sandbox_io_fail("cannot create a pipe: ", strerror(errno));

    *verb = (struct verb_process){ verb->command, .since_us = self->now_us,
                                   .io = { .stdin_fd = in[1], .stdout_fd = out[0] },
                                   .errors = { .stdin_fd = -1, .stdout_fd = errors[0] } };
    if (kind > MEMBER_VERB_AGENT && !self->is_user_verb[kind] && agent->pid != 0 &&
        !agent->has_exited &&
        agent_request(agent->io.stdin_fd, ++self->request_count, member_verb_names[kind],
                      (int[]){ in[0], out[1], errors[1] })) {
        verb->request_id = self->request_count;
        verb->pid = agent->pid;
    } else {
        verb->pid = spawn_verb(self, kind, in[0], out[1], errors[1]);
    }

    close(in[0]);
    close(out[1]);
    if (kind == MEMBER_VERB_START)
        disk_attach_server(&self->disk, sandbox_receive_fd(in[1]));
    (void)fcntl(in[1], F_SETFL, O_NONBLOCK);
    (void)fcntl(out[0], F_SETFL, O_NONBLOCK);
    if (captures_stderr(kind)) {
        close(errors[1]);
        (void)fcntl(errors[0], F_SETFL, O_NONBLOCK);
    }

    if (!is_client(kind) && kind != MEMBER_VERB_AGENT && kind != MEMBER_VERB_FRESH_CLIENT &&
        !(kind == MEMBER_VERB_START && self->has_supervisor))
        sys_close(&verb->io.stdin_fd);
}

static void log_error_line(struct verb_process *verb, const char *line, size_t length) {
    struct text redacted = text_local(16384);
    char end = '\n';
    (void)!writev(STDERR_FILENO,
                  (struct iovec[]){ { (void *)(uintptr_t)line, length }, { &end, 1 } }, 2);

    text_append_redacted(&redacted, line, length);
    stderr_tail_add(&verb->stderr_tail, redacted.data, redacted.length);
}

struct verb_error {
    char text[200];
};

static struct verb_error last_error(const struct verb_process *verb) {
    struct verb_error result;
    struct text text = text_init(result.text, sizeof result.text);
    stderr_tail_describe(&verb->stderr_tail, &text);
    return result;
}

/* Copies a verb's stderr to the log, and updates its stderr tail. */
static void drain_stderr(struct verb_process *verb) {
    enum { LINE_BATCH_MAX = 1024 };
    const char *line;
    size_t length;
    for (int i = 0; i < LINE_BATCH_MAX; i++) {
        verb->has_errors = sandbox_io_next_line(&verb->errors, &line, &length) == PROCESS_LINE;
        if (!verb->has_errors)
            return;
        log_error_line(verb, line, length);
    }
}

/* Like drain_stderr(), for a verb that has exited.  Its last line need not end with a newline. */
static void drain_final_stderr(struct verb_process *verb) {
    const struct buffer *rest = &verb->errors.output;
    drain_stderr(verb);
    if (buffer_bytes(rest) > 0)
        log_error_line(verb, rest->data + rest->begin, buffer_bytes(rest));
}

/* Reports a verb's failure and its stderr tail to ringleader, in a line that starts with
 * `prefix`. */
static void report_failure(const char *prefix, struct verb_process *client,
                           const char *description) {
    drain_stderr(client);
    const struct verb_error error = last_error(client);
    sandbox_io_report(
        prefix, text_temp("%s%s%s", description, error.text[0] != '\0' ? ": " : "", error.text));
}

static void report_write_result(struct member_process *self, const char *result) {
    struct text redacted = text_local(2 * EVENT_TEXT_BYTES); /* it may quote a driver's error */
    if (text_starts_with(result, "yes"))
        text_append(&redacted, result);
    else
        text_append_redacted(&redacted, result, strlen(result));

    if (self->is_write_pending)
        sandbox_io_report("wrote ", redacted.data);
    self->is_write_pending = false;
}

/* Reports the result of the pending lookup, if there is one.  Other lines only go to the log, since
 * the real reply would otherwise be attributed to the next number. */
static void report_lookup_result(struct member_process *self, const char *line) {
    char word[10] = "";
    (void)sscanf(line, "%9s", word);
    if (!text_equal(word, "found") && !text_equal(word, "missing") &&
        !text_equal(word, "unknown")) {
        write_redacted_line(STDERR_FILENO,
                            "`lookup` must reply found, missing or unknown, but printed: ", line);
        return;
    }

    if (self->is_lookup_pending)
        sandbox_io_report("looked-up ", line);
    self->is_lookup_pending = false;
}

static void begin_lookup(struct member_process *self, const char *number) {
    struct verb_process *verb = &self->verbs[MEMBER_VERB_LOOKUP];
    self->is_lookup_pending = true;
    if (verb->pid == 0) {
        report_lookup_result(self, "unknown");
        return;
    }

    verb->since_us = self->now_us;
    sandbox_io_write_line(verb->io.stdin_fd, "", number);
}

static void begin_fresh_client(struct member_process *self, const char *number) {
    struct verb_process *verb = &self->verbs[MEMBER_VERB_FRESH_CLIENT];
    if (verb->pid != 0)
        return;

    start_verb(self, MEMBER_VERB_FRESH_CLIENT);
    sandbox_io_write_line(verb->io.stdin_fd, "", number);
    sys_close(&verb->io.stdin_fd);
}

/* Stores the newest state for the next report and extends its expiry.  An empty line only extends
 * the expiry. */
static void set_state(struct member_process *self, const char *state) {
    if (text_starts_with(state, ROLE_NAME_EXITED)) { /* it may quote the log */
        struct text redacted = text_init(self->state, sizeof self->state);
        text_append_redacted(&redacted, state, strlen(state));
    } else if (state[0] != '\0') {
        text_copy(self->state, sizeof self->state, state);
    }

    self->state_expires_us = self->now_us + STATE_EXPIRY_US;
}

/* Splits the reason off a line "starting: REASON". */
static void on_state_line(struct member_process *self, const char *line) {
    static const char prefix[] = ROLE_NAME_STARTING ": ";
    const bool has_reason = text_starts_with(line, prefix);
    if (has_reason || text_equal(line, ROLE_NAME_STARTING))
        write_redacted_line(STDOUT_FILENO, "state-starting ",
                            has_reason ? line + strlen(prefix) : "");
    set_state(self, has_reason ? ROLE_NAME_STARTING : line);
}

/* Reports the line `done`, or `failure_prefix` and the reason. */
static void report_query_end(const struct verb_process *verb, const char *done,
                             const char *failure_prefix) {
    if (!verb->has_exited)
        sandbox_io_report(failure_prefix, "timed out");
    else if (verb->status == 0)
        sandbox_io_report(done, "");
    else if (last_error(verb).text[0] != '\0')
        sandbox_io_report(failure_prefix, last_error(verb).text);
    else
        sandbox_io_report(failure_prefix, text_temp("exit status %d", verb->status));
}

static void report_setting(const char *line) {
    char redacted[SANDBOX_LINE_BYTES];
    const int name_length = (int)strcspn(line, "=");
    struct text text = text_init(redacted, sizeof redacted);
    text_append_n(&text, line, (size_t)name_length);
    text_append_redacted(&text, line + name_length, strlen(line + name_length));
    sandbox_io_report("settings line ", redacted);
}

/* Applies a line from the agent to the verb of its request. */
static void on_agent_reply(struct member_process *self, const char *line) {
    struct agent_reply reply;
    if (!agent_parse_reply(line, &reply))
        return;

    struct verb_process *verb = self->verbs;
    while (verb < self->verbs + MEMBER_VERB_COUNT && verb->request_id != reply.request_id)
        verb++;

    if (verb == self->verbs + MEMBER_VERB_COUNT) { /* it has been ended in the meantime */
        if (reply.pid != 0)
            (void)kill(-reply.pid, SIGKILL);
    } else if (reply.pid != 0) {
        verb->pid = reply.pid;
        verb->request_id = 0;
    } else {
        verb->has_exited = true;
        verb->status = reply.status;
    }
}

/* Records the exit of a child.  If it is the agent, the verbs inside it end with its error. */
static void record_exit(struct member_process *self, pid_t pid, int status) {
    struct verb_process *agent = &self->verbs[MEMBER_VERB_AGENT];
    struct text line = text_local(200);
    /* A process that the agent has forked announces itself before it can exit. */
    while (agent->pid != 0 && sandbox_io_read_line(&agent->io, &line))
        on_agent_reply(self, line.data);
    if (pid == agent->pid)
        drain_stderr(agent);

    for (struct verb_process *verb = self->verbs; verb < self->verbs + MEMBER_VERB_COUNT; verb++) {
        if (verb->pid != pid || verb->has_exited)
            continue;

        verb->has_exited = true;
        verb->status = process_shell_status(status);
        if (verb->request_id != 0 && last_error(verb).text[0] == '\0')
            verb->stderr_tail = agent->stderr_tail;
    }
}

/* Kills the remaining processes of a verb and reports the consequence: an unknown state, a write
 * with an unknown outcome, or the end of a read. */
static void end_verb(struct member_process *self, enum member_verb kind) {
    struct verb_process *verb = &self->verbs[kind];
    if (verb->pid == 0)
        return;

    /* A thread of the agent cannot be killed.  It ends when it finds its pipes closed. */
    if (verb->request_id == 0)
        (void)kill(-verb->pid, SIGKILL);
    if (captures_stderr(kind))
        drain_final_stderr(verb);
    if (is_client(kind))
        sandbox_io_report("client-exits ", text_temp("%d %s", verb->status, last_error(verb).text));
    if (kind == MEMBER_VERB_STATE && !verb->has_output && verb->has_exited && verb->status != 0) {
        drain_stderr(verb);
        sandbox_io_report("state-fails ", text_temp("%d %s", verb->status, last_error(verb).text));
    }

    /* A state command may print once and exit; only one that has printed nothing has failed. */
    if (kind == MEMBER_VERB_STATE && !verb->has_output)
        set_state(self, ROLE_NAME_UNKNOWN);
    if (kind == MEMBER_VERB_WRITE) {
        report_failure("client-error ", verb, text_temp("exits with %d", verb->status));
        report_write_result(self, "unknown");
    }
    if (kind == MEMBER_VERB_LOOKUP)
        report_lookup_result(self, "unknown");
    if (kind == MEMBER_VERB_READ)
        sandbox_io_report("read ", verb->has_exited && verb->status == 0 ? "complete" : "failed");
    if (kind == MEMBER_VERB_REPLICA)
        report_query_end(verb, "replica-done", "replica-fails ");
    if (kind == MEMBER_VERB_SETTINGS)
        report_query_end(verb, "settings done", "settings failed ");

    sys_close(&verb->io.stdin_fd);
    sys_close(&verb->io.stdout_fd);
    sys_close(&verb->errors.stdout_fd);
    free(verb->io.output.data);
    free(verb->errors.output.data);
    *verb = (struct verb_process){ verb->command, .since_us = self->now_us };
}

static void on_output(struct member_process *self, enum member_verb kind, const char *line) {
    char word[10] = "";
    (void)sscanf(line, "%9s", word);
    const bool is_valid_result =
        text_equal(word, "yes") || text_equal(word, "no") || text_equal(word, "unknown");
    if (kind == MEMBER_VERB_WRITE &&
        !is_valid_result) { /* otherwise the real reply would be attributed to the next number */
        write_redacted_line(STDERR_FILENO,
                            "the client must reply yes, no or unknown, but printed: ", line);
        write_redacted_line(STDOUT_FILENO,
                            "client-error replies neither yes, no nor unknown, but: ", line);
        return;
    }

    /* A plain rejection is normal during startup, so it is not reported as a failure. */
    if (kind == MEMBER_VERB_WRITE) {
        struct verb_process *client = &self->verbs[kind];
        drain_stderr(client);
        if (!text_equal(word, "yes") && last_error(client).text[0] != '\0')
            report_failure("client-error ", client, text_temp("replies `%s`", word));
        memset(&client->stderr_tail, 0, sizeof client->stderr_tail);
    }

    self->verbs[kind].has_output = true;
    self->verbs[kind].is_silent = false;
    self->verbs[kind].since_us = self->now_us;
    if (kind == MEMBER_VERB_AGENT)
        on_agent_reply(self, line);
    if (kind == MEMBER_VERB_STATE)
        on_state_line(self, line);
    if (kind == MEMBER_VERB_SETTINGS)
        report_setting(line);
    if (kind == MEMBER_VERB_WRITE)
        report_write_result(self, line);
    if (kind == MEMBER_VERB_FRESH_CLIENT && text_equal(word, "yes"))
        sandbox_io_report("fresh-client-served", "");
    if (kind == MEMBER_VERB_READ)
        sandbox_io_report("found ", line);
    if (kind == MEMBER_VERB_REPLICA)
        sandbox_io_report("replica-line ", line);
    if (kind == MEMBER_VERB_LOOKUP)
        report_lookup_result(self, line);
}

/* Reports, once, a write that has had no reply for SLOW_WRITE_US. */
static void report_silence(struct member_process *self) {
    struct verb_process *client = &self->verbs[MEMBER_VERB_WRITE];
    if (!self->is_write_pending || client->is_silent ||
        self->now_us <= client->since_us + SLOW_WRITE_US)
        return;

    client->is_silent = true;
    report_failure("client-error ", client, "does not respond");
    sandbox_io_report("client-silent", "");
}

/* Handles a verb's output.  Returns true if more may be available. */
static bool read_output(struct member_process *self, enum member_verb kind) {
    enum { LINE_BATCH_MAX = 256 };
    struct verb_process *verb = &self->verbs[kind];
    struct text line = text_local(2048), rest = text_local(2048);

    /* Limit the batch, so that a noisy verb cannot starve the main loop. */
    for (int count = 1; sandbox_io_read_line(&verb->io, &line); count++) {
        on_output(self, kind, line.data);
        if (count == LINE_BATCH_MAX)
            return true;
    }

    /* Whatever remains in the buffer is an unterminated line. */
    if (verb->has_exited &&
        buffer_bytes(&verb->io.output) > 0) { /* the last line needs no newline */
        text_append_n(&rest, verb->io.output.data + verb->io.output.begin,
                      buffer_bytes(&verb->io.output));
        on_output(self, kind, rest.data);
    }

    return false;
}

/* Manages a verb other than the service: restarts it if it should be running, handles its output,
 * and ends it if it has exited or is stuck.  Returns true if more output may be available. */
static bool serve_verb(struct member_process *self, enum member_verb kind) {
    struct verb_process *verb = &self->verbs[kind];
    if (verb->pid == 0) {
        const bool should_run = !is_query(kind) && verb->command != NULL;
        if (should_run && self->now_us >= verb->since_us + VERB_RESTART_DELAY_US)
            start_verb(self, kind);
        return false;
    }

    /* Reading also stops at an overlong line, and so may leave other lines in a buffer. */
    if (verb->has_errors || buffer_bytes(&verb->errors.output) > 0)
        drain_stderr(verb);
    if (verb->has_input || buffer_bytes(&verb->io.output) > 0 || verb->has_exited)
        verb->has_input = read_output(self, kind);
    if (verb->has_input)
        return true;

    if (kind == MEMBER_VERB_WRITE)
        report_silence(self);

    /* A stuck client stays stuck, as an application would.  A query may fetch all numbers, so it
     * gets a longer timeout than a state command. */
    const int64_t timeout_us = is_query(kind)              ? 4 * SILENCE_TIMEOUT_US
                               : kind == MEMBER_VERB_STATE ? SILENCE_TIMEOUT_US
                                                           : TIME_NEVER;
    if (verb->has_exited || self->now_us - verb->since_us > timeout_us)
        end_verb(self, kind);
    return false;
}

/* Kills everything in the sandbox, and exits.  If we only exited, the kernel would close our
 * pipes first, and the log would end with errors about that. */
[[noreturn]] static void power_off(int status) {
    (void)kill(-1, SIGKILL);
    _exit(status);
}

[[noreturn]] static void lose_power(struct member_process *self) {
    struct member_last_report report;
    report.error = disk_lose_power(&self->disk, &report.loss);
    (void)send(STDIN_FILENO, &report, sizeof report, MSG_NOSIGNAL);
    _exit(0);
}

/* ---- service instances ---- */

/* Kills the remaining processes of a service that has exited and schedules its restart, as a
 * process supervisor would. */
static void schedule_restart(struct member_process *self) {
    struct verb_process *service = &self->verbs[MEMBER_VERB_START];
    (void)kill(-service->pid, SIGKILL);
    instance_output_handle_exit(&self->output, service->status, self->now_us, false);

    sys_close(&service->io.stdout_fd);
    sys_close(&self->disk.listener_fd);
    self->disk.queued_count = 0;
    *service = (struct verb_process){ .command = service->command };
    self->start_due_us = self->now_us + MEMBER_RESTART_DELAY_US;
}

static void report_blocked_socket(struct member_process *self) {
    /* An instance may legitimately get no response while it waits for the lock. */
    const int64_t served_us = time_max(self->app.matched_us, self->requests.last_success_us);
    const int64_t sent_after_us = self->is_app ? served_us - TICK_US : TIME_NEVER;

    const enum blocked_socket_change change =
        blocked_socket_poll(&self->blocked_socket, self->now_us, sent_after_us);
    if (change == BLOCKED_SOCKET_DETECTED)
        sandbox_io_report("blocked ", text_temp("%" PRId64 " %s", self->blocked_socket.since_us,
                                                self->blocked_socket.peer));
    if (change == BLOCKED_SOCKET_CLEARED)
        sandbox_io_report("unblocked", "");
}

/* Starts the service when that is due, and watches its requests. */
static void serve_instance(struct member_process *self) {
    if (self->verbs[MEMBER_VERB_START].has_exited && !self->is_stopping)
        schedule_restart(self);
    if (self->now_us >= self->start_due_us && !self->is_paused) {
        self->start_due_us = TIME_NEVER;
        start_verb(self, MEMBER_VERB_START);
    }

    if (!self->is_paused)
        report_blocked_socket(self);
}

/* Returns an internal environment variable, or "", and unsets it so that the verbs do not inherit
 * it. */
static const char *pop_variable(const char *name) {
    const char *value = getenv(name);
    (void)unsetenv(name);
    return value != NULL ? value : "";
}

static bool pop_patterns(const char *patterns[PATTERN_KINDS]) {
    bool has_any = false;
    for (int i = 0; i < PATTERN_KINDS; i++) {
        patterns[i] = pop_variable(member_pattern_variables[i]);
        has_any |= patterns[i][0] != '\0';
    }

    return has_any;
}

/* Makes the store reachable at localhost.  Returns false if this sandbox is not a client of a
 * store. */
static bool route_to_store(struct sandbox_place place) {
    const char *entry = pop_variable(MEMBER_ENTRY_VARIABLE);
    if (entry[0] == '\0')
        return false;

    if (!sandbox_route_to_store(place, (uint8_t)(entry[0] - 'A'),
                                pop_variable(MEMBER_STORE_PORTS_VARIABLE)))
        sandbox_io_report("warning cannot reach the store at localhost, only by its variables: ",
                          strerror(errno));
    return true;
}

static void prepare_instance(struct member_process *self, struct sandbox_place place) {
    const char *patterns[PATTERN_KINDS];
    struct err_info info;
    self->reads_output = pop_patterns(patterns);
    if (self->reads_output && instance_output_open(&self->output, patterns, &info) != ERR_NONE)
        sandbox_io_fail("", info.text);

    self->is_instance = route_to_store(place);
    self->start_due_us = TIME_NEVER;
}

static void pop_ports(const char *variable, struct port_list *out) {
    const char *list = pop_variable(variable);
    struct err_info info;
    if (list[0] != '\0' && !port_list_parse(out, list, true, &info))
        sandbox_io_fail("", info.text);
}

static void start_forwarder(struct forwarder *forwarder) {
    struct err_info info;
    pop_ports(MEMBER_PUBLISHED_VARIABLE, &forwarder->published);
    pop_ports(MEMBER_HOST_PORTS_VARIABLE, &forwarder->host_ports);
    if (!forwarder_start(forwarder, &info))
        sandbox_io_fail("", info.text);
}

static void prepare_app(struct member_process *self, struct sandbox_place place) {
    const char *patterns[PATTERN_KINDS], *commands[APP_PROCESSES_MAX];
    struct err_info info;
    (void)pop_patterns(patterns);
    for (int i = 0; i < APP_PROCESSES_MAX; i++)
        commands[i] = pop_variable(text_temp(MEMBER_APP_VARIABLE "%d", i));
    if (app_processes_open(&self->app, commands, patterns, getenv("RINGLEADER_LOGS"), &info) !=
        ERR_NONE)
        sandbox_io_fail("", info.text);

    self->requests = (struct requests){ .command = pop_variable(MEMBER_REQUEST_VARIABLE) };
    (void)route_to_store(place);
    if (!forwarder_listen_in_sandbox(&self->forwarder, &info))
        sandbox_io_fail("", info.text);
}

/* ---- requests from ringleader ----------------------------------------------------------- */

/* Handles the request `disk`.  Reports an error if this machine does not support disk faults. */
static void set_disk(struct member_process *self, const char *arguments) {
    disk_set_fault(&self->disk, arguments);

    /* Without a listener no fault can be injected.  That is not an error if none is requested (0),
     * or if the service is stopping or has not started yet. */
    if (self->disk.listener_fd >= 0 || self->disk.delay_us == 0 || self->is_stopping ||
        (self->is_instance && self->verbs[MEMBER_VERB_START].pid == 0))
        return;

    sandbox_io_report("error ",
                      "cannot simulate disk faults: seccomp in Linux 5.7 or later is required");
}

/* Handles the request `clock`, whose argument is the clock offset in microseconds. */
static void set_clock(const struct member_process *self, const char *offset_us) {
    const int64_t step_count = member_clock_set(&self->clock, strtoll(offset_us, NULL, 10));
    if (step_count < 0)
        sandbox_io_report("error ",
                          "cannot step its clock: it was started without --set movable-clocks");
    else
        sandbox_io_report_impact(IMPACT_CLOCKS_STEPPED, (uint64_t)step_count);
}

/* Executes a request from ringleader.  Time spent paused does not count against the verbs'
 * timeouts. */
static void on_request(struct member_process *self, const char *line) {
    struct verb_process *client = &self->verbs[MEMBER_VERB_WRITE];
    const char *argument = line + strcspn(line, " ");
    if (text_equal(line, "freeze") || text_equal(line, "thaw")) {
        self->is_paused = line[0] == 'f';
        if (self->is_paused)
            (void)kill(-1, SIGSTOP);
        else
            components_thaw(self->supervised.components);
        for (int i = 0; i < MEMBER_VERB_COUNT; i++)
            self->verbs[i].since_us = self->now_us;
        self->state_expires_us = self->now_us + STATE_EXPIRY_US;
    } else if (text_equal(line, "shutdown")) {
        self->is_stopping = true;
        if (self->verbs[MEMBER_VERB_START].pid == 0)
            power_off(0);
        (void)kill(-self->verbs[MEMBER_VERB_START].pid, SIGTERM);
    } else if (text_equal(line, "power-loss")) {
        lose_power(self);
    } else if (text_equal(line, "sync")) {
        page_cache_sync(&self->disk.cache);
    } else if (text_starts_with(line, SUPERVISOR_PREFIX)) {
        sandbox_io_write_line(self->verbs[MEMBER_VERB_START].io.stdin_fd, "", argument + 1);
    } else if (text_starts_with(line, FENCE_PREFIX)) {
        fence_socket_reply(&self->fencing, argument);
    } else if (text_equal(line, "begin")) {
        self->start_due_us = self->now_us;
    } else if (text_starts_with(line, "leader")) {
        self->forwarder.leader = short_format("%s", argument + strspn(argument, " "));
    } else if (text_equal(line, "quiet")) {
        self->output.reports_unmatched = false;
    } else if (text_starts_with(line, "clock ")) {
        set_clock(self, argument);
    } else if (text_starts_with(line, "disk ")) {
        set_disk(self, argument);
    } else if (text_starts_with(line, "write ") && client->pid == 0) {
        /* No client is running, so the write has definitely not happened. */
        sandbox_io_report("wrote ", "no");
    } else if (text_starts_with(line, "write ")) {
        self->is_write_pending = true;
        client->since_us = self->now_us;
        sandbox_io_write_line(client->io.stdin_fd, "", argument + 1);
    } else if (text_starts_with(line, "lookup ")) {
        begin_lookup(self, argument + 1);
    } else if (text_starts_with(line, "fresh-client ")) {
        begin_fresh_client(self, argument + 1);
    } else if (text_equal(line, "read")) {
        end_verb(self, MEMBER_VERB_READ);
        start_verb(self, MEMBER_VERB_READ);
    } else if (text_equal(line, "replica")) {
        start_verb(self, MEMBER_VERB_REPLICA);
    } else if (text_equal(line, "settings") && self->verbs[MEMBER_VERB_SETTINGS].pid == 0) {
        start_verb(self, MEMBER_VERB_SETTINGS);
    }
}

/* Waits until until_us, a line from a verb or from ringleader, or a system call that must be
 * delayed.  Every write of the service passes through this loop, so it only lets unaffected calls
 * continue and does nothing else.  `fds` has WATCH_COUNT entries. */
static void wait_until(struct member_process *self, struct pollfd *fds, int64_t until_us) {
    struct disk *disk = &self->disk;
    const int waiting = disk->queued_count;
    bool has_input = false;

    do {
        (void)sys_poll(fds, WATCH_COUNT, 1000 * (until_us - self->now_us));
        self->now_us = sys_real_ns() / 1000;
        /* Read an instance's output before letting its next write continue, so that lines get the
         * right time. */
        for (int i = WATCH_OUTPUT; i < WATCH_COUNT; i++) {
            if (fds[i].revents != 0)
                return;
        }

        /* An event other than POLLIN on the listener is a hang-up.  There is space for one more
         * call: serve() leaves the listener out while the array is full, and this loop ends as
         * soon as one is added. */
        if ((fds[MEMBER_VERB_START].revents & POLLIN) == 0) {
            if (fds[MEMBER_VERB_START].revents != 0) {
                sys_close(&disk->listener_fd); /* the service is gone */
                fds[MEMBER_VERB_START].fd = -1;
            }
        } else {
            self->output.written_us = self->now_us;
            disk_serve_server(disk, self->now_us);
        }
        if (fds[WATCH_GUESTS].revents != 0)
            disk_serve_guests(disk, self->now_us);

        for (int i = MEMBER_VERB_AGENT; i <= WATCH_STDIN; i++)
            has_input |= fds[i].revents != 0;
    } while (!has_input && disk->queued_count == waiting && self->now_us < until_us);
}

/* Serves all verbs other than the service, and updates their poll slots.  Returns true if more
 * output may be available. */
static bool serve_verbs(struct member_process *self, struct pollfd *fds) {
    bool has_more = false;
    for (enum member_verb i = MEMBER_VERB_AGENT; i < MEMBER_VERB_COUNT; i++) {
        struct verb_process *verb = &self->verbs[i];
        verb->has_input |= fds[i].revents != 0;
        verb->has_errors |= fds[WATCH_ERRORS + i].revents != 0;
        has_more |= !self->is_paused && serve_verb(self, i);

        const bool is_watched = !self->is_paused && verb->pid != 0;
        fds[i] = (struct pollfd){ is_watched ? verb->io.stdout_fd : -1, POLLIN, 0 };
        fds[WATCH_ERRORS + i] =
            (struct pollfd){ is_watched ? verb->errors.stdout_fd : -1, POLLIN, 0 };
    }

    return has_more;
}

/* Starts the service and runs the member's main loop.  It exits when the service has ended, or
 * when ringleader closes our stdin. */
[[noreturn]] static void serve(struct member_process *self) {
    struct pollfd fds[WATCH_COUNT] = { [WATCH_ERRORS + MEMBER_VERB_START] = { .fd = -1 },
                                       [WATCH_STDIN] = { STDIN_FILENO, POLLIN, 0 },
                                       [WATCH_GUESTS] = { self->disk.guests.epoll_fd, POLLIN, 0 } };
    struct text line = text_local(200);
    for (int i = 0; i < INSTANCE_STREAMS; i++)
        fds[WATCH_OUTPUT + i] =
            (struct pollfd){ self->reads_output ? self->output.streams[i].stdout_fd : -1, POLLIN,
                             0 };
    if (!self->is_instance && self->verbs[MEMBER_VERB_START].command != NULL)
        start_verb(self, MEMBER_VERB_START);
    if (self->verbs[MEMBER_VERB_AGENT].command != NULL)
        start_verb(self, MEMBER_VERB_AGENT);

    for (;;) {
        self->now_us = sys_real_ns() / 1000;
        while (fds[WATCH_STDIN].revents != 0 && sandbox_io_read_line(&self->ringleader, &line))
            on_request(self, line.data);
        if (self->ringleader.stdout_fd < 0)
            power_off(0);

        /* We also inherit orphans.  A graceful stop is complete when the service's whole process
         * group is gone. */
        const struct verb_process *service = &self->verbs[MEMBER_VERB_START];
        int status;

        for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;)
            record_exit(self, pid, status);

        if (self->is_instance)
            serve_instance(self);
        const bool has_output = self->reads_output &&
                                instance_output_read(&self->output, self->now_us, self->is_paused);
        /* Signal 0 only checks whether any process of the group is left. */
        if (service->has_exited && (!self->is_stopping || kill(-service->pid, 0) != 0)) {
            if (self->reads_output)
                instance_output_handle_exit(&self->output, service->status, self->now_us, true);
            disk_report_calls(&self->disk, self->now_us);
            power_off(service->status);
        }

        int64_t wait_us = disk_complete_due_calls(&self->disk, self->now_us) - self->now_us;
        if (has_output)
            wait_us = 0;
        const bool has_space = self->disk.queued_count < DISK_QUEUE_MAX;
        fds[MEMBER_VERB_START] =
            (struct pollfd){ has_space ? self->disk.listener_fd : -1, POLLIN, 0 };

        if (serve_verbs(self, fds))
            wait_us = 0;
        if (!self->is_paused)
            fence_socket_serve(&self->fencing);

        /* States are passed on at most once in TICK_US. */
        if (!self->is_paused && self->verbs[MEMBER_VERB_STATE].command != NULL &&
            self->now_us > self->state_expires_us)
            set_state(self, ROLE_NAME_UNKNOWN);
        if (self->state[0] != '\0' && self->now_us >= self->next_state_report_us) {
            sandbox_io_report("state ", self->state);
            self->state[0] = '\0';
            self->next_state_report_us = self->now_us + TICK_US;
        }

        wait_until(self, fds, self->now_us + time_min(wait_us, TICK_US));
    }
}

/* The main loop of the application's sandbox.  It exits when ringleader closes our stdin. */
[[noreturn]] static void serve_app(struct member_process *self) {
    struct pollfd fds[2 + APP_STREAMS_MAX] = { { STDIN_FILENO, POLLIN, 0 } };
    const unsigned watched = 2 + app_processes_fill_pollfds(&self->app, fds + 2);
    struct text line = text_local(200);

    for (int64_t ports_due_us = 0;;) {
        int status;
        self->now_us = sys_real_ns() / 1000;
        while (sandbox_io_read_line(&self->ringleader, &line))
            on_request(self, line.data);
        if (self->ringleader.stdout_fd < 0)
            power_off(0);

        if (fds[1].revents != 0)
            forwarder_serve(&self->forwarder);
        fds[1] = (struct pollfd){ self->forwarder.channel_fd, POLLIN, 0 };

        for (pid_t pid; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
            requests_handle_exit(&self->requests, pid, process_shell_status(status), self->now_us);
            app_processes_handle_exit(&self->app, pid, process_shell_status(status), self->now_us);
        }

        if (self->app.count == 0) {
            (void)poll(fds, watched, -1);
            continue;
        }

        if (self->now_us >= ports_due_us) {
            sandbox_prefer_local_listeners();
            ports_due_us = self->now_us + 2 * TICK_US;
        }

        requests_poll(&self->requests, self->now_us);
        report_blocked_socket(self);
        if (intermediary_poll(&self->intermediary, self->now_us, self->requests.command[0] != '\0'))
            sandbox_io_report("intermediary ", self->intermediary.name);
        const bool has_more = app_processes_poll(&self->app, self->now_us);
        (void)sys_poll(fds, watched, has_more ? 0 : 1000 * TICK_US);
    }
}

/* Sets up the sandbox's mounts.  User-supplied commands may write to the current directory, except
 * for a server run with a configuration file, whose relative paths would point there. */
static void mount_files(struct member_process *self, const char *dir, FILE *sockets,
                        const char *control_dir) {
    const char *logs = getenv("RINGLEADER_LOGS"), *config_files = getenv("CONFIG_FILES");
    const struct mounts_plan plan = { dir,
                                      logs != NULL ? logs : "",
                                      config_files != NULL && config_files[0] != '\0',
                                      sockets,
                                      .parent_dir = pop_variable(MEMBER_PARENT_VARIABLE),
                                      .hidden_dir = control_dir };
    struct err_info info;
    if (!mounts_setup(&plan, &info))
        sandbox_io_fail("", info.text);

    const char *user_verbs = pop_variable(MEMBER_USER_VERBS_VARIABLE);
    for (int i = MEMBER_VERB_STATE; i < MEMBER_VERB_COUNT; i++)
        self->is_user_verb[i] = strstr(user_verbs, member_verb_variables[i]) != NULL;

    self->locks_cwd =
        strstr(user_verbs, MEMBER_USER_INSTANCE) == NULL &&
        (strstr(user_verbs, member_verb_variables[MEMBER_VERB_START]) == NULL || plan.has_config);
    if (!self->locks_cwd)
        mounts_make_cwd_writable();
}

void member_main(void) {
    struct member_process self = {
        .ringleader = { .stdin_fd = -1, .stdout_fd = STDIN_FILENO },
        .disk = { .listener_fd = -1, .guests.epoll_fd = -1 },
    };

    const char *name = pop_variable(MEMBER_SELF_VARIABLE), *dir = getenv("RINGLEADER_DIR");
    const uint8_t nodes = (uint8_t)strtoul(pop_variable(MEMBER_NODES_VARIABLE), NULL, 10);
    struct err_info info;
    if (!member_clock_prepare(&self.clock, pop_variable(MEMBER_CLOCK_VARIABLE), &info))
        sandbox_io_fail("", info.text);

    if (!known_secrets_add(pop_variable(MEMBER_SECRETS_VARIABLE)) ||
        !known_secrets_add_environment())
        sandbox_io_fail("", KNOWN_SECRETS_EXCEEDED);

    /* The verbs' commands come in variables, which the verbs are not to inherit. */
    for (int i = 0; i < MEMBER_VERB_COUNT; i++) {
        self.verbs[i].command = getenv(member_verb_variables[i]);
        (void)unsetenv(member_verb_variables[i]);
    }

    self.supervised = (struct supervisor_commands){
        self.verbs[MEMBER_VERB_START].command, pop_variable(SUPERVISOR_VERB_VARIABLE),
        components_open(pop_variable(MEMBER_MANAGER_VARIABLE), pop_variable(MEMBER_SERVER_VARIABLE))
    };
    self.has_supervisor = self.supervised.verb_command[0] != '\0';

    const bool as_root = pop_variable(MEMBER_ROOT_VARIABLE)[0] != '\0';
    const bool is_external = text_equal(name, EXTERNAL_CLIENT_NAME);
    self.is_app = text_equal(name, APP_NAME);
    if (name[0] == '\0' || getenv("NODE_DIR") == NULL || nodes == 0 || dir == NULL ||
        (!self.is_app &&
         self.verbs[is_external ? MEMBER_VERB_WRITE : MEMBER_VERB_START].command == NULL))
        sandbox_io_fail("ringleader: ", MEMBER_ARGUMENT " is for internal use only");

    const uint8_t node = is_external   ? SANDBOX_EXTERNAL
                         : self.is_app ? SANDBOX_APP
                                       : (uint8_t)(name[0] - 'A');
    const char *movable = getenv(MEMBER_MOVABLE_VARIABLE);
    const struct sandbox_place place = {
        node, (uint8_t)strtoul(pop_variable(MEMBER_GENERATION_VARIABLE), NULL, 10), nodes,
        .has_movable_addresses = movable != NULL && text_equal(movable, "yes")
    };

    if (self.is_app)
        start_forwarder(&self.forwarder);

    /* The sandbox may have another user ID, on which the directory depends. */
    char control_dir[CONTROL_PATH_BYTES] = "";
    (void)control_socket_dir(control_dir);
    FILE *sockets = mounts_open_socket_list();
    /* This moves us into new namespaces, in which our next child is process 1. */
    const int packet_fd = sandbox_open(place, as_root, &info);
    if (packet_fd < 0)
        sandbox_io_fail("", info.text);
    const pid_t first = fork();
    if (first < 0)
        sandbox_io_fail("cannot start a process: ", strerror(errno));

    (void)prctl(PR_SET_NAME, MEMBER_PROCESS_NAME);
    if (first > 0 && self.clock.is_adjustable)
        _exit(process_shell_status(member_clock_trace(&self.clock, first)));
    if (first > 0) {
        const int status = sandbox_io_wait(first);
        if (self.is_app)
            forwarder_wait(&self.forwarder);
        _exit(status);
    }
    if (getpid() != 1)
        sandbox_io_fail("", "no sandbox"); /* kill(-1) must not reach other processes */
    /* Die with the parent.  The exit of PID 1 kills the whole sandbox. */
    (void)prctl(PR_SET_PDEATHSIG, SIGKILL);
    mount_files(&self, dir, sockets, control_dir);
    const char *host_name = getenv("NODE");
    if (host_name == NULL || sethostname(host_name, strlen(host_name)) != 0 ||
        !resolver_mount(pop_variable(RESOLVER_HOSTS_VARIABLE)))
        sandbox_io_fail("cannot set the node's host name and /etc/hosts: ", strerror(errno));
    if (!member_clock_begin(&self.clock, &info))
        sandbox_io_fail("", info.text);
    if (getenv(FENCE_SOCKET_VARIABLE) != NULL && !fence_socket_open(&self.fencing))
        sandbox_io_fail("cannot open the fencing socket: ", strerror(errno));
    (void)sandbox_allow_low_ports(); /* on failure, a server that needs such a port reports it */
    if (self.is_app)
        prepare_app(&self, place);
    else
        prepare_instance(&self, place);
    self.intercepts_disk =
        pop_variable(MEMBER_RELIABLE_DISK_VARIABLE)[0] == '\0' || self.reads_output;
    const struct page_cache_dirs dirs = { getenv("NODE_DIR"), getenv("SHARED_DIR"), ".", dir,
                                          getenv("RINGLEADER_LOGS") };
    if (!self.is_app && !is_external)
        disk_open(&self.disk, dirs, self.intercepts_disk);
    if (pop_variable(MEMBER_IS_ENTRY_VARIABLE)[0] != '\0')
        (void)sandbox_allow_localhost(); /* on failure, the instances report it */

    /* Our stdin is a local socket to ringleader, so it can carry the descriptor. */
    (void)sandbox_send_fd(STDIN_FILENO, packet_fd);
    (void)fcntl(STDIN_FILENO, F_SETFL, O_NONBLOCK);
    if (self.is_app)
        serve_app(&self);
    serve(&self);
}

#else
void member_main(void) {
    _exit(EXIT_ENVIRONMENT);
}
#endif
