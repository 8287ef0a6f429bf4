/* Rings in virtual time behind the joint: as fast as asked for, or paced by real time for the
 * dashboard. */
#include <stdio.h>
#include <stdlib.h>

#include "run.h"
#include "run/nodes.h"

enum { QUEUE_FIRST = 256 };
#define WAIT_NS_MAX INT64_C(100000000)

struct sim_engine {
    struct engine base;
    struct event_sink sink; /* the ring tells into the queue */
    struct sim *sim;        /* owned */
    bool paced;
    struct pacer pacer; /* paced only */
    bool stopped;
    struct command last; /* that was retraced: not all that it asks for may have happened */
    /* happened, and not yet taken: queue[first..end) */
    struct event *queue;
    size_t first, end, room;
};

static struct sim_engine *sim_of(struct engine *self) {
    return (struct sim_engine *)self;
}

/* ---- the queue ------------------------------------------------------------------- */

static bool grow(struct sim_engine *self) {
    const size_t room = self->room == 0 ? QUEUE_FIRST : 2 * self->room;
    struct event *queue = realloc(self->queue, room * sizeof *queue);
    if (queue == NULL) return false;
    self->queue = queue;
    self->room = room;
    return true;
}

static void put(struct event_sink *sink, const struct event *event) {
    struct sim_engine *self =
        (struct sim_engine *)((char *)sink - offsetof(struct sim_engine, sink));
    if (self->end == self->room && !grow(self)) {
        self->base.err =
            err_say(&self->base.info, ERR_NO_MEMORY, "out of memory for the simulator's events");
        return;
    }
    self->queue[self->end++] = *event;
}

static bool take(struct sim_engine *self, int64_t until_us, struct event *out) {
    if (self->first == self->end || self->queue[self->first].t_us > until_us) return false;
    *out = self->queue[self->first++];
    if (self->first == self->end) self->first = self->end = 0;
    return true;
}

/* ---- paced by real time --------------------------------------------------------------- */

/* Cluster time now; what was left out becomes an event. */
static int64_t paced_now_us(struct sim_engine *self) {
    const int64_t now_us = pacer_read(&self->pacer, sys_now_ns());
    if (self->pacer.left_out_ns == 0) return now_us;
    struct event event;
    describe(&event, self->sim->ring.now_us, EVENT_CLOCK, NODE_NONE);
    event.until_us = self->pacer.left_out_ns / 1000;
    self->pacer.left_out_ns = 0;
    put(&self->sink, &event);
    return now_us;
}

/* Until something is due, a signal comes, or a moment has passed.  False: a signal. */
static bool wait_for_time(struct sim_engine *self, int64_t until_us) {
    const int64_t next_us = sim_next_us(self->sim);
    const int64_t at_us = next_us < until_us ? next_us : until_us;
    int64_t wait_ns = pacer_wait_ns(&self->pacer, at_us, sys_now_ns());
    if (wait_ns < 0 || wait_ns > WAIT_NS_MAX) wait_ns = WAIT_NS_MAX;
    return sys_poll(NULL, 0, wait_ns);
}

/* ---- the joint ------------------------------------------------------------------------- */

/* Here or in the ring. */
static bool has_failed(struct sim_engine *self) {
    const struct ring *ring = &self->sim->ring;
    if (self->base.err == ERR_NONE && ring->err != ERR_NONE) {
        self->base.err = ring->err;
        self->base.info = ring->info;
    }
    return self->base.err != ERR_NONE;
}

/* The next thing that is due, if nothing has failed. */
static bool step(struct sim_engine *self, int64_t until_us) {
    return !has_failed(self) && sim_step(self->sim, until_us, &self->sink);
}

/* As far as time has come and the caller wants; one thing that is due. */
static enum engine_answer advance(struct sim_engine *self, int64_t until_us) {
    int64_t to_us = until_us;
    if (self->paced) {
        const int64_t now_us = paced_now_us(self);
        if (now_us < to_us) to_us = now_us;
    }
    if (to_us < self->sim->ring.now_us) to_us = self->sim->ring.now_us;
    if (to_us == TIME_NEVER && sim_next_us(self->sim) == TIME_NEVER) {
        return ENGINE_IDLE; /* everybody is dead, and nobody says until when to wait */
    }
    if (self->paced) sim_rest(self->sim, &self->sink); /* somebody looks on, and would wonder */
    if (step(self, to_us)) return ENGINE_EVENT;
    return to_us >= until_us ? ENGINE_TIME : ENGINE_IDLE;
}

