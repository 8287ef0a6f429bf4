/* The four sources of events: the simulator, a cluster in real time, a recording, growing logs. */
#include "run/engine.h"

#include <stdlib.h>
#include <string.h>

#include "base/error.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "election/reasons.h"
#include "io/lines.h"
#include "program/launcher.h"
#include "program/live.h"
#include "program/lockstep.h"
#include "run/follow.h"
#include "run/programs.h"
#include "run/systems.h"
#include "run/trace_source.h"
#include "run/trace_source_options.h"
#include "sim/sim.h"
#include "threads/buffer.h"
#include "threads/cluster.h"
#include "threads/node_threads.h"
#include "threads/pacer.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/subject.h"

#define WAIT_MAX_NS INT64_C(100000000)

static bool has_cluster(const struct engine *self) {
    return !IN_BROWSER && self->cluster != NULL;
}

/* ---- the simulator ---------------------------------------------------------------------- */

static void enqueue(struct event_sink *sink, const struct event *event) {
    struct engine *self = (struct engine *)sink; /* its first member */
    if (!buffer_add(&self->queue, event, sizeof *event))
        self->err =
            err_describe(&self->info, ERR_NO_MEMORY, "out of memory for the simulator's events");
}

/* Also takes over the ring's error, if it has one. */
static bool has_failed(struct engine *self) {
    if (self->err == ERR_NONE && self->ring->err != ERR_NONE) {
        self->err = self->ring->err;
        self->info = self->ring->info;
    }
    return self->err != ERR_NONE;
}

/* Simulates the next thing that is due by until_us, and by the paced clock. */
static enum engine_answer step_sim(struct engine *self, int64_t until_us) {
    int64_t to_us = until_us;
    if (self->paced)
        to_us = time_min(to_us, pacer_read(&self->pacer, sys_now_ns()));
    pacer_report_gap(&self->pacer, self->ring->now_us, &self->sink);
    to_us = time_max(to_us, self->ring->now_us);
    if (to_us == TIME_NEVER && sim_next_us(self->sim) == TIME_NEVER)
        return ENGINE_IDLE;
    if (self->paced)
        sim_rest(self->sim, &self->sink); /* a viewer wants to know why all is quiet */
    if (!has_failed(self) && sim_step(self->sim, to_us, &self->sink))
        return ENGINE_EVENT;

    return to_us >= until_us ? ENGINE_TIME : ENGINE_IDLE;
}

static enum engine_answer next_of_sim(struct engine *self, int64_t until_us, bool wait,
                                      struct event *out) {
    for (;;) {
        if (buffer_take_event(&self->queue, until_us, out))
            return ENGINE_EVENT;
        if (has_failed(self))
            return ENGINE_FAILED;
        if (self->stopped)
            return ENGINE_END;
        if (buffer_bytes(&self->queue) > 0)
            return ENGINE_TIME; /* the next event is later */

        const enum engine_answer answer = step_sim(self, until_us);
        if (answer == ENGINE_EVENT || buffer_bytes(&self->queue) > 0)
            continue;
        if (answer == ENGINE_TIME || !wait)
            return answer;

        const int64_t due_us = time_min(sim_next_us(self->sim), until_us);
        int64_t wait_ns = pacer_wait_ns(&self->pacer, due_us, sys_now_ns());
        if (wait_ns < 0 || wait_ns > WAIT_MAX_NS)
            wait_ns = WAIT_MAX_NS;
        if (!sys_poll(NULL, 0, wait_ns))
            return ENGINE_IDLE;

        wait = false;
    }
}

bool engine_retrace(struct engine *self, const struct event *was, struct event *out) {
    REQUIRE(self->sim != NULL && !self->paced);

    struct buffer *queue = &self->queue;
    const struct event *next =
        buffer_bytes(queue) > 0 ? (void *)(queue->data + queue->begin) : NULL;
    if (was->kind == EVENT_COMMAND)
        self->retraced = was->command;

    /* A full pipe shows in the middle of a step's events: that drop jumps the queue. */
    if (next != NULL && was->kind == EVENT_DROP && was->reason == DROP_FULL &&
        next->reason != DROP_FULL) {
        if (!sim_retrace_event(self->sim, was, &self->sink))
            return false;
        queue->end -= sizeof *out;
        memcpy(out, queue->data + queue->end, sizeof *out);
        return true;
    }

    if (next == NULL && !sim_retrace_event(self->sim, was, &self->sink))
        return false;

    return buffer_take_event(&self->queue, TIME_NEVER, out);
}

