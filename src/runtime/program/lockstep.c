/* Runs node programs in virtual time, waiting for the complete response after each line.
 *
 * Responses are queued, and executed immediately unless they must wait for a slow disk.  The
 * callbacks here extend those of program_nodes (host.c).
 */
#include "runtime/program/lockstep.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "runtime/program/response.h"
#include "runtime/program/response_diff.h"
#include "runtime/program/startup_check.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/pool.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define EXIT_TIMEOUT_NS NS_PER_S        /* after stdin is closed */
#define COMMAND_TIMEOUT_NS NS_PER_S     /* a program may ignore the message of a command */
#define INTERACTIVE_TIMEOUT_NS NS_PER_S /* a longer pause makes the screen look broken */
#define AFTER_FAILURE_TIMEOUT_NS (300 * NS_PER_MS) /* the run has failed already */
#define EXTRA_OUTPUT_WAIT_NS (500 * NS_PER_MS)     /* for lines after a `state` */
enum { IGNORED_MAX = 8 };

/* A response that has been read but not yet fully executed. */
struct lockstep_pending {
    struct lockstep_pending *next;
    struct response response;
    size_t offset; /* offset of the next line */
    int64_t request_local_us, timeout_ns;
    enum response_status status;
    int lines_left; /* lines still to execute; -1: all */
    bool crashes;   /* the node crashes after those lines */
};

struct lockstep {
    struct host host;
    struct node_kind kind;
    struct rng crash_rng; /* picks the line at which a node crashes */
    bool is_interactive;  /* see struct launcher */
    bool is_response_due[NODES_MAX];
    struct lockstep_pending *pending[NODES_MAX]; /* owned; oldest first */
    bool in_command;
    int ignored_count;
    char ignored_types[IGNORED_MAX][EVENT_WORD_BYTES];
    struct pool_run *pool; /* owned; NULL: a new process for each incarnation */
    bool is_reused[NODES_MAX];
    /* A shadow process starts with each incarnation of its node.  If the node reports `memory`, the
     * shadow receives that value with each line, which reveals any state that `memory` omits. */
    bool has_shadows;
    struct process shadow[NODES_MAX];
    char shadow_line[2 * HOST_LINE_BYTES + 1];
};
static_assert(offsetof(struct lockstep, host) == 0, "the network is cast to its lockstep engine");

/* Returns true, and ends the run, if the machine was too busy for a node to respond. */
static bool check_starved(struct host *host, uint8_t node, enum response_status status) {
    struct network *network = &host->sim.network;
    if (status != RESPONSE_CPU_STARVED)
        return false;

    network->err =
        response_starved_error(header_node_name(&host->header, node).data, &network->info);
    return true;
}

/* Returns true, and ends the run, if a response shows that the program failed to start. */
static bool check_failed_start(struct host *host, uint8_t node, const struct response *response,
                               enum response_status status) {
    struct network *network = &host->sim.network;
    const bool is_first =
        network->node[node].incarnations == 1 && host->node[node].output_line_count == 0;
    if (is_first && network->err == ERR_NONE)
        network->err = startup_check_response(&host->header, &host->node[node].process, response,
                                              status, &network->info);

    return network->err == ERR_START_FAILED;
}

/* ---- shadow processes ---- */

/* Called after a line is sent to a node.  Marks the response as due, records the line for the
 * process pool, and forwards it to the shadow after discarding the shadow's surplus output. */
static void on_line(struct host *host, uint8_t node) {
    struct lockstep *self = (struct lockstep *)host;
    struct process *shadow = &self->shadow[node];
    self->is_response_due[node] = true;
    pool_record_line(self->pool, node);
    if (shadow->pid == 0)
        return;

    struct text line = text_init(self->shadow_line, sizeof self->shadow_line);
    struct line_envelope head = host->envelope;
    const char *extra;
    size_t length;

    /* While a response waits for the disk, its `memory` has not been stored yet. */
    head.memory = self->pending[node] == NULL ? host->node[node].memory : NULL;
    program_begin_line(&host->header, &head, &line);
    text_append_n(&line, host->line + host->body_offset, host->line_bytes - host->body_offset);

    const bool is_init = text_equal(host->node[node].request_type, "init");
    for (int i = 0; i < PROGRAM_LINES_MAX && !is_init; i++) {
        if (process_read_line(shadow, &extra, &length) != PROCESS_LINE)
            break;
    }

    (void)process_write_line(shadow, line.data, line.length);
}

