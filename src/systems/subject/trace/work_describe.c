/* Describes the work of a service's instances for users. */
#include "systems/subject/trace/work_describe.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/work.h"

void work_describe_lock(const char *name, struct text *out) {
    if (name[0] != '\0')
        text_appendf(out, " under the lock `%s`", name);
}

/* Names the node in the minority first, if there is one. */
static void describe_election_overlap(const struct work_overlap *self, const char *length,
                                      struct text *out) {
    const char *old = node_name(self->old_holder), *new_holder = node_name(self->new_holder);
    const char *time = self->length_us > 0 ? length : "a moment";

    if (self->kind == OVERLAP_SINCE_STARTUP)
        text_appendf(out, "%s worked at the same time from the start, before any fault",
                     short_names(self->nodes).data);
    else if (set_count(self->nodes) > 2)
        text_appendf(out, "two or more of %s worked at the same time for %s",
                     short_names(self->nodes).data, time);
    else if (self->after_pause)
        text_appendf(out, "%s resumed and continued to work alongside %s for %s", old, new_holder,
                     time);
    else if (self->kind == OVERLAP_NEW_IN_MINORITY)
        text_appendf(out, "%s began to work without a majority, and overlapped with %s for %s",
                     new_holder, old, time);
    else if (self->kind == OVERLAP_OLD_IN_MINORITY)
        text_appendf(out, "%s continued to work without a majority, and overlapped with %s for %s",
                     old, new_holder, time);
    else if (self->kind == OVERLAP_TWO_MAJORITIES)
        text_appendf(out,
                     "%s and %s were each connected to a majority but not to each other, and both "
                     "worked for %s",
                     old, new_holder, time);
    else
        text_appendf(out, "%s began to work alongside %s, and both worked for %s", new_holder, old,
                     time);
}

void work_describe_overlap_by_lock_name(const struct work_overlap *self, const char *lock_name,
                                        bool uses_begin_end, struct text *out) {
    const char *old_holder = node_name(self->old_holder);
    const struct short_text length =
        self->length_us < US_PER_S ? short_time(self->length_us) : short_seconds(self->length_us);

    if (self->kind != OVERLAP_UNCLASSIFIED) {
        describe_election_overlap(self, length.data, out);
        work_describe_lock(lock_name, out);
        return;
    }

    /* With three or more instances, the individual durations are unknown. */
    if (set_count(self->nodes) > 2) {
        text_appendf(out, "two or more of %s %s for %s", short_names(self->nodes).data,
                     uses_begin_end ? "believed at the same time that they held the lock"
                                    : "worked at the same time",
                     length.data);
        work_describe_lock(lock_name, out);
        return;
    }

    if (self->length_us == 0 && !uses_begin_end && !self->after_pause && !self->after_stop) {
        text_appendf(out, "%s did a batch while %s was working", node_name(self->new_holder),
                     old_holder);
        work_describe_lock(lock_name, out);
        return;
    }

    if (work_overlap_is_in_flight(self) && !uses_begin_end)
        text_appendf(out, "%s finished the batch that was in flight when it was paused,",
                     old_holder);
    else if (self->length_us == 0 && !uses_begin_end)
        text_appendf(out, "%s did one more batch", old_holder);
    else if (uses_begin_end)
        text_appendf(out, "%s %sstill believed for %s that it held the lock,", old_holder,
                     self->after_pause ? "resumed and " : "", length.data);
    else if (self->after_pause)
        text_appendf(out, "%s resumed and continued to work for %s", old_holder, length.data);
    else if (self->after_stop)
        text_appendf(out, "%s had stopped, but worked again for %s", old_holder, length.data);
    else
        text_appendf(out, "%s continued to work for %s", old_holder, length.data);

    text_appendf(out, " after %s began to work", node_name(self->new_holder));
    work_describe_lock(lock_name, out);
}

void work_describe_overlap(const struct work *self, const struct work_overlap *overlap,
                           struct text *out) {
    work_describe_overlap_by_lock_name(overlap, self->lock[overlap->lock_index].name,
                                       self->uses_begin_end, out);
}

void work_describe_method(const struct work *self, struct text *out) {
    int64_t max_us = self->configured_idle_timeout_us;
    for (uint8_t i = 0; i < self->lock_count; i++)
        max_us = time_max(max_us, work_idle_timeout_us(self, i));

    const char *worker = self->nodes_elect_leader ? "node" : "instance";
    if (self->uses_begin_end)
        text_appendf(out,
                     "Claimed work was checked: each %s counts as working from --begins to --ends, "
                     "even while it is blocked.",
                     worker);
    else
        text_appendf(out,
                     "Actual work was checked: each %s counts as working while its lines are at "
                     "most %s apart (--set idle).",
                     worker, short_seconds(max_us).data);

    for (uint8_t i = 0; i < self->lock_count && self->lock_count > 1; i++) {
        text_append(out, i == 0 ? " The metrics are the worst of the locks " : "");
        text_append_separator(out, i, self->lock_count, " and ");
        text_appendf(out, "`%s`%s", self->lock[i].name, i + 1 == self->lock_count ? "." : "");
    }
}

void work_describe_event(const struct event *event, struct text *out) {
    static const char *const verbs[] = { [WORK_PIECE] = "works",
                                         [WORK_BEGINS] = "begins to work",
                                         [WORK_ENDS] = "ends its work" };
    const enum system_event_kind kind = system_event_kind(event);
    const struct system_event *payload = system_event(event);
    const char *node = node_name(event->node);

    if (kind == SYSTEM_EVENT_WORK) {
        text_appendf(out, "%s %s", node, verbs[payload->work_kind]);
        work_describe_lock(event->custom_name, out);
    } else if (kind == SYSTEM_EVENT_EXIT) {
        text_appendf(out, "the service on %s exited with status %u and is being restarted", node,
                     (unsigned)payload->exit_status);
    } else if (event->has_ended) {
        text_appendf(out, "%s stopped waiting for a reply from the store after %s", node,
                     short_seconds(event->t_us - event->span_from_us).data);
    } else {
        text_appendf(out, "%s waits for a reply from the store", node);
    }

    if (kind != SYSTEM_EVENT_STORE_WAIT && event->custom_text[0] != '\0')
        text_appendf(out, "%s %s", kind == SYSTEM_EVENT_EXIT ? "; its last output:" : ":",
                     event->custom_text);
}