void engine_jump(struct engine *self, int64_t t_us) {
    REQUIRE(self->sim != NULL);

    if (!self->paced)
        sim_go_on(self->sim, t_us, &self->retraced, &self->sink);
    self->paced = true;
    pacer_pause(&self->pacer, true, sys_now_ns());
    self->pacer.cluster_us = time_max(t_us, self->ring->now_us);
    self->pacer.left_out_ns = 0;
}

/* ---- opening ---------------------------------------------------------------------------- */

/* command: that starts a node's program, if they have one. */
static enum err open_sim(struct engine *self, const struct trace_header *header,
                         enum engine_clock clock, const char *command) {
    if (subject_info[header->subject].runs_command) {
        enum lockstep_kind kind = LOCKSTEP_PAST;
        if (clock != CLOCK_RETRACED)
            kind = programs_have_twins(header->seed) ? LOCKSTEP_TWINS : LOCKSTEP_PLAIN;
        const enum err err = lockstep_open(header, command, &programs_launcher, kind, &self->sink,
                                           &self->sim, &self->info);
        if (err != ERR_NONE)
            return err;
    } else {
        self->sim = calloc(1, sizeof *self->sim);
        if (self->sim == NULL)
            return err_describe(&self->info, ERR_NO_MEMORY, "out of memory for the simulator");
        sim_init(self->sim, &header->elect, header->seed, false);
        sim_start(self->sim, &self->sink);
    }

    self->ring = &self->sim->ring;
    self->paced = clock == CLOCK_PACED;
    pacer_init(&self->pacer, sys_now_ns());
    engine_pause(self, false);
    return ERR_NONE;
}

/* Starts the nodes in real time.  command: what starts a node's program, if they have one. */
static enum err open_cluster(struct engine *self, const struct trace_header *header,
                             const char *command) {
    switch (header->subject) {
    case SUBJECT_BUILTIN:
        return threads_open(header, &self->cluster, &self->info);
    case SUBJECT_PROGRAM:
        return live_open(header, command, &programs_launcher, &self->cluster, &self->info);
    case SUBJECT_SYSTEM:
        return systems_open(header, &self->cluster, &self->info);
    case SUBJECT_LOGS: /* they are only read */
    case SUBJECT_COUNT:
        break;
    }

    UNREACHABLE();
}

enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock) {
    const bool simulated = header->engine == ENGINE_SIM;
    char command[PROGRAM_COMMAND_BYTES] = "";
    enum err err = ERR_NONE;
    *self = (struct engine){ .sink.put = enqueue };
    if (IN_BROWSER && !simulated)
        return err_describe(&self->info, ERR_USAGE,
                            "the browser version has no threads; " PAGE_ADVICE);
    if (subject_info[header->subject].runs_command &&
        (simulated || subject_info[header->subject].speaks_node_protocol))
        err = programs_prepare(header, command, &self->info);
    if (err != ERR_NONE)
        return err;
    if (IN_BROWSER || simulated)
        return open_sim(self, header, clock, command);

    err = open_cluster(self, header, command);
    if (self->cluster != NULL)
        self->ring = self->cluster->ring;
    return err;
}

enum err engine_open_trace_source(struct engine *self, const struct trace_source_options *source,
                                  struct trace_header *header) {
    *self = (struct engine){ 0 };
    if (!IN_BROWSER && source->follow)
        return follow_open(&self->follow, source, header, &self->info);

    self->trace_source = calloc(1, sizeof *self->trace_source);
    if (self->trace_source == NULL)
        return ERR_NO_MEMORY;

    const enum err err = trace_source_take(self->trace_source, source, &self->info);
    if (err != ERR_NONE)
        return err;

    *header = self->trace_source->header;
    programs_from_trace(header->programs.command);
    return ERR_NONE;
}

