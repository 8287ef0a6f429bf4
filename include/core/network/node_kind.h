/* Kinds of node. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/frame.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

struct network;

/* Every kind has the first six functions, and in real time kill_or_revive() and close().  The
 * others may be NULL.  A driver may copy a kind and replace some. */
struct node_kind {
    /* ---- Called by the ring at now_us, in real time under a lock: they must not wait.  A node
     * acts by network_send(), network_emit() and network_kill(), now or later. */
    /* Completes *start and emits it.  False: it cannot start; see ring->err. */
    bool (*start)(struct network *network, uint8_t node, struct event *start);
    void (*stop)(struct network *network, uint8_t node); /* after STOP */
    void (*receive)(struct network *network, uint8_t node,
                    const struct frame *frame); /* after DELIVER */
    /* When on_timer() is due, on the node's clock; TIME_NEVER if it is not. */
    int64_t (*next_local_us)(const struct network *network, uint8_t node);
    void (*on_timer)(struct network *network, uint8_t node);
    /* Every command that names the node, after the ring has done its own part. */
    void (*command)(struct network *network, uint8_t node, const struct command *command);
    /* Each of the subject's own commands, once, before command() gets it for its nodes. */
    void (*custom_command)(struct network *network, const struct command *command);
    /* Any command, before it has had an effect. */
    void (*before_command)(struct network *network, const struct command *command);
    /* After a command about links has been carried out. */
    void (*links_changed)(struct network *network, const struct command *command);
    bool has_leader_write; /* see network_leader_write() */

    /* ---- Called by the simulator, for nodes that answer after receive() has returned. */
    /* After start(), receive() and on_timer(): waits for the answer and carries it out. */
    void (*await_response)(struct network *network, uint8_t node);

    /* ---- Called by the owner of a cluster in real time; the first two without its lock. */
    bool (*begin)(struct network *network); /* starts all nodes at time 0.  False: not ready yet */
    /* Ends or starts lives for KILL, CRASH and REVIVE; may wait.  Errors go to ring->err. */
    void (*kill_or_revive)(struct network *network, const struct command *command);
    /* Likewise, also without the lock, for what the nodes have asked for: cluster_request_owner().
     */
    void (*serve_nodes)(struct network *network);
    void (*sync_pause_state)(
        struct network *network); /* after the clock or a node stops or goes on */
    /* Those that keep their own time, which neither speed nor `drift` can change. */
    struct node_set (*independent_clocks)(struct network *network, struct node_set among);
    /* Adds what holds the nodes up, each part after ": " or "; ".  Returns true if something is
     * broken.  It takes the lock itself. */
    bool (*describe_delay)(struct network *network, struct text *out);

    /* ---- Called by the owner of any ring. */
    /* No more commands will come.  If nothing else can happen either, the nodes may report that. */
    void (*idle)(struct network *network);
    /* The last line of a node's stderr, and the file with all of it. */
    void (*last_stderr)(struct network *network, uint8_t node, struct text *last,
                        struct text *path);
    void (*close)(struct network *network);
};
