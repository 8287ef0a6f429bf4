/* Programs in virtual time: after each line to a program we wait for its whole answer.
 *
 * Answers are queued, and carried out at once unless they have to wait for a slow disk.
 *
 * The callbacks here add to those of program_nodes (host.c).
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
#include "runtime/threads/sys.h"

#define EXIT_TIMEOUT_NS NS_PER_S        /* to exit once stdin is closed */
#define COMMAND_TIMEOUT_NS NS_PER_S     /* a program may ignore the message of a command */
#define INTERACTIVE_TIMEOUT_NS NS_PER_S /* a screen that freezes for longer looks broken */
#define AFTER_FAILURE_TIMEOUT_NS (300 * NS_PER_MS) /* the run has failed already */
#define EXTRA_OUTPUT_WAIT_NS (500 * NS_PER_MS)     /* for lines after a `state` */
enum { IGNORED_MAX = 8 };

/* An answer that has been read, but not yet carried out to its end. */
struct lockstep_pending {
    struct lockstep_pending *next;
    struct response response;
    size_t at; /* of its next line */
    int64_t request_local_us, timeout_ns;
    enum response_status status;
    int lines_left; /* only so many count; -1: all */
    bool crashes;   /* after those */
};

struct lockstep {
    struct host host;
    struct node_kind kind;
    struct rng crash_rng;                        /* where an answer breaks off */
    bool is_interactive;                         /* see struct launcher */
    bool is_response_due[NODES_MAX];             /* its answer has not been read yet */
    struct lockstep_pending *pending[NODES_MAX]; /* owned; oldest first */
    bool in_command;
    int ignored_count; /* types of a command's message that got no answer */
    char ignored[IGNORED_MAX][EVENT_WORD_BYTES];
    struct pool_run *pool; /* owned; NULL: each life gets a new process */
    bool is_reused[NODES_MAX];
    /* A twin starts with each life of its node.  If the node gives `memory`, the twin gets that
     * with each line, and so shows whether anything is missing there. */
    bool has_shadows;
    struct process shadow[NODES_MAX];
    char shadow_line[2 * HOST_LINE_BYTES + 1];
};
_Static_assert(offsetof(struct lockstep, host) == 0, "it is found from its ring by a cast");

/* Returns whether the machine was too busy for a node's answer, and if so ends the run. */
static bool check_starved(struct host *host, uint8_t node, enum response_status status) {
    struct network *network = &host->sim.network;
    if (status != RESPONSE_CPU_STARVED)
        return false;

    network->err =
        response_starved_error(header_node_name(&host->header, node).data, &network->info);
    return true;
}

/* Returns whether an answer shows that the program does not start, and if so ends the run. */
static bool check_failed_start(struct host *host, uint8_t node, const struct response *response,
                               enum response_status status) {
    struct network *network = &host->sim.network;
    const bool is_first = network->node[node].incarnations == 1 && host->node[node].lines == 0;
    if (is_first && network->err == ERR_NONE)
        network->err = startup_check_response(&host->header, &host->node[node].process, response,
                                              status, &network->info);

    return network->err == ERR_START_FAILED;
}

/* ---- twins -------------------------------------------------------------------------- */

/* Is called when a node has got a line.  Notes that its answer is due, records the line for the
 * pool of processes, and gives it to the node's twin, whose surplus lines are first thrown away. */
static void on_line(struct host *host, uint8_t node) {
    struct lockstep *self = (struct lockstep *)host;
    struct process *shadow = &self->shadow[node];
    self->is_response_due[node] = true;
    pool_record_line(self->pool, node);
    if (shadow->pid == 0)
        return;

    /* The twin gets the body of the node's line (from body_at on) behind a head of its own. */
    struct text line = text_init(self->shadow_line, sizeof self->shadow_line);
    struct line_envelope head = host->head;
    const char *extra;
    size_t length;

    /* While an answer waits for the disk, its `memory` has not been taken yet. */
    head.memory = self->pending[node] == NULL ? host->node[node].memory : NULL;
    program_begin_line(&host->header, &head, &line);
    text_add_n(&line, host->line + host->body_at, host->line_bytes - host->body_at);

    const bool is_init = text_equal(host->node[node].request_type, "init");
    for (int i = 0; i < PROGRAM_LINES_MAX && !is_init; i++) {
        if (process_read_line(shadow, &extra, &length) != PROCESS_LINE)
            break;
    }

    (void)process_write_line(shadow, line.data, line.length);
}

