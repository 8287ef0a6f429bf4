/* The incident summary that is printed with a run's failures.  Incidents and their steps are
 * defined in core/describe/incident.h.
 *
 * The summary has every step of the incidents in which a check failed.  From the incidents before
 * and between them, it has only the IS_CONTEXT steps, such as faults and leader changes.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"

enum { INCIDENT_SUMMARY_STEPS_MAX = 80 };

struct incident_summary {
    int count;
    uint64_t omitted_count;                                 /* steps that did not fit */
    struct incident_step steps[INCIDENT_SUMMARY_STEPS_MAX]; /* chronological */
};

/* Builds a summary from a run's events.  Do not copy or move it after initialization. */
struct incident_collector {
    struct incident_sink sink; /* must be first: its callbacks cast to the collector */
    struct incident incident;
    struct incident_summary *out;
    struct incident_summary all; /* like *out, plus the steps since the last failure */
    /* The last incident's steps that are not in `all`. */
    struct incident_step previous[INCIDENT_STEPS_MAX];
    int previous_count;
    bool has_failed; /* the current incident includes a failure */
    /* Steps dropped from the current incident; counted as omitted only if has_failed. */
    uint64_t dropped_count;
};

/* Initializes the collector.  `out` is borrowed, and is complete after incident_collector_finish().
 */
void incident_collector_init(struct incident_collector *self, struct incident_summary *out);
/* Handles an event; `before` is the state that precedes it. */
void incident_collector_handle_event(struct incident_collector *self, const struct state *before,
                                     const struct event *event);
/* Marks the last event as a failure of the run. */
void incident_collector_mark_failure(struct incident_collector *self);
/* Completes the summary with the run's final state. */
void incident_collector_finish(struct incident_collector *self, const struct state *state);

/* Appends line `number`, counted from 0.  Each line is a step with its time.  If steps were
 * omitted, a final line gives their number.  Returns false if there is no such line. */
bool incident_summary_append_line(const struct incident_summary *self, int number,
                                  struct text *out);
/* Appends a step with its time. */
void incident_step_append_line(const struct incident_step *step, struct text *out);
/* Writes a step as a JSON object: its time, kind, nodes and sentences, and the `seq` numbers of the
 * events that support it. */
void incident_step_write_json(const struct incident_step *step, struct writer *out);
