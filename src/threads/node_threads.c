/* The built-in election in real time: a thread for each node, and a pipe for each receiver.
 *
 * A node's thread waits for its pipe and its next deadline, and hands the ring what is due.  A kill
 * really ends the thread; a revival starts a new one.  The pipe stays open meanwhile. */
#include "threads/node_threads.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/error.h"
#include "base/node.h"
#include "base/rng.h"
#include "base/text.h"
#include "base/time.h"
#include "election/active.h"
#include "election/reasons.h"
#include "ring/elect_node.h"
#include "ring/frame.h"
#include "ring/node_kind.h"
#include "ring/ring.h"
#include "threads/cluster.h"
#include "threads/pacer.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/header.h"

#define TICK_NS (100 * NS_PER_MS) /* well below PACER_GAP_NS */
enum { INBOX_MAX = 1024, READ_FRAMES = 56 };
_Static_assert(sizeof(struct frame) <= 512, "POSIX promises whole writes only up to 512 bytes");

struct channel {
    int pipe[2];                   /* of struct frame; any thread writes, and none ever blocks */
    int first, end;                /* of the inbox */
    struct frame inbox[INBOX_MAX]; /* read from the pipe; sorted by due time, then by id */
};

struct threads {
    struct cluster base;
    struct node_kind kind;
    struct ring ring;
    struct rng rng;
    struct channel channel[NODES_MAX];
};

static struct threads *threads_of(struct ring *ring) {
    return (struct threads *)((char *)ring - offsetof(struct threads, ring));
}

/* ---- channels ----------------------------------------------------------------------- */