/* Does a process have more output, now or within EXTRA_OUTPUT_WAIT_NS? */
static bool writes_more(const struct process *process) {
    struct pollfd fd = { .fd = process->out, .events = POLLIN };
    if (buffer_bytes(&process->output) > 0)
        return true;
    (void)sys_poll(&fd, 1, EXTRA_OUTPUT_WAIT_NS);
    return (fd.revents & POLLIN) != 0;
}

/* Reports it as a mistake if a node's answer differs from that of its twin, and then ends the
 * twin. */
static void compare_responses(struct lockstep *self, uint8_t node, const struct response *response,
                              const struct response *shadow_response) {
    struct host *host = &self->host;
    /* This is the offset of the first line that differs, or the end of both. */
    const size_t line_at = response_first_difference(response, shadow_response);
    if (line_at == response->lines.end && line_at == shadow_response->lines.end)
        return;

    /* A surplus line shifts the answers that follow. */
    if (writes_more(&host->node[node].process) || writes_more(&self->shadow[node])) {
        host_report_response(host, node, RESPONSE_EXTRA_OUTPUT, 0);
        return;
    }

    struct text difference = text_local(EVENT_TEXT_BYTES);
    response_diff_describe(response, shadow_response, &difference);
    host_report_protocol_error(
        host, node, PROTOCOL_ERROR_NONDETERMINISM, " is not repeatable: at %s, %s %s",
        short_time(host->sim.network.now_us).data, difference.data,
        host->node[node].memory != NULL
            ? "from its \"memory\" alone; is that incomplete, or is it a clock or chance?"
            : "in a second run; is it a clock, chance, or the order of a hash table?");
    process_kill(&self->shadow[node]);
}

/* Reads the answer of a node's twin, if it has one, and compares it with the node's own. */
static void check_shadow(struct lockstep *self, uint8_t node,
                         const struct lockstep_pending *pending) {
    /* One difference is enough, and these mistakes would explain it. */
    const unsigned explained = 1u << PROTOCOL_ERROR_LINE | 1u << PROTOCOL_ERROR_EXTRA_OUTPUT |
                               1u << PROTOCOL_ERROR_NONDETERMINISM;
    struct process *shadow = &self->shadow[node];
    struct response response = { .count = 0 };
    if (shadow->pid == 0 || (self->host.protocol_errors & explained) != 0)
        return;

    const enum response_status status = response_read(&response, shadow, pending->timeout_ns);
    if (status == RESPONSE_NO_MEMORY || shadow->no_memory)
        self->host.no_memory = true;
    else if (!check_starved(&self->host, node, status))
        compare_responses(self, node, &pending->response, &response);

    response_free(&response);
}

/* ---- carrying answers out ----------------------------------------------------------- */

/* Removes and frees a node's oldest pending answer. */
static void drop_first(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    self->pending[node] = first->next;
    response_free(&first->response);
    free(first);
}

/* Carries out the next line of a node's oldest pending answer.  Returns false if that has no
 * more lines that count. */
static bool handle_next_line(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    struct host_node *program = &self->host.node[node];
    const int64_t last_request_us = program->request_local_us;
    const char *line;
    size_t length;
    if (first->lines_left == 0 || !response_next_line(&first->response, &first->at, &line, &length))
        return false;
    if (first->lines_left > 0)
        first->lines_left--;

    /* The line's times count from when this answer was asked for, not from a later question. */
    program->request_local_us = first->request_local_us;
    (void)host_handle_line(&self->host, node, line, length);
    program->request_local_us = last_request_us;
    return true;
}

/* Carries out a node's pending answers, until it has to wait for its disk.  After an answer that
 * broke off or was not whole, the node dies. */
static void execute_pending(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    while (self->pending[node] != NULL && !host->sim.network.node[node].is_waiting_for_disk) {
        if (handle_next_line(self, node))
            continue;

        const struct lockstep_pending done = *self->pending[node];
        drop_first(self, node);
        if (done.status == RESPONSE_LINE_DROPPED)
            host_report_response(host, node, done.status, 0);
        /* After a planned death the process is sound, and on_stop() decides whether to keep it. */
        if (done.crashes) {
            host_end_incarnation(host, node);
        } else if (done.status == RESPONSE_EXITED) {
            host_handle_exit(host, node, NULL);
        } else if (done.status != RESPONSE_COMPLETE && done.status != RESPONSE_LINE_DROPPED) {
            self->has_shadows = false; /* a run that has failed need not be compared */
            for (uint8_t i = 0; i < NODES_MAX; i++)
                process_kill(&self->shadow[i]);
            /* The time is for the error's text.  A program that had begun to answer got only
             * RESPONSE_TIMEOUT_NS. */
            host_report_response(host, node, done.status,
                                 done.response.count > 0 ? RESPONSE_TIMEOUT_NS : done.timeout_ns);
            host_kill(host, node);
        }
    }
}

