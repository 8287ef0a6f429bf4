/* Holds each overlap of a service's work against the limit, and reports it once. */
#include "judge/judge_work.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "judge/monitor.h"
#include "judge/violations.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/work.h"

static int64_t limit_us(const struct monitor *monitor) {
    const int64_t given_us = monitor->header.programs.overlap_us;
    return given_us > 0 ? given_us : WORK_OVERLAP_US;
}

static bool is_reported(const struct monitor *monitor, const struct work_overlap *overlap) {
    return overlap->number <= monitor->work.reported[overlap->lock];
}

static void judge_overlap(struct monitor *monitor, const struct work_overlap *overlap) {
    const bool any_fails = limit_us(monitor) == OVERLAP_ANY_US;
    if (is_reported(monitor, overlap) || (!any_fails && overlap->length_us <= limit_us(monitor)))
        return;

    const char *lock = monitor->state.work.lock[overlap->lock].name;
    const int64_t deadline_us = overlap->from_us + (any_fails ? 0 : limit_us(monitor));
    struct text text = violations_add_overdue(&monitor->found, deadline_us, PROPERTY_S2,
                                              "%s work at once", short_names(overlap->nodes).data);
    work_add_lock(lock, &text);
    if (!any_fails)
        text_addf(&text, " for more than %s", short_time(limit_us(monitor)).data);
    monitor->work.reported[overlap->lock] = overlap->number;
}

void judge_work_check(struct monitor *monitor, int64_t now_us) {
    const struct work *work = &monitor->state.work;
    /* An overlap during the start counts, once it is clear that the service can be judged. */
    if (work->ready_us == TIME_NEVER || work->overlap_count == 0)
        return;

    judge_overlap(monitor, &work->worst);
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        /* The line that has ended a belief in time may not have become an event yet. */
        const struct work_overlap overlap = work_overlap_at(work, lock, now_us - WORK_LAG_US);
        judge_overlap(monitor, &overlap);
        if (!is_reported(monitor, &overlap))
            (void)violations_is_overdue(&monitor->found,
                                        overlap.from_us + limit_us(monitor) + WORK_LAG_US);
    }
}

int64_t judge_work_open_us(const struct monitor *monitor, int64_t asked_us) {
    const struct work *work = &monitor->state.work;
    int64_t open_us = TIME_PAST;
    if (set_is_empty(work_split_at(work, monitor->state.now_us)))
        return TIME_PAST;

    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        const struct work_overlap *overlap = &work->lock[lock].overlap;
        if (!is_reported(monitor, overlap) && overlap->from_us <= asked_us)
            open_us = time_max(open_us, overlap->from_us + limit_us(monitor) +
                                            work_idle_us(work, lock) + 2 * WORK_LAG_US);
    }

    return open_us;
}
