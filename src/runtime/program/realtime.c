/* Runs node programs in real time.  The cluster's housekeeper thread reads their lines, delivers
 * due messages, and detects stuck programs.
 *
 * Each program has a credit of lines, so that none can starve the others; the excess waits in its
 * pipe.  A program that never requests a wake has its own clock, and is stopped during a pause.
 *
 * A program is ready once it has responded to `init` with `init_ok`.  Cluster time starts when all
 * are ready.
 */
#include "runtime/program/realtime.h"

#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/ioctl.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/response.h"
#include "runtime/program/response_timer.h"
#include "runtime/program/startup_check.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define STDIN_TIMEOUT_NS (5 * NS_PER_S) /* same as the timeout of Maelstrom's clients */
#define EXIT_TIMEOUT_NS NS_PER_S        /* after stdin is closed */
#define TICK_NS (100 * NS_PER_MS)       /* well below CLUSTER_CLOCK_GAP_NS */
#define TIMEOUT_CHECK_NS (500 * NS_PER_MS)
#define REFILL_NS (10 * NS_PER_MS)
#define FIRST_WAKE_NS (200 * NS_PER_MS) /* time after init_ok in which to request a first wake */
#define SPEED_NOTE_NS (2 * NS_PER_S)    /* delay before noting that the speed has no effect */

enum {
    LINE_CREDIT = 64,      /* lines per REFILL_NS */
    FLOOD_REFILLS = 100,   /* refills with exhausted credit that count as a flood */
    QUEUE_LAG_MAX = 16384, /* no credit is granted while more events are queued */
    LONG_CHUNKS_MAX = RESPONSE_BYTES_MAX / PROGRAM_LINE_BYTES,
};

/* State of the current incarnation of a node's program. */
struct realtime_node {
    bool ready;                  /* has responded to `init` */
    int64_t ready_ns;            /* real time of that response */
    enum response_status status; /* unless RESPONSE_COMPLETE, the program has failed */
    bool was_overdue;            /* something has been due from it since the last check */
    struct response_timer timer; /* runs from the second such check on */
    enum response_expiry expiry; /* result of the timer's last check */
    uint64_t consumed_bytes;     /* bytes read from stdin, as of the last check */
    struct response early_lines; /* lines written before cluster time started */
    size_t early_offset;         /* offset of the next early line */
    int response_line_count;     /* in the pending response */
    int long_chunks;             /* of the current overlong line */
    int credit;
    int flood_level; /* +1 per refill with exhausted credit, -1 per other refill */
};

struct realtime {
    struct cluster base;
    struct host host;
    struct node_kind kind;
    bool started; /* all nodes are ready or have failed, and have started */
    bool speed_noted;
    int64_t refilled_ns, checked_ns;
    struct realtime_node node[NODES_MAX];
};

static struct realtime *realtime_of(struct network *network) {
    return (struct realtime *)((char *)network - offsetof(struct realtime, host.sim.network));
}

static bool has_failed(const struct realtime_node *node) {
    return node->status != RESPONSE_COMPLETE;
}

/* ---- programs with their own clocks ------------------------------------------------- */

/* Returns true if a node has been ready for FIRST_WAKE_NS as of now_ns without requesting a
 * wake. */
static bool has_own_clock(const struct realtime *self, uint8_t id, int64_t now_ns) {
    const struct realtime_node *node = &self->node[id];
    return self->base.network->node[id].alive && !self->host.node[id].uses_wake && node->ready &&
           now_ns - node->ready_ns > FIRST_WAKE_NS;
}

static struct node_set nodes_with_own_clock(struct network *network, struct node_set among) {
    for (uint8_t id = 0; id < network->config.node_count; id++) {
        if (!has_own_clock(realtime_of(network), id, sys_now_ns()))
            among = set_without(among, id);
    }
    return among;
}

/* Stops or continues each process.  Paused nodes are stopped, as are nodes with their own clock
 * while the cluster is paused. */
