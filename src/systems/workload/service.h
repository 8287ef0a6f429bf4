/* The part of a running cluster that only a service has, or one's own system that prints its work.
 *
 * It starts the copies once their store serves, puts the lines that they report into the order of
 * their printing, makes events of them, and gives each copy the role that its work shows.  All
 * calls need the cluster's lock; times are cluster time unless they are named real. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/job_history.h"

enum { SERVICE_QUEUE_MAX = 512, SERVICE_UNMATCHED_LINES = 2 };
/* So many events may come of one line that is taken from the queue, or of one tick. */
enum { SERVICE_EVENTS_MAX = 2 * NODES_MAX + 4 };

struct service_instance {
    bool is_alive, is_paused; /* as `work` knows it */
    bool should_run;          /* its turn to start has come */
    int64_t first_begun_us;   /* when it had; TIME_NEVER */
    int64_t begun_us;         /* when its service was last started, or will be again; TIME_NEVER */
    int64_t clock_real_us;    /* it has reported all lines up to then */
    int64_t exited_us;        /* when its service last ended by itself; TIME_PAST */
    int64_t first_matched_us; /* since then; 0: no line has */
    uint32_t false_starts;    /* in a row; see FALSE_START_US */
    char stderr_tail[EVENT_TEXT_BYTES];
};

struct service {
    struct host *host; /* borrowed */
    struct node_set instances, store;
    struct work work;
    struct service_instance instance[NODES_MAX];
    int64_t
        startup_duration_us; /* from the start of the first copy to its work; 0: not known yet */
    bool is_ready;
    bool is_blocked_by_system;   /* set by the owner: one's own system has not started in other
                                    respects */
    bool has_seen_fault;         /* set by the owner: after a fault, a slow start is no error */
    struct err_info group_error; /* what a group should not have matched, or "" */

    /* What the first copy has printed while no pattern has matched. */
    char unmatched_lines[SERVICE_UNMATCHED_LINES][150];
    uint32_t repeat_count; /* of lines that are the last one but for their digits, … */
    int64_t repeats_from_us;
    uint64_t fingerprint; /* … which have this hash */

    /* Events with a real time in printed_us, in that order. */
    int queued;
    struct event queue[SERVICE_QUEUE_MAX];
    int64_t printed_us; /* of the last that was emitted */
    struct job_history jobs;
};

/* No node runs yet, and *self is all zero.  The host has the header. */
void service_init(struct service *self, struct host *host);

/* Takes in that nodes have started, stopped, been paused or resumed.  Call it right after each.
 * On a struct that is all zero it does nothing. */
void service_sync_nodes(struct service *self);
/* Takes a line from a member.  Returns false if it is none that only a copy sends. */
bool service_handle_line(struct service *self, uint8_t node, const char *line);
/* Takes the state of a node of the store.  Its own terms and votes are left out: they have nothing
 * to do with who holds the lock.  Returns whether its role has changed. */
bool service_handle_store_state(struct service *self, uint8_t node, const struct state_line *line);

/* Is there space for another line? */
static inline bool service_has_space(const struct service *self) {
    return self->queued < SERVICE_QUEUE_MAX;
}
/* Emits the oldest line, if no older one can come any more.  Returns whether it did. */
bool service_emit_line(struct service *self);

/* Once the store has started: does what is due ten times a second, and emits READY when the service
 * has started.  ERR_USAGE: it cannot be judged, as when no line matches; *info then says why. */
enum err service_tick(struct service *self, struct err_info *info);
/* Have the nodes of one's own system had the time to settle on one that works? */
bool service_election_is_overdue(const struct service *self);
/* Adds why the service has not started yet. */
void service_describe_start(const struct service *self, struct text *out);
