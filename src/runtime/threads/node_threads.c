/* The built-in election in real time: a thread for each node, and a pipe for each receiver.
 *
 * A node sends by writing a frame, a message with the time at which it is due, into the receiver's
 * pipe.  The receiver's thread sorts the frames into its inbox, sleeps until a frame or one of its
 * timers is due, and passes that to the network, which runs the election and the link faults.  A
 * kill really ends the thread, and a revival starts a new one; the pipe stays open meanwhile.  One
 * more thread, the housekeeper, does the work that belongs to no live node.
 *
 * All threads work in steps under the one lock of the cluster (threads/cluster.h), and sleep
 * without it.
 */
#include "runtime/threads/node_threads.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/membership.h"
#include "core/election/reasons.h"
#include "core/network/elect_node.h"
#include "core/network/frame.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cluster_clock.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define TICK_NS (100 * NS_PER_MS) /* well below CLUSTER_CLOCK_GAP_NS */
enum {
    INBOX_MAX = 1024, /* frames that can wait for one node */
    READ_FRAMES = 56, /* frames in one read() */
};
static_assert(sizeof(struct frame) <= 512, "POSIX guarantees whole writes only up to 512 bytes");

struct channel {
    int pipe[2];    /* carries struct frame; any thread may write, without blocking */
    int first, end; /* inbox[first, end) is in use */
    struct frame inbox[INBOX_MAX]; /* read from the pipe; sorted by due time, then by id */
};

/* The whole cluster.  `base` must be first, so that a cluster pointer can be cast to this
 * struct. */
struct threads {
    struct cluster base;
    struct node_kind kind;
    struct network network;
    struct rng rng;
    struct channel channel[NODES_MAX];
};

static struct threads *threads_of(struct network *network) {
    return (struct threads *)((char *)network - offsetof(struct threads, network));
}

/* ---- channels ----------------------------------------------------------------------- */

/* The network's transport: writes a frame into its receiver's pipe.  Returns false if the pipe is
 * full. */
static bool send_frame(struct network *network, const struct frame *frame) {
    const int fd = threads_of(network)->channel[frame->to].pipe[1];
    return write(fd, frame, sizeof *frame) == sizeof *frame;
}

static bool inbox_insert(struct channel *self, const struct frame *frame) {
    if (self->end == INBOX_MAX) {
        if (self->first == 0)
            return false;

        self->end -= self->first;
        memmove(self->inbox, self->inbox + self->first, (size_t)self->end * sizeof *frame);
        self->first = 0;
    }

    /* A new frame is nearly always the last one due. */
    int at = self->end++;
    for (; at > self->first; at--) {
        const struct frame *before = &self->inbox[at - 1];
        if (before->due_us < frame->due_us)
            break;
        if (before->due_us == frame->due_us && before->id < frame->id)
            break;
        self->inbox[at] = *before;
    }

    self->inbox[at] = *frame;
    return true;
}

/* Moves all frames from a node's pipe to its inbox, dropping those that do not fit. */
static void read_pipe(struct threads *self, uint8_t node) {
    struct channel *channel = &self->channel[node];
    struct frame frames[READ_FRAMES];
    ssize_t bytes;

    /* Frames are written whole, so a read never ends within one.  An empty pipe gives -1, and only
     * a full read can have left more. */
    do {
        bytes = read(channel->pipe[0], frames, sizeof frames);
        for (ssize_t i = 0; i < bytes / (ssize_t)sizeof *frames; i++) {
            if (!inbox_insert(channel, &frames[i]))
                network_drop(&self->network, &frames[i], node, DROP_FULL);
        }
    } while (bytes == sizeof frames); /* NOLINT(bugprone-sizeof-expression): both are bytes */
}

static int64_t next_frame_us(const struct channel *self) {
    return self->first == self->end ? TIME_NEVER : self->inbox[self->first].due_us;
}

/* ---- threads ------------------------------------------------------------------------ */

/* Runs one step of a node's thread, which handles the earliest due frame or timer.  Returns how
 * long to sleep in nanoseconds: 0 after an input, since more may be due, and -1 to sleep until
 * woken. */
static int64_t node_step(struct task *task) {
    struct threads *self = (struct threads *)task->cluster;
    struct network *network = &self->network;
    const uint8_t node = (uint8_t)(task - self->base.node_tasks);
    struct channel *channel = &self->channel[node];

    /* Before time begins, or while the node is paused, its frames stay in the pipe. */
    if (!self->base.has_started || !network_is_running(network, node))
        return -1;

    read_pipe(self, node);
    const int64_t frame_us = next_frame_us(channel);
    const int64_t timer_us =
        time_min(network_next_timer_us(network, node), network_next_leader_write_us(network, node));
    const int64_t next_us = time_min(frame_us, timer_us);

    if (next_us > network->now_us) {
        task_watch(task, channel->pipe[0], POLLIN);
        return cluster_clock_wait_ns(&self->base.clock, next_us, self->base.clock.last_read_ns);
    }

    const int writes_before = network->write_count;
    if (frame_us <= timer_us)
        network_receive(network, &channel->inbox[channel->first++]);
    else
        network_run_timers(network, node);

    /* This sends a write only if the node leads and one is due.  The housekeeper delivers it to
     * the shared resource, and must be woken to learn when it arrives. */
    network_run_leader_write(network, node);
    if (network->write_count != writes_before)
        task_wake(&self->base.housekeeper);
    return 0;
}

