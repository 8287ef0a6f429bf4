/* A common interface to the source of a run's events, which is the simulator, a real-time cluster
 * or a trace file.  Commands go in, and events come out. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"

/* The pace of simulated time. */
enum engine_clock {
    CLOCK_ON_DEMAND, /* as fast as events are requested */
    CLOCK_PACED,     /* paced: follows the real clock */
};

/* The behavior of engine_next() while no event is due. */
enum engine_wait {
    ENGINE_POLL,  /* return ENGINE_IDLE immediately */
    ENGINE_BLOCK, /* wait, but return ENGINE_IDLE after a signal or a short timeout */
};

struct engine {
    struct event_sink sink; /* receives the simulator's events and fills `queue` */
    /* The source of events: exactly one is set, and owned. */
    struct sim *sim;
    struct cluster *cluster;
    struct trace_source *trace_source;

    struct network *network;    /* of sim or cluster */
    bool has_own_clocks;        /* some nodes have a clock that ignores engine_set_speed() */
    uint32_t speed_permille;    /* from the last engine_set_speed() call, or 0 */
    uint32_t progress_permille; /* share of the trace file read; 0 for a pipe */
    bool stopped;
    enum err err;
    struct err_info info;

    /* Simulator only. */
    bool paced;
    struct cluster_clock clock;
    struct buffer queue; /* events not yet returned */
};

/* Starts the nodes that the header describes.  `clock` applies only to the simulator.  Errors are
 * described in self->info.  Call engine_close() even after an error. */
enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock);
/* Opens a trace and sets *header.  Errors: as trace_source_open(), described in self->info.  Call
 * engine_close() even after an error. */
enum err engine_open_trace(struct engine *self, const char *path, struct trace_header *header);

/* Stops the nodes and frees the engine's resources. */
void engine_close(struct engine *self);

/* Fetches the next event up to `until_us`.  A trace source ignores the limit. */
enum engine_status engine_next(struct engine *self, int64_t until_us, enum engine_wait wait,
                               struct event *out);

/* Runs the next step of an unpaced simulator, and passes its events directly to `sink`, which must
 * not call into the engine.  Returns false if events are still queued, if the engine has stopped or
 * failed, or if `before_us` is TIME_NEVER.  If no step is due before `before_us`, advances time to
 * before_us - 1 and returns false. */
bool engine_stream_step(struct engine *self, int64_t before_us, struct event_sink *sink);

/* Returns the source's current time; for a trace, that of the last event read. */
int64_t engine_now_us(const struct engine *self);

enum engine_ending {
    ENGINE_CUT_SHORT,
    ENGINE_FINISHED, /* the run is complete, so nodes may report that they are stuck */
};

/* Stops all nodes.  engine_next() still returns their final events. */
void engine_stop(struct engine *self, enum engine_ending ending);

/* Executes the commands in order, at the same instant.  In real time, COMMAND_KILL and
 * COMMAND_REVIVE wait until the node has stopped or started, so the commands after them run that
 * much later.  A trace source or a stopped engine ignores all commands. */
void engine_submit(struct engine *self, const struct command *commands, int count);

/* Pauses or resumes the clock.  No effect on a trace source or an unpaced simulator. */
void engine_pause(struct engine *self, bool paused);

/* Sets the clock's speed in thousandths of real time.  The speed is `speed_permille` until the
 * cluster time `change_us`, and `later_speed_permille` afterwards.  See
 * cluster_clock_set_speed(). */
void engine_set_speed(struct engine *self, uint32_t speed_permille, int64_t change_us,
                      uint32_t later_speed_permille);

/* Runs the clock for `us` more, and then pauses it.  See cluster_clock_run_for(). */
void engine_run_for(struct engine *self, int64_t us);

/* Appends the last line of a node's stderr to `last`, and the path of its log to `path`.  Appends
 * nothing if the node has no log. */
void engine_append_stderr(const struct engine *self, uint8_t node, struct text *last,
                          struct text *path);

/* Appends the cause of a delay, if known, to a "waiting for" message.  Returns true if the cause is
 * a failure that waiting is unlikely to resolve. */
bool engine_describe_delay(const struct engine *self, struct text *out);

/* Pauses, and sets the clock forward to t_us.  Requires a paced simulator. */
void engine_jump(struct engine *self, int64_t t_us);
