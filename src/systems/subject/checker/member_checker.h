/* Checks the healthy-members property: at the end of a run, each cluster member that is up and
 * connected to the leader must become healthy (see systems/subject/trace/health.h).  The scenario
 * command `check-members` starts the check. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

/* Part of the monitor.  Zero-initialize before use. */
struct member_check {
    enum member_check_stage {
        MEMBER_CHECK_NOT_REQUESTED,
        MEMBER_CHECK_NEEDS_LEADER,
        MEMBER_CHECK_WAITING,
        MEMBER_CHECK_DECIDED,
        MEMBER_CHECK_INCONCLUSIVE,
    } stage;
    struct node_set nodes, unhealthy;
    struct node_set retired;   /* may have been taken out of service by an action of the adapter */
    struct node_set left_down; /* the server or its cluster manager was stopped and not revived */
    struct node_set bad_disks; /* full, failing, hung or slow */
    int64_t requested_us;
    /* The wait for healthy members, which begins once there is a leader. */
    int64_t from_us, deadline_us;
};

/* Implements `check` of struct property_info. */
void member_checker_handle_event(struct monitor *monitor, const struct event *event,
                                 enum property property);

/* These implement the healthy-members part of the hooks in struct subject_checker. */
void member_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
struct timed_failure member_checker_timed_failure(const struct monitor *monitor);
int64_t member_checker_pending_until_us(const struct monitor *monitor);
void member_checker_find_unchecked(const struct monitor *monitor, struct unchecked *out);
bool member_checker_describe_hint(const struct monitor *monitor, struct text *out);
