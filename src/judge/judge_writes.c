/* Judges W1 (durability): no write that a real system has acknowledged is lost.  Its clients
 * find that out by reading their writes back, which the command `read` asks for.  The same reading
 * shows which earlier reads were stale, for R1 (fresh reads). */
#include "judge/judge_writes.h"

#include "base/node.h"
#include "base/text.h"
#include "base/time.h"
#include "judge/monitor.h"
#include "judge/violations.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/property.h"
#include "trace/stale.h"
#include "trace/state.h"
#include "trace/writes.h"

void judge_writes_check(struct monitor *monitor) {
    if (monitor->state.writes.lost <= monitor->may_lose)
        return;

    struct text text = violations_add(&monitor->found, PROPERTY_W1, "%s", "");
    writes_describe_loss(&monitor->state.writes, &text);
    monitor->may_lose = monitor->state.writes.lost;
}

void judge_writes_check_reads(struct monitor *monitor, const struct event *event) {
    /* The stale reads that a reading has shown come just before its READ, and make one
     * violation. */
    const int64_t limit_us = monitor->header.max_stale_us;
    struct stale_stretch *worst = &monitor->too_stale;
    if (event->kind == EVENT_STALE) {
        const struct stale_stretch stretch = stale_stretch_of(event);
        const bool is_over = limit_us == STALE_ANY_US || stale_length_us(&stretch) > limit_us;
        if (is_over && stretch.from_us > monitor->reported_stale_us &&
            stale_length_us(&stretch) >= stale_length_us(worst))
            *worst = stretch;
    }

    if (event->kind != EVENT_READ || worst->from_us == 0)
        return;

    struct text text = violations_add_overdue(&monitor->found, worst->from_us + limit_us,
                                              PROPERTY_R1, "%s", "stale reads by ");
    stale_describe_place(worst, &text);
    text_add_char(&text, ',');
    writes_describe_times(worst->from_us, worst->until_us, &text);
    monitor->reported_stale_us = worst->until_us;
    *worst = (struct stale_stretch){ .from_us = 0 };
}

int64_t judge_writes_open_us(const struct monitor *monitor) {
    /* Reading needs a leader, so the wait is the run's patience and some time for the read itself.
     * Unless the user has chosen the patience, it is shorter while faults last, because a leader
     * may then never come.  A real system's vote_until_us is the time of a failover. */
    enum { READING_S = 10, FAILOVERS_WITH_FAULTS = 5, LAST_READING_S = 30 };
    const struct state *state = &monitor->state;
    const struct writes *writes = &state->writes;
    const struct node_set awake = state_awake(state);

    if (writes->asked_us == TIME_NEVER || writes_read_back(writes) || set_is_empty(awake))
        return TIME_PAST;

    /* After a run has given up, all that is left is to read each of several leaders on its own. */
    if (monitor->gave_up[0] != '\0') {
        const bool has_leaders = !set_is_empty(state->availability.leaders);
        return has_leaders ? monitor->gave_up_us + LAST_READING_S * US_PER_S : TIME_PAST;
    }

    const bool faults = state_needs_heal(state) || set_count(awake) < state->elect.nodes ||
                        !set_is_empty(state_stuck_disks(state));
    int64_t wait_us = state->patience_us;
    if (faults && monitor->header.programs.patience_us == 0)
        wait_us = time_min(wait_us, FAILOVERS_WITH_FAULTS * state->elect.timers.vote_timeout_us);

    return writes->asked_us + wait_us + READING_S * US_PER_S;
}
