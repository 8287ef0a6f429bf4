/* Sums and formats the impacts of faults. */
#include "systems/subject/trace/impact.h"

#include <string.h>

#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/power_loss.h"

const char *const impact_names[IMPACT_COUNT] = {
#define X(symbol, name, ...) name,
    IMPACTS(X)
#undef X
};

enum impact impact_by_name(const char *name) {
    enum impact impact = 0;
    while (impact < IMPACT_COUNT && !text_equal(impact_names[impact], name))
        impact++;
    return impact;
}

void impact_describe(enum impact impact, uint64_t count, struct text *out) {
    static const struct {
        const char *noun, *verb;
    } names[IMPACT_COUNT] = {
#define X(symbol, name, noun, verb) { noun, verb },
        IMPACTS(X)
#undef X
    };
    const char *noun = names[impact].noun;
    const bool needs_es = count != 1 && noun[strlen(noun) - 1] == 's';

    text_appendf(out, "%s %s%s%s %s", short_count(count).data, noun, needs_es ? "e" : "",
                 plural(count), names[impact].verb);
}

const char *impact_bypass_name(enum impact impact) {
    if (impact == IMPACT_IO_URINGS_MISSED)
        return "io_uring";
    return impact == IMPACT_MAPPINGS_MISSED ? "mmap" : NULL;
}

void impacts_count_event(struct impacts *self, const struct event *event,
                         bool started_with_wiped_disk) {
    const struct system_event *payload = system_event(event);
    self->count[IMPACT_NODES_STOPPED] += event->kind == EVENT_STOP;
    self->count[IMPACT_NODES_PAUSED] += event->kind == EVENT_PAUSE;
    self->count[IMPACT_DISKS_WIPED] += event->kind == EVENT_START && started_with_wiped_disk;
    self->count[IMPACT_FENCINGS] +=
        system_event_kind(event) == SYSTEM_EVENT_FENCE && payload->fence_action != FENCE_ON;
    if (system_event_kind(event) == SYSTEM_EVENT_POWER_LOSS)
        self->count[IMPACT_UNSYNCED_DROPPED] += power_loss_of_event(event).lost_bytes;
    if (system_event_kind(event) == SYSTEM_EVENT_IMPACT && payload->impact < IMPACT_COUNT)
        self->count[payload->impact] += payload->impact_count;
}

void impacts_describe(const struct impacts *self, struct text *out) {
    const char *separator = "";
    for (enum impact impact = 0; impact < IMPACT_COUNT; impact++) {
        if (self->count[impact] == 0)
            continue;

        text_append(out, separator);
        impact_describe(impact, self->count[impact], out);
        separator = ", ";
    }
}
