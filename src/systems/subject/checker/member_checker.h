/* M1 (healthy members): at the end of a run, each member that is up and connected becomes healthy.
 * The check begins with the command `check-members`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/checker/busy_checker.h"
#include "core/checker/monitor.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/property.h"

/* Part of the monitor; it begins as zeroes. */
struct member_check {
    enum member_check_stage {
        MEMBER_CHECK_NOT_REQUESTED,
        MEMBER_CHECK_NEEDS_LEADER,
        MEMBER_CHECK_WAITING,
        MEMBER_CHECK_DECIDED,
        MEMBER_CHECK_INCONCLUSIVE,
    } stage;
    struct node_set nodes, unhealthy;
    struct node_set retired;   /* an action may have taken them out of service */
    struct node_set left_down; /* a command has ended their server or manager, without `revive` */
    struct node_set bad_disks; /* slow ones included */
    int64_t requested_us;
    int64_t from_us, deadline_us; /* the wait begins once there is a leader */
};

/* See property_info.check(). */
void member_checker_event(struct monitor *monitor, const struct event *event,
                          enum property property);

/* These are its parts of the functions in struct subject_checker. */
void member_checker_check_deadlines(struct monitor *monitor, int64_t now_us);
struct timed_failure member_checker_timed_failure(const struct monitor *monitor);
int64_t member_checker_pending_until_us(const struct monitor *monitor);
void member_checker_unchecked(const struct monitor *monitor, struct unchecked *out);
bool member_checker_hint(const struct monitor *monitor, struct text *out);
