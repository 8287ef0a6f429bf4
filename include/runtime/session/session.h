/* Session: one whole run.  Every command and the dashboard open one, take its events from
 * session_next(), and close it. */
#pragma once

#include <stdbool.h>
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
#include "runtime/session/engine.h"
#include "runtime/session/trace_file.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/waiting.h"

enum { SESSION_EXPECTS_MAX = 16 };

struct session_options {
    const struct trace_header *header; /* copied; unused with a trace */
    const char *trace_path;            /* of the trace to read; NULL: a new run */
    const struct scenario *scenario;   /* borrowed; NULL: none */
    enum engine_clock clock;
    bool interactive;         /* the caller reads along and ends the run; else it ends by itself */
    int64_t min_duration_us;  /* run at least this long */
    bool waits_for_leader;    /* at its end, wait for a single leader if it has had a start-up */
    bool observes_last_fault; /* see session_observation_end_us() */
    bool skips_member_check;  /* see struct pending_work */
};

struct session {
    struct event_sink sink;      /* the monitor's; put is NULL once the session is closed */
    struct event_sink *observer; /* borrowed, or NULL: gets each event before the state does */
    struct trace_header header;
    struct engine engine;
    struct runner runner;
    const struct scenario *scenario; /* that it was opened with */
    int expect_count;
    struct trace_file trace;
    FILE *file; /* of the trace; owned unless it is stdout */
    bool interactive;
    bool defers_signals; /* while the caller has this set, none ends the run */
    bool recorded;       /* events are numbered and judged already */
    bool waits_for_leader;
    bool observes_last_fault;
    bool skips_member_check;
    struct observation observation;
    /* The subject's last command, from when it is submitted until its event; else NULL. */
    const struct command_info *awaited_command;
    bool has_timed_out;         /* the note that says so has been submitted */
    struct wait_handle waiting; /* for the line on stderr that tells of a long wait, */
    int64_t waiting_since_us;   /* when that wait began, */
    int64_t waiting_updated_ns; /* and the real time at which its words were last renewed */
    int64_t last_fault_us;      /* the last command that acted on nodes or links */
    int64_t min_duration_us;
    struct { /* what a caller that decides about min_duration_us is waiting for */
        const char *description; /* borrowed; NULL: only for that time to pass */
        int64_t since_us, until_us;
    } caller_wait;
    int64_t scenario_end_us; /* when the scenario and min_duration_us were over; TIME_NEVER */
    int64_t until_us;        /* the caller may set it: session_next() stops here; TIME_NEVER */
    int64_t now_us;          /* all events up to here have been taken */
    int pending_count, pending_next;
    bool is_streaming; /* inside session_stream_step(), so events are not queued */
    bool ended;
    enum err err;
    struct err_info info;

    /* The rest is large, so session_open() does not clear it. */
    struct monitor monitor;
    struct session_expect {   /* judged while the scenario goes on */
        struct runner runner; /* count 0: the slot is free */
        struct scenario_line line;
    } expect[SESSION_EXPECTS_MAX];
    /* To be handed out: missed deadlines, an event, and the violations that it caused. */
    struct event pending[1 + 2 * VIOLATIONS_MAX];
};

/* Starts a run, or opens a trace source.  Returns self->err; on failure self->info says why, and
 * the session is closed. */
enum err session_open(struct session *self, const struct session_options *options);

/* Writes the trace to `file`, which is closed with the session unless it is stdout.  Call it
 * before the first session_next(). */
void session_write_trace(struct session *self, FILE *file);
/* As engine_next(), but the event is numbered, judged and in the trace.  After END or FAILED the
 * verdict is, too. */
enum engine_status session_next(struct session *self, enum engine_wait wait, struct event *out);
/* A faster alternative to session_next() for a simulation without a scenario: runs one step of the
 * simulator, and checks each event as it is emitted, without queuing it.  `after` gets the event
 * once the state includes it, and must not call into the session.  Violations go only to self->to.
 *
 * Returns false if anything else is due first or in the same instant, or if the run is of another
 * kind.  The caller must then call session_next(). */
bool session_stream_step(struct session *self, struct event_sink *after);

/* Stops the nodes. */
void session_end(struct session *self);
/* As session_end().  If `signal` is not 0, a run that holds so far exits with 128 + signal. */
void session_end_by_signal(struct session *self, int signal);

/* Notes in the monitor's verdict how many expectations have no result yet.  The session does that
 * when it ends; call it for a verdict that is taken earlier. */
void session_count_unreached(struct session *self);

/* Ends the session; after session_end() it first takes the remaining events.  The monitor can
 * still be read.  Returns self->err.  Harmless on a closed or zeroed session. */
enum err session_close(struct session *self);

/* Returns when the last fault will have been observed, if nothing changes; 0 without
 * observes_last_fault.  The run continues until then, unless its scenario has an `end`. */
int64_t session_observation_end_us(const struct session *self);
/* Returns when the run will stop waiting for a single leader or for a command to finish, if
 * nothing changes; or TIME_NEVER. */
int64_t session_deadline_us(const struct session *self);
/* Returns until when a run whose scenario is over goes on at most, if nothing changes. */
int64_t session_end_us(const struct session *self);

/* Plays this scenario (borrowed; NULL: none) from now on instead; its header is ignored.  A
 * recording can play none.  Returns false, with the reason in *why, if the new one does not suit
 * this run. */
bool session_set_scenario(struct session *self, const struct scenario *scenario,
                          struct err_info *info);
/* Judges this expectation from now on.  The result is an `expect` event with line 0.  Requires that
 * the session is no recording.  Returns false, with the reason in *why, if it cannot. */
bool session_expect(struct session *self, const struct statement *statement, struct err_info *info);
/* Records the result of a check that the caller has made, as an `expect` event with line 0. Machine
 * load does not excuse a failure.  Requires that all events so far have been handed out. */
void session_add_expectation(struct session *self, const char *text, bool is_met);
