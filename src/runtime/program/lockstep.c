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

#define END_NS NS_PER_S                    /* to exit once stdin is closed */
#define COMMAND_NS NS_PER_S                /* a program may ignore the message of a command */
#define WATCHED_NS NS_PER_S                /* a screen that freezes for longer looks broken */
#define AFTER_SILENCE_NS (300 * NS_PER_MS) /* the run has failed already */
#define EXTRA_NS (500 * NS_PER_MS)         /* for lines after a `state` */
enum { IGNORED_MAX = 8 };

/* An answer that has been read, but not yet carried out to its end. */
struct lockstep_pending {
    struct lockstep_pending *next;
    struct answer answer;
    size_t at; /* of its next line */
    int64_t asked_local_us, timeout_ns;
    enum answer_end end;
    int lines_left; /* only so many count; -1: all */
    bool dies;      /* after those */
};

struct lockstep {
    struct host host;
    struct node_kind kind;
    struct rng deaths;                           /* where an answer breaks off */
    bool watched;                                /* see struct launcher */
    bool asked[NODES_MAX];                       /* its answer has not been read yet */
    struct lockstep_pending *pending[NODES_MAX]; /* owned; oldest first */
    bool in_command;
    int ignored_count; /* types of a command's message that got no answer */
    char ignored[IGNORED_MAX][EVENT_WORD_BYTES];
    struct pool_run *pool; /* owned; NULL: each life gets a new process */
    bool is_reused[NODES_MAX];
    /* A twin starts with each life of its node.  If the node gives `memory`, the twin gets that
     * with each line, and so shows whether anything is missing there. */
    bool has_twins;
    struct process twin[NODES_MAX];
    char twin_line[2 * HOST_LINE_BYTES + 1];
};
_Static_assert(offsetof(struct lockstep, host) == 0, "it is found from its ring by a cast");

/* Returns whether the machine was too busy for a node's answer, and if so ends the run. */
static bool ends_starved(struct host *host, uint8_t node, enum answer_end end) {
    struct ring *ring = &host->sim.ring;
    if (end != ANSWER_STARVED)
        return false;

    ring->err = answer_starved(header_name(&host->header, node).data, &ring->info);
    return true;
}

/* Returns whether an answer shows that the program does not start, and if so ends the run. */
static bool ends_unstarted(struct host *host, uint8_t node, const struct answer *answer,
                           enum answer_end end) {
    struct ring *ring = &host->sim.ring;
    const bool is_first = ring->node[node].lives == 1 && host->node[node].lines == 0;
    if (is_first && ring->err == ERR_NONE)
        ring->err =
            first_answer_check(&host->header, &host->node[node].process, answer, end, &ring->info);

    return ring->err == ERR_NO_START;
}

/* ---- twins -------------------------------------------------------------------------- */

/* Is called when a node has got a line.  Notes that its answer is due, records the line for the
 * pool of processes, and gives it to the node's twin, whose surplus lines are first thrown away. */
static void on_line(struct host *host, uint8_t node) {
    struct lockstep *self = (struct lockstep *)host;
    struct process *twin = &self->twin[node];
    self->asked[node] = true;
    pool_note_line(self->pool, node);
    if (twin->pid == 0)
        return;

    /* The twin gets the body of the node's line (from body_at on) behind a head of its own. */
    struct text line = text_in(self->twin_line, sizeof self->twin_line);
    struct line_head head = host->head;
    const char *extra;
    size_t length;

    /* While an answer waits for the disk, its `memory` has not been taken yet. */
    head.memory = self->pending[node] == NULL ? host->node[node].memory : NULL;
    program_begin_line(&host->header, &head, &line);
    text_add_n(&line, host->line + host->body_at, host->line_bytes - host->body_at);

    const bool is_init = text_equal(host->node[node].asked, "init");
    for (int i = 0; i < PROGRAM_LINES_MAX && !is_init; i++) {
        if (process_read_line(twin, &extra, &length) != PROCESS_LINE)
            break;
    }

    (void)process_write_line(twin, line.data, line.length);
}

/* Does a process have more output, now or within EXTRA_NS? */
static bool writes_more(const struct process *process) {
    struct pollfd fd = { .fd = process->out, .events = POLLIN };
    if (buffer_bytes(&process->output) > 0)
        return true;
    (void)sys_poll(&fd, 1, EXTRA_NS);
    return (fd.revents & POLLIN) != 0;
}

