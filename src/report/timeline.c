/* Collects the data of a timeline in bounded memory, and finds the parts that need a close-up. */
#include "report/timeline.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/compact.h"
#include "core/trace/header.h"
#include "runtime/threads/buffer.h"

/* With some ten writes a second, narrower bins would show only noise. */
#define FIRST_BIN_US (500 * US_PER_MS)

void timeline_init(struct timeline *self, const struct trace_header *header) {
    memset(self, 0, sizeof *self);
    self->header = header;
    self->bin_us = FIRST_BIN_US;
    self->term_name = "term";
    self->names.count = header->cluster.node_count;
    for (uint8_t node = 0; node < self->names.count; node++)
        text_copy(self->names.name[node], NAME_BYTES, node_name(node));
}

void timeline_append_time(const struct timeline *self, int64_t t_us, struct text *out) {
    if (self->header != NULL) {
        text_append(out, compact_timestamp(t_us).data);
        return;
    }

    const struct wall_clock *clock = &self->wall_clock;
    if (calendar_time_of_day(clock->origin_us) + self->end_us >= US_PER_DAY) {
        calendar_append_date(out, clock->origin_us + t_us,
                             clock->has_year ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_append_char(out, ' ');
    }
    calendar_append_time(out, clock->origin_us + t_us, 1);
}

void timeline_free(struct timeline *self) {
    for (int i = 0; i < TIMELINE_LANES; i++)
        free(self->lane[i].data);
    free(self->marks.data);
}

const struct lane_interval *timeline_intervals(const struct timeline *self, int lane, int *count) {
    /* Nothing is ever removed from the front of these buffers, so their items begin at `data`. */
    *count = (int)(buffer_bytes(&self->lane[lane]) / sizeof(struct lane_interval));
    return (const void *)self->lane[lane].data;
}

const struct timeline_mark *timeline_marks(const struct timeline *self, int *count) {
    *count = (int)(buffer_bytes(&self->marks) / sizeof(struct timeline_mark));
    return (const void *)self->marks.data;
}

/* ---- lanes ---- */

/* Merges neighbours that are both shorter than `grain_us`, or already merged, into one LANE_MIXED
 * interval.  The last interval is still growing, and is not merged.  Returns the new count. */
static int merge_short_intervals(struct lane_interval *interval, int count, int64_t grain_us) {
    int new_count = 0;
    bool follows_short = false;

    for (int i = 0; i < count; i++) {
        const bool is_short =
            i + 1 < count && (interval[i].state == LANE_MIXED ||
                              interval[i + 1].from_us - interval[i].from_us < grain_us);
        if (is_short && follows_short)
            interval[new_count - 1].state = LANE_MIXED;
        else
            interval[new_count++] = interval[i];
        follows_short = is_short;
    }

    return new_count;
}

void timeline_begin_interval(struct timeline *self, int lane, struct lane_interval interval) {
    struct buffer *buffer = &self->lane[lane];
    struct lane_interval *all = (void *)buffer->data;
    int count = (int)(buffer_bytes(buffer) / sizeof interval);

    /* An empty interval is replaced. */
    if (count > 0 && interval.from_us <= all[count - 1].from_us)
        interval.from_us = all[--count].from_us;
    for (int64_t grain_us = 1; count == TIMELINE_INTERVALS_MAX ||
                               (grain_us > 1 && count > TIMELINE_INTERVALS_MAX * 3 / 4);
         grain_us *= 2)
        count = merge_short_intervals(all, count, grain_us);
    buffer->end = (size_t)count * sizeof interval;

    const struct lane_interval last = count > 0 ? all[count - 1] : (struct lane_interval){};
    if (last.state != interval.state || last.detail != interval.detail)
        buffer_add(buffer, &interval, sizeof interval);
}

/* ---- marks ---- */

/* Merges into each mark the marks of its kind that follow within `grain_us`.  Returns the new
 * count. */
static int merge_close_marks(struct timeline_mark *mark, int count, int64_t grain_us) {
    struct timeline_mark *last[MARK_FAILURE + 1] = { NULL };
    int new_count = 0;

    for (int i = 0; i < count; i++) {
        struct timeline_mark *earlier = last[mark[i].kind];
        if (earlier != NULL && mark[i].t_us - earlier->t_us < grain_us) {
            earlier->merged_count += 1 + mark[i].merged_count;
        } else {
            mark[new_count] = mark[i];
            last[mark[new_count].kind] = &mark[new_count];
            new_count++;
        }
    }

    return new_count;
}

void timeline_add_mark(struct timeline *self, int64_t t_us, enum mark_kind kind,
                       const char *label) {
    struct timeline_mark mark = { .t_us = t_us, .kind = kind };
    text_format(mark.label, sizeof mark.label, "%s", label);

    int count = (int)(buffer_bytes(&self->marks) / sizeof mark);
    if (count == TIMELINE_MARKS_MAX) {
        for (int64_t grain_us = 1; count > TIMELINE_MARKS_MAX * 3 / 4; grain_us *= 2)
            count = merge_close_marks((void *)self->marks.data, count, grain_us);
        self->marks.end = (size_t)count * sizeof mark;
    }

    buffer_add(&self->marks, &mark, sizeof mark);
}

/* ---- writes ---- */

static void widen_bins(struct timeline *self) {
    for (int i = 0; i < TIMELINE_BINS; i++) {
        const struct rate_bin narrow = self->bin[i];
        self->bin[i] = (struct rate_bin){};
        self->bin[i / 2].acknowledged += narrow.acknowledged;
        self->bin[i / 2].lost += narrow.lost;
        for (enum app_series series = 0; series < SERIES_COUNT; series++)
            self->bin[i / 2].app[series] += narrow.app[series];
    }

    self->bin_us *= 2;
}

void timeline_add_writes(struct timeline *self, int64_t first_us, int64_t last_us, uint32_t count,
                         bool lost) {
    /* The times in a trace are untrusted. */
    first_us = time_min(time_max(first_us, 0), TRACE_TIME_MAX_US);
    last_us = time_min(time_max(last_us, first_us), TRACE_TIME_MAX_US);
    if (count == 0)
        return;
    while (last_us / self->bin_us >= TIMELINE_BINS)
        widen_bins(self);

    uint64_t placed = 0;
    for (int64_t i = first_us / self->bin_us; placed < count; i++) {
        const int64_t bin_end_us = (i + 1) * self->bin_us;
        uint64_t by_then = count;
        if (bin_end_us <= last_us) {
            const double share = (double)(bin_end_us - first_us) / (double)(last_us - first_us);
            by_then = 1 + (uint64_t)(share * (count - 1));
        }

        *(lost ? &self->bin[i].lost : &self->bin[i].acknowledged) += by_then - placed;
        placed = by_then;
    }

    *(lost ? &self->lost : &self->acknowledged) += count;
}

void timeline_add_app_count(struct timeline *self, enum app_series series, int64_t t_us,
                            uint32_t count) {
    t_us = time_min(time_max(t_us, 0), TRACE_TIME_MAX_US);
    while (t_us / self->bin_us >= TIMELINE_BINS)
        widen_bins(self);

    if (self->app_total[SERIES_SUCCESSES] + self->app_total[SERIES_ERRORS] == 0 ||
        t_us < self->app_from_us)
        self->app_from_us = t_us;
    self->bin[t_us / self->bin_us].app[series] += count;
    self->app_total[series] += count;
}

/* ---- close-ups ---- */

static bool is_shown(const struct timeline_window *windows, int count, int64_t t_us) {
    for (int i = 0; i < count; i++) {
        if (windows[i].from_us <= t_us && t_us < windows[i].until_us)
            return true;
    }
    return false;
}

/* Returns the longest interval of downtime or split brain that is shorter than `below_us` and not
 * in a `chosen` window.  Returns an empty window if there is none. */
static struct timeline_window longest_unseen(const struct timeline *self, int64_t below_us,
                                             const struct timeline_window *chosen, int count) {
    struct timeline_window best = { self, 0, 0 };

    for (int lane = TIMELINE_DOWNTIME; lane <= TIMELINE_SPLIT_BRAIN; lane++) {
        int interval_count;
        const struct lane_interval *interval = timeline_intervals(self, lane, &interval_count);

        for (int i = 0; i < interval_count; i++) {
            const int64_t from_us = interval[i].from_us;
            const int64_t until_us =
                i + 1 < interval_count ? interval[i + 1].from_us : self->end_us;
            if (interval[i].state != LANE_NONE && until_us - from_us < below_us &&
                until_us - from_us > best.until_us - best.from_us &&
                !is_shown(chosen, count, from_us))
                best = (struct timeline_window){ self, from_us, until_us };
        }
    }

    return best;
}

int timeline_find_close_ups(struct timeline_window whole,
                            struct timeline_window out[TIMELINE_CLOSE_UPS_MAX]) {
    /* An interval below 1/50 of the whole is too narrow to show its cause. */
    enum { READABLE_PART = 50 };
    const int64_t below_us = (whole.until_us - whole.from_us) / READABLE_PART;
    int count = 0;

    for (; count < TIMELINE_CLOSE_UPS_MAX; count++) {
        struct timeline_window next = longest_unseen(whole.timeline, below_us, out, count);
        const int64_t length_us = next.until_us - next.from_us;
        if (length_us < US_PER_MS)
            break;

        /* The cause precedes the interval, so that side gets the wider margin. */
        next.from_us = time_max(next.from_us - 3 * length_us, whole.from_us);
        next.until_us = time_min(next.until_us + 2 * length_us, whole.until_us);

        int place = count;
        for (; place > 0 && out[place - 1].from_us > next.from_us; place--)
            out[place] = out[place - 1];
        out[place] = next;
    }

    return count;
}