static void update_stopped(struct network *network) {
    struct realtime *self = realtime_of(network);
    const bool paused = self->base.has_started && self->base.clock.paused;
    for (uint8_t id = 0; id < network->config.node_count; id++) {
        process_set_stopped(&self->host.node[id].process,
                            network->node[id].paused ||
                                (paused && has_own_clock(self, id, sys_now_ns())));
    }
}

/* ---- timeouts ----------------------------------------------------------------------- */

/* Returns true if a node's next line may be read.  Lines wait while the node is paused, during a
 * disk write, and when its credit is used up. */
static bool may_read(const struct realtime *self, uint8_t id) {
    const struct network *network = self->base.network;
    return network_is_running(network, id) && !network->node[id].is_waiting_for_disk &&
           self->node[id].credit > 0;
}

static int64_t timeout_ns_of(enum response_status failure) {
    if (failure == RESPONSE_NO_INIT_OK)
        return RESPONSE_INIT_TIMEOUT_NS;
    return failure == RESPONSE_STDIN_UNREAD ? STDIN_TIMEOUT_NS : RESPONSE_TIMEOUT_NS;
}

static void cancel_timeout(struct realtime_node *node) {
    node->was_overdue = false;
    response_timer_stop(&node->timer);
}

/* Returns the number of bytes in a program's stdin that it has not read. */
static int unread_input_bytes(const struct process *process) {
    int unread = 0;
    return process->stdin_fd >= 0 && ioctl(process->stdin_fd, FIONREAD, &unread) == 0 ? unread : 0;
}

static bool has_unread_output(const struct process *process) {
    struct pollfd fd = { .fd = process->stdout_fd, .events = POLLIN };
    (void)sys_poll(&fd, 1, 0);
    return (fd.revents & POLLIN) != 0;
}

/* Returns the failure that a program is heading for if it stays as it is, or RESPONSE_COMPLETE.
 *
 * Every program must respond to `init`.  One that requests wakes must then respond to each line
 * with a `state`.  Others, such as those written for Maelstrom, must at least read their stdin;
 * `is_input_stuck` says that they have not.  Nothing is due while the host blocks the program. */
static enum response_status pending_failure(const struct realtime *self, uint8_t id,
                                            bool is_input_stuck) {
    const struct realtime_node *node = &self->node[id];
    const struct host_node *program = &self->host.node[id];
    if (has_failed(node) || program->process.is_stopped)
        return RESPONSE_COMPLETE;
    /* Before the start no node is alive yet, but all must respond. */
    if (self->started ? !may_read(self, id) : node->ready)
        return RESPONSE_COMPLETE;
    if (!node->ready)
        return RESPONSE_NO_INIT_OK;

    /* A `state` is also required if the program has closed its stdout. */
    const bool needs_state = program->uses_wake || program->process.stdout_fd < 0;
    if (!(needs_state ? program->is_response_due : is_input_stuck) ||
        has_unread_output(&program->process))
        return RESPONSE_COMPLETE;
    return program->uses_wake ? RESPONSE_TIMED_OUT : RESPONSE_STDIN_UNREAD;
}

/* Starts or cancels a program's timer, or acts on node->expiry.  The program's output must have
 * been read since that was set.  Ends the run if the machine was too busy for the program. */
static void check_timeout(struct realtime *self, uint8_t id) {
    struct realtime_node *node = &self->node[id];
    const struct process *process = &self->host.node[id].process;
    const int unread = unread_input_bytes(process);
    const uint64_t consumed = process->written_bytes - (uint64_t)unread;
    const enum response_status failure =
        pending_failure(self, id, unread > 0 && consumed == node->consumed_bytes);
    node->consumed_bytes = consumed;

    if (failure == RESPONSE_COMPLETE) {
        cancel_timeout(node);
    } else if (!node->was_overdue) {
        node->was_overdue = true; /* nearly all programs respond before the next check */
    } else if (node->timer.timeout_ns == 0) {
        response_timer_start(&node->timer, process, timeout_ns_of(failure), TIMEOUT_CHECK_NS);
    } else if (node->expiry == EXPIRY_TIMED_OUT) {
        node->status = failure;
    } else if (node->expiry == EXPIRY_CPU_STARVED && self->base.failure == ERR_NONE) {
        self->base.failure = response_starved_error(header_node_name(&self->host.header, id).data,
                                                    &self->base.failure_info);
    }

    if (!self->started && node->early_lines.line_count == 0 &&
        node->timer.used_ns >= RESPONSE_TIMEOUT_NS)
        response_notify_slow_init(self->host.launcher);
}

