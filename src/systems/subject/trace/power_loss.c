/* Stores, sums and describes the effects of power losses. */
#include "systems/subject/trace/power_loss.h"

#include <string.h>

#include "core/trace/event.h"
#include "systems/subject/trace/events.h"

const char *const untested_writes_names[UNTESTED_COUNT] = {
#define X(symbol, name, description) name,
    UNTESTED_WRITES(X)
#undef X
};

static const char *const descriptions[UNTESTED_COUNT] = {
#define X(symbol, name, description) description,
    UNTESTED_WRITES(X)
#undef X
};

static_assert(sizeof(struct power_loss) <= EVENT_TEXT_BYTES, "must fit in the event's text");

void power_loss_store(const struct power_loss *self, struct event *event) {
    memcpy(event->custom_text, self, sizeof *self);
}

struct power_loss power_loss_of_event(const struct event *event) {
    struct power_loss self;
    memcpy(&self, event->custom_text, sizeof self);
    return self;
}

void power_losses_handle_event(struct power_losses *self, const struct event *event) {
    if (event->node >= NODES_MAX)
        return;
    if (event->kind == EVENT_START)
        self->latest[event->node] = (struct power_loss){};
    if (system_event_kind(event) != SYSTEM_EVENT_POWER_LOSS)
        return;

    const struct power_loss loss = power_loss_of_event(event);
    self->latest[event->node] = loss;
    if (loss.lost_bytes > self->largest.lost_bytes) {
        self->largest = loss;
        self->largest_node = event->node;
    }
    if (loss.untested > self->untested.untested) {
        self->untested = loss;
        self->untested_node = event->node;
    }
}

/* ---- text ---- */

struct short_text power_loss_size(uint64_t bytes) {
    static const char *const units[] = { "KB", "MB", "GB" };
    if (bytes < 1000)
        return short_format("%u byte%s", (unsigned)bytes, plural(bytes));

    size_t unit = 0;
    double size = (double)bytes / 1000;
    for (; size >= 999.5 && unit + 1 < sizeof units / sizeof *units; unit++)
        size /= 1000;
    return short_format(size < 9.95 ? "%.1f %s" : "%.0f %s", size, units[unit]);
}

void power_loss_describe_lost(const struct power_loss *self, uint8_t node, struct text *out) {
    text_appendf(out, "%s lost %s that %s not synced, in %s", node_name(node),
                 power_loss_size(self->lost_bytes).data,
                 self->lost_bytes > 1 && self->lost_bytes < 1000 ? "were" : "was", self->file);
    if (self->file_count > 1)
        text_appendf(out, " and %s other file%s", short_count(self->file_count - 1).data,
                     plural(self->file_count - 1));
}

void power_loss_describe_kept(const struct power_loss *self, uint8_t node, struct text *out) {
    text_appendf(out, "%s kept %s, synced or not, because of %s", node_name(node),
                 self->kept_file[0] != '\0' ? self->kept_file : "all its files",
                 descriptions[self->untested < UNTESTED_COUNT ? self->untested : UNTESTED_UNSEEN]);
}

void power_loss_describe_event(const struct event *event, struct text *out) {
    const struct power_loss loss = power_loss_of_event(event);
    const bool has_lost = loss.lost_bytes > 0 || loss.untested == UNTESTED_NONE;
    if (has_lost)
        power_loss_describe_lost(&loss, event->node, out);
    if (loss.untested == UNTESTED_NONE)
        return;

    text_append(out, has_lost ? "; " : "");
    power_loss_describe_kept(&loss, event->node, out);
}

void power_losses_describe_caveat(const struct power_losses *self, struct text *out) {
    if (self->untested.untested == UNTESTED_NONE)
        return;

    text_append(out, "Durability was not tested in full: in a power loss, ");
    power_loss_describe_kept(&self->untested, self->untested_node, out);
    text_append(out, ".\n");
}
