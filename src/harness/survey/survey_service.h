/* The observations of a service and its store during a row, from which survey_advice.h explains the
 * result.  Times are cluster time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "systems/subject/trace/work.h"

/* The changes of the first lock's holder before the fault. */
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

    uint8_t store_leader;       /* before the fault */
    int64_t store_down_us;      /* the last time the store was unavailable, or TIME_DISTANT_PAST */
    bool has_store_failed_over; /* another node of the store has become its leader */
    bool is_store_wiped;        /* it has come back empty */

    struct work_period longest_outage; /* the longest while the store was available */
    uint32_t exit_count; /* of all instances, since the store recovered after the repair */
    char last_output[EVENT_TEXT_BYTES]; /* of the last exit; untrusted */

    /* A snapshot from the start of the last step, or else from the end of the row. */
    int64_t closed_us; /* time of the snapshot, or 0 */
    struct work work;
    bool has_split_brain, is_split_brain_ongoing;
};

void service_log_init(struct service_log *self);
/* Updates the log.  Call periodically. */
void service_log_update(struct service_log *self, const struct state *state, int64_t now_us);
/* Record the first command of the fault, and each later event. */
void service_log_record_fault(struct service_log *self, const struct state *state,
                              const struct command *command);
void service_log_record_event(struct service_log *self, const struct state *state,
                              const struct event *event, bool is_repaired);
/* Takes the final snapshot.  Further calls do nothing. */
void service_log_close(struct service_log *self, const struct state *state, int64_t now_us);
