/* Executes one run without a screen, or rechecks a recorded run.
 *
 *     const struct run_spec spec = { .header = header, .scenario = scenario };
 *     run_execute(&spec, NULL, &result);
 *     if (result.cause == CAUSE_VIOLATION && result.property == PROPERTY_SINGLE_LEADER) ...
 */
#pragma once

#include <stdatomic.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/checker/verdict.h"
#include "core/scenario/scenario.h"
#include "core/trace/availability.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "report/incident_summary.h"
#include "runtime/io/output.h"
#include "runtime/session/session.h"
#include "runtime/session/trace_source.h"
#include "core/checker/monitor.h"

/* ---- specification ---- */

/* Only the header is required.  The pointers are borrowed. */
struct run_spec {
    struct trace_header header;
    const struct scenario *scenario;
    const char *source_name; /* file name of the scenario or trace, for messages */
    /* If set, no nodes are started, and this open trace is rechecked instead.  Its header must be
     * `header`. */
    struct trace_source *recording;

    int64_t min_duration_us; /* TIME_NEVER: run until run_end() */
    bool waits_for_leader;   /* wait for a single leader before ending */
    /* Keep running until the last fault has had its effect (see observation.h).  False if the
     * caller decides when to end. */
    bool observes_last_fault;
    bool skips_member_check; /* the caller checks the health of the cluster members itself */
    /* Bit set of properties that must be checked; see unchecked_any_required(). */
    uint64_t required_properties;
    uint32_t allowed_violations; /* bit set of properties whose violations do not fail the run */
    bool collects_details;       /* fill in run_result.details */
    bool skips_messages;         /* do not track messages, for speed; see struct state */
    long control_id;             /* see control_options.required_id */

    const char *trace_path; /* the user's trace file; a write error ends the run */
    struct overwrite_policy overwrite;

    /* Set by the campaign.  Scratch files are temporary; see scratch.h. */
    const char *scratch_trace_path;  /* a second trace file; write errors do not end the run */
    long scratch_bytes_max;          /* a larger scratch trace is discarded; 0: no limit */
    const char *scratch_log_dir;     /* directory for the nodes' stderr; see scratch_save_logs() */
    int64_t deadline_us;             /* on the clock of clock_now_us(); 0: none */
    const atomic_bool *is_cancelled; /* may be set by another thread */
    bool is_known_to_fail;           /* ignore run_must_stop() until the first failure occurs */

    /* Progress callback.  Receives "running" once the cluster has started.  An observer may report
     * other phases, whose names must have static storage. */
    void (*on_phase)(const char *name);
};

/* ---- results ---- */

enum { RUN_FAILURES_MAX = 16, RUN_LINE_BYTES = 400 };

struct run_failure {
    enum run_cause cause; /* from CAUSE_VIOLATION to CAUSE_UNEXECUTABLE */
    struct event event;
    uint64_t trace_line;
    uint32_t column; /* column of the failed statement in the scenario */
};

/* Data for a full description of a run.  It is costly, so it stays empty unless
 * run_spec.collects_details is set. */
struct run_details {
    struct incident_summary incident;        /* the steps that led to the failures */
    char hint[RUN_LINE_BYTES];               /* see monitor_hint() */
    char ineffective_faults[RUN_LINE_BYTES]; /* warning about faults that had no effect */
    /* The private data of the subject (the system under test) at the end of the run. */
    PRIVATE_STORAGE(sizeof((struct state *)0)->private_data);
};

/* Plain data, so that a forked worker can copy it to its parent. */
struct run_result {
    struct verdict verdict; /* exit code, metrics and unchecked properties */
    enum run_cause cause;
    enum property property; /* the property that the main failure violated, or PROPERTY_COUNT */
    uint32_t violated_properties; /* bit set; includes the allowed ones */
    enum err err; /* may be set although `cause` is a violation, which takes precedence */
    struct err_info info;

    bool has_started;
    bool leader_wait_timed_out; /* no single leader emerged in time */
    bool is_uncertain;          /* a time limit was exceeded, possibly due to a busy machine */
    bool has_scratch_trace;
    bool is_trace_too_large; /* the scratch trace exceeded spec.scratch_bytes_max */
    int64_t end_us;
    struct availability availability;

    int failure_count; /* total; only the first RUN_FAILURES_MAX are stored */
    struct run_failure failures[RUN_FAILURES_MAX];
    /* Bit i is set if the requirement scenario->extras[i] was not met. */
    unsigned unmet_requirements;
    struct run_details details;
};

/* ---- execution ---- */

struct run;

/* Optional callbacks.  When a recording is rechecked, only before_event() and on_end() are
 * called. */
struct run_observer {
    void *context;

    /* Called for each event, before and after it is applied to the state. */
    void (*before_event)(void *context, const struct run *run, const struct event *event);
    void (*after_event)(void *context, struct run *run, const struct event *event);

    /* Called before each step of the session, until the nodes are stopped.  Returns the cluster
     * time by which it must be called again, or TIME_NEVER. */
    int64_t (*before_step)(void *context, struct run *run);

    /* Called with the result, which it may modify.  Not called if the run could not start. */
    void (*on_end)(void *context, struct run *run, struct run_result *result);

    /* Enables the much faster session_stream_step().  If set, before_step() may be skipped for
     * events within one simulator step, until the time that it returned.  after_event() must then
     * not control the run, and must not rely on violations or on event->seq. */
    bool allows_streaming;
};

/* Executes a run to its end.  Prints nothing, and may be called from any thread.  `observer` may be
 * NULL. */
void run_execute(const struct run_spec *spec, const struct run_observer *observer,
                 struct run_result *out);

/* Returns true after a signal, the deadline, a write error on stdout, or cancellation. */
bool run_must_stop(const struct run_spec *spec);

/* Returns false if the run did not start, or if an error or a signal ended it before any failure.
 */
bool run_has_result(const struct run_result *result);
/* Sets *out to the result of a run that could not be executed. */
void run_result_from_error(enum err err, const struct err_info *info, struct run_result *out);

/* Sets *out to the current result of a run that the caller drives.  The failure list stays
 * empty. */
void run_result_from_monitor(const struct monitor *monitor, int64_t now_us, struct run_result *out);

/* ---- functions for observers ---- */

/* Returns the run's session.  For a recording, only `monitor` and `now_us` are valid. */
const struct session *run_session(const struct run *self);

/* Returns the line number of `event` in the trace.  For a violation, returns the line of the event
 * that caused it. */
uint64_t run_trace_line(const struct run *self, const struct event *event);

/* Returns the scenario's next narration text, or NULL. */
const char *run_next_narration(struct run *self);

/* Switches to `scenario`, which is borrowed, may be NULL, and must be valid for this run. */
void run_switch_scenario(struct run *self, const struct scenario *scenario);

/* Checks the monitor's deadlines, and then submits `command` unless that check found a failure. */
void run_submit(struct run *self, const struct command *command);

/* See session_add_expectation(). */
void run_add_expectation(struct run *self, const char *text, bool is_met);
/* Overrides run_spec.min_duration_us. */
void run_set_min_duration(struct run *self, int64_t min_duration_us);

/* Shows in the progress display what the observer is waiting for.  `description` is borrowed. */
void run_report_wait(struct run *self, const char *description, int64_t since_us, int64_t until_us);

/* Stops the nodes.  Their final events arrive later. */
void run_end(struct run *self);
