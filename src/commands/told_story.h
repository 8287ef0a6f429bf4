/* The story that is told with the failures of a run.
 *
 * It has every step of the incidents in which something failed.  Of the incidents before and
 * between them it has what may have led there: the causes, the changes of leader and the damage.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "io/writer.h"
#include "judge/monitor.h"
#include "trace/event.h"
#include "view/story.h"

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
    struct told_story all; /* also what has happened since the last failure */
    bool has_failed;       /* the current incident */
    uint64_t dropped;      /* of its steps, those that matter only if it fails */
};

/* `out` is borrowed, and is complete after teller_end(). */
void teller_init(struct story_teller *self, struct told_story *out);
/* The next event, as the monitor hands it to its sink. */
void teller_event(struct story_teller *self, const struct monitor *monitor,
                  const struct event *event);
/* The monitor has had the last event. */
void teller_end(struct story_teller *self, const struct monitor *monitor);

/* Writes a step as an object of JSON: its time, its sentences, its claim, and the `seq` of the
 * events that it rests on. */
void told_step_write(const struct story_step *step, struct writer *out);
