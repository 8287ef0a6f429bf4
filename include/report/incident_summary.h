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

enum { TOLD_STEPS_MAX = 80 };

struct told_story {
    int count;
    uint64_t left_out;                      /* steps for which there was no room */
    struct story_step step[TOLD_STEPS_MAX]; /* in the order of time */
};

/* Follows a run.  It must stay where it is. */
struct story_teller {
    struct story_sink sink; /* first, so that its functions find the rest */
    struct story story;
    struct told_story *out;
    struct told_story all;                       /* also what has happened since the last failure */
    struct story_step previous[STORY_STEPS_MAX]; /* of the last incident, what `all` lacks */
    int previous_count;
    bool has_failed;  /* the current incident */
    uint64_t dropped; /* of its steps, those that matter only if it fails */
};

/* `out` is borrowed, and is complete after teller_end(). */
void teller_init(struct story_teller *self, struct told_story *out);
/* The next event, with the state before it. */
void teller_event(struct story_teller *self, const struct state *before, const struct event *event);
/* The event that it has just had is a failure of the run. */
void teller_failure(struct story_teller *self);
/* The run has ended with this state. */
void teller_end(struct story_teller *self, const struct state *state);

/* Appends the line with this number, from 0: a step with its time, or at the end how many are left
 * out.  Returns false if there is no such line. */
bool told_story_line(const struct told_story *self, int number, struct text *out);
/* Appends a step with its time. */
void told_step_line(const struct story_step *step, struct text *out);
/* Writes a step as an object of JSON: its time, its sentences, its claim, and the `seq` of the
 * events that it rests on. */
void told_step_write(const struct story_step *step, struct writer *out);
