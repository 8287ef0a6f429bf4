/* Sums and formats stale reads.  systems/workload/lookups.c detects them. */
#include "systems/subject/trace/stale.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/writes.h"

struct stale_interval stale_interval_of(const struct event *event) {
    return (struct stale_interval){ event->span_from_us,
                                    time_max(event->span_from_us, event->span_until_us),
                                    client_of_node(event->node), system_event(event)->server };
}

void stale_handle_event(struct stale_reads *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    if (system_event_kind(event) == SYSTEM_EVENT_READ)
        self->lookups = payload->read_count;
    if (system_event_kind(event) != SYSTEM_EVENT_STALE)
        return;

    const struct stale_interval interval = stale_interval_of(event);
    if (self->count == 0 || stale_length_us(&interval) > stale_length_us(&self->longest))
        self->longest = interval;
    self->count += payload->read_count;
}

void stale_describe_source(const struct stale_interval *self, struct text *out) {
    text_append(out, client_name(self->client).data);
    if (self->server != NODE_NONE)
        text_appendf(out, " from %s", node_name(self->server));
}

void stale_describe_count(uint64_t count, int64_t longest_us, struct text *out) {
    text_appendf(out, "%s %sstale read%s", short_count(count).data,
                 count > 1 && longest_us == 0 ? "scattered " : "", plural(count));
}

void stale_describe(uint64_t count, const struct stale_interval *longest, struct text *out) {
    if (count == 0) {
        text_append(out, "no stale reads");
        return;
    }

    stale_describe_count(count, stale_length_us(longest), out);
    if (count > 1 && stale_length_us(longest) > 0)
        text_appendf(out, ", for up to %s", short_seconds(stale_length_us(longest)).data);
    text_append(out, count > 1 && stale_length_us(longest) == 0 ? " (one by " : " (by ");
    stale_describe_source(longest, out);
    text_appendf(out, ", at %s)", short_seconds(longest->from_us).data);
}

void stale_batch_add(struct stale_batch *self, const struct event *event) {
    const struct stale_interval interval = stale_interval_of(event);
    if (self->intervals++ == 0)
        self->span = interval;
    if (interval.server != self->span.server)
        self->span.server = NODE_NONE;

    self->span.until_us = interval.until_us;
    self->reads += system_event(event)->read_count;
}

void stale_batch_describe(const struct stale_batch *self, struct text *out) {
    text_appendf(out, "%s STALE read%s by ", short_count(self->reads).data, plural(self->reads));
    stale_describe_source(&self->span, out);
    text_append_char(out, ',');
    writes_describe_times(self->span.from_us, self->span.until_us, out);
    if (self->intervals > 1)
        text_appendf(out, ", in %s intervals", short_count(self->intervals).data);
}

void stale_describe_event(const struct event *event, struct text *out) {
    struct stale_batch batch = { .reads = 0 };
    stale_batch_add(&batch, event);
    stale_batch_describe(&batch, out);
}
