/* Turns the counts of impacts into events. */
#include "systems/node/impact_counter.h"

#include <stdio.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/impact.h"

void impact_counter_add(struct impact_counter *self, uint8_t node, enum impact impact,
                        uint64_t count) {
    struct impact_tally *tally = &self->tally[node][impact];
    tally->count = count < UINT32_MAX - tally->count ? tally->count + (uint32_t)count : UINT32_MAX;
    self->has_pending |= count > 0;
}

bool impact_counter_handle_line(struct impact_counter *self, uint8_t node, const char *line) {
    char name[24], digits[24];
    uint64_t count;
    if (sscanf(line, "impact %23s %23s", name, digits) != 2 ||
        impact_by_name(name) == IMPACT_COUNT || !text_parse_uint(digits, strlen(digits), &count))
        return false;

    impact_counter_add(self, node, impact_by_name(name), count);
    return true;
}

bool impact_counter_emit(struct impact_counter *self, struct network *network) {
    bool any_pending = false;
    for (int i = 0; self->has_pending && i < network->config.node_count * IMPACT_COUNT; i++) {
        const uint8_t node = (uint8_t)(i / IMPACT_COUNT), impact = (uint8_t)(i % IMPACT_COUNT);
        struct impact_tally *tally = &self->tally[node][impact];
        any_pending |= tally->count > 0;
        if (tally->count == 0 || network->now_us < tally->due_us)
            continue;

        struct event event;
        system_event_init(&event, network->now_us, SYSTEM_EVENT_IMPACT, node);
        system_event(&event)->impact = impact;
        system_event(&event)->impact_count = tally->count;
        network_emit(network, &event);

        *tally = (struct impact_tally){ .due_us = network->now_us + US_PER_S };
        return true;
    }

    self->has_pending = any_pending;
    return false;
}