static bool send_frame(struct ring *ring, const struct frame *frame) {
    const int fd = threads_of(ring)->channel[frame->to].pipe[1];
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

/* Moves all frames from a node's pipe to its inbox; those that find it full are dropped. */
static void read_pipe(struct threads *self, uint8_t node) {
    struct channel *channel = &self->channel[node];
    struct frame frames[READ_FRAMES];
    ssize_t bytes;

    do {
        bytes = read(channel->pipe[0], frames, sizeof frames);
        for (ssize_t i = 0; i < bytes / (ssize_t)sizeof *frames; i++) {
            if (!inbox_insert(channel, &frames[i]))
                ring_drop(&self->ring, &frames[i], node, DROP_FULL);
        }
    } while (bytes == sizeof frames);
}

static int64_t next_frame_us(const struct channel *self) {
    return self->first == self->end ? TIME_NEVER : self->inbox[self->first].due_us;
}

/* ---- threads ------------------------------------------------------------------------ */

/* A node handles one input per step, the one that was due first. */
static int64_t node_work(struct task *task) {
    struct threads *self = (struct threads *)task->cluster;
    struct ring *ring = &self->ring;
    const uint8_t node = (uint8_t)(task - self->base.node);
    struct channel *channel = &self->channel[node];
    if (!self->base.begun || !ring_runs(ring, node))
        return -1;

    read_pipe(self, node);
    const int64_t frame_us = next_frame_us(channel);
    const int64_t time_us =
        time_min(ring_next_time_us(ring, node), ring_next_leader_write_us(ring, node));
    const int64_t next_us = time_min(frame_us, time_us);

    if (next_us > ring->now_us) {
        task_watch(task, channel->pipe[0], POLLIN);
        return pacer_wait_ns(&self->base.pacer, next_us, self->base.pacer.read_ns);
    }

    const int writes = ring->write_count;
    if (frame_us <= time_us)
        ring_receive(ring, &channel->inbox[channel->first++]);
    else
        ring_time(ring, node);

    ring_leader_write(ring, node);
    if (ring->write_count != writes)
        task_wake(&self->base.housekeeper);
    return 0;
}

/* Changes the active list, lets writes reach the shared resource and drops frames for dead nodes.
 * It also reads the clock every TICK_NS, so that only a suspended process leaves a gap. */
static int64_t housekeeper_work(struct task *task) {
    struct threads *self = (struct threads *)task->cluster;
    const struct pacer *pacer = &self->base.pacer;
    struct ring *ring = &self->ring;
    ring_update_membership(ring);
    while (ring_next_write_us(ring) <= ring->now_us)
        ring_write_arrives(ring);

    int64_t next_us = time_min(active_next_us(&ring->active), ring_next_write_us(ring));
    for (uint8_t node = 0; node < ring->config.nodes; node++) {
        struct channel *channel = &self->channel[node];
        if (ring->node[node].alive)
            continue;

        read_pipe(self, node);
        while (next_frame_us(channel) <= ring->now_us)
            ring_receive(ring, &channel->inbox[channel->first++]);
        next_us = time_min(next_us, next_frame_us(channel));
        task_watch(task, channel->pipe[0], POLLIN);
    }

    if (pacer->paused)
        return -1;

    const int64_t wait_ns = pacer_wait_ns(pacer, next_us, pacer->read_ns);
    return wait_ns < 0 || wait_ns > TICK_NS ? TICK_NS : wait_ns;
}

/* ---- lives -------------------------------------------------------------------------- */

static enum err start_node(struct threads *self, uint8_t node, struct err_info *info) {
    struct task *task = &self->base.node[node];
    const enum err err = task_start(task, node_work, text_temp("node %c", node_letter(node)), info);
    if (err != ERR_NONE || !cluster_begin_step(&self->base))
        return err;

    ring_start(&self->ring, node);
    cluster_end_step(&self->base);
    task_wake(task);
    return ERR_NONE;
}

/* A killed node does nothing from the moment of the command on … */
static void on_command(struct ring *ring, uint8_t node, const struct command *command) {
    if (command->kind == COMMAND_KILL)
        threads_of(ring)->base.node[node].quit = true;
    elect_nodes.command(ring, node, command);
}

/* … but it counts as dead only when its thread is gone.  Frames that are due by then are dropped;
 * later ones may reach its next life. */
static void end_node(struct threads *self, uint8_t node) {
    struct channel *channel = &self->channel[node];
    task_join(&self->base.node[node]);
    if (!cluster_begin_step(&self->base))
        return;

    read_pipe(self, node);
    while (next_frame_us(channel) <= self->ring.now_us)
        ring_drop(&self->ring, &channel->inbox[channel->first++], node, DROP_DOWN);
    ring_kill(&self->ring, node);
    cluster_end_step(&self->base);
}

static void change_lives(struct ring *ring, const struct command *command) {
    struct threads *self = threads_of(ring);
    for (uint8_t node = 0; node < ring->config.nodes && ring->err == ERR_NONE; node++) {
        const bool running = self->base.node[node].running;
        if (!set_has(command->who, node))
            continue;
        if (command->kind == COMMAND_KILL && running)
            end_node(self, node);
        if (command->kind == COMMAND_REVIVE && !running)
            ring->err = start_node(self, node, &ring->info);
    }
}

static void close_pipes(struct ring *ring) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        sys_close(&threads_of(ring)->channel[node].pipe[0]);
        sys_close(&threads_of(ring)->channel[node].pipe[1]);
    }
}

enum err threads_open(const struct trace_header *header, struct cluster **out,
                      struct err_info *info) {
    struct threads *self = calloc(1, sizeof *self);
    *out = NULL;
    if (self == NULL)
        return cluster_no_memory(info);

    for (uint8_t node = 0; node < NODES_MAX; node++)
        self->channel[node].pipe[0] = self->channel[node].pipe[1] = -1;
    rng_init(&self->rng, header->seed);
    self->kind = elect_nodes;
    self->kind.command = on_command;
    self->kind.change_lives = change_lives;
    self->kind.close = close_pipes;
    ring_init(&self->ring, &header->elect);
    self->ring.kind = &self->kind;
    self->ring.rng = &self->rng;
    self->ring.transport = send_frame;

    enum err err = cluster_init(&self->base, &self->ring, info);
    for (uint8_t node = 0; node < header->elect.nodes && err == ERR_NONE; node++) {
        if (sys_pipe(self->channel[node].pipe))
            err = start_node(self, node, info);
        else
            err = cluster_no_descriptor(info, text_temp("node %c", node_letter(node)));
    }

    if (err == ERR_NONE)
        err = task_start(&self->base.housekeeper, housekeeper_work, "the housekeeper", info);
    if (err != ERR_NONE) {
        cluster_close(&self->base);
        return err;
    }

    cluster_begin_time(&self->base);
    *out = &self->base;
    return ERR_NONE;
}
