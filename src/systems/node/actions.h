/* Runs adapter actions, component faults and one-time setup steps in a running cluster.
 *
 * Sends requests to each member's supervisor (supervisor.h) and turns the replies into events.  All
 * calls need the cluster's lock.  Times are cluster time.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "runtime/program/host.h"
#include "systems/node/config.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/commands.h"

struct node_actions {
    char running_action[ACTION_NAME_BYTES];  /* name of the running action, or "" */
    long request_id;                         /* matches the reply to the request */
    int64_t deadline_us;                     /* may be TIME_NEVER */
    char last_output_line[EVENT_TEXT_BYTES]; /* the verb's last output line, saved during a restart
                                              */
    bool has_started;                        /* the start command has run in this incarnation */
    bool is_stopping;
    bool is_restarting; /* the action's verb has succeeded; see action_restarts_node() */
};

struct actions {
    struct host *host;                /* borrowed */
    struct node_set supervised_nodes; /* the nodes that have a supervisor */
    /* One-time setup steps that have not succeeded yet. */
    bool is_before_start_pending, is_after_start_pending;
    int server_stop_signal;
    long last_id;
    struct node_actions node[NODES_MAX];

    /* Outputs for the owner, which clears them. */
    bool has_finished_action;      /* an action has ended, and may have caused lost writes */
    struct err_info startup_error; /* why the cluster cannot start, or "" */
    struct node_set to_shut_down;  /* nodes whose action ends with a restart */
};

/* Initializes `self` before any node runs.  host->header must be set. */
void actions_init(struct actions *self, struct host *host, const struct system_config *config);

/* Call these when a node starts and when it goes down. */
void actions_handle_node_start(struct actions *self, uint8_t node);
void actions_handle_node_down(struct actions *self, uint8_t node);
/* Applies the part of `command` that concerns the actions or components of `node`. */
void actions_handle_command(struct actions *self, uint8_t node, const struct command *command);
/* Handles a line from a member.  Returns false if it is not from the member's supervisor. */
bool actions_handle_line(struct actions *self, uint8_t node, const char *line);
/* Starts setup steps and enforces deadlines, emitting at most two events.  Call ten times a
 * second. */
void actions_tick(struct actions *self);

/* Returns the nodes that have shut down for an action and that the owner must restart. */
struct node_set actions_due_restarts(const struct actions *self);

/* Returns true until all one-time setup steps have succeeded.  Until then all members count as
 * `starting`. */
static inline bool actions_has_pending_setup(const struct actions *self) {
    return self->is_before_start_pending || self->is_after_start_pending;
}
/* Appends a description of the pending setup step.  Returns the node that runs it. */
uint8_t actions_describe_pending_setup(const struct actions *self, struct text *out);
