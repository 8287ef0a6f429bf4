/* The command log keeps all commands and their outcomes, for undo and `:save`. */
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/stat.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/scenario/roles.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"

#pragma once

enum { COMMAND_LOG_ROWS_MAX = 2000, COMMAND_LOG_REPAIRS_MAX = NODES_MAX * NODES_MAX };

struct command_log {
    int count;
    bool is_truncated;    /* more happened than it holds */
    uint64_t events;      /* seen so far */
    uint32_t violated;    /* a bit for each property that was ever violated */
    int64_t commanded_us; /* of the last command */
    struct role_tracker tracker;
    struct command_log_entry {
        int64_t t_us;
        enum command_log_kind {
            LOGGED_COMMAND,
            LOGGED_MET,       /* `text` is an expectation */
            LOGGED_FAILED,    /* `text` is an expectation */
            LOGGED_OUTCOME,   /* `text` expects what happened after the row before */
            LOGGED_STABLE,    /* the same, if the leader has stayed */
            LOGGED_VIOLATION, /* `text` expects the first violation of `property` */
        } kind;
        enum property property;
        struct command command;
        struct roles roles; /* of the nodes of `command` */
        char text[120];
    } row[COMMAND_LOG_ROWS_MAX];
};

/* Takes the next event.  after: the view with this event in it. */
void command_log_event(struct command_log *self, const struct event *event,
                       const struct view *after);
/* Sets *out to the one command that ends a fault of nodes, such as `revive` for `kill`.  Returns
 * false if there is none. */
bool command_log_inverse(const struct subject *subject, const struct command *fault,
                         struct command *out);
/* The commands that undo the last fault still in force at now_us; returns their number.
 *   fault  receives its row, or -1 */
int command_log_repair(const struct command_log *self, const struct state *state, int64_t now_us,
                       int *fault, struct command out[COMMAND_LOG_REPAIRS_MAX]);
/* Writes a scenario that repeats the run and expects its outcomes.  What is not guaranteed to
 * repeat becomes a comment.  So does a violation, which makes the scenario a regression test that
 * fails for as long as the violation happens.  state: after all events. */
void command_log_write(const struct command_log *self, const struct state *state,
                       const struct trace_header *header, const char *name, FILE *out);
