/* The cluster logic for the user's service, whose instances compete for a lock in a lock store.
 * Also used for a custom system (the user's own server) that has --works patterns.
 *
 * Starts the instances once the lock store is serving, orders their reported lines by print time,
 * turns the lines into events, and derives each instance's role from its work.  All calls need the
 * cluster's lock.  Times are measured from the start of the run, unless the name says real.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "runtime/program/host.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/work.h"
#include "systems/workload/job_history.h"

enum { SERVICE_QUEUE_MAX = 512, SERVICE_UNMATCHED_LINES = 2, SERVICE_REPLIES_MAX = 64 };
/* Maximum number of events from one dequeued line or one tick. */
enum { SERVICE_EVENTS_MAX = 2 * NODES_MAX + 4 };

struct service_instance {
    bool is_alive, is_paused; /* as last passed to service.work */
    bool should_run;          /* it is time for this instance to run */
    int64_t first_begun_us;   /* first start, or TIME_NEVER */
    int64_t begun_us;         /* latest or next start, or TIME_NEVER */
    int64_t clock_real_us;    /* all lines up to this time have been reported */
    int64_t exited_us;        /* last unexpected exit, or TIME_DISTANT_PAST */
    int64_t first_matched_us; /* first match since the last exit; 0: none */
    /* Consecutive failures right after the first match; see EARLY_FAILURE_US. */
    uint32_t early_failure_count;
    char stderr_tail[EVENT_TEXT_BYTES];

    int64_t line_real_us[WORK_LOCKS_MAX]; /* its last emitted line under each lock, or 0 */
    /* When it last received data: a ring, since its lines are emitted only later. */
    int64_t reply_real_us[SERVICE_REPLIES_MAX];
    uint64_t reply_count;
};

struct service {
    struct host *host; /* borrowed */
    struct node_set instances, store;
    struct work work;
    struct service_instance instance_states[NODES_MAX];
    /* From the first instance's start to its first work; 0: not known yet. */
    int64_t startup_duration_us;
    bool is_ready;
    /* Set by startup.c while a custom system has not met its other start conditions. */
    bool is_blocked_by_system;
    bool has_seen_fault; /* set by startup.c; a slow start is then not an error */
    /* Describes an invalid value in a pattern's capture group, or "". */
    struct err_info group_error;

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
/* Call after each command, so that the roles follow the same rules as the verdict.  Does nothing
 * on a zeroed struct. */
void service_handle_command(struct service *self, const struct command *command);
/* Handles a line that `node` sent to ringleader.  Returns false if it is not one of the lines that
 * only instances send. */
bool service_handle_line(struct service *self, uint8_t node, const char *line);
/* Call just before `node` receives an Ethernet frame. */
void service_handle_frame(struct service *self, uint8_t node, const uint8_t *frame, size_t length);
/* Reports the state of a node of the lock store.  Omits its terms and votes, which are unrelated to
 * who holds the lock.  Returns true if its role has changed. */
bool service_handle_store_state(struct service *self, uint8_t node, const struct state_line *line);

static inline bool service_has_space(const struct service *self) {
    return self->queue_count < SERVICE_QUEUE_MAX;
}
/* Emits the oldest queued line once no older one can arrive.  Returns true if it emitted one. */
bool service_emit_line(struct service *self);

/* Call ten times a second once the lock store has started.  Emits EVENT_READY when the service has
 * started.  Returns ERR_USAGE if the service cannot be checked, for example because no line
 * matches. */
enum err service_tick(struct service *self, struct err_info *info);
/* Returns true if the nodes of a custom system have had enough time to elect one leader. */
bool service_election_is_overdue(const struct service *self);
/* Appends the reason why the service has not started yet. */
void service_describe_startup_delay(const struct service *self, struct text *out);