/* Returns true, and ends the run, if a program that failed or exited had never started
 * successfully.  In real time the response to `init` need not end with a `state`, so it is taken to
 * last until the program receives or writes another line. */
static bool check_failed_start(struct realtime *self, uint8_t id) {
    const struct realtime_node *node = &self->node[id];
    const struct host_node *program = &self->host.node[id];
    struct cluster *base = &self->base;
    if (base->network->node[id].incarnations > 1 || program->has_reported_state ||
        program->pending_responses > 1 ||
        program->output_line_count > (uint32_t)node->early_lines.line_count)
        return false;

    const enum response_status end = program->process.pid == 0 ? RESPONSE_EXITED : node->status;
    if (base->failure == ERR_NONE)
        base->failure = startup_check_response(&self->host.header, &program->process,
                                               &node->early_lines, end, &base->failure_info);

    return base->failure != ERR_NONE;
}

static void end_incarnation(struct realtime *self, uint8_t id) {
    const enum response_status end = self->node[id].status;
    const int64_t timeout_ns = timeout_ns_of(end);
    struct host *host = &self->host;
    if ((end == RESPONSE_COMPLETE || end == RESPONSE_EXITED) && host->node[id].process.pid == 0) {
        host_handle_exit(host, id, NULL);
        return;
    }

    if (end == RESPONSE_NO_INIT_OK || end == RESPONSE_TIMED_OUT || end == RESPONSE_STDIN_UNREAD)
        host_set_missed_timeout(host, timeout_ns * self->base.clock.speed_permille / NS_PER_MS);

    if (end != RESPONSE_COMPLETE)
        host_report_response_error(host, id, end, timeout_ns);
    host_set_missed_timeout(host, 0);
    host_kill(host, id);
}

/* ---- reading ------------------------------------------------------------------------ */

/* Buffers a program's lines up to `init_ok`, before cluster time starts.  The rest waits in its
 * pipe. */
static void read_early(struct realtime *self, uint8_t id) {
    struct realtime_node *node = &self->node[id];
    for (int i = 0; i < LINE_CREDIT && !node->ready && !has_failed(node); i++) {
        struct parsed_line parsed;
        const char *line;
        size_t length;

        switch (process_read_line(&self->host.node[id].process, &line, &length)) {
        case PROCESS_NO_DATA:
            return;
        case PROCESS_EXITED:
            node->status = RESPONSE_EXITED;
            return;
        case PROCESS_LINE_TOO_LONG:
            /* A chunk of an overlong line was discarded; an endless line must eventually fail. */
            if (++node->long_chunks == LONG_CHUNKS_MAX)
                node->status = RESPONSE_TOO_LONG;
            break;
        case PROCESS_LINE:
            /* Errors are reported when read_next_line() handles the line. */
            (void)program_parse_line(&self->host.header, line, length, &parsed, NULL);
            node->ready = parsed.kind == PARSED_INIT_OK;
            if (response_add_line(&node->early_lines, line, length) == RESPONSE_TOO_LONG)
                node->status = RESPONSE_TOO_LONG;
            break;
        }
    }
}

static bool all_ready(const struct realtime *self) {
    for (uint8_t id = 0; id < self->host.header.cluster.node_count; id++) {
        if (!self->node[id].ready && !has_failed(&self->node[id]))
            return false;
    }
    return true;
}

