/* Plays one run without a screen, or judges a recorded one again.
 *
 *     const struct run_spec spec = { .header = header, .scenario = scenario };
 *     run_execute(&spec, NULL, &result);
 *     if (result.cause == CAUSE_VIOLATION && result.property == PROPERTY_SINGLE_LEADER) ...
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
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

/* ---- what is played ---- */

/* All but the header is optional.  The pointers are borrowed. */
struct run_spec {
    struct trace_header header;
    const struct scenario *scenario;
    const char *source;             /* what messages call the file of the scenario or trace */
    struct trace_source *recording; /* an open trace with this header: no node is started */

    int64_t min_duration_us;  /* it lasts at least so long; TIME_NEVER: until run_end() */
    bool waits_for_leader;    /* at its end it waits for a single leader */
    bool observes_last_fault; /* see observation.h; false if the caller times the end itself */
    bool skips_member_check;  /* the caller checks the health of a real system's members itself */
    uint32_t speed_permille;  /* of the cluster's clock */
    uint64_t required;        /* the properties that must be checked, as for unchecked_any() */
    bool collects_details;    /* see struct run_details */
    bool skips_messages;      /* see struct state; it saves time */

    const char *trace; /* the file that the user wants; an error in writing it ends the run */
    struct overwrite_policy overwrite;

    /* These are set by a campaign. */
    const char *scratch_trace; /* a second file, without which the run goes on */
    long scratch_bytes_max;    /* beyond this it is dropped; 0: never */
    const char *scratch_logs;  /* a folder for the stderr of programs; see scratch_save_logs() */
    int64_t deadline_us;       /* by clock_now_us(); 0: there is none */
    const atomic_bool *is_cancelled; /* another thread may set it */
    bool is_known_to_fail;           /* then nothing stops it before its first failure */

    /* For the progress.  It gets "running" once the cluster has started, and an observer may pass
     * further names, which must have static storage. */
    void (*on_phase)(const char *name);
};

/* ---- what came of it ---- */

enum { RUN_FAILURES_MAX = 16, RUN_LINE_BYTES = 400 };

struct run_failure {
    enum run_cause cause; /* from CAUSE_VIOLATION to CAUSE_UNEXECUTABLE */
    struct event event;
    uint64_t trace_line;
    uint32_t column; /* of its statement in the scenario */
};

/* What it takes to tell a run in full.  It costs time, and stays empty unless it is wanted. */
struct run_details {
    struct incident_summary incident; /* of the failures */
    char hint[RUN_LINE_BYTES];        /* see monitor_hint() */
    char idle_faults[RUN_LINE_BYTES]; /* a warning of faults that have touched nothing */
    PRIVATE_STORAGE(sizeof((struct state *)0)->private_data); /* that of the last state */
};

/* Plain data, which a forked process can hand to its parent. */
struct run_result {
    struct verdict verdict; /* the exit code, the four numbers, and what was not checked */
    enum run_cause cause;
    enum property property; /* of the main failure; PROPERTY_COUNT unless that is a violation */
    enum err err;           /* a violation outranks it, so it need not be the cause */
    struct err_info info;

    bool has_started;           /* its cluster has */
    bool leader_wait_timed_out; /* waiting for a single leader */
    bool is_uncertain;          /* it has missed a limit, which a busy machine can explain */
    bool has_scratch_trace;     /* all of it was written */
    bool is_trace_too_large;    /* for that, by spec.scratch_bytes_max */
    int64_t end_us;
    struct availability availability;

    int failure_count; /* of all; the first RUN_FAILURES_MAX are kept */
    struct run_failure failure[RUN_FAILURES_MAX];
    unsigned unmet_requirements; /* a bit for each of scenario.demand */
    struct run_details details;
};

/* ---- playing ---- */

struct run;

/* Each function may be NULL.  A recording gets only `before` and `end`. */
struct run_observer {
    void *context;

    /* Get each event, before and after the state has it. */
    void (*before)(void *context, const struct run *run, const struct event *event);
    void (*after)(void *context, struct run *run, const struct event *event);

    /* Is called before each step until the nodes are stopped.  Returns the cluster time at which
     * to call it again if no event comes first, or TIME_NEVER. */
    int64_t (*before_step)(void *context, struct run *run);

    /* Gets the result, unless the run could not begin, and may change it. */
    void (*end)(void *context, struct run *run, struct run_result *result);

    /* Allows session_stream_step(), which is much faster.  Before the time that it has asked for,
     * `before_step` may then be called only between the simulator's steps.  `after` must not act on
     * the run, nor rely on violations or on `seq`. */
    bool allows_streaming;
};

/* Plays the run to its end.  It prints nothing, and any thread may call it.  The observer may be
 * NULL. */
void run_execute(const struct run_spec *spec, const struct run_observer *observer,
                 struct run_result *out);

/* Has a signal come, the deadline passed or stdout failed, or is the run no longer wanted? */
bool run_must_stop(const struct run_spec *spec);

/* Makes *out the result of a run that could not be played.  `info` may be NULL. */
void run_result_from_error(enum err err, const struct err_info *info, struct run_result *out);

/* Makes *out the result so far of a run that the caller drives.  It lists no failures. */
void run_result_from_monitor(const struct monitor *monitor, int64_t now_us, struct run_result *out);

/* ---- for an observer ---- */

/* Of the session of a recording, only `monitor` and `now_us` are in use. */
const struct session *run_session(const struct run *self);

/* Returns the line of the trace to which the current event goes back. */
uint64_t run_trace_line(const struct run *self, const struct event *event);

/* Returns the next text that the scenario says, or NULL. */
const char *run_next_text(struct run *self);

/* Plays this scenario from now on.  It is borrowed, may be NULL, and must suit the run. */
void run_switch_scenario(struct run *self, const struct scenario *scenario);

/* Gives a command now, unless a deadline of the judges turns out to have passed and fails the run.
 */
void run_submit(struct run *self, const struct command *command);

/* See session_add_expectation(). */
void run_add_expectation(struct run *self, const char *text, bool is_met);
/* Replaces spec.min_duration_us. */
void run_set_min_duration(struct run *self, int64_t min_duration_us);

/* Tells the progress what the observer waits for.  `description` is borrowed. */
void run_report_wait(struct run *self, const char *description, int64_t since_us, int64_t until_us);

/* Stops the nodes.  Their last events are still to come. */
void run_end(struct run *self);
