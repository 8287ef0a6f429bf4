/* The actions, the components and the steps that run once, in a running cluster.
 *
 * It sends requests to each member's supervisor (supervisor.h), and makes events of the
 * answers. All calls need the cluster's lock; times are cluster time. */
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
    char running[ACTION_NAME_BYTES]; /* the action, or "" */
    long id;                         /* by which its answer is known */
    int64_t deadline_us;             /* then it is given up on; TIME_NEVER */
    char result[EVENT_TEXT_BYTES];   /* the last line of its verb, during a restart */
    bool has_started;                /* the start command of this life */
    bool is_stopping;
    bool is_restarting; /* the action's verb has succeeded; see action_restarts_node() */
};

struct actions {
    struct host *host;     /* borrowed */
    struct node_set nodes; /* that have a supervisor */
    /* The steps that have not succeeded yet. */
    bool is_before_start_pending, is_after_start_pending;
    int server_stop_signal;
    long last_id;
    struct node_actions node[NODES_MAX];

    /* News for the owner, who clears them. */
    bool has_finished_action;     /* an action has ended, which may have lost writes */
    struct err_info failure;      /* why the cluster cannot start, or "" */
    struct node_set to_shut_down; /* for the restart that their action ends with */
};

/* No node runs yet.  The host has the header. */
void actions_init(struct actions *self, struct host *host, const struct system_config *config);

/* Call these when a node's life has begun, and when it ends. */
void actions_start(struct actions *self, uint8_t node);
void actions_stop(struct actions *self, uint8_t node);
/* Does the part of any command that concerns this node's actions or components. */
void actions_handle_command(struct actions *self, uint8_t node, const struct command *command);
/* Takes a line from a member.  Returns false if it is not from its supervisor. */
bool actions_handle_line(struct actions *self, uint8_t node, const char *line);
/* Does what is due ten times a second, with at most two events. */
void actions_tick(struct actions *self);

/* Returns the nodes that have shut down for an action, and that the owner has to start again. */
struct node_set actions_due_restarts(const struct actions *self);

/* Has a step that runs once yet to succeed?  Until then all members count as `starting`. */
static inline bool actions_has_pending_setup(const struct actions *self) {
    return self->is_before_start_pending || self->is_after_start_pending;
}
/* Adds which step that is.  Returns the node that runs it. */
uint8_t actions_describe_start(const struct actions *self, struct text *out);