/* Handles a node's next line (early lines first), or the exit of its program.  Returns false if
 * there is nothing to handle. */
static bool read_next_line(struct realtime *self, uint8_t id) {
    struct realtime_node *node = &self->node[id];
    struct host_node *program = &self->host.node[id];
    enum process_read_result result = PROCESS_LINE;
    const char *line;
    size_t length;
    if (!may_read(self, id))
        return false;
    /* A program that has failed is treated as ended, once its early lines are handled. */
    if (!response_next_line(&node->early_lines, &node->early_offset, &line, &length))
        result = has_failed(node) ? PROCESS_EXITED
                                  : process_read_line(&program->process, &line, &length);

    switch (result) {
    case PROCESS_NO_DATA:
        return false;
    case PROCESS_EXITED:
        if (check_failed_start(self, id))
            return false;
        end_incarnation(self, id);
        break;
    case PROCESS_LINE_TOO_LONG:
        /* Reading a chunk costs as much as reading many lines. */
        node->credit = 0;
        host_report_response_error(&self->host, id, RESPONSE_LINE_DROPPED, 0);
        node->long_chunks = program->process.is_skipping_line ? node->long_chunks + 1 : 0;
        if (node->long_chunks == LONG_CHUNKS_MAX)
            node->status = RESPONSE_TOO_LONG;
        break;
    case PROCESS_LINE:
        node->credit--;
        /* A lease counts from request_local_us.  A program with its own clock may write unprompted,
         * so use the current time. */
        if (!program->uses_wake)
            program->request_local_us = network_local_us(self->base.network, id);
        if (host_handle_line(&self->host, id, line, length) == PARSED_INIT_OK && !node->ready) {
            node->ready = true;
            node->ready_ns = sys_now_ns();
        }
        if (node->ready && node->was_overdue)
            cancel_timeout(node);
        /* Only programs that request wakes must terminate their responses, so only their lines are
         * counted. */
        node->response_line_count =
            program->is_response_due && program->uses_wake ? node->response_line_count + 1 : 0;
        if (node->response_line_count > PROGRAM_LINES_MAX)
            node->status = RESPONSE_TOO_LONG;
        if (program->crashes_mid_response)
            end_incarnation(self, id);
        break;
    }

    return true;
}

static void read_available_lines(struct realtime *self) {
    for (bool any = true; any;) {
        any = false;
        for (uint8_t id = 0; id < self->host.header.cluster.node_count; id++)
            any |= read_next_line(self, id);
    }
}

/* Renews a node's credit, and reports a program that repeatedly exhausts it.  Also reaps the
 * process and trims its log. */
static void refill_credit(struct realtime *self, uint8_t id) {
    struct realtime_node *node = &self->node[id];
    process_reap(&self->host.node[id].process);
    process_trim_log(&self->host.node[id].process);
    if (node->credit == 0)
        node->flood_level++;
    else if (node->flood_level > 0)
        node->flood_level--;

    node->credit = LINE_CREDIT;
    if (node->flood_level >= FLOOD_REFILLS && network_is_running(self->base.network, id))
        host_report_protocol_error(&self->host, id, PROTOCOL_ERROR_FLOOD,
                                   " writes output continuously, and is being throttled");
}

/* Registers the pipes to poll.  Returns the real time in nanoseconds until the next timer or
 * message is due, at most TICK_NS. */
static int64_t plan_wait(struct realtime *self, struct task *task) {
    const struct cluster_clock *clock = &self->base.clock;
    const int64_t next_us = time_min(sim_next_us(&self->host.sim), clock->pause_at_us);
    /* The result is -1 if cluster time is not advancing towards next_us, as in a pause. */
    int64_t wait_ns = cluster_clock_wait_ns(clock, next_us, clock->last_read_ns);
    if (self->base.has_started && next_us <= self->base.network->now_us)
        wait_ns = 0;
    if (wait_ns < 0 || wait_ns > TICK_NS)
        wait_ns = TICK_NS;

    for (uint8_t id = 0; id < self->host.header.cluster.node_count; id++) {
        struct process *process = &self->host.node[id].process;
        if (self->started ? may_read(self, id) : !self->node[id].ready)
            task_watch(task, process->stdout_fd, POLLIN);
        if (!process_flush(process))
            task_watch(task, process->stdin_fd, POLLOUT);
        /* A pipe without credit is not polled, so wake up for the refill. */
        if (self->node[id].credit == 0 && !clock->paused)
            wait_ns = time_min(wait_ns, REFILL_NS);
    }

    return wait_ns;
}