/* Reports it as a mistake if a node's answer differs from that of its twin, and then ends the
 * twin. */
static void compare_answers(struct lockstep *self, uint8_t node, const struct answer *own,
                            const struct answer *twins) {
    struct host *host = &self->host;
    /* This is the offset of the first line that differs, or the end of both. */
    const size_t line_at = answer_difference(own, twins);
    if (line_at == own->lines.end && line_at == twins->lines.end)
        return;

    /* A surplus line shifts the answers that follow. */
    if (writes_more(&host->node[node].process) || writes_more(&self->twin[node])) {
        host_report_answer(host, node, ANSWER_EXTRA, 0);
        return;
    }

    struct text difference = text_local(EVENT_TEXT_BYTES);
    contrast_answers(own, twins, &difference);
    host_report_mistake(
        host, node, MISTAKE_REPEAT, " is not repeatable: at %s, %s %s",
        short_time(host->sim.ring.now_us).data, difference.data,
        host->node[node].memory != NULL
            ? "from its \"memory\" alone; is that incomplete, or is it a clock or chance?"
            : "in a second run; is it a clock, chance, or the order of a hash table?");
    process_kill(&self->twin[node]);
}

/* Reads the answer of a node's twin, if it has one, and compares it with the node's own. */
static void check_twin(struct lockstep *self, uint8_t node,
                       const struct lockstep_pending *pending) {
    /* One difference is enough, and these mistakes would explain it. */
    const unsigned explained = 1u << MISTAKE_LINE | 1u << MISTAKE_EXTRA | 1u << MISTAKE_REPEAT;
    struct process *twin = &self->twin[node];
    struct answer answer = { .count = 0 };
    if (twin->pid == 0 || (self->host.mistakes & explained) != 0)
        return;

    const enum answer_end end = answer_read(&answer, twin, pending->timeout_ns);
    if (end == ANSWER_NO_MEMORY || twin->no_memory)
        self->host.no_memory = true;
    else if (!ends_starved(&self->host, node, end))
        compare_answers(self, node, &pending->answer, &answer);

    answer_free(&answer);
}

/* ---- carrying answers out ----------------------------------------------------------- */

/* Removes and frees a node's oldest pending answer. */
static void drop_first(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    self->pending[node] = first->next;
    answer_free(&first->answer);
    free(first);
}

/* Carries out the next line of a node's oldest pending answer.  Returns false if that has no
 * more lines that count. */
static bool handle_next_line(struct lockstep *self, uint8_t node) {
    struct lockstep_pending *first = self->pending[node];
    struct host_node *program = &self->host.node[node];
    const int64_t last_asked_us = program->asked_local_us;
    const char *line;
    size_t length;
    if (first->lines_left == 0 || !answer_next(&first->answer, &first->at, &line, &length))
        return false;
    if (first->lines_left > 0)
        first->lines_left--;

    /* The line's times count from when this answer was asked for, not from a later question. */
    program->asked_local_us = first->asked_local_us;
    (void)host_handle_line(&self->host, node, line, length);
    program->asked_local_us = last_asked_us;
    return true;
}

/* Carries out a node's pending answers, until it has to wait for its disk.  After an answer that
 * broke off or was not whole, the node dies. */
static void carry_out(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    while (self->pending[node] != NULL && !host->sim.ring.node[node].writes) {
        if (handle_next_line(self, node))
            continue;

        const struct lockstep_pending done = *self->pending[node];
        drop_first(self, node);
        if (done.end == ANSWER_LACKS)
            host_report_answer(host, node, done.end, 0);
        /* After a planned death the process is sound, and on_stop() decides whether to keep it. */
        if (done.dies) {
            host_end_life(host, node);
        } else if (done.end == ANSWER_ENDED) {
            host_ended(host, node, NULL);
        } else if (done.end != ANSWER_WHOLE && done.end != ANSWER_LACKS) {
            self->has_twins = false; /* a run that has failed need not be compared */
            for (uint8_t i = 0; i < NODES_MAX; i++)
                process_kill(&self->twin[i]);
            /* The time is for the error's text.  A program that had begun to answer got only
             * ANSWER_STEP_NS. */
            host_report_answer(host, node, done.end,
                               done.answer.count > 0 ? ANSWER_STEP_NS : done.timeout_ns);
            host_kill(host, node);
        }
    }
}

