/* Judges S2 (single leader) of a service: two copies work at once for at most --overlap. */
#pragma once

#include <stdint.h>

#include "trace/work.h"

struct judge_work {
    uint32_t reported[WORK_LOCKS_MAX]; /* the number of each lock's last overlap that was */
};

struct monitor;

/* Adds the overlaps that are too long by now_us to monitor->found.  The monitor calls it before
 * and after each event. */
void judge_work_check(struct monitor *monitor, int64_t now_us);
/* Returns until when a run must go on to decide an overlap that had begun by asked_us, or
 * TIME_PAST. */
int64_t judge_work_open_us(const struct monitor *monitor, int64_t asked_us);
