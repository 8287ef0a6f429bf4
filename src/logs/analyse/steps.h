/* Finds the steps of the members' clocks, and takes them out of the times. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "logs/analyse/analyzer.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"

/* Two lines of different members, of which one was caused by the other. */
struct pair {
    const struct entry *cause, *effect;
    int64_t most_us;   /* the effect's clock is at most this far ahead of the cause's */
    int64_t t_us;      /* for sorting */
    bool only_ordered; /* any time may lie between the two, so they suggest no offset */
};

/* A growable array, for the macros of list.h. */
typedef struct {
    struct pair *data;
    size_t count, capacity;
} pair_list;

/* Finds the steps, notes the largest of each member, and moves the entries so that each member has
 * one steady clock.  `certain` are the pairs that a term or a key proves.  `possible` has, for one
 * line after the other that names a new leader, each win of that leader.  Returns whether there is
 * any step.  Call after runs_find().  May set analyzer->no_memory. */
bool steps_undo(struct analyzer *analyzer, const pair_list *certain, const pair_list *possible);

/* Moves a span of the log with this index, which has one writer, to that member's steady clock. */
struct span steps_steady(const struct analyzer *analyzer, size_t index, struct span stamps);

/* Call once the members' offsets are those of their steady clocks.  Makes them those of their real
 * clocks at the end of the logs, and dates the steps on the common clock. */
void steps_finish(struct analyzer *analyzer);

/* By how much steps of unknown size or moment may falsify the length of this period, whose ends
 * were measured by the members `from` and `until`.  TIME_NEVER: by any amount. */
int64_t steps_doubt_us(const struct analyzer *analyzer, struct span period, uint8_t from,
                       uint8_t until);

/* By how much this line may have been written later than it seems, or 0.  A clock that has stepped
 * back by an unknown amount may have been wrong from then on, until a pause hid its correction. */
int64_t steps_may_be_later_us(const struct analyzer *analyzer, const struct entry *line);

/* Did the member's clock step in this period or just before, so that its timers may be late? */
bool steps_disturb(const struct analyzer *analyzer, uint8_t member, struct span period);

/* The longest pause of a member's log that ends in this period and may as well be a step ahead of
 * its clock, because no restart explains it and the log ends well after all others; or 0. */
int64_t steps_possible_us(const struct analysis *analysis, uint8_t node, struct span period);
