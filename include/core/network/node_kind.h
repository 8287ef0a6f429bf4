/* Kinds of node. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/frame.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

struct ring;

/* Every kind has the first six functions, and in real time change_lives() and close().  The others
 * may be NULL.  A driver may copy a kind and replace some. */
struct node_kind {
    /* ---- Called by the ring at now_us, in real time under a lock: they must not wait.  A node
     * acts by ring_send(), ring_emit() and ring_kill(), now or later. */
    /* Completes *start and emits it.  False: it cannot start; see ring->err. */
    bool (*start)(struct ring *ring, uint8_t node, struct event *start);
    void (*stop)(struct ring *ring, uint8_t node);                            /* after STOP */
    void (*take)(struct ring *ring, uint8_t node, const struct frame *frame); /* after DELIVER */
    /* When time() is due, on the node's clock; TIME_NEVER if it is not. */
    int64_t (*next_local_us)(const struct ring *ring, uint8_t node);
    void (*time)(struct ring *ring, uint8_t node);
    /* Every command that names the node, after the ring has done its own part. */
    void (*command)(struct ring *ring, uint8_t node, const struct command *command);
    /* Each of the subject's own commands, once, before command() gets it for its nodes. */
    void (*own_command)(struct ring *ring, const struct command *command);
    /* Any command, before it has had an effect. */
    void (*before_command)(struct ring *ring, const struct command *command);
    /* After a command about links has been carried out. */
    void (*links_changed)(struct ring *ring, const struct command *command);
    bool has_leader_write; /* see ring_leader_write() */

    /* ---- Called by the simulator, for nodes that answer after take() has returned. */
    /* After start(), take() and time(): waits for the answer and carries it out. */
    void (*answer)(struct ring *ring, uint8_t node);

    /* ---- Called by the owner of a cluster in real time; the first two without its lock. */
    bool (*begin)(struct ring *ring); /* starts all nodes at time 0.  False: not ready yet */
    /* Ends or starts lives for KILL, CRASH and REVIVE; may wait.  Errors go to ring->err. */
    void (*change_lives)(struct ring *ring, const struct command *command);
    /* Likewise, also without the lock, for what the nodes have asked for: cluster_call_owner(). */
    void (*serve_nodes)(struct ring *ring);
    void (*freeze)(struct ring *ring); /* after the clock or a node stops or goes on */
    /* Those that keep their own time, which neither speed nor `drift` can change. */
    struct node_set (*own_clocks)(struct ring *ring, struct node_set among);
    /* Adds what holds the nodes up, each part after ": " or "; ".  Returns true if something is
     * broken.  It takes the lock itself. */
    bool (*describe_delay)(struct ring *ring, struct text *out);

    /* ---- Called by the owner of any ring. */
    /* No more commands will come.  If nothing else can happen either, the nodes may report that. */
    void (*idle)(struct ring *ring);
    /* The last line of a node's stderr, and the file with all of it. */
    void (*last_stderr)(struct ring *ring, uint8_t node, struct text *last, struct text *path);
    void (*close)(struct ring *ring);
};
