/* The interface that each kind of node implements: the built-in election, programs, real
 * systems. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/frame.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

struct network;

/* start, stop, receive, next_timer_local_us, on_timer and handle_command are mandatory, and in real
 * time also kill_or_revive and close.  The others may be NULL.  A driver (network.h) may copy a
 * kind and override some functions. */
struct node_kind {
    /* The network calls the first group of functions at network->now_us.  In real time they run
     * under a lock and must not block.  A node acts through network_send(), network_emit() and
     * network_kill(), immediately or later. */
    /* Completes and emits *start.  Returns false, with network->err set, if the node cannot
     * start. */
    bool (*start)(struct network *network, uint8_t node, struct event *start);
    void (*stop)(struct network *network, uint8_t node); /* after EVENT_STOP */
    void (*receive)(struct network *network, uint8_t node,
                    const struct frame *frame); /* after EVENT_DELIVER */
    /* Returns the local time at which on_timer() is due, or TIME_NEVER. */
    int64_t (*next_timer_local_us)(const struct network *network, uint8_t node);
    void (*on_timer)(struct network *network, uint8_t node);
    /* Handles each command that names the node, after the network has applied its own part. */
    void (*handle_command)(struct network *network, uint8_t node, const struct command *command);
    /* Handles a subject-defined command once, before handle_command() is called for its nodes. */
    void (*handle_custom_command)(struct network *network, const struct command *command);
    /* Called before any command takes effect. */
    void (*before_command)(struct network *network, const struct command *command);
    /* Called after a link command has been applied. */
    void (*links_changed)(struct network *network, const struct command *command);
    bool has_leader_write; /* see network_run_leader_write() */

    /* Called by the simulator, for nodes that respond asynchronously. */
    /* Waits for and applies the node's response to start(), receive() or on_timer(). */
    void (*await_response)(struct network *network, uint8_t node);

    /* Called by the thread that owns a real-time cluster.  The first three run without the
     * cluster's lock. */

    /* Starts all nodes at time 0.  Returns false if the cluster is not ready yet. */
    bool (*start_all)(struct network *network);
    /* Stops or starts nodes for `kill`, `crash` and `revive`, or takes a `backup`; may block.
     * Errors go to network->err. */
    void (*kill_or_revive)(struct network *network, const struct command *command);
    /* Handles requests that the nodes made through cluster_request_owner(); may block. */
    void (*handle_node_requests)(struct network *network);
    void (*sync_pause_state)(
        struct network *network); /* after the clock or a node is paused or resumed */
    /* Returns the nodes of `among` whose clocks are unaffected by the run's speed and by
     * `drift`. */
    struct node_set (*independent_clocks)(struct network *network, struct node_set among);
    /* Appends the reasons why the nodes are delayed, each after ": " or "; ".  Returns true if a
     * reason is a failure.  Takes the cluster's lock itself. */
    bool (*describe_delay)(struct network *network, struct text *out);

    /* Called by the owner of the network, in real or simulated time. */
    /* Signals that no more commands will come.  The nodes may report if nothing else can happen. */
    void (*notify_idle)(struct network *network);
    /* Writes the last line of a node's stderr, and the path of the full log. */
    void (*last_stderr)(struct network *network, uint8_t node, struct text *last,
                        struct text *path);
    void (*close)(struct network *network);
};
