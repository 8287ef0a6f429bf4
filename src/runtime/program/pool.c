/* Reusing processes: starting one takes longer than most simulated runs.
 *
 * A crash must leave nothing but what was stored.  A program that gives its `memory` can forget
 * everything at `init`, but we check that it does.  Before a reuse it gets a few lines recorded
 * in the first run, and must answer them as a new process does.  If it does not, or has written a
 * file, no process of that command is reused any more.  Those lines would be a quarter of a short
 * run, so only a sample gets them once many have passed.
 *
 * Those lines are the "probe".
 */
#include "runtime/program/pool.h"

#include <limits.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "runtime/program/answer.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/node_protocol.h"
#include "runtime/program/process.h"
#include "runtime/threads/buffer.h"

enum { PROBE_LINES = 5, FIRST_PROBES = 64, PROBE_ONE_IN = 16 };

/* The `init` of a second life, then the first line of each type that the node got in its first. */
struct probe {
    struct answer lines, expected;
    char type[PROBE_LINES][EVENT_WORD_BYTES];
};

/* Under the launcher's lock; but `lines` belong to the first run until `recorded` is set. */
struct process_pool {
    struct process_pool *next;
    char command[PROGRAM_COMMAND_BYTES];
    bool recorded, failed;
    uint64_t reuses; /* since the last pool_start_afresh() */
    struct probe probe[NODES_MAX];
    struct process *idle;
    size_t idle_count;
};

struct process_pool *pool_open(const struct host *host, bool *records) {
    struct launcher *launcher = host->launcher;
    pthread_mutex_lock(&launcher->lock);
    struct process_pool *self = launcher->pools;
    while (self != NULL && !text_equal(self->command, host->command))
        self = self->next;

    *records = false;
    if (self == NULL) {
        self = calloc(1, sizeof *self);
        *records = self != NULL;
    }

    if (*records) {
        text_copy(self->command, sizeof self->command, host->command);
        self->next = launcher->pools;
        launcher->pools = self;
    }

    pthread_mutex_unlock(&launcher->lock);
    return self;
}

void pool_record(struct process_pool *self, struct host *host, uint8_t node) {
    /* The first line is `init`; it is recorded as that of a second life. */
    struct probe *probe = &self->probe[node];
    const char *type = host->node[node].asked, *line = host->line;
    size_t length = host->line_bytes;
    struct text init = text_local(1024);
    if (probe->lines.count == PROBE_LINES)
        return;

    for (int i = 0; i < probe->lines.count; i++) {
        if (text_equal(probe->type[i], type))
            return;
    }

    if (probe->lines.count == 0) {
        program_begin_line(&host->header, &(struct line_head){ .from = NODE_NONE, .to = node },
                           &init);
        /* Nothing is stored (NULL), and the life is number 2. */
        program_add_init(&host->header, node, NULL, 2, &init);
        text_add_char(&init, '}');
        line = init.data;
        length = init.length;
    }

    text_copy(probe->type[probe->lines.count], EVENT_WORD_BYTES, type);
    host->no_memory |= answer_add(&probe->lines, line, length) != ANSWER_WHOLE;
}

/* Writes all lines of a probe to a process, and collects its answers in *out.  Returns false if
 * one was not whole, or if the process wrote more. */
static bool run_probe(const struct probe *probe, struct process *process, struct answer *out) {
    /* The lines are written as one, without the last newline, which process_write_line() adds. */
    struct answer one = { 0 };
    bool whole = process_write_line(process, probe->lines.lines.data, probe->lines.lines.end - 1);
    for (int i = 0; i < probe->lines.count && whole; i++) {
        whole = answer_read(&one, process, ANSWER_INIT_NS) == ANSWER_WHOLE &&
                answer_add(out, one.lines.data, one.lines.end) == ANSWER_WHOLE;
    }

    answer_free(&one);
    return whole && buffer_bytes(&process->output) == 0;
}

/* Returns whether a used process answers the node's probe as a new one does, and has no files.
 * The expected answers are taken from a new process when they are first needed.  One failure
 * ends all reuse in this pool. */
