/* Logs all commands and their outcomes, for undo and `:save`. */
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
    bool is_truncated; /* the log overflowed */
    uint64_t event_count;
    uint32_t violated_properties; /* a bit for each property that was ever violated */
    int64_t last_command_us;
    struct role_tracker tracker;
    struct command_log_row {
        int64_t t_us;
        enum command_log_kind {
            LOGGED_COMMAND,
            LOGGED_MET,    /* the `expect` statement in `text` was met */
            LOGGED_FAILED, /* the `expect` statement in `text` failed */
            /* `text` is a generated `expect` for the outcome of the previous command. */
            LOGGED_OUTCOME,
            LOGGED_STABLE, /* like LOGGED_OUTCOME, if the leader did not change */
            /* `text` is a generated `expect` for the first violation of `property`. */
            LOGGED_VIOLATION,
        } kind;
        enum property property;
        struct command command;
        struct roles roles; /* the roles that command.nodes had */
        char text[EVENT_TEXT_BYTES];
    } rows[COMMAND_LOG_ROWS_MAX];
};

/* Logs an event.  `after` is the view with the event applied. */
void command_log_handle_event(struct command_log *self, const struct event *event,
                              const struct view *after);
/* Sets *out to the command that ends a node fault, such as `revive` for `kill`.  Returns false if
 * there is none. */
bool command_log_invert_fault(const struct subject *subject, const struct command *fault,
                              struct command *out);
/* Finds the last fault that is still active at now_us.  Stores the commands that undo it in `out`,
 * and returns their number.  Sets *fault to the fault's row index, or to -1 if there is none. */
int command_log_find_repair(const struct command_log *self, const struct state *state,
                            int64_t now_us, int *fault,
                            struct command out[COMMAND_LOG_REPAIRS_MAX]);
/* Writes a scenario that reproduces the run and expects its outcomes.  Expectations that the
 * election does not guarantee are commented out.  Expectations of violations are also commented
 * out, so the scenario is a regression test that fails while the violation persists.  `state` is
 * the final state. */
void command_log_write_scenario(const struct command_log *self, const struct state *state,
                                const struct trace_header *header, const char *name, FILE *out);