/* ---- reading answers ---------------------------------------------------------------- */

/* For a node that is to die in the middle of an answer: returns after how many lines of this one
 * it dies, or -1 if it lives on for now.  A death matters most between a `store` and the
 * messages around it, so such an answer to a message is never passed over.  Answers to a wake
 * often are, or the node would never get far. */
static int draw_death(struct lockstep *self, uint8_t node, const struct answer *answer) {
    enum { OTHERS_ONE_IN = 8, ANYWHERE_ONE_IN = 4 };
    const char *line;
    size_t length, at = 0;
    int first = 1;
    /* It dies after at least one line and before the last, so there must be two. */
    if (answer->count < 2)
        return -1;

    const bool matters = text_find(answer->lines.data, answer->lines.end, "\"store\"") >= 0 &&
                         !text_equal(self->host.node[node].asked, "wake");
    if (!matters && rng_below(&self->deaths, OTHERS_ONE_IN) > 0)
        return -1;

    /* Mostly the stores at the beginning are done, and the death comes among the lines after
     * them. */
    const bool anywhere = rng_below(&self->deaths, ANYWHERE_ONE_IN) == 0;
    while (!anywhere && first < answer->count - 1 && answer_next(answer, &at, &line, &length) &&
           text_find(line, length, "\"store\"") >= 0)
        first++;
    return first + (int)rng_below(&self->deaths, (uint32_t)(answer->count - first));
}

/* Waits for a node's answer to its last line, compares it with the twin's, and appends it to the
 * pending ones.  If the program ignores the message of a command, that type is noted instead, so
 * that we do not wait for it again. */
static void queue_answer(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct host_node *program = &host->node[node];
    struct lockstep_pending queued = { .asked_local_us = program->asked_local_us,
                                       .lines_left = -1 };
    const bool starts_up = text_equal(program->asked, "init") && !self->is_reused[node];
    queued.timeout_ns = starts_up ? ANSWER_INIT_NS : ANSWER_STEP_NS;
    if (self->watched)
        queued.timeout_ns = WATCHED_NS;
    if (self->in_command)
        queued.timeout_ns = COMMAND_NS;

    /* Once a program has timed out, the run has failed, and we wait only briefly for others. */
    const bool failed = (host->mistakes >> MISTAKE_SILENCE & 1) != 0;
    const enum answer_end end = answer_read(&queued.answer, &program->process,
                                            failed ? AFTER_SILENCE_NS : queued.timeout_ns);
    if (ends_starved(host, node, end) ||
        (!failed && !self->is_reused[node] && ends_unstarted(host, node, &queued.answer, end))) {
        answer_free(&queued.answer);
        return;
    }

    if (self->in_command && end == ANSWER_SILENT && queued.answer.count == 0) {
        /* `ignored` is circular: the newest type replaces the oldest. */
        memcpy(self->ignored[self->ignored_count++ % IGNORED_MAX], program->asked,
               EVENT_WORD_BYTES);
        return;
    }

    queued.end = end;
    pool_note_answer(self->pool, node, &queued.answer, end);
    if (end == ANSWER_WHOLE || end == ANSWER_LACKS)
        check_twin(self, node, &queued);
    if (program->dies_midway)
        queued.lines_left = draw_death(self, node, &queued.answer);
    if (end == ANSWER_TOO_LONG)
        queued.lines_left = 0; /* thousands of messages explain nothing */
    /* Only draw_death() gives a positive number. */
    queued.dies = queued.lines_left > 0;

    host->no_memory |= end == ANSWER_NO_MEMORY || program->process.no_memory;
    struct lockstep_pending **last = &self->pending[node];
    while (*last != NULL)
        last = &(*last)->next;
    if (!host->no_memory)
        *last = malloc(sizeof queued);
    if (*last != NULL) {
        **last = queued;
    } else {
        host->no_memory = true;
        answer_free(&queued.answer);
    }
}

/* Reads a node's answer if one is due, and carries out what is pending.  It is called after a
 * line to the node, and when its disk is done. */
