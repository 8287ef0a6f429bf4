/* Look-ups in the spans in which a member wrote lines. */
#include "logs/analyse/activity.h"

#include "base/time.h"
#include "logs/analyse/findings.h"
#include "logs/read/fact.h"
#include "logs/read/list.h"

enum {
    /* A member that starts may log for this long before the line that says so.
     * Case: etcd, tests/transcripts/logs_story.txt "A is cut off and campaigns". */
    STARTUP_US = 15000000,
    /* A member that has written steadily for this long is expected to go on.
     * Case: ZooKeeper, tests/logs/runs/zookeeper-short-pause. */
    HABIT_US = 4000000,
};

/* The index of the first span that ends after t_us. */
static size_t span_after(const span_list *spans, int64_t t_us) {
    /* The spans are sorted and disjoint.  This counts those whose to_us is before t_us + 1. */
    return list_count_before(spans->data, spans->count, sizeof(struct span),
                             offsetof(struct span, to_us), time_plus(t_us, 1));
}

int64_t activity_next_us(const struct member *self, int64_t t_us) {
    const size_t i = span_after(&self->activity, t_us);
    return i < self->activity.count ? time_max(self->activity.data[i].from_us, t_us) : TIME_NEVER;
}

int64_t activity_last_us(const struct member *self, int64_t t_us) {
    const size_t i = span_after(&self->activity, t_us);
    if (i < self->activity.count && self->activity.data[i].from_us < t_us)
        return t_us;
    return i > 0 ? self->activity.data[i - 1].to_us : TIME_PAST;
}

bool activity_covers(const struct member *self, int64_t t_us) {
    return self->has_log && self->logs.from_us <= t_us && t_us <= self->logs.to_us &&
           !activity_is_missing(self, span_at(t_us));
}

bool activity_is_missing(const struct member *self, struct span period) {
    return self->missing.from_us < period.to_us && period.from_us < self->missing.to_us &&
           span_length_us(self->missing) > 0;
}

struct span activity_longest_pause(const struct member *self, struct span ends) {
    const span_list *spans = &self->activity;
    struct span longest = span_at(ends.to_us);
    for (size_t i = span_after(spans, ends.from_us);
         i < spans->count && spans->data[i].from_us <= ends.to_us; i++) {
        if (i == 0 || spans->data[i].from_us < ends.from_us)
            continue;

        const struct span pause = { spans->data[i - 1].to_us, spans->data[i].from_us };
        if (span_length_us(pause) >= span_length_us(longest))
            longest = pause;
    }

    return longest;
}

struct span activity_downtime(const struct member *self, const struct entry *start) {
    const struct span pause = activity_longest_pause(
        self, (struct span){ start->at.from_us - STARTUP_US, start->at.to_us });
    return span_length_us(pause) > 0 ? pause : span_at(start->at.from_us);
}

bool activity_is_unusual(const struct member *self, struct span pause) {
    const struct span before = { pause.from_us - HABIT_US, pause.from_us };
    return self->logs.from_us <= before.from_us &&
           2 * span_length_us(activity_longest_pause(self, before)) <
               time_min(span_length_us(pause), HABIT_US);
}