/* Runs one round of the housekeeper: renews credit, delivers messages and wakes, reads the
 * programs' lines, and checks timeouts.  Returns the time until the next round, in nanoseconds. */
static int64_t housekeeping_step(struct task *task) {
    struct realtime *self = (struct realtime *)task->cluster;
    struct cluster *base = &self->base;
    const int64_t now_ns = base->clock.last_read_ns;
    /* There is no new credit during a pause, or while the reader of the cluster's events lags. */
    const bool refills = now_ns - self->refilled_ns >= REFILL_NS &&
                         !(base->has_started && base->clock.paused) &&
                         buffer_bytes(&base->queue) <= QUEUE_LAG_MAX * sizeof(struct event);
    const bool checks = now_ns - self->checked_ns >= TIMEOUT_CHECK_NS;
    struct node_set own_clock_nodes = SET_EMPTY;
    if (refills)
        self->refilled_ns = now_ns;
    if (checks)
        self->checked_ns = now_ns;

    for (uint8_t id = 0; id < base->network->config.node_count; id++) {
        if (refills)
            refill_credit(self, id);
        if (checks)
            self->node[id].expiry = response_timer_check(&self->node[id].timer);
        if (!self->started)
            read_early(self, id);

        /* Include only nodes that have had their own clock for SPEED_NOTE_NS. */
        if (has_own_clock(self, id, now_ns - SPEED_NOTE_NS))
            own_clock_nodes = set_with(own_clock_nodes, id);
    }

    /* Deliver due messages, with a limit on the events queued per lock acquisition. */
    while (base->has_started && base->step_events < CLUSTER_STEP_EVENTS &&
           sim_step(&self->host.sim, base->network->now_us, &base->sink))
        continue;
    if (self->started)
        read_available_lines(self);
    for (uint8_t id = 0; id < base->network->config.node_count && checks; id++)
        check_timeout(self, id);
    /* Before the start, wake the cluster's owner, which then calls begin(). */
    if (!self->started && all_ready(self))
        cluster_wake_owner(base);

    /* The user has changed the speed, which programs with their own clocks do not notice. */
    if (base->has_started && base->clock.speed_permille != 1000 && !self->speed_noted) {
        self->speed_noted = !set_is_empty(own_clock_nodes);
        cluster_note_own_clocks(base, "speed", own_clock_nodes);
    }

    update_stopped(base->network);
    return plan_wait(self, task);
}

/* ---- incarnations ---- */

static void clear_node(struct realtime_node *node) {
    response_free(&node->early_lines);
    response_timer_stop(&node->timer);
    *node = (struct realtime_node){};
}

static enum err init_program(struct realtime *self, uint8_t id, struct err_info *info) {
    clear_node(&self->node[id]);
    return host_init_node(&self->host, id, info);
}

/* Starts all nodes at time 0 and handles their early lines, if all programs are ready.  Returns
 * false if the caller must wait and retry. */
static bool begin(struct network *network) {
    struct realtime *self = realtime_of(network);
    if (!cluster_begin_step(&self->base))
        return true; /* cluster_next_event() reports the error */

    for (uint8_t id = 0; id < network->config.node_count; id++) {
        if (has_failed(&self->node[id]) && check_failed_start(self, id)) {
            cluster_end_step(&self->base);
            return true;
        }
    }

    self->started = all_ready(self);

    for (uint8_t id = 0; id < network->config.node_count && self->started; id++) {
        self->node[id].ready_ns = sys_now_ns();
        network_start(network, id);
    }

    if (self->started)
        read_available_lines(self);
    cluster_end_step(&self->base);
    return self->started;
}