void engine_close(struct engine *self) {
    if (has_cluster(self))
        cluster_close(self->cluster);
    if (self->sim != NULL && self->ring->kind->close != NULL)
        self->ring->kind->close(self->ring);
    if (self->trace_source != NULL)
        trace_source_close(self->trace_source);
    if (!IN_BROWSER && self->follow != NULL)
        follow_close(self->follow);

    free(self->sim);
    free(self->queue.data);
    free(self->trace_source);
    *self = (struct engine){ .stopped = true };
}

/* ---- any engine ------------------------------------------------------------------------- */

static enum engine_answer next_of_cluster(struct engine *self, int64_t until_us, bool wait,
                                          struct event *out) {
    for (;; wait = false) {
        const enum engine_answer answer = cluster_take(self->cluster, until_us, out);
        if (answer == ENGINE_END && has_failed(self))
            return ENGINE_FAILED;
        if (answer != ENGINE_IDLE)
            return answer;

        self->own_clocks = cluster_has_own_clocks(self->cluster);
        if (!wait || !cluster_wait(self->cluster, until_us))
            return ENGINE_IDLE;
    }
}

static enum engine_answer next_of_growing_logs(struct engine *self, struct event *out) {
    if (self->err != ERR_NONE)
        return ENGINE_FAILED;
    if (self->stopped)
        return ENGINE_END;
    return follow_next(self->follow, out) ? ENGINE_EVENT : ENGINE_IDLE;
}

enum engine_answer engine_next(struct engine *self, int64_t until_us, bool wait,
                               struct event *out) {
    if (self->sim != NULL)
        return next_of_sim(self, until_us, wait, out);
    if (has_cluster(self))
        return next_of_cluster(self, until_us, wait, out);
    if (!IN_BROWSER && self->follow != NULL)
        return next_of_growing_logs(self, out);
    if (self->stopped)
        return ENGINE_END;

    self->trace_source->no_wait = !wait;
    const struct lines *file = &self->trace_source->lines;
    if (file->file_bytes > 0)
        self->read_permille = (uint32_t)(file->taken_bytes / (file->file_bytes / 1000 + 1));
    return trace_source_next(self->trace_source, out, &self->err, &self->info);
}

int64_t engine_now_us(const struct engine *self) {
    if (self->sim != NULL)
        return self->ring->now_us;
    if (has_cluster(self))
        return cluster_now_us(self->cluster);
    return !IN_BROWSER && self->follow != NULL ? follow_now_us(self->follow)
                                               : self->trace_source->t_us;
}

void engine_submit(struct engine *self, const struct command *commands, int count) {
    if (self->stopped)
        return;
    if (has_cluster(self))
        cluster_submit(self->cluster, commands, count);

    /* At the time of the last event taken, not the paced clock's: frame lengths must not matter. */
    for (int i = 0; self->sim != NULL && i < count; i++)
        sim_command(self->sim, &commands[i], &self->sink);
}

void engine_pause(struct engine *self, bool paused) {
    if (has_cluster(self))
        cluster_pause(self->cluster, paused);
    if (self->paced)
        pacer_pause(&self->pacer, paused, sys_now_ns());
}

void engine_speed(struct engine *self, uint32_t permille, int64_t change_us, uint32_t then) {
    if (has_cluster(self))
        cluster_speed(self->cluster, permille, change_us, then);
    if (self->paced)
        pacer_speed(&self->pacer, permille, change_us, then, sys_now_ns());
}

void engine_run_for(struct engine *self, int64_t us) {
    if (has_cluster(self))
        cluster_run_for(self->cluster, us);
    if (self->paced)
        pacer_run_for(&self->pacer, us, sys_now_ns());
}

void engine_stop(struct engine *self, bool finished) {
    if (self->stopped)
        return;

    self->stopped = true;
    if (self->sim != NULL && finished && !has_failed(self))
        sim_rest(self->sim, &self->sink);
    if (!has_cluster(self))
        return;
    if (finished)
        cluster_rest(self->cluster);

    cluster_stop(self->cluster);
}

void engine_stderr(const struct engine *self, uint8_t node, struct text *last, struct text *path) {
    if (self->ring != NULL && self->ring->kind->last_stderr != NULL)
        self->ring->kind->last_stderr(self->ring, node, last, path);
}