/* ---- reading answers ---------------------------------------------------------------- */

/* For a node that is to die in the middle of an answer: returns after how many lines of this one
 * it dies, or -1 if it lives on for now.  A death matters most between a `store` and the
 * messages around it, so such an answer to a message is never passed over.  Answers to a wake
 * often are, or the node would never get far. */
static int pick_crash_point(struct lockstep *self, uint8_t node, const struct response *response) {
    enum { OTHERS_ONE_IN = 8, ANYWHERE_ONE_IN = 4 };
    const char *line;
    size_t length, at = 0;
    int first = 1;
    /* It dies after at least one line and before the last, so there must be two. */
    if (response->count < 2)
        return -1;

    const bool has_store = text_find(response->lines.data, response->lines.end, "\"store\"") >= 0 &&
                           !text_equal(self->host.node[node].request_type, "wake");
    if (!has_store && rng_below(&self->crash_rng, OTHERS_ONE_IN) > 0)
        return -1;

    /* Mostly the stores at the beginning are done, and the death comes among the lines after
     * them. */
    const bool anywhere = rng_below(&self->crash_rng, ANYWHERE_ONE_IN) == 0;
    while (!anywhere && first < response->count - 1 &&
           response_next_line(response, &at, &line, &length) &&
           text_find(line, length, "\"store\"") >= 0)
        first++;
    return first + (int)rng_below(&self->crash_rng, (uint32_t)(response->count - first));
}

/* Waits for a node's answer to its last line, compares it with the twin's, and appends it to the
 * pending ones.  If the program ignores the message of a command, that type is noted instead, so
 * that we do not wait for it again. */
static void queue_response(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct host_node *program = &host->node[node];
    struct lockstep_pending queued = { .request_local_us = program->request_local_us,
                                       .lines_left = -1 };
    const bool starts_up = text_equal(program->request_type, "init") && !self->is_reused[node];
    queued.timeout_ns = starts_up ? RESPONSE_INIT_TIMEOUT_NS : RESPONSE_TIMEOUT_NS;
    if (self->is_interactive)
        queued.timeout_ns = INTERACTIVE_TIMEOUT_NS;
    if (self->in_command)
        queued.timeout_ns = COMMAND_TIMEOUT_NS;

    /* Once a program has timed out, the run has failed, and we wait only briefly for others. */
    const bool failed = (host->protocol_errors >> PROTOCOL_ERROR_NO_RESPONSE & 1) != 0;
    const enum response_status status = response_read(
        &queued.response, &program->process, failed ? AFTER_FAILURE_TIMEOUT_NS : queued.timeout_ns);
    if (check_starved(host, node, status) ||
        (!failed && !self->is_reused[node] &&
         check_failed_start(host, node, &queued.response, status))) {
        response_free(&queued.response);
        return;
    }

    if (self->in_command && status == RESPONSE_TIMED_OUT && queued.response.count == 0) {
        /* `ignored` is circular: the newest type replaces the oldest. */
        memcpy(self->ignored[self->ignored_count++ % IGNORED_MAX], program->request_type,
               EVENT_WORD_BYTES);
        return;
    }

    queued.status = status;
    pool_record_response(self->pool, node, &queued.response, status);
    if (status == RESPONSE_COMPLETE || status == RESPONSE_LINE_DROPPED)
        check_shadow(self, node, &queued);
    if (program->dies_mid_response)
        queued.lines_left = pick_crash_point(self, node, &queued.response);
    if (status == RESPONSE_TOO_LONG)
        queued.lines_left = 0; /* thousands of messages explain nothing */
    /* Only pick_crash_point() gives a positive number. */
    queued.crashes = queued.lines_left > 0;

    host->no_memory |= status == RESPONSE_NO_MEMORY || program->process.no_memory;
    struct lockstep_pending **last = &self->pending[node];
    while (*last != NULL)
        last = &(*last)->next;
    if (!host->no_memory)
        *last = malloc(sizeof queued);
    if (*last != NULL) {
        **last = queued;
    } else {
        host->no_memory = true;
        response_free(&queued.response);
    }
}

/* Reads a node's answer if one is due, and carries out what is pending.  It is called after a
 * line to the node, and when its disk is done. */
