/* The faults that are in force in a simulated run, and the commands that begin and end them.
 *
 * The repairs of a form, such as `heal` or `resume all`, would end other faults, too.  So they are
 * narrowed to the links and nodes that no other fault needs. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

/* The commands of one instant.  `count` goes on rising when there is no space for more. */
struct command_batch {
    int count;
    struct command command[STATEMENT_COMMANDS_MAX];
};

struct active_fault {
    struct scheduled_fault fault;
    int64_t end_us;                                /* TIME_NEVER: not known yet, or it lasts */
    struct node_set disabled;                      /* the nodes that it keeps from taking part */
    struct node_set killed, crash_pending, paused; /* dying: in the middle of an answer to come */
    struct cuts cuts;
};

/* It begins all zero, but for cuts_init() of `cuts`. */
struct active_faults {
    int count;
    struct active_fault fault[SCHEDULE_CAPACITY]; /* the oldest first */

    /* What the commands so far have brought about. */
    struct cuts cuts;
    struct node_set killed, crash_pending, paused;
};

/* Adds the commands that begin a fault, which is aimed at `target`.  Returns it, without an end,
 * or NULL if it needs no repair. */
struct active_fault *active_faults_add(struct active_faults *self,
                                       const struct scheduled_fault *fault, struct node_set target,
                                       const char *statements,
                                       const struct selector_context *context,
                                       struct command_batch *out);

/* Adds the commands that repair the faults whose end has come, and that put back what the others
 * need. */
void active_faults_repair(struct active_faults *self, int64_t now_us,
                          const struct selector_context *context, struct command_batch *out);
