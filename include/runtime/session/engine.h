/* The engine of a run: commands go in, and events come out. */
#pragma once

#include <stdbool.h>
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
#include "runtime/threads/pacer.h"

/* What drives simulated time. */
enum engine_clock {
    CLOCK_ON_DEMAND, /* as fast as events are asked for */
    CLOCK_PACED,     /* real time */
};

/* What engine_next() does while no event is due. */
enum engine_wait {
    ENGINE_POLL,  /* answers ENGINE_IDLE at once */
    ENGINE_BLOCK, /* waits, but answers ENGINE_IDLE after a signal or a short timeout */
};

struct engine {
    struct event_sink sink; /* the simulator's: fills `queue` */
    /* The source of events: exactly one is set, and owned. */
    struct sim *sim;
    struct cluster *cluster;
    struct trace_source *trace_source;

    struct network *network; /* of sim or cluster */
    bool has_own_clocks;     /* some nodes have a clock that ignores engine_set_speed() */
    uint32_t permille;       /* the first speed of the last engine_set_speed(); 0: there was none */
    uint32_t read_permille;  /* how much of a trace's file is read; 0 for a pipe */
    bool stopped;
    enum err err;
    struct err_info info;

    /* Of the simulator. */
    bool paced;
    struct pacer pacer;
    struct buffer queue; /* of events that have happened and are not yet taken */
};

/* Starts the nodes that the header describes; `clock` matters only to the simulator.  On failure
 * self->info says why.  Call engine_close() in any case. */
enum err engine_open(struct engine *self, const struct trace_header *header,
                     enum engine_clock clock);
/* Opens a trace, and sets *header.  Errors as trace_source_open(), in self->info.  engine_close()
 * is due in any case. */
enum err engine_open_trace(struct engine *self, const char *path, struct trace_header *header);

/* Ends the nodes, and frees all that the engine owns. */
void engine_close(struct engine *self);

/* Takes the next event up to until_us, a limit that a trace source ignores. */
enum engine_status engine_next(struct engine *self, int64_t until_us, enum engine_wait wait,
                               struct event *out);

/* Runs the next step of an unpaced simulator, and passes its events straight to `sink`, which must
 * not call into the engine.  Returns false if events are still queued, the engine has stopped or
 * failed, before_us is TIME_NEVER, or no step is due before it.  In the last case, time advances
 * to just before it. */
bool engine_stream_step(struct engine *self, int64_t before_us, struct event_sink *sink);

/* Returns the source's current time; for a trace, that of the last event read. */
int64_t engine_now_us(const struct engine *self);

enum engine_ending {
    ENGINE_CUT_SHORT,
    ENGINE_FINISHED, /* no more commands were to come: nodes may report that they are stuck */
};

/* Ends all nodes; their last events still come out of engine_next(). */
void engine_stop(struct engine *self, enum engine_ending ending);

/* Carries out the commands, all in one instant except KILL and REVIVE.  A trace source or a
 * stopped engine ignores them. */
void engine_submit(struct engine *self, const struct command *commands, int count);

/* Stops or resumes the clock.  It does nothing to a trace source or to a simulator that is not
 * paced. */
void engine_pause(struct engine *self, bool paused);

/* Sets the speed of the clock, in thousandths of real time: `permille` now, and `later_permille`
 * from change_us on.  See pacer_set_speed(). */
void engine_set_speed(struct engine *self, uint32_t permille, int64_t change_us,
                      uint32_t later_permille);

/* Runs the clock for `us` more, and then pauses it.  See pacer_run_for(). */
void engine_run_for(struct engine *self, int64_t us);

/* Adds the last line that a node's program wrote to stderr, and the path of the file that has
 * all of it.  Both may stay empty. */
void engine_stderr(const struct engine *self, uint8_t node, struct text *last, struct text *path);

/* Adds what holds up the nodes, if anything does, to a sentence about a wait.  Returns true if
 * something is broken, so that waiting will hardly help. */
bool engine_describe_delay(const struct engine *self, struct text *out);

/* Pauses, and sets the clock forward to t_us.  Requires a paced simulator. */
void engine_jump(struct engine *self, int64_t t_us);
