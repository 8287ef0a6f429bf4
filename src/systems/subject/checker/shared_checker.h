/* Checker state and hooks shared by real systems and services. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/base/node.h"
#include "core/checker/monitor.h"
#include "core/trace/event.h"
#include "core/trace/subject.h"
#include "systems/subject/checker/ineffective_faults.h"
#include "systems/subject/checker/member_checker.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/work.h"

/* Private data of the monitor. */
struct system_monitor {
    struct ineffective_faults ineffective_faults;
    struct member_check members;
    struct node_set bad_disks;        /* full or failing */
    struct node_set may_replace_data; /* nodes with a running action */

    struct overlap_sum two_writers; /* time in which two leaders both acknowledged writes */
    int64_t summed_us; /* the run's split-brain time when two_writers was last updated */
    bool has_reported_split;
    uint64_t reported_lost_writes;
    /* The longest interval of stale reads that exceeded `max-stale` since the last
     * SYSTEM_EVENT_READ.  Zeroed if there is none. */
    struct stale_interval worst_stale;
    int64_t reported_stale_us;

    uint64_t reported_long_outage, reported_overdue_outage;
    int64_t reported_lost_jobs;

    /* For each lock, the last struct overlap_sum that was reported as a violation. */
    struct reported_sum {
        uint32_t overlap_number; /* number of the overlap that exceeded the limit; 0: none */
        int64_t fault_us;
    } reported_sum[WORK_LOCKS_MAX];
    int64_t uncounted_us; /* split-brain time that preceded the last reported sum */
    /* The last reported overlap was a violation that machine load cannot explain. */
    bool is_overlap_certain;
    uint32_t reported_token;
    uint32_t reported_skips; /* highest job_skip.failure_number that was reported */
};
PRIVATE_DATA_FITS(struct system_monitor, struct monitor);
#define system_monitor(monitor) PRIVATE_DATA(struct system_monitor, monitor)

/* Tracks damaged disks, ineffective faults and failed actions.  Call before the event is applied to
 * the state. */
void shared_checker_before_event(struct monitor *monitor, const struct event *event);
/* Implements monitor_viable_nodes().  For a service, the voters are those of its lock store. */
struct node_set shared_checker_viable_nodes(const struct monitor *monitor);
/* Appends a hint for a failed run: the unhealthy members, why no node seems to lead, or the last
 * warning.  Returns false if there is no hint. */
bool shared_checker_describe_hint(const struct monitor *monitor, struct text *out);
void shared_checker_describe_ineffective_faults(const struct monitor *monitor, int64_t now_us,
                                                struct text *out);
