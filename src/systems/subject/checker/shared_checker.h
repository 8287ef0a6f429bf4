/* What the judges of a real system and of a service have in common. */
#pragma once

#include <stdbool.h>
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

/* What they add to the monitor. */
struct system_monitor {
    struct ineffective_faults ineffective_faults;
    struct member_check members;
    struct node_set bad_disks;        /* they are full, or fail */
    struct node_set may_replace_data; /* by an action that is running */

    struct overlap_sum writers; /* the times in which two leaders acknowledged writes, … */
    int64_t summed_us;          /* … and how much of their total it has taken */
    bool has_reported_split;
    uint64_t reported_lost;          /* how many lost writes have been reported */
    struct stale_interval too_stale; /* the longest over `max-stale` since the last READ; or zero */
    int64_t reported_stale_us;       /* when the last such stretch that was reported ended */

    uint64_t long_app_outage, overdue_app_outage; /* the numbers of the last that were reported */
    int64_t reported_lost_jobs;

    /* For each lock, the last sum of overlaps that was reported. */
    struct reported_sum {
        uint32_t overlap; /* the number of the one with which it passed the limit; 0: none */
        int64_t fault_us;
    } reported_sum[WORK_LOCKS_MAX];
    int64_t uncounted_us;     /* the split brain before the last of these sums */
    bool fails_at_any_length; /* that sum was not held against a limit */
    uint32_t reported_token;  /* the number of the last wrong one */
    uint32_t reported_skips;  /* see `failure` in struct job_skip */
};
PRIVATE_DATA_FITS(struct system_monitor, struct monitor);
#define system_monitor(monitor) PRIVATE_DATA(struct system_monitor, monitor)

/* Notes damaged disks, faults that touch nothing, and actions that go wrong.  The state lacks the
 * event as yet. */
void shared_checker_before(struct monitor *monitor, const struct event *event);
/* Explains why no node seems to lead, or repeats the last warning.  False: there is no hint. */
bool shared_checker_hint(const struct monitor *monitor, struct text *out);
/* Warns of the faults that have touched nothing; see ineffective_faults_describe(). */
void shared_checker_ineffective_faults(const struct monitor *monitor, int64_t now_us,
                                       struct text *out);
