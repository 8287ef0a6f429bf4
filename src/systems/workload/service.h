/* The cluster logic specific to a service, or to a user-defined system with work patterns.
 *
 * Starts the instances once their store is serving, orders their reported lines by print time,
 * turns them into events, and derives each instance's role from its work.  All calls need the
 * cluster's lock.  Times are cluster time unless the name says real.
 */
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
/* Maximum number of events from one dequeued line or one tick. */
enum { SERVICE_EVENTS_MAX = 2 * NODES_MAX + 4 };

struct service_instance {
    bool is_alive, is_paused;     /* as last passed to `work` */
    bool should_run;              /* its turn to start has come */
    int64_t first_begun_us;       /* first start, or TIME_NEVER */
    int64_t begun_us;             /* latest or next start, or TIME_NEVER */
    int64_t clock_real_us;        /* all lines up to this time have been reported */
    int64_t exited_us;            /* last unexpected exit, or TIME_DISTANT_PAST */
    int64_t first_matched_us;     /* first match since the last exit; 0: none */
    uint32_t early_failure_count; /* in a row; see EARLY_FAILURE_US */
    char stderr_tail[EVENT_TEXT_BYTES];
};

struct service {
    struct host *host; /* borrowed */
    struct node_set instances, store;
    struct work work;
    struct service_instance instance_states[NODES_MAX];
    int64_t
        /* From the first instance's start to its first work; 0: not known yet. */
        startup_duration_us;
    bool is_ready;
    /* Set by the owner: the system's other start conditions are not met yet. */
    bool is_blocked_by_system;
    bool has_seen_fault;         /* set by the owner; a slow start is then not an error */
    struct err_info group_error; /* describes an invalid value captured by a group, or "" */

    /* The first instance's last output lines, while no pattern has matched. */
    char unmatched_lines[SERVICE_UNMATCHED_LINES][150];
    uint32_t repeat_count; /* consecutive lines with the same fingerprint */
    int64_t repeats_from_us;
    uint64_t fingerprint; /* of the last line */

    /* Events sorted by printed_us, which is real time while they are queued. */
    int queue_count;
    struct event queue[SERVICE_QUEUE_MAX];
    int64_t printed_us; /* of the last event emitted */
    struct job_history jobs;
};

/* Initializes a zeroed struct before any node runs.  host->header must be set. */
void service_init(struct service *self, struct host *host);

/* Updates the instances after nodes have started, stopped, paused or resumed.  Call immediately
 * after each change.  Does nothing on a zeroed struct. */
void service_sync_nodes(struct service *self);
/* Handles a line from a member.  Returns false if it is not a line specific to instances. */
bool service_handle_line(struct service *self, uint8_t node, const char *line);
/* Reports the state of a store node.  Omits its terms and votes, which are unrelated to who holds
 * the lock.  Returns true if its role has changed. */
bool service_handle_store_state(struct service *self, uint8_t node, const struct state_line *line);

static inline bool service_has_space(const struct service *self) {
    return self->queue_count < SERVICE_QUEUE_MAX;
}
/* Emits the oldest queued line once no older one can arrive.  Returns true if it emitted one. */
bool service_emit_line(struct service *self);

/* Call ten times a second once the store has started.  Emits READY when the service has started.
 * ERR_USAGE: the service cannot be checked, for example because no line matches. */
enum err service_tick(struct service *self, struct err_info *info);
/* Returns true if the nodes of a user-defined system have had enough time to settle on one
 * worker. */
bool service_election_is_overdue(const struct service *self);
/* Appends the reason why the service has not started yet. */
void service_describe_startup_delay(const struct service *self, struct text *out);