/* Returns true if a process has more output now or within EXTRA_OUTPUT_WAIT_NS. */
static bool has_more_output(const struct process *process) {
    struct pollfd fd = { .fd = process->stdout_fd, .events = POLLIN };
    if (buffer_bytes(&process->output) > 0)
        return true;
    (void)sys_poll(&fd, 1, EXTRA_OUTPUT_WAIT_NS);
    return (fd.revents & POLLIN) != 0;
}

/* Reports an error and kills the shadow if its response differs from the node's. */
static void compare_responses(struct lockstep *self, uint8_t node, const struct response *response,
                              const struct response *shadow_response) {
    struct host *host = &self->host;
    const size_t line_at = response_first_difference(response, shadow_response);
    if (line_at == response->lines.end && line_at == shadow_response->lines.end)
        return;

    /* A surplus line shifts all later responses. */
    if (has_more_output(&host->node[node].process) || has_more_output(&self->shadow[node])) {
        host_report_response_error(host, node, RESPONSE_EXTRA_OUTPUT, 0);
        return;
    }

    struct text difference = text_local(EVENT_TEXT_BYTES);
    response_diff_describe(response, shadow_response, &difference);
    host_report_protocol_error(
        host, node, PROTOCOL_ERROR_NONDETERMINISM, " is not deterministic: at %s, %s %s",
        short_time(host->sim.network.now_us).data, difference.data,
        host->node[node].memory != NULL
            ? "from its \"memory\" alone; suspect incomplete \"memory\", a clock, or randomness"
            : "in a second run; suspect a clock, randomness, or hash table order");
    process_kill(&self->shadow[node]);
}

static void check_shadow(struct lockstep *self, uint8_t node,
                         const struct lockstep_pending *pending) {
    /* One difference is enough, and these errors would explain it. */
    const unsigned explained = 1u << PROTOCOL_ERROR_LINE | 1u << PROTOCOL_ERROR_EXTRA_OUTPUT |
                               1u << PROTOCOL_ERROR_NONDETERMINISM;
    struct process *shadow = &self->shadow[node];
    struct response response = { .line_count = 0 };
    if (shadow->pid == 0 || (self->host.protocol_errors & explained) != 0)
        return;

    const enum response_status status = response_read(&response, shadow, pending->timeout_ns);
    if (!check_starved(&self->host, node, status))
        compare_responses(self, node, &pending->response, &response);

    response_free(&response);
}

/* ---- executing responses ---- */

static void drop_oldest_response(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    self->pending[node] = first->next;
    response_free(&first->response);
    free(first);
}

static bool handle_next_line(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    struct host_node *program = &self->host.node[node];
    const int64_t last_request_us = program->request_local_us;
    const char *line;
    size_t length;
    if (first->lines_left == 0 ||
        !response_next_line(&first->response, &first->offset, &line, &length))
        return false;
    if (first->lines_left > 0)
        first->lines_left--;

    /* Durations count from this response's request, not from a later one. */
    program->request_local_us = first->request_local_us;
    (void)host_handle_line(&self->host, node, line, length);
    program->request_local_us = last_request_us;
    return true;
}

/* Executes a node's pending responses until it must wait for its disk.  The node is killed after an
 * interrupted or incomplete response. */
static void execute_pending(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    while (self->pending[node] != NULL && !host->sim.network.node[node].is_waiting_for_disk) {
        if (handle_next_line(self, node))
            continue;

        const struct lockstep_pending done = *self->pending[node];
        drop_oldest_response(self, node);
        if (done.status == RESPONSE_LINE_DROPPED)
            host_report_response_error(host, node, done.status, 0);
        /* After an injected crash the process is healthy, and on_stop() decides whether to reuse
         * it. */
        if (done.crashes) {
            host_end_incarnation(host, node);
        } else if (done.status == RESPONSE_EXITED) {
            host_handle_exit(host, node, NULL);
        } else if (done.status != RESPONSE_COMPLETE && done.status != RESPONSE_LINE_DROPPED) {
            self->has_shadows = false; /* a run that has failed need not be compared */
            for (uint8_t i = 0; i < NODES_MAX; i++)
                process_kill(&self->shadow[i]);
            /* The timeout is for the message.  A program that had started to respond got only
             * RESPONSE_TIMEOUT_NS. */
            host_report_response_error(host, node, done.status,
                                       done.response.line_count > 0 ? RESPONSE_TIMEOUT_NS
                                                                    : done.timeout_ns);
            host_kill(host, node);
        }
    }
}

