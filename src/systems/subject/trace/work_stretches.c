/* The lines of the last WORK_LAG_US may still be on their way, so no stretch ends within them. */
#include "systems/subject/trace/work_stretches.h"

#include "core/base/node.h"
#include "core/base/time.h"
#include "systems/subject/trace/work.h"

struct node_set work_stretches_open(const struct work *work, int64_t now_us) {
    return work_all_workers(work, now_us - WORK_LAG_US);
}

int64_t work_stretches_from_us(const struct work *work, uint8_t node, int64_t now_us) {
    int64_t since_us = now_us;
    for (uint8_t lock = 0; lock < work->lock_count; lock++) {
        if (set_has(work_workers(work, lock, now_us - WORK_LAG_US), node))
            since_us = time_min(since_us, work->lock[lock].stretch[node].first_us);
    }

    return since_us;
}

int64_t work_stretches_until_us(const struct work *work, uint8_t node) {
    int64_t until_us = work->copy[node].worked_us;
    for (uint8_t lock = 0; lock < work->lock_count && work->is_belief; lock++)
        until_us = time_max(until_us, work->lock[lock].clock_us);
    return until_us;
}
