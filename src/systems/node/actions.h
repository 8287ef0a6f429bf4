/* Runs adapter actions (operations such as a switchover), component faults (components.h) and
 * one-time setup steps in a running cluster.
 *
 * Sends requests to each node's supervisor (supervisor.h) and turns the replies into events.  All
 * calls need the cluster's lock.  Times are measured from the start of the run.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "runtime/program/host.h"
#include "systems/node/node_config.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"

struct node_actions {
    char running_action[ACTION_NAME_BYTES];  /* "" if none */
    long request_id;                         /* matches the reply to the request */
    int64_t deadline_us;                     /* may be TIME_NEVER */
    char last_output_line[EVENT_TEXT_BYTES]; /* of the action; saved while the node restarts */
    bool has_started; /* the start command has run since the node last started */
    bool is_stopping;
    /* The action's command succeeded, and the node now restarts; see action_restarts_node(). */
    bool is_restarting;
};

struct actions {
    struct host *host; /* borrowed */
    struct node_set supervised_nodes;
    /* One-time setup steps that have not succeeded yet. */
    bool is_before_start_pending, is_after_start_pending;
    bool is_user_adapter;
    int server_stop_signal;
    long last_id;
    struct node_actions node[NODES_MAX];

    /* Set by this module.  The caller reads and clears them. */
    bool has_finished_action; /* an action has ended, and may have caused lost writes */
    struct err_info error;    /* why the adapter cannot start the cluster or a component, or "" */
    /* Nodes that the caller must shut down, because their action ends with a restart. */
    struct node_set to_shut_down;
};

/* Initializes `self` before any node runs.  host->header must be set. */
void actions_init(struct actions *self, struct host *host, const struct system_config *config);

void actions_handle_node_start(struct actions *self, uint8_t node);
void actions_handle_node_down(struct actions *self, uint8_t node);
/* Applies the part of `command` that concerns the actions or components of `node`. */
void actions_handle_command(struct actions *self, uint8_t node, const struct command *command);
/* Handles a line that `node` sent to ringleader.  Returns false if it is not from the node's
 * supervisor. */
bool actions_handle_line(struct actions *self, uint8_t node, const char *line);
/* Starts setup steps and enforces deadlines, emitting at most two events.  Call ten times a
 * second. */
void actions_tick(struct actions *self);

/* Returns the nodes that have shut down for an action and that the caller must restart. */
struct node_set actions_due_restarts(const struct actions *self);

/* Returns true until all one-time setup steps have succeeded.  Until then all nodes count as
 * `starting`. */
static inline bool actions_has_pending_setup(const struct actions *self) {
    return self->is_before_start_pending || self->is_after_start_pending;
}
/* Appends a description of the pending setup step.  Returns the node that runs it. */
uint8_t actions_describe_pending_setup(const struct actions *self, struct text *out);