static void on_answer(struct ring *ring, uint8_t node) {
    struct lockstep *self = (struct lockstep *)ring;
    if (self->asked[node] && ring->err != ERR_BUSY && ring->err != ERR_NO_START)
        queue_answer(self, node);
    self->asked[node] = false;
    carry_out(self, node);
    if (self->host.no_memory && ring->err == ERR_NONE)
        ring->err = err_describe(&ring->info, ERR_NO_MEMORY, "out of memory for the nodes' output");
}

/* Passes a user's command on to a node.  If the program gets a message for it, this waits for
 * the answer, unless programs have ignored that type before. */
static void on_command(struct ring *ring, uint8_t node, const struct command *command) {
    struct lockstep *self = (struct lockstep *)ring;
    self->in_command = true;
    /* If this writes the program a line, on_line() sets self->asked[node]. */
    program_nodes.command(ring, node, command);

    for (int i = 0; i < self->ignored_count && i < IGNORED_MAX; i++) {
        if (text_equal(self->ignored[i], self->host.node[node].asked))
            self->asked[node] = false;
    }

    if (self->asked[node])
        on_answer(ring, node);
    self->in_command = false;
}

/* ---- lives -------------------------------------------------------------------------- */

/* Starts or reuses the processes for a node and its twin, and gives them `init`.  Returns false
 * after an error, which is in ring->err. */
static bool begin_life(struct lockstep *self, uint8_t node) {
    struct host *host = &self->host;
    struct ring *ring = &host->sim.ring;
    process_kill(&self->twin[node]);
    if (ring->node[node].is_wiped)
        process_remove_folder(&self->twin[node]);
    if (ring->err == ERR_NONE)
        ring->err = host_prepare_disk(host, node, &ring->info);

    /* A twin would not have the node's files. */
    if (self->has_twins && !process_has_files(&host->node[node].process) && ring->err == ERR_NONE)
        ring->err = process_start(&self->twin[node], host->launcher, host->command, &ring->info);
    self->is_reused[node] = pool_begin_life(self->pool, node);
    if (ring->err == ERR_NONE)
        ring->err = host_init_node(host, node, &ring->info);

    return ring->err == ERR_NONE;
}

/* Begins a life of a node, and first gives it `init` if it has not got that yet.  Returns false
 * if its program could not be started. */
static bool on_start(struct ring *ring, uint8_t node, struct event *event) {
    struct lockstep *self = (struct lockstep *)ring;
    return (self->host.node[node].begun || begin_life(self, node)) &&
           program_nodes.start(ring, node, event);
}

/* Ends a life of a node, and drops its pending answers. */
static void on_stop(struct ring *ring, uint8_t node) {
    struct lockstep *self = (struct lockstep *)ring;
    program_nodes.stop(ring, node);
    pool_end_life(self->pool, node);
    process_kill(&self->host.node[node].process);
    while (self->pending[node] != NULL)
        drop_first(self, node);
}

/* Returns the reusable processes to the pool, ends all others, and frees the pending answers. */
static void close_all(struct ring *ring) {
    struct lockstep *self = (struct lockstep *)ring;
    pool_leave(self->pool);
    host_close(&self->host, END_NS);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        process_close(&self->twin[node]);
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

    struct ring *ring = &self->host.sim.ring;
    host_init(&self->host, header, command, launcher);
    self->host.lockstep = on_line;
    self->kind = program_nodes;
    self->kind.start = on_start;
    self->kind.stop = on_stop;
    self->kind.command = on_command;
    self->kind.answer = on_answer;
    self->kind.close = close_all;
    ring->kind = &self->kind;
    /* The seed is inverted so that these numbers differ from those for the faults of messages. */
    rng_init(&self->deaths, ~header->seed);
    self->pool = kind == LOCKSTEP_PLAIN ? pool_join(launcher->pool, &self->host) : NULL;
    self->has_twins = kind == LOCKSTEP_TWINS;
    self->watched = launcher->watched;

    /* All start side by side, before any answer is read. */
    for (uint8_t node = 0; node < header->elect.nodes && begin_life(self, node); node++)
        continue;
    if (ring->err == ERR_NONE) {
        sim_start(&self->host.sim, sink);
        if (ring->err != ERR_NO_START) {
            *out = &self->host.sim;
            return ERR_NONE;
        }
    }

    const enum err err = ring->err;
    *info = ring->info;
    close_all(ring);
    free(self);
    return err;
}

struct survival lockstep_survives(const struct sim *sim) {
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
