/* Dispatches to the three sources of events: the simulator (virtual time), a cluster (real time),
 * and a trace.  The simulator is "paced" if its virtual time is tied to the real clock. */
#include "runtime/session/engine.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "runtime/io/lines.h"
#include "runtime/session/programs.h"
#include "runtime/session/subject_session.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define WAIT_MAX_NS INT64_C(100000000) /* longest sleep before returning to the caller */

/* ---- the simulator ---------------------------------------------------------------------- */

static void enqueue(struct event_sink *sink, const struct event *event) {
    struct engine *self = (struct engine *)sink; /* its first member */
    buffer_add(&self->queue, event, sizeof *event);
}

/* Returns true if the engine has an error, its own or the network's. */
static bool adopt_network_error(struct engine *self) {
    if (self->err == ERR_NONE && self->network->err != ERR_NONE) {
        self->err = self->network->err;
        self->info = self->network->info;
    }
    return self->err != ERR_NONE;
}

/* Simulates the next step that is due by until_us and by the paced clock, and queues its events.
 * Returns ENGINE_EVENT if a step ran, ENGINE_TIME if until_us was reached, and otherwise
 * ENGINE_IDLE. */
static enum engine_status step_sim(struct engine *self, int64_t until_us) {
    int64_t to_us = until_us;
    if (self->paced)
        to_us = time_min(to_us, cluster_clock_read(&self->clock, sys_now_ns()));

    /* The clock skips any time for which this process was suspended, and reports it in
     * EVENT_CLOCK. */
    cluster_clock_report_gap(&self->clock, self->network->now_us, &self->sink);
    to_us = time_max(to_us, self->network->now_us);

    /* With no limit and nothing scheduled, there is no time to advance to. */
    if (to_us == TIME_NEVER && sim_next_us(self->sim) == TIME_NEVER)
        return ENGINE_IDLE;
    if (self->paced)
        sim_notify_idle(self->sim, &self->sink); /* lets a viewer see why the cluster is idle */
    if (!adopt_network_error(self) && sim_step(self->sim, to_us, &self->sink))
        return ENGINE_EVENT;

    return to_us >= until_us ? ENGINE_TIME : ENGINE_IDLE;
}

/* Returns the next queued event, running the simulator to refill the queue.  With ENGINE_BLOCK,
 * sleeps at most once, until the next step is due. */
static enum engine_status next_from_sim(struct engine *self, int64_t until_us,
                                        enum engine_wait wait, struct event *out) {
    for (;;) {
        if (buffer_pop_event(&self->queue, until_us, out))
            return ENGINE_EVENT;
        if (adopt_network_error(self))
            return ENGINE_FAILED;
        if (self->stopped)
            return ENGINE_END;
        if (buffer_bytes(&self->queue) > 0)
            return ENGINE_TIME; /* the next event is later */

        const enum engine_status status = step_sim(self, until_us);
        if (status == ENGINE_EVENT || buffer_bytes(&self->queue) > 0)
            continue;
        if (status == ENGINE_TIME || wait == ENGINE_POLL)
            return status;

        const int64_t due_us = time_min(sim_next_us(self->sim), until_us);

        int64_t wait_ns = cluster_clock_wait_ns(&self->clock, due_us, sys_now_ns());
        if (wait_ns < 0 || wait_ns > WAIT_MAX_NS)
            wait_ns = WAIT_MAX_NS;
        if (!sys_poll(NULL, 0, wait_ns))
            return ENGINE_IDLE;

        wait = ENGINE_POLL;
    }
}

bool engine_stream_step(struct engine *self, int64_t before_us, struct event_sink *sink) {
    if (buffer_bytes(&self->queue) > 0 || self->stopped || adopt_network_error(self) ||
        before_us <= self->network->now_us || before_us == TIME_NEVER)
        return false;

    const bool has_stepped = sim_step(self->sim, before_us - 1, sink);
    self->network->sink = &self->sink;
    return has_stepped;
}

void engine_jump(struct engine *self, int64_t t_us) {
    REQUIRE(self->paced);

    cluster_clock_pause(&self->clock, true, sys_now_ns());

    /* Set the clock, and discard any suspension that it has not reported yet. */
    self->clock.origin_cluster_us = time_max(t_us, self->network->now_us);
    self->clock.skipped_ns = 0;
}

/* ---- opening ---------------------------------------------------------------------------- */

static enum err open_sim(struct engine *self, const struct trace_header *header,
                         enum engine_clock clock) {
    const struct subject_session *session = subject_session_of(header->subject);
    if (session->simulate == NULL)
        return subject_reject_simulation(header->subject, &self->info);

    const enum err err = session->simulate(header, &self->sink, &self->sim, &self->info);
    if (err != ERR_NONE)
        return err;

    self->network = &self->sim->network;
    self->paced = clock == CLOCK_PACED;

    cluster_clock_init(&self->clock, sys_now_ns());
    engine_pause(self, false);
    return ERR_NONE;
}

static enum err open_cluster(struct engine *self, const struct trace_header *header) {
    const struct subject_session *session = subject_session_of(header->subject);
    if (session->start == NULL)
        return err_describe(&self->info, ERR_USAGE,
                            "`%s` does not run in real time: try --engine sim",
                            header->subject->name);

