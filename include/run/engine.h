/* Engine: commands go in, events come out. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "ring/ring.h"
#include "run/trace_source.h"
#include "run/trace_source_options.h"
#include "sim/sim.h"
#include "threads/buffer.h"
#include "threads/cluster.h"
#include "threads/pacer.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"

/* What drives simulated time. */
enum engine_clock {
    CLOCK_ASKED,    /* as fast as events are asked for */
    CLOCK_PACED,    /* real time */
    CLOCK_RETRACED, /* the events of an earlier run, see engine_retrace() */
};

struct engine {
    struct event_sink sink; /* the simulator's: fills `queue` */
    /* The source of events: exactly one is set, and owned. */
    struct sim *sim;
    struct cluster *cluster;
    struct trace_source *trace_source;
    struct follow *follow;

    struct ring *ring;      /* of sim or cluster */
    bool own_clocks;        /* some nodes have a clock that ignores engine_speed() */
    uint32_t read_permille; /* of a recording's file; 0 of a pipe */
    bool behind;            /* session_renew() has left lines unread */
    bool stopped;
    enum err err;
    struct err_info info;

    /* Of the simulator. */
    bool paced;
    struct pacer pacer;
    struct command retraced; /* the last one; some of its effects may still be to come */
    struct buffer queue;     /* of events that have happened and are not yet taken */
};

/* On failure self->info says why.  engine_close() is due in any case. */
enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock);
/* Opens a trace or logs, and sets *header.  Errors as trace_source_take(), in self->info.
 * engine_close() is due in any case. */
enum err engine_open_trace_source(struct engine *self, const struct trace_source_options *source,
                                  struct trace_header *header);
void engine_close(struct engine *self);

/* The next event up to until_us, which a recording ignores.  With `wait` it blocks, but answers
 * IDLE after a signal or a short timeout. */
enum engine_answer engine_next(struct engine *self, int64_t until_us, bool wait, struct event *out);
int64_t engine_now_us(const struct engine *self);
/* Ends all nodes; their last events still come out of engine_next().
 *   finished  no more commands were to come: nodes may report that they are stuck */
void engine_stop(struct engine *self, bool finished);

/* These do nothing to a recording.  Commands run in one instant, except KILL and REVIVE. */
void engine_submit(struct engine *self, const struct command *commands, int count);
void engine_pause(struct engine *self, bool paused);
/* See pacer_speed() and pacer_run_for(). */
void engine_speed(struct engine *self, uint32_t permille, int64_t change_us, uint32_t then);
void engine_run_for(struct engine *self, int64_t us);
/* The last line that a node's program wrote to stderr, and the file that has all; maybe nothing. */
void engine_stderr(const struct engine *self, uint8_t node, struct text *last, struct text *path);

/* Of the simulator: *out is what happens in the place of the recorded event `was`, which is no
 * EXPECT, VIOLATION or CLOCK.  False: nothing happens. */
bool engine_retrace(struct engine *self, const struct event *was, struct event *out);
/* Of the simulator: ends retracing, pauses, and sets the clock forward to t_us. */
void engine_jump(struct engine *self, int64_t t_us);