static void on_response(struct network *network, uint8_t node) {
    struct lockstep *self = (struct lockstep *)network;
    if (self->is_response_due[node] && network->err != ERR_BUSY && network->err != ERR_START_FAILED)
        queue_response(self, node);
    self->is_response_due[node] = false;
    execute_pending(self, node);
    if (self->host.no_memory && network->err == ERR_NONE)
        network->err =
            err_describe(&network->info, ERR_NO_MEMORY, "out of memory for the nodes' output");
}

/* Passes a user's command on to a node.  If the program gets a message for it, this waits for
 * the answer, unless programs have ignored that type before. */
static void on_command(struct network *network, uint8_t node, const struct command *command) {
    struct lockstep *self = (struct lockstep *)network;
    self->in_command = true;
    /* If this writes the program a line, on_line() sets self->asked[node]. */
    program_nodes.command(network, node, command);

    for (int i = 0; i < self->ignored_count && i < IGNORED_MAX; i++) {
        if (text_equal(self->ignored[i], self->host.node[node].request_type))
            self->is_response_due[node] = false;
    }

    if (self->is_response_due[node])
        on_response(network, node);
    self->in_command = false;
}

/* ---- lives -------------------------------------------------------------------------- */

/* Starts or reuses the processes for a node and its twin, and gives them `init`.  Returns false
 * after an error, which is in ring->err. */
static bool begin_incarnation(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct network *network = &host->sim.network;
    process_kill(&self->shadow[node]);
    if (network->node[node].is_wiped)
        process_remove_folder(&self->shadow[node]);
    if (network->err == ERR_NONE)
        network->err = host_prepare_disk(host, node, &network->info);

    /* A twin would not have the node's files. */
    if (self->has_shadows && !process_has_files(&host->node[node].process) &&
        network->err == ERR_NONE)
        network->err =
            process_start(&self->shadow[node], host->launcher, host->command, &network->info);
    self->is_reused[node] = pool_acquire(self->pool, node);
    if (network->err == ERR_NONE)
        network->err = host_init_node(host, node, &network->info);

    return network->err == ERR_NONE;
}

/* Begins a life of a node, and first gives it `init` if it has not got that yet.  Returns false
 * if its program could not be started. */
static bool on_start(struct network *network, uint8_t node, struct event *event) {
    struct lockstep *self = (struct lockstep *)network;
    return (self->host.node[node].is_init_sent || begin_incarnation(self, node)) &&
           program_nodes.start(network, node, event);
}

/* Ends a life of a node, and drops its pending answers. */
static void on_stop(struct network *network, uint8_t node) {
    struct lockstep *self = (struct lockstep *)network;
    program_nodes.stop(network, node);
    pool_release(self->pool, node);
    process_kill(&self->host.node[node].process);
    while (self->pending[node] != NULL)
        drop_first(self, node);
}

/* Returns the reusable processes to the pool, ends all others, and frees the pending answers. */
static void close_all(struct network *network) {
    struct lockstep *self = (struct lockstep *)network;
    pool_leave(self->pool);
    host_close(&self->host, EXIT_TIMEOUT_NS);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        process_close(&self->shadow[node]);
        while (self->pending[node] != NULL)
            drop_first(self, node);
    }
}

enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info) {
    struct lockstep *self = calloc(1, sizeof *self);
    *out = NULL;
    if (self == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory for the simulator");

    struct network *network = &self->host.sim.network;
    host_init(&self->host, header, command, launcher);
    self->host.on_lockstep_line = on_line;
    self->kind = program_nodes;
    self->kind.start = on_start;
    self->kind.stop = on_stop;
    self->kind.command = on_command;
    self->kind.await_response = on_response;
    self->kind.close = close_all;
    network->kind = &self->kind;
    /* The seed is inverted so that these numbers differ from those for the faults of messages. */
    rng_init(&self->crash_rng, ~header->seed);
    self->pool = kind == LOCKSTEP_PLAIN ? pool_join(launcher->pool, &self->host) : NULL;
    self->has_shadows = kind == LOCKSTEP_CHECK_DETERMINISM;
    self->is_interactive = launcher->is_interactive;

    /* All start side by side, before any answer is read. */
    for (uint8_t node = 0; node < header->elect.nodes && begin_incarnation(self, node); node++)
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

struct fault_tolerance lockstep_survives(const struct sim *sim) {
    return ((const struct host *)sim)->survives;
}

bool lockstep_has_memory(const struct sim *sim) {
    const struct host *host = (const struct host *)sim;
    for (uint8_t node = 0; node < host->header.elect.nodes; node++) {
        if (!host->node[node].has_memory)
            return false;
    }

    return true;
}