/* ---- reading responses ---- */

/* Picks the number of lines after which a node crashes mid-response, or returns -1 to defer the
 * crash to a later response.  Crashes matter most between a `store` and the surrounding messages.
 * So if the response to a message contains a `store`, the crash is never deferred.  For a response
 * to a `wake` it usually is, so that the node makes progress. */
static int pick_crash_point(struct lockstep *self, uint8_t node, const struct response *response) {
    enum { OTHERS_ONE_IN = 8, ANYWHERE_ONE_IN = 4 };
    const char *line;
    size_t length, at = 0;
    int first = 1;
    /* The crash comes after the first line and before the last. */
    if (response->line_count < 2)
        return -1;

    const bool has_store = text_find(response->lines.data, response->lines.end, "\"store\"") >= 0 &&
                           !text_equal(self->host.node[node].request_type, "wake");
    if (!has_store && rng_below(&self->crash_rng, OTHERS_ONE_IN) > 0)
        return -1;

    /* Usually let the leading stores complete, and crash among the later lines. */
    const bool anywhere = rng_below(&self->crash_rng, ANYWHERE_ONE_IN) == 0;
    while (!anywhere && first < response->line_count - 1 &&
           response_next_line(response, &at, &line, &length) &&
           text_find(line, length, "\"store\"") >= 0)
        first++;
    return first + (int)rng_below(&self->crash_rng, (uint32_t)(response->line_count - first));
}

/* Waits for a node's response to its last line, compares it with the shadow's, and queues it.  If
 * the program ignores a command's message, records its type instead, to avoid waiting for it
 * again. */
static void queue_response(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct host_node *program = &host->node[node];
    struct lockstep_pending queued = { .request_local_us = program->request_local_us,
                                       .lines_left = -1 };
    const bool starts_up = text_equal(program->request_type, "init") && !self->is_reused[node];
    queued.timeout_ns = starts_up ? RESPONSE_INIT_TIMEOUT_NS : RESPONSE_TIMEOUT_NS;
    if (self->is_interactive && !starts_up)
        queued.timeout_ns = INTERACTIVE_TIMEOUT_NS;
    if (self->in_command)
        queued.timeout_ns = COMMAND_TIMEOUT_NS;

    const bool failed = (host->protocol_errors >> PROTOCOL_ERROR_NO_RESPONSE & 1) != 0;
    const enum response_status status = response_read(
        &queued.response, &program->process, failed ? AFTER_FAILURE_TIMEOUT_NS : queued.timeout_ns);
    if (check_starved(host, node, status) ||
        (!failed && !self->is_reused[node] &&
         check_failed_start(host, node, &queued.response, status))) {
        response_free(&queued.response);
        return;
    }

    if (self->in_command && status == RESPONSE_TIMED_OUT && queued.response.line_count == 0) {
        memcpy(self->ignored_types[self->ignored_count++ % IGNORED_MAX], program->request_type,
               EVENT_WORD_BYTES);
        return;
    }

    queued.status = status;
    pool_record_response(self->pool, node, &queued.response, status);
    if (status == RESPONSE_COMPLETE || status == RESPONSE_LINE_DROPPED)
        check_shadow(self, node, &queued);
    if (program->crashes_mid_response)
        queued.lines_left = pick_crash_point(self, node, &queued.response);
    if (status == RESPONSE_TOO_LONG)
        queued.lines_left = 0; /* thousands of messages would only be noise */
    queued.crashes = queued.lines_left > 0;

    struct lockstep_pending **last = &self->pending[node];
    while (*last != NULL)
        last = &(*last)->next;
    *last = xmalloc(sizeof queued);
    **last = queued;
}

/* Reads a node's response if one is due, and executes the pending ones.  Called after a line is
 * sent to the node, and when a disk write completes. */
static void on_response(struct network *network, uint8_t node) {
    struct lockstep *self = (struct lockstep *)network;
    if (self->is_response_due[node] && network->err != ERR_BUSY && network->err != ERR_START_FAILED)
        queue_response(self, node);
    self->is_response_due[node] = false;
    execute_pending(self, node);
}