/* Runs one step of the housekeeper: updates the membership, delivers the leader's writes to the
 * shared resource, and drops the frames for nodes that are down.  Returns how long to sleep in
 * nanoseconds.  Unless time is paused, the result is at most TICK_NS, because the cluster clock
 * treats a long gap between readings as a suspension. */
static int64_t housekeeper_step(struct task *task) {
    struct threads *self = (struct threads *)task->cluster;
    const struct cluster_clock *clock = &self->base.clock;
    struct network *network = &self->network;

    network_update_membership(network);
    while (network_next_write_us(network) <= network->now_us)
        network_deliver_write(network);

    int64_t next_us =
        time_min(membership_next_change_us(&network->membership), network_next_write_us(network));
    for (uint8_t node = 0; node < network->config.node_count; node++) {
        struct channel *channel = &self->channel[node];
        if (network->node[node].alive)
            continue;

        read_pipe(self, node);
        while (next_frame_us(channel) <= network->now_us)
            network_receive(network, &channel->inbox[channel->first++]); /* which drops it */
        next_us = time_min(next_us, next_frame_us(channel));
        task_watch(task, channel->pipe[0], POLLIN);
    }

    if (clock->paused)
        return -1;

    const int64_t wait_ns = cluster_clock_wait_ns(clock, next_us, clock->last_read_ns);
    return wait_ns < 0 || wait_ns > TICK_NS ? TICK_NS : wait_ns;
}

/* ---- starting and killing nodes ---- */

/* Starts a node's thread, and then the node.  The thread sleeps until the node is alive.  If the
 * cluster is stopping, the node stays down, and no error is returned. */
static enum err start_node(struct threads *self, uint8_t node, struct err_info *info) {
    struct task *task = &self->base.node_tasks[node];
    const enum err err = task_start(task, node_step, text_temp("node %c", node_letter(node)), info);
    if (err != ERR_NONE || !cluster_begin_step(&self->base))
        return err;

    network_start(&self->network, node);
    cluster_end_step(&self->base);
    task_wake(task);
    return ERR_NONE;
}

/* Forwards a command to the election.  A kill first asks the node's thread to quit, so that the
 * node does nothing after the command; end_node() completes the kill. */
static void on_command(struct network *network, uint8_t node, const struct command *command) {
    if (command_kills(command->kind))
        threads_of(network)->base.node_tasks[node].must_quit = true;
    elect_node_kind.handle_command(network, node, command);
}

/* Joins the thread of a killed node, which only then counts as down.  Frames that are due by then
 * are dropped; later ones may reach its next incarnation. */
static void end_node(struct threads *self, uint8_t node) {
    struct channel *channel = &self->channel[node];
    task_join(&self->base.node_tasks[node]);
    if (!cluster_begin_step(&self->base))
        return;

    read_pipe(self, node);
    while (next_frame_us(channel) <= self->network.now_us)
        network_drop(&self->network, &channel->inbox[channel->first++], node, DROP_DOWN);
    network_kill(&self->network, node);
    cluster_end_step(&self->base);
}

/* Ends or starts the threads of the nodes that a KILL or REVIVE names.  Runs without the lock,
 * because it waits for threads.  Errors are stored in network->err. */
static void kill_or_revive(struct network *network, const struct command *command) {
    struct threads *self = threads_of(network);
    for (uint8_t node = 0; node < network->config.node_count && network->err == ERR_NONE; node++) {
        /* Only the owner's thread, which is this one, starts and joins tasks.  Killing a node that
         * is down, or reviving one that is up, does nothing. */
        const bool running = self->base.node_tasks[node].running;
        if (!set_has(command->nodes, node))
            continue;
        if (command_kills(command->kind) && running)
            end_node(self, node);
        if (command->kind == COMMAND_REVIVE && !running)
            network->err = start_node(self, node, &network->info);
    }
}

/* Closes all pipes that were opened. */
static void close_pipes(struct network *network) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        sys_close(&threads_of(network)->channel[node].pipe[0]);
        sys_close(&threads_of(network)->channel[node].pipe[1]);
    }
}

enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    struct threads *self = xcalloc(1, sizeof *self);
    *out = NULL;

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        self->channel[node].pipe[0] = -1;
        self->channel[node].pipe[1] = -1;
    }

    rng_init(&self->rng, header->seed);
    self->kind = elect_node_kind;
    self->kind.handle_command = on_command;
    self->kind.kill_or_revive = kill_or_revive;
    self->kind.close = close_pipes;
    network_init(&self->network, &header->cluster);
    self->network.kind = &self->kind;
    self->network.rng = &self->rng;
    self->network.transport = send_frame;

    enum err err = cluster_init(&self->base, &self->network, info);
    for (uint8_t node = 0; node < header->cluster.node_count && err == ERR_NONE; node++) {
        if (sys_pipe(self->channel[node].pipe))
            err = start_node(self, node, info);
        else
            err = cluster_descriptor_error(info, text_temp("node %c", node_letter(node)));
    }

    if (err == ERR_NONE)
        err = task_start(&self->base.housekeeper, housekeeper_step, "the housekeeper", info);
    if (err != ERR_NONE) {
        cluster_close(&self->base);
        return err;
    }

    cluster_start_clock(&self->base);
    *out = &self->base;
    return ERR_NONE;
}
