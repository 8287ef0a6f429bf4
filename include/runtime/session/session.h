/* A session is one complete run.  It connects an engine, which produces events, with a monitor,
 * which checks them, and with the runner of a scenario.  Every subcommand and the dashboard open a
 * session, read its events with session_next(), and close it. */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "core/base/error.h"
#include "core/checker/monitor.h"
#include "core/checker/observation.h"
#include "core/checker/violations.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/session/control.h"
#include "runtime/session/engine.h"
#include "runtime/session/trace_file.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/waiting.h"

enum { SESSION_EXPECTS_MAX = 16 };

struct session_options {
    const struct trace_header *header; /* copied; unused with a trace */
    const char *trace_path;            /* trace to read; NULL: start a new run */
    const struct scenario *scenario;   /* borrowed; NULL: none */
    enum engine_clock clock;
    bool interactive; /* the caller ends the run; otherwise it ends by itself */
    int64_t min_duration_us;
    /* Wait for a single leader before ending.  Applies only if the system under test has a startup
     * phase (subject.has_startup). */
    bool waits_for_leader;
    bool observes_last_fault;       /* see session_observation_end_us() */
    bool skips_member_check;        /* see struct pending_work */
    struct control_options control; /* unused with a trace */
};

struct session {
    struct event_sink sink; /* receives the monitor's events; `put` is NULL once closed */
    /* Borrowed, or NULL; receives each event before the state is updated. */
    struct event_sink *observer;
    struct trace_header header;
    struct engine engine;
    struct runner runner;
    struct control *control;         /* owned; NULL if the run has no control socket */
    const struct scenario *scenario; /* as passed to session_open() */
    int expect_count;
    struct trace_file trace;
    bool interactive;
    bool defers_signals; /* set by the caller to keep signals from ending the run */
    bool reads_trace;    /* the events come from a trace, already numbered and checked */
    bool waits_for_leader;
    bool observes_last_fault;
    bool skips_member_check;
    struct observation observation;
    /* A command defined by the subject (see subject.h) that was submitted, and whose event has not
     * arrived yet.  NULL if there is none. */
    const struct command_info *awaited_command;
    bool has_timed_out;         /* a wait timed out, and the note about it was submitted */
    struct wait_handle waiting; /* progress line on stderr for a long wait */
    int64_t waiting_since_us;   /* start of that wait */
    int64_t waiting_updated_ns; /* real time of the line's last update */
    int64_t last_fault_us;      /* time of the last command that affected nodes or links */
    int64_t min_duration_us;
    struct {                     /* for the progress line, if the caller controls min_duration_us */
        const char *description; /* borrowed; NULL: waiting only for min_duration_us */
        int64_t since_us, until_us;
    } caller_wait;
    int64_t scenario_end_us; /* when the scenario and the minimum duration ended, or TIME_NEVER */
    int64_t until_us;        /* set by the caller: session_next() stops here; default TIME_NEVER */
    int64_t now_us;          /* all events up to this time have been processed */
    int pending_count, pending_next;
    bool is_streaming; /* inside session_stream_step(), so events are not queued */
    bool ended;
    enum err err;
    struct err_info info;

    /* The rest is large, so session_open() does not clear it. */
    struct monitor monitor;
    struct session_expect {   /* an `expect` statement, checked while the scenario continues */
        struct runner runner; /* the slot is free if runner.count is 0 */
        struct scenario_line line;
    } expects[SESSION_EXPECTS_MAX];
    /* Events to return: missed deadlines, an event, and the violations that it caused. */
    struct event pending[1 + 2 * VIOLATIONS_MAX];
};

/* Starts a run or opens a trace.  Returns self->err.  On failure, self->info has the message and
 * the session is closed. */
enum err session_open(struct session *self, const struct session_options *options);

/* Writes the trace to `file`, which is borrowed until session_close().  Call it before the first
 * session_next(). */
void session_write_trace(struct session *self, FILE *file);
/* Like engine_next(), but the event is also numbered, checked and written to the trace.  After
 * ENGINE_END or ENGINE_FAILED, the verdict has been written too. */
enum engine_status session_next(struct session *self, enum engine_wait wait, struct event *out);
/* A faster alternative to session_next() for a simulation without a scenario.  Runs one step of the
 * simulator, and checks each event as it is emitted, without queuing it.  `after` receives each
 * event once the state includes it, and must not call into the session.  Violations go only to
 * self->observer.
 *
 * Returns false if the run is not such a simulation, or if a deadline or time limit is due no later
 * than the step.  The caller must then call session_next().
 */
bool session_stream_step(struct session *self, struct event_sink *after);

/* Stops the nodes. */
void session_end(struct session *self);
/* Like session_end().  If `signal` is not 0, a run that has not failed exits with 128 + signal. */
void session_end_by_signal(struct session *self, int signal);

/* Stores the number of undecided expectations in the monitor's verdict.  This happens automatically
 * when the run ends, so call it only to get a verdict earlier. */
void session_count_unreached(struct session *self);

/* Closes the session, first draining the remaining events if session_end() was called.  The monitor
 * stays readable.  Returns self->err.  Safe on a closed or zeroed session. */
enum err session_close(struct session *self);

/* Returns the expected end of the observation period, in which the run watches the effect of its
 * last fault (see observation.h).  The run continues until then, unless its scenario has an `end`
 * command.  Returns 0 unless observes_last_fault is set. */
int64_t session_observation_end_us(const struct session *self);
/* Returns the time at which the run stops waiting for a single leader or for a command to finish,
 * or TIME_NEVER. */
int64_t session_deadline_us(const struct session *self);
/* Returns the time by which the run will end if nothing changes.  Requires that the scenario has
 * ended. */
int64_t session_latest_end_us(const struct session *self);

/* Switches to `scenario`, ignoring its header.  `scenario` is borrowed and may be NULL.  It must be
 * NULL if the session reads a trace.  Returns false and sets *info if the scenario is not valid for
 * this run. */
bool session_set_scenario(struct session *self, const struct scenario *scenario,
                          struct err_info *info);
/* Starts an `expect` or `repair` statement, whose result will be an EVENT_EXPECT with scenario line
 * 0. Not allowed if the session reads a trace.  On failure, returns false and sets *info. */
bool session_start_expectation(struct session *self, const struct statement *statement,
                               struct err_info *info);
/* Records the result of the caller's own check as an EVENT_EXPECT with scenario line 0.  A failure
 * is never attributed to machine load.  session_next() must already have returned all pending
 * events. */
void session_add_expectation(struct session *self, const char *text, bool is_met);