/* Kills the nodes.  Their processes are moved out of the host, so that they can be waited for
 * without holding the lock. */
static void kill_nodes(struct realtime *self, struct node_set nodes) {
    struct process killed[NODES_MAX] = { { .launcher = NULL } };
    if (!cluster_begin_step(&self->base))
        return;

    for (uint8_t id = 0; id < NODES_MAX; id++) {
        struct process *process = &self->host.node[id].process;
        if (!set_has(nodes, id) || !self->base.network->node[id].alive)
            continue;

        host_end_incarnation(&self->host, id);
        if (process->pid != 0)
            (void)kill(-process->pid, SIGKILL);
        killed[id] = *process;
        *process = (struct process){ .launcher = killed[id].launcher,
                                     .node_dir_id = killed[id].node_dir_id,
                                     .stdin_fd = -1,
                                     .stdout_fd = -1 };
    }

    cluster_end_step(&self->base);
    for (uint8_t id = 0; id < NODES_MAX; id++)
        process_close(&killed[id]);
}

/* Restarts a node that is down.  Starting a process is slow, so it is done on a copy, without the
 * lock.  Errors are stored in network->err. */
static void revive(struct realtime *self, uint8_t id) {
    struct network *network = self->base.network;
    if (!cluster_begin_step(&self->base))
        return;

    const bool alive = network->node[id].alive;
    struct process process = self->host.node[id].process;
    cluster_end_step(&self->base);
    if (alive)
        return;

    network->err = host_prepare_disk(&self->host, id, &network->info);
    if (network->err == ERR_NONE)
        network->err =
            process_start(&process, self->host.launcher, self->host.command, &network->info);
    if (network->err != ERR_NONE || !cluster_begin_step(&self->base)) {
        process_kill(&process);
        return;
    }

    self->host.node[id].process = process;
    network->err = init_program(self, id, &network->info);
    network_start(network, id);
    cluster_end_step(&self->base);
}

/* Executes a command that kills or revives nodes.  A mid-response kill is left to read_next_line().
 */
static void kill_or_revive(struct network *network, const struct command *command) {
    if (command_kills(command->kind) && !command->mid_response)
        kill_nodes(realtime_of(network), command->nodes);
    for (uint8_t id = 0; id < network->config.node_count && network->err == ERR_NONE; id++) {
        if (command->kind == COMMAND_REVIVE && set_has(command->nodes, id))
            revive(realtime_of(network), id);
    }
}

static void close_programs(struct network *network) {
    struct realtime *self = realtime_of(network);
    host_close(&self->host, EXIT_TIMEOUT_NS);
    for (uint8_t id = 0; id < NODES_MAX; id++)
        clear_node(&self->node[id]);
}

enum err realtime_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, struct cluster **out, struct err_info *info) {
    struct realtime *self = xcalloc(1, sizeof *self);
    *out = NULL;

    host_init(&self->host, header, command, launcher);
    self->kind = program_nodes;
    self->kind.start_all = begin;
    self->kind.kill_or_revive = kill_or_revive;
    self->kind.sync_pause_state = update_stopped;
    self->kind.independent_clocks = nodes_with_own_clock;
    self->kind.close = close_programs;
    self->host.sim.network.kind = &self->kind;

    /* cluster_close() undoes any part of this: it calls close_programs() and frees *self. */
    enum err err = cluster_init(&self->base, &self->host.sim.network, info);
    for (uint8_t id = 0; id < header->cluster.node_count && err == ERR_NONE; id++)
        err = init_program(self, id, info);
    if (err == ERR_NONE)
        err = task_start(&self->base.housekeeper, housekeeping_step, "the programs", info);
    if (err == ERR_NONE)
        *out = &self->base;
    else
        cluster_close(&self->base);

    return err;
}
