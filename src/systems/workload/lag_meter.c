/* Keeps the history of each node's position, and looks up a follower's position in its leader's. */
#include "systems/workload/lag_meter.h"

#include <stdlib.h>

#include "core/base/node.h"
#include "runtime/threads/memory.h"
#include "systems/subject/trace/lag.h"

void lag_meter_free(struct lag_meter *self) {
    for (int i = 0; i < NODES_MAX; i++)
        free(self->node[i].samples);
}

/* Returns the index of the first sample beyond `position`, or sample_count. */
static size_t first_beyond(const struct metered_node *self, uint64_t position) {
    size_t low = 0, high = self->sample_count;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (self->samples[middle].position > position)
            high = middle;
        else
            low = middle + 1;
    }

    return low;
}

static void add_sample(struct metered_node *self, struct lag_sample sample) {
    if (self->sample_count > 0 && self->samples[self->sample_count - 1].position >= sample.position)
        return;
    if (self->sample_count == self->sample_capacity) {
        self->sample_capacity = 2 * self->sample_capacity + 256;
        self->samples = xrealloc(self->samples, self->sample_capacity * sizeof *self->samples);
    }

    self->samples[self->sample_count++] = sample;
}

void lag_meter_record(struct lag_meter *self, uint8_t node, struct lag_report report,
                      int64_t now_us) {
    struct metered_node *metered = &self->node[node];
    /* A follower that falls back will replay the same log.  What a leader lacks is gone. */
    if (report.has_position && report.is_leader)
        metered->sample_count = first_beyond(metered, report.position);
    if (report.has_position)
        add_sample(metered, (struct lag_sample){ now_us, report.position });

    metered->report = report;
    metered->reported_us = now_us;
}

static bool is_recent(const struct metered_node *self, int64_t now_us) {
    return now_us - self->reported_us < LAG_RESOLUTION_US;
}

/* Returns the running leader with which the report is compared, or NODE_NONE. */
static uint8_t choose_leader(const struct lag_meter *self, const struct lag_report *report,
                             struct node_set paused) {
    struct node_set leaders = SET_EMPTY;
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if (self->node[i].report.is_leader && !set_has(paused, i))
            leaders = set_with(leaders, i);
    }

    if (report->leader != NODE_NONE && set_has(leaders, report->leader))
        return report->leader;
    return set_count(leaders) == 1 ? set_first(leaders) : NODE_NONE;
}

struct lag lag_meter_measure(const struct lag_meter *self, uint8_t node, struct node_set paused,
                             int64_t now_us) {
    const struct lag unknown = { LAG_UNKNOWN, 0 };
    const struct lag_report *report = &self->node[node].report;
    const uint8_t leader_id = choose_leader(self, report, paused);
    if (!report->has_position || leader_id == NODE_NONE || leader_id == node ||
        !(set_has(paused, node) || is_recent(&self->node[node], now_us)))
        return unknown;

    const struct metered_node *leader = &self->node[leader_id];
    if (!leader->report.has_position || !is_recent(leader, now_us))
        return unknown;

    const size_t missing = first_beyond(leader, report->position);
    if (missing < leader->sample_count &&
        now_us - leader->samples[missing].t_us >= LAG_RESOLUTION_US)
        return (struct lag){ LAG_BEHIND, leader->samples[missing].t_us };

    /* A high position proves nothing if it may belong to the log of another leader. */
    const bool shares_log =
        report->is_replicating && (report->leader == leader_id || report->leader == NODE_NONE);
    return shares_log ? (struct lag){ LAG_SMALL, 0 } : unknown;
}
