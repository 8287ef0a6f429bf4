/* Records what a service (a program whose instances compete for a lock) and its lock store did
 * during a survey row.  survey_advice.h explains the result from this log.  Times are cluster
 * time. */
#pragma once

#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/trace/work.h"

/* How often the holder of work.lock[0] changed before the fault. */
struct lock_moves {
    uint8_t holder;
    uint32_t count;
    int64_t last_us;
    int64_t shortest_interval_us, longest_interval_us; /* between two changes */
};

struct service_log {
    struct lock_moves moves;
    bool has_fault;
    enum command_kind fault_command; /* the first command of the fault */
    int64_t lease_us;                /* as specified or assumed */

    struct node_set store_leaders; /* before the fault */
    int64_t store_down_us; /* the last time the store was unavailable, or TIME_DISTANT_PAST */
    bool has_store_failed_over;
    bool is_store_wiped; /* a node of the store restarted without its data */

    struct work_period longest_outage; /* counting only time when the store was available */
    uint32_t exit_count; /* of all instances, since the store recovered after the repair */
    char last_output[EVENT_TEXT_BYTES]; /* of the last exit; untrusted */

    /* A snapshot, taken when the row's last step (PHASE_LAST_STEP) begins, or at the end of a row
     * that has none. */
    int64_t closed_us; /* time of the snapshot, or 0 */
    struct work work;
    bool has_split_brain, is_split_brain_ongoing;
};

void service_log_init(struct service_log *self);
/* Updates the log.  Call periodically. */
void service_log_update(struct service_log *self, const struct state *state, int64_t now_us);
/* Records the first command of the fault. */
void service_log_record_fault(struct service_log *self, const struct state *state,
                              const struct command *command);
/* Records an event after the fault began.  is_repaired is true once the fault has been repaired. */
void service_log_record_event(struct service_log *self, const struct state *state,
                              const struct event *event, bool is_repaired);
/* Takes the final snapshot.  Further calls do nothing. */
void service_log_close(struct service_log *self, const struct state *state, int64_t now_us);