static bool is_like_new(struct process_pool *self, struct process *process, uint8_t node) {
    struct launcher *launcher = process->launcher;
    struct probe *probe = NULL;
    pthread_mutex_lock(&launcher->lock);
    if (self->recorded && !self->failed) /* the first run may have had fewer nodes */
        probe = &self->probe[self->probe[node].lines.count > 0 ? node : 0];

    if (probe != NULL && probe->expected.count == 0) {
        struct process fresh = { .in = -1, .out = -1 };
        struct err_info info;
        /* The lock is held meanwhile, so that only one thread fills `expected`; it never changes
         * afterwards.  Without lines there is no way to test a process. */
        self->failed = probe->lines.count == 0 ||
                       process_start(&fresh, launcher, self->command, &info) != ERR_NONE ||
                       !run_probe(probe, &fresh, &probe->expected) || process_has_files(&fresh);
        process_close(&fresh);
        if (self->failed)
            probe = NULL;
    }

    const bool is_sample = ++self->reuses <= FIRST_PROBES || self->reuses % PROBE_ONE_IN == 0;
    pthread_mutex_unlock(&launcher->lock);
    if (probe == NULL)
        return false;

    struct answer got = { .count = 0 };
    const bool same = !process_has_files(process) &&
                      (!is_sample || (run_probe(probe, process, &got) &&
                                      got.lines.end == probe->expected.lines.end &&
                                      answer_difference(&got, &probe->expected) == got.lines.end));
    answer_free(&got);
    pthread_mutex_lock(&launcher->lock);
    self->failed |= !same;
    pthread_mutex_unlock(&launcher->lock);
    return same;
}

static off_t log_bytes(const struct process *process) {
    struct text path = text_local(PATH_MAX);
    struct stat status;
    process_log(process, &path);
    return stat(path.data, &status) == 0 ? status.st_size : 0;
}

/* A node's log is not to have what its process wrote in a probe, or in another run. */
static void cut_log(struct process *process, off_t bytes) {
    struct text path = text_local(PATH_MAX);
    process_log(process, &path);
    if (log_bytes(process) > bytes && truncate(path.data, bytes) == 0)
        process->log_begin = bytes;
}

void pool_take(struct process_pool *self, struct host *host, uint8_t node) {
    struct process *process = &host->node[node].process, idle = { .pid = 0 };
    if (process->pid != 0) { /* from its last life */
        const off_t bytes = log_bytes(process);
        if (!is_like_new(self, process, node))
            process_kill(process);
        cut_log(process, bytes);
        return;
    }

    /* Another process would have another folder, and another log. */
    if (process_has_files(process) || (process->launcher != NULL && log_bytes(process) > 0))
        return;

    pthread_mutex_lock(&host->launcher->lock);
    if (self->idle_count > 0)
        idle = self->idle[--self->idle_count];

    pthread_mutex_unlock(&host->launcher->lock);
    if (idle.pid == 0)
        return;

    process_close(process);
    *process = idle;
    /* One that fails the test is given up with its folder, which may have files of another run. */
    if (is_like_new(self, process, node))
        cut_log(process, 0);
    else
        process_close(process);
}

void pool_return(struct process_pool *self, struct host *host, bool records) {
    pthread_mutex_lock(&host->launcher->lock);
    self->recorded |= records;
    for (uint8_t node = 0; node < host->header.elect.nodes; node++) {
        struct host_node *program = &host->node[node];
        /* Output that has not been taken would be mistaken for the answer to the next probe. */
        if (host->sim.ring.err != ERR_NONE || !program->has_memory || program->mistakes != 0 ||
            program->process.pid == 0 || buffer_bytes(&program->process.output) > 0)
            continue;

        struct process *idle = realloc(self->idle, (self->idle_count + 1) * sizeof *idle);
        if (idle == NULL)
            break;

        self->idle = idle;
        idle[self->idle_count++] = program->process;
        program->process = (struct process){ .in = -1, .out = -1 };
    }

    pthread_mutex_unlock(&host->launcher->lock);
}

static void end_idle(struct process_pool *self) {
    while (self->idle_count > 0)
        process_close(&self->idle[--self->idle_count]);
}

void pool_start_afresh(struct launcher *launcher) {
    pthread_mutex_lock(&launcher->lock);
    for (struct process_pool *self = launcher->pools; self != NULL; self = self->next) {
        /* As long as every reuse has been probed, the processes may stay. */
        if (self->reuses > FIRST_PROBES)
            end_idle(self);
        self->reuses = 0;
    }

    pthread_mutex_unlock(&launcher->lock);
}

void pool_free_all(struct launcher *launcher) {
    while (launcher->pools != NULL) {
        struct process_pool *self = launcher->pools;
        launcher->pools = self->next;
        end_idle(self);

        for (uint8_t node = 0; node < NODES_MAX; node++) {
            answer_free(&self->probe[node].lines);
            answer_free(&self->probe[node].expected);
        }

        free(self->idle);
        free(self);
    }
}