    const enum err err = session->start(header, &self->cluster, &self->info);
    if (self->cluster != NULL)
        self->network = self->cluster->network;
    if (err != ERR_NONE || programs_assume_quiet_machine())
        return err;

    return cluster_monitor_load(self->cluster, &self->info);
}

enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock) {
    *self = (struct engine){ .sink.put = enqueue };
    if (header->engine == ENGINE_SIM)
        return open_sim(self, header, clock);

    return open_cluster(self, header);
}

enum err engine_open_trace(struct engine *self, const char *path, struct trace_header *header) {
    *self = (struct engine){};
    self->trace_source = xcalloc(1, sizeof *self->trace_source);

    const enum err err = trace_source_open(self->trace_source, path, &self->info);
    if (err != ERR_NONE)
        return err;

    *header = self->trace_source->header;

    /* A trace file is untrusted, so the command that it names must never be started. */
    programs_set_untrusted(header->programs.command);
    return ERR_NONE;
}

void engine_close(struct engine *self) {
    if (self->cluster != NULL)
        cluster_close(self->cluster);

    if (self->sim != NULL && self->network->kind->close != NULL)
        self->network->kind->close(self->network);
    if (self->trace_source != NULL)
        trace_source_close(self->trace_source);

    free(self->sim);
    free(self->queue.data);
    free(self->trace_source);
    *self = (struct engine){ .stopped = true };
}

/* ---- any engine ------------------------------------------------------------------------- */

static enum engine_status next_from_cluster(struct engine *self, int64_t until_us,
                                            enum engine_wait wait, struct event *out) {
    for (;; wait = ENGINE_POLL) {
        const enum engine_status status = cluster_next_event(self->cluster, until_us, out);
        if (status == ENGINE_END && adopt_network_error(self))
            return ENGINE_FAILED;
        if (status != ENGINE_IDLE)
            return status;

        self->has_own_clocks = cluster_has_own_clocks(self->cluster);
        if (wait == ENGINE_POLL || !cluster_wait(self->cluster, until_us))
            return ENGINE_IDLE;
    }
}

enum engine_status engine_next(struct engine *self, int64_t until_us, enum engine_wait wait,
                               struct event *out) {
    if (self->sim != NULL)
        return next_from_sim(self, until_us, wait, out);
    if (self->cluster != NULL)
        return next_from_cluster(self, until_us, wait, out);
    if (self->stopped)
        return ENGINE_END;

    self->trace_source->is_nonblocking = wait == ENGINE_POLL;
    const struct lines *file = &self->trace_source->lines;

    if (file->file_bytes > 0)
        self->progress_permille = (uint32_t)(file->consumed_bytes / (file->file_bytes / 1000 + 1));
    return trace_source_next(self->trace_source, out, &self->err, &self->info);
}

int64_t engine_now_us(const struct engine *self) {
    if (self->sim != NULL)
        return self->network->now_us;
    if (self->cluster != NULL)
        return cluster_now_us(self->cluster);
    return self->trace_source->last_t_us;
}

void engine_submit(struct engine *self, const struct command *commands, int count) {
    if (self->stopped)
        return;
    if (self->cluster != NULL)
        cluster_submit(self->cluster, commands, count);

    /* Commands run at the time of the last event returned, not that of the paced clock, so that the
     * run does not depend on the frame rate. */
    for (int i = 0; self->sim != NULL && i < count; i++)
        sim_command(self->sim, &commands[i], &self->sink);
}

void engine_pause(struct engine *self, bool paused) {
    if (self->cluster != NULL)
        cluster_pause(self->cluster, paused);
    if (self->paced)
        cluster_clock_pause(&self->clock, paused, sys_now_ns());
}

void engine_set_speed(struct engine *self, uint32_t speed_permille, int64_t change_us,
                      uint32_t later_speed_permille) {
    self->speed_permille = speed_permille;
    if (self->cluster != NULL)
        cluster_set_speed(self->cluster, speed_permille, change_us, later_speed_permille);
    if (self->paced)
        cluster_clock_set_speed(&self->clock, speed_permille, change_us, later_speed_permille,
                                sys_now_ns());
}

void engine_run_for(struct engine *self, int64_t us) {
    if (self->cluster != NULL)
        cluster_run_for(self->cluster, us);
    if (self->paced)
        cluster_clock_run_for(&self->clock, us, sys_now_ns());
}

void engine_stop(struct engine *self, enum engine_ending ending) {
    if (self->stopped)
        return;

    self->stopped = true;
    if (self->sim != NULL && ending == ENGINE_FINISHED && !adopt_network_error(self))
        sim_notify_idle(self->sim, &self->sink);
    if (self->cluster == NULL)
        return;
    if (ending == ENGINE_FINISHED)
        cluster_notify_idle(self->cluster);

    cluster_stop(self->cluster);
}

void engine_append_stderr(const struct engine *self, uint8_t node, struct text *last,
                          struct text *path) {
    if (self->network != NULL && self->network->kind->last_stderr != NULL)
        self->network->kind->last_stderr(self->network, node, last, path);
}

bool engine_describe_delay(const struct engine *self, struct text *out) {
    return self->cluster != NULL && self->network->kind->describe_delay != NULL &&
           self->network->kind->describe_delay(self->network, out);
}
