/* Tracks the active faults of a simulated run, and generates the commands that inject and repair
 * them.
 *
 * A fault's repair statement, such as `heal` or `resume all`, would also end other faults.  The
 * repair is therefore narrowed to the links and nodes that no other fault affects.
 */
#pragma once

#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"

/* The commands issued at one instant.  On overflow, `count` exceeds the capacity. */
struct command_batch {
    int count;
    struct command commands[STATEMENT_COMMANDS_MAX];
};

struct active_fault {
    struct scheduled_fault fault;
    int64_t end_us;           /* TIME_NEVER if the end is not known yet or the fault is permanent */
    struct node_set disabled; /* the nodes that this fault keeps from participating */
    /* The nodes in crash_pending will crash during their next response. */
    struct node_set killed, crash_pending, paused;
    struct cuts cuts;
};

/* Initialize to zero, then call cuts_init() on `cuts`. */
struct active_faults {
    int count;
    struct active_fault faults[SCHEDULE_CAPACITY]; /* oldest first */

    /* The combined effect of the commands so far. */
    struct cuts cuts;
    struct node_set killed, crash_pending, paused;
};

/* Appends to `out` the commands of `statements`, which inject `fault` into `target`.  Returns the
 * new active fault, with end_us = TIME_NEVER, or NULL if the fault needs no repair. */
struct active_fault *active_faults_add(struct active_faults *self,
                                       const struct scheduled_fault *fault, struct node_set target,
                                       const char *statements,
                                       const struct selector_context *context,
                                       struct command_batch *out);

/* Appends the commands that repair the expired faults, and that restore what the remaining faults
 * require. */
void active_faults_repair(struct active_faults *self, int64_t now_us,
                          const struct selector_context *context, struct command_batch *out);