static enum engine_answer next(struct engine *base, int64_t until_us, bool wait,
                               struct event *out) {
    struct sim_engine *self = sim_of(base);
    for (bool again = wait;;) {
        if (take(self, until_us, out)) return ENGINE_EVENT;
        if (has_failed(self)) return ENGINE_FAILED;
        if (self->stopped) return ENGINE_END;
        if (self->first != self->end) return ENGINE_TIME; /* what comes next is later */
        const enum engine_answer answer = advance(self, until_us);
        if (answer == ENGINE_TIME && self->first == self->end) return ENGINE_TIME;
        if (answer != ENGINE_IDLE || self->first != self->end) continue;
        if (!again || !wait_for_time(self, until_us)) return ENGINE_IDLE;
        again = false; /* waited in vain: the caller looks for signals */
    }
}

/* At the time up to which all was taken, not at the clock's: no frame's length has a say in it. */
static void submit(struct engine *base, const struct command *commands, int count) {
    struct sim_engine *self = sim_of(base);
    if (self->stopped) return;
    for (int i = 0; i < count; i++) sim_command(self->sim, &commands[i], &self->sink);
}

static int64_t now_us(const struct engine *base) {
    return ((const struct sim_engine *)base)->sim->ring.now_us;
}

static void set_pause(struct engine *base, bool paused) {
    struct sim_engine *self = sim_of(base);
    if (self->paced) pacer_pause(&self->pacer, paused, sys_now_ns());
}

static void set_speed(struct engine *base, uint32_t permille, int64_t change_us, uint32_t then) {
    struct sim_engine *self = sim_of(base);
    if (self->paced) pacer_speed(&self->pacer, permille, change_us, then, sys_now_ns());
}

static void let(struct engine *base, int64_t us) {
    struct sim_engine *self = sim_of(base);
    if (self->paced) pacer_run_for(&self->pacer, us, sys_now_ns());
}

static void rest(struct engine *base) {
    struct sim_engine *self = sim_of(base);
    if (!has_failed(self)) sim_rest(self->sim, &self->sink);
}

static void stop(struct engine *base) {
    sim_of(base)->stopped = true;
}

static void close_all(struct engine *base) {
    struct sim_engine *self = sim_of(base);
    nodes_close_sim(self->sim);
    free(self->queue);
    free(self);
}

/* ---- a recorded run, once more ------------------------------------------------------- */

/* That a pipe was full shows in the middle of what a step did; what came of it is the last. */
static bool lose(struct sim_engine *self, const struct event *was, struct event *out) {
    if (!retrace_event(self->sim, was, &self->sink)) return false;
    *out = self->queue[--self->end];
    return true;
}

bool engine_sim_retrace(struct engine *base, const struct event *was, struct event *out) {
    struct sim_engine *self = sim_of(base);
    const bool waits = self->first < self->end;
    const bool was_full = was->kind == EVENT_DROP && was->reason == DROP_FULL;
    REQUIRE(!self->paced);
    if (was->kind == EVENT_COMMAND) self->last = was->command;
    if (was_full && waits && self->queue[self->first].reason != DROP_FULL)
        return lose(self, was, out);
    if (!waits && !retrace_event(self->sim, was, &self->sink)) return false;
    return take(self, TIME_NEVER, out);
}

void engine_sim_go_on(struct engine *base, int64_t t_us) {
    struct sim_engine *self = sim_of(base);
    REQUIRE(!self->paced);
    sim_go_on(self->sim, t_us, &self->last, &self->sink);
    self->paced = true;
    pacer_init(&self->pacer, sys_now_ns());
    self->pacer.cluster_us = t_us;
}

void engine_sim_stand(struct engine *base, int64_t t_us) {
    struct sim_engine *self = sim_of(base);
    REQUIRE(self->paced);
    pacer_pause(&self->pacer, true, sys_now_ns());
    self->pacer.cluster_us = t_us > self->sim->ring.now_us ? t_us : self->sim->ring.now_us;
    self->pacer.left_out_ns = 0;
}

static const struct engine_ops ops = {
    .submit = submit,
    .next = next,
    .now_us = now_us,
    .pause = set_pause,
    .speed = set_speed,
    .let = let,
    .rest = rest,
    .stop = stop,
    .close = close_all,
};

enum err engine_sim_open(const struct trace_header *header, enum engine_clock clock,
                         struct engine **out, struct err_info *info) {
    *out = NULL;
    struct sim_engine *self = calloc(1, sizeof *self);
    if (self == NULL || !grow(self)) {
        free(self);
        return err_say(info, ERR_NO_MEMORY, "out of memory for the simulator");
    }
    self->base.ops = &ops;
    self->base.fd = -1;
    self->sink.put = put;
    self->paced = clock == CLOCK_PACED;
    const enum err err =
        nodes_open_sim(header, clock == CLOCK_RETRACED, &self->sink, &self->sim, info);
    if (err != ERR_NONE) {
        free(self->queue);
        free(self);
        return err;
    }
    self->base.ring = &self->sim->ring;
    pacer_init(&self->pacer, sys_now_ns());
    if (self->paced) pacer_pause(&self->pacer, false, sys_now_ns());
    *out = &self->base;
    return ERR_NONE;
}