/* Forwards a user command to a node.  If that sends the program a message, waits for the response,
 * unless the program has ignored that message type before. */
static void on_command(struct network *network, uint8_t node, const struct command *command) {
    struct lockstep *self = (struct lockstep *)network;
    self->in_command = true;
    program_nodes.handle_command(network, node, command);

    for (int i = 0; i < self->ignored_count && i < IGNORED_MAX; i++) {
        if (text_equal(self->ignored_types[i], self->host.node[node].request_type))
            self->is_response_due[node] = false;
    }

    if (self->is_response_due[node])
        on_response(network, node);
    self->in_command = false;
}

/* ---- incarnations ---- */

/* Starts or reuses the processes of a node and its shadow, and sends `init`.  Returns false on
 * error, which is stored in network->err. */
static bool begin_incarnation(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct network *network = &host->sim.network;
    process_kill(&self->shadow[node]);
    if (network->node[node].is_wiped)
        process_remove_node_dir(&self->shadow[node]);
    if (network->err == ERR_NONE)
        network->err = host_prepare_disk(host, node, &network->info);

    /* A shadow would not have the node's files. */
    if (self->has_shadows && !process_has_files(&host->node[node].process) &&
        network->err == ERR_NONE)
        network->err =
            process_start(&self->shadow[node], host->launcher, host->command, &network->info);
    self->is_reused[node] = pool_acquire(self->pool, node);
    if (network->err == ERR_NONE)
        network->err = host_init_node(host, node, &network->info);

    return network->err == ERR_NONE;
}

static bool on_start(struct network *network, uint8_t node, struct event *event) {
    struct lockstep *self = (struct lockstep *)network;
    return (self->host.node[node].is_init_sent || begin_incarnation(self, node)) &&
           program_nodes.start(network, node, event);
}

static void on_stop(struct network *network, uint8_t node) {
    struct lockstep *self = (struct lockstep *)network;
    program_nodes.stop(network, node);
    pool_release(self->pool, node);
    process_kill(&self->host.node[node].process);
    while (self->pending[node] != NULL)
        drop_oldest_response(self, node);
}

static void close_all(struct network *network) {
    struct lockstep *self = (struct lockstep *)network;
    pool_leave(self->pool);
    host_close(&self->host, EXIT_TIMEOUT_NS);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        process_close(&self->shadow[node]);
        while (self->pending[node] != NULL)
            drop_oldest_response(self, node);
    }
}

enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info) {
    struct lockstep *self = xcalloc(1, sizeof *self);
    *out = NULL;

    struct network *network = &self->host.sim.network;
    host_init(&self->host, header, command, launcher);
    self->host.on_lockstep_line = on_line;
    self->kind = program_nodes;
    self->kind.start = on_start;
    self->kind.stop = on_stop;
    self->kind.handle_command = on_command;
    self->kind.await_response = on_response;
    self->kind.close = close_all;
    network->kind = &self->kind;
    /* The seed is inverted so that these numbers differ from those for the faults of messages. */
    rng_init(&self->crash_rng, ~header->seed);
    self->pool = kind == LOCKSTEP_PLAIN ? pool_join(launcher->pool, &self->host) : NULL;
    self->has_shadows = kind == LOCKSTEP_CHECK_DETERMINISM;
    self->is_interactive = launcher->is_interactive;

    /* Start all programs before reading any response, so that they start in parallel. */
    for (uint8_t node = 0; node < header->cluster.node_count && begin_incarnation(self, node);
         node++)
        continue;
    if (network->err == ERR_NONE) {
        sim_start(&self->host.sim, sink);
        if (network->err != ERR_START_FAILED) {
            *out = &self->host.sim;
            return ERR_NONE;
        }
    }

    const enum err err = network->err;
    *info = network->info;
    close_all(network);
    free(self);
    return err;
}

struct fault_tolerance lockstep_fault_tolerance(const struct sim *sim) {
    return ((const struct host *)sim)->fault_tolerance;
}

bool lockstep_has_memory(const struct sim *sim) {
    const struct host *host = (const struct host *)sim;
    for (uint8_t node = 0; node < host->header.cluster.node_count; node++) {
        if (!host->node[node].has_memory)
            return false;
    }

    return true;
}
