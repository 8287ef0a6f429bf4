/* The story that is told with the failures of a run.
 *
 * It has every step of the incidents in which something failed.  Of the incidents before and
 * between them it has what may have led there: the causes, the changes of leader and the damage.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "runtime/io/writer.h"

enum { INCIDENT_SUMMARY_STEPS_MAX = 80 };

struct incident_summary {
    int count;
    uint64_t omitted_count;                                 /* steps for which there was no room */
    struct incident_step steps[INCIDENT_SUMMARY_STEPS_MAX]; /* in the order of time */
};

/* Follows a run.  It must stay where it is. */
struct incident_collector {
    struct incident_sink sink; /* first, so that its functions find the rest */
    struct incident incident;
    struct incident_summary *out;
    struct incident_summary all; /* also what has happened since the last failure */
    struct incident_step previous[INCIDENT_STEPS_MAX]; /* of the last incident, what `all` lacks */
    int previous_count;
    bool has_failed;  /* the current incident */
    uint64_t dropped; /* of its steps, those that matter only if it fails */
};

/* `out` is borrowed, and is complete after incident_collector_end(). */
void incident_collector_init(struct incident_collector *self, struct incident_summary *out);
/* The next event, with the state before it. */
void incident_collector_on_event(struct incident_collector *self, const struct state *before,
                                 const struct event *event);
/* The event that it has just had is a failure of the run. */
void incident_collector_on_failure(struct incident_collector *self);
/* The run has ended with this state. */
void incident_collector_end(struct incident_collector *self, const struct state *state);

/* Appends the line with this number, from 0: a step with its time, or at the end how many are left
 * out.  Returns false if there is no such line. */
bool incident_summary_line(const struct incident_summary *self, int number, struct text *out);
/* Appends a step with its time. */
void incident_step_add_line(const struct incident_step *step, struct text *out);
/* Writes a step as an object of JSON: its time, its sentences, its claim, and the `seq` of the
 * events that it rests on. */
void incident_step_write_json(const struct incident_step *step, struct writer *out);
