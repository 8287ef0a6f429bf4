/* Divides a window of a timeline into columns, for rendering as SVG or text. */
#include "report/plot.h"

#include <inttypes.h>

#include "core/base/calendar.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "core/trace/term.h"
#include "report/names.h"
#include "report/subject_report.h"
#include "report/timeline.h"

#define US_PER_MINUTE (60 * US_PER_S)
#define US_PER_HOUR (60 * US_PER_MINUTE)

static const struct lane_style default_styles[LANE_STATE_COUNT] = {
    [LANE_NONE] = { "none", " ", "", BAR_FULL },
    [LANE_LEADER] = { "leader", "█", "leader", BAR_FULL },
    [LANE_STALE_LEADER] = { "stale-leader", "▒", "claims to lead, but cannot act", BAR_FULL },
    [LANE_CANDIDATE] = { "candidate", "c", "candidate", BAR_MEDIUM },
    [LANE_PRE_CANDIDATE] = { "pre-candidate", "p", "pre-candidate", BAR_MEDIUM },
    [LANE_FOLLOWER] = { "follower", "─", "follower", BAR_LOW },
    [LANE_STARTING] = { "starting", "·", "starting", BAR_LINE },
    [LANE_PAUSED] = { "paused", "Z", "paused", BAR_FULL },
    [LANE_DOWN] = { "down", "X", "down", BAR_FULL },
    [LANE_UNKNOWN] = { "unknown", "?", "role unknown", BAR_LINE },
    [LANE_MIXED] = { "mixed", "~", "changes too fast to draw", BAR_FULL },
    [LANE_PARTITION] = { "partition", "/", "partition", BAR_FULL },
    [LANE_CUT_LINKS] = { "links", "\\", "some links are cut", BAR_FULL },
    [LANE_HELD_LINKS] = { "links", "‖", "some links are held", BAR_FULL },
    [LANE_DOWNTIME] = { "downtime", "░", "downtime", BAR_FULL },
    [LANE_SPLIT_BRAIN] = { "split", "#", "split brain", BAR_FULL },
    [LANE_TWO_CLAIMS] = { "split", "#", "two nodes claim to lead", BAR_FULL },
    [LANE_SERVED] = { "writes", "━", "application served", BAR_LOW },
    [LANE_UNSERVED] = { "downtime", "░", "application down or degraded", BAR_FULL },
};

static const struct trace_header *header_of(const struct plot *self) {
    return self->window.timeline->header;
}

static bool has_wall_clock(const struct plot *self) {
    return header_of(self) == NULL;
}

/* Returns true if the lane shows anything within the window. */
static bool is_used(struct timeline_window window, int lane) {
    int count;
    const struct lane_interval *interval = timeline_intervals(window.timeline, lane, &count);

    for (int i = 0; i < count && interval[i].from_us < window.until_us; i++) {
        const int64_t until_us = i + 1 < count ? interval[i + 1].from_us : window.timeline->end_us;
        if (interval[i].state != LANE_NONE && until_us > window.from_us)
            return true;
    }

    return false;
}

void plot_init(struct plot *self, struct timeline_window window, int name_columns) {
    *self = (struct plot){ .window = window };
    names_shorten(&self->names, &window.timeline->names, name_columns);
    for (uint8_t node = 0; node < self->names.count; node++)
        self->lane[self->lane_count++] = node;

    for (int lane = NODES_MAX; lane < TIMELINE_LANES; lane++) {
        if (is_used(window, lane))
            self->lane[self->lane_count++] = lane;
    }
}

double plot_time_to_column(const struct plot *self, int64_t t_us) {
    const struct timeline_window *window = &self->window;
    return (double)(t_us - window->from_us) / (double)(window->until_us - window->from_us) *
           self->columns;
}

int64_t plot_column_to_time_us(const struct plot *self, double column) {
    const struct timeline_window *window = &self->window;
    return window->from_us +
           (int64_t)(column / self->columns * (double)(window->until_us - window->from_us));
}

bool plot_contains_time(const struct plot *self, int64_t t_us) {
    return self->window.from_us <= t_us && t_us <= self->window.until_us;
}

/* ---- lanes ---- */

const struct lane_style *plot_lane_style(const struct plot *self, enum lane_state state) {
    if (header_of(self) == NULL)
        return &default_styles[state];

    const struct lane_style *custom = &subject_report_of(header_of(self)->subject)->lanes[state];
    return custom->label != NULL ? custom : &default_styles[state];
}

const char *plot_lane_name(const struct plot *self, int lane) {
    static const char *const others[] = { "network", "downtime", "split brain", "application" };
    if (lane < NODES_MAX)
        return self->names.name[lane];
    return has_wall_clock(self) && lane == TIMELINE_SPLIT_BRAIN ? "two claims"
                                                                : others[lane - NODES_MAX];
}

/* Iterates over the intervals of a lane, column by column. */
struct lane_cursor {
    const struct lane_interval *interval;
    int count;
    int first; /* the first interval that has not ended before the column */
    int64_t end_us;
    bool is_node_lane;
};

/* A state that began at the last instant is given one microsecond, so that it is visible. */
static int64_t interval_end_us(const struct lane_cursor *cursor, int i) {
    if (i + 1 < cursor->count)
        return cursor->interval[i + 1].from_us;
    return time_max(cursor->end_us, cursor->interval[i].from_us + 1);
}

/* Returns the content, but not the position, of the column from `from_us` to `until_us`: the
 * interval at its middle, unless a shorter one would otherwise be invisible. */
static struct plot_segment column_content(struct lane_cursor *cursor, int64_t from_us,
                                          int64_t until_us) {
    const int64_t width_us = until_us - from_us, middle_us = from_us + width_us / 2;
    struct plot_segment middle = {}, brief = {};
    int64_t brief_sum_us = 0;
    int brief_count = 0;
    while (cursor->first < cursor->count && interval_end_us(cursor, cursor->first) <= from_us)
        cursor->first++;

    for (int i = cursor->first; i < cursor->count && cursor->interval[i].from_us <= until_us; i++) {
        const struct plot_segment segment = { .interval = cursor->interval[i],
                                              .until_us = interval_end_us(cursor, i) };
        const int64_t length_us = segment.until_us - segment.interval.from_us;
        const int64_t centre_us = segment.interval.from_us + length_us / 2;
        if (segment.interval.from_us <= middle_us && middle_us < segment.until_us)
            middle = segment;
        if (length_us >= width_us || centre_us < from_us || centre_us >= until_us)
            continue;

        brief_count++;
        brief_sum_us += length_us;
        const bool is_background =
            segment.interval.state == LANE_NONE || segment.interval.state == LANE_FOLLOWER;
        if (!is_background && length_us > brief.until_us - brief.interval.from_us)
            brief = segment;
    }

    /* Picking one of many roles would mislead: all nodes might seem to lead concurrently. */
    if (cursor->is_node_lane && brief_count > 3 && brief_sum_us > width_us / 2) {
        const struct lane_interval mixed = { .from_us = from_us, .state = LANE_MIXED };
        return (struct plot_segment){ .interval = mixed, .until_us = until_us };
    }

    return brief.interval.state != LANE_NONE ? brief : middle;
}

int plot_segments(const struct plot *self, int lane, struct plot_segment out[PLOT_COLUMNS_MAX]) {
    struct lane_cursor cursor = { .end_us = self->window.timeline->end_us,
                                  .is_node_lane = lane < NODES_MAX };
    cursor.interval = timeline_intervals(self->window.timeline, lane, &cursor.count);
    int count = 0;

    for (int column = 0; column < self->columns; column++) {
        struct plot_segment segment = column_content(&cursor, plot_column_to_time_us(self, column),
                                                     plot_column_to_time_us(self, column + 1));
        if (segment.interval.state == LANE_NONE)
            continue;

        struct plot_segment *last = count > 0 ? &out[count - 1] : NULL;
        if (last != NULL && last->column + last->width == column &&
            last->interval.state == segment.interval.state &&
            (last->interval.from_us == segment.interval.from_us ||
             segment.interval.state == LANE_MIXED)) {
            last->width++;
            last->until_us = segment.until_us;
            continue;
        }

        segment.column = column;
        segment.width = 1;
        out[count++] = segment;
    }

    return count;
}

/* Adds the names of these nodes with blanks between them. */
static void append_side(const struct plot *self, struct node_set side, struct text *out) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(side, node))
            text_appendf(out, "%s%s", node == set_first(side) ? "" : " ", self->names.name[node]);
    }
}

void plot_describe_segment(const struct plot *self, const struct plot_segment *segment,
                           struct text *out) {
    const struct lane_interval *interval = &segment->interval;
    const struct node_set minority = { (uint16_t)interval->detail };
    text_append(out, plot_lane_style(self, interval->state)->label);

    if (interval->state == LANE_LEADER && interval->detail != TERM_NONE && interval->detail != 0) {
        text_appendf(out, ", %s %s", self->window.timeline->term_name,
                     short_term(interval->detail).data);
    } else if (interval->state == LANE_PARTITION && !set_is_empty(minority)) {
        text_append(out, ": ");
        append_side(self, minority, out);
        text_append(out, " | ");
        append_side(self, set_minus(set_all(self->names.count), minority), out);
    }
}

/* ---- the axis ---- */

/* Returns the smallest round duration that is at least least_us. */
static int64_t round_step_us(int64_t least_us) {
    /* clang-format off */
    static const int64_t steps_us[] = {
        1000, 2000, 5000, 10000, 20000, 50000, 100000, 200000, 500000,
        US_PER_S, 2 * US_PER_S, 5 * US_PER_S, 10 * US_PER_S, 15 * US_PER_S, 30 * US_PER_S,
        US_PER_MINUTE, 2 * US_PER_MINUTE, 5 * US_PER_MINUTE, 10 * US_PER_MINUTE,
        15 * US_PER_MINUTE, 30 * US_PER_MINUTE,
        US_PER_HOUR, 2 * US_PER_HOUR, 3 * US_PER_HOUR, 6 * US_PER_HOUR, 12 * US_PER_HOUR,
    };
    /* clang-format on */
    for (size_t i = 0; i < COUNT_OF(steps_us); i++) {
        if (steps_us[i] >= least_us)
            return steps_us[i];
    }

    return (least_us + US_PER_DAY - 1) / US_PER_DAY * US_PER_DAY;
}

/* Returns the tick label for a run, in a unit that matches the step between ticks. */
static struct short_text elapsed_label(int64_t t_us, int64_t step_us) {
    if (step_us >= US_PER_HOUR)
        return short_format("%" PRId64 " h", t_us / US_PER_HOUR);
    if (step_us >= US_PER_MINUTE)
        return short_format("%" PRId64 " min", t_us / US_PER_MINUTE);
    if (step_us < 10 * US_PER_MS && t_us < US_PER_S)
        return short_format("%" PRId64 " ms", t_us / US_PER_MS);
    return short_format("%s s", short_decimal(t_us, US_PER_S).data);
}

/* Returns the tick label for logs: the time of day, or at midnight the date. */
static struct short_text clock_label(int64_t local_us, int64_t step_us) {
    struct short_text label;
    struct text text = text_init(label.data, sizeof label.data);
    if (calendar_time_of_day(local_us) == 0) {
        calendar_append_date(&text, local_us, DATE_WITHOUT_YEAR);
        return label;
    }

    const int digits = step_us >= US_PER_S ? 0 : step_us >= 100 * US_PER_MS ? 1 : 3;
    calendar_append_time(&text, local_us, digits);
    if (step_us >= US_PER_MINUTE)
        label.data[sizeof "22:03" - 1] = '\0';
    return label;
}

int plot_ticks(const struct plot *self, int spacing, struct plot_tick out[PLOT_TICKS_MAX]) {
    const struct timeline_window *window = &self->window;
    const int64_t step_us = round_step_us(plot_column_to_time_us(self, spacing) - window->from_us);
    /* For logs, align the ticks to the time of day. */
    const int64_t offset_us = has_wall_clock(self) ? window->timeline->wall_clock.origin_us : 0;
    const int64_t past_us = time_plus(window->from_us, offset_us) % step_us;
    int64_t t_us = window->from_us + (step_us - past_us) % step_us;
    int count = 0;

    for (; t_us <= window->until_us && count < PLOT_TICKS_MAX; t_us += step_us) {
        out[count].column = plot_time_to_column(self, t_us);
        out[count++].label = has_wall_clock(self) ? clock_label(time_plus(t_us, offset_us), step_us)
                                                  : elapsed_label(t_us, step_us);
    }

    return count;
}

void plot_describe_axis(const struct plot *self, struct text *out) {
    if (has_wall_clock(self)) {
        const struct timeline *timeline = self->window.timeline;
        const struct wall_clock *clock = &timeline->wall_clock;
        const int64_t from_us = clock->origin_us + self->window.from_us;
        text_append(out, "The axis begins at ");
        calendar_append_date(out, from_us, clock->has_year ? DATE_WITH_YEAR : DATE_WITHOUT_YEAR);
        text_append_char(out, ' ');
        calendar_append_time(out, from_us, 1);
        text_appendf(out, " %s, by the clock of %s.", clock->zone.data,
                     timeline->names.name[clock->node]);
    } else {
        text_appendf(out, "The axis shows the %s since the nodes were started.",
                     header_of(self)->engine == ENGINE_THREADS ? "time" : "simulated time");
    }

    /* Several timelines may share an axis, which is then as long as the longest. */
    if (plot_time_to_column(self, self->window.timeline->end_us) < 0.95 * self->columns) {
        text_append(out, " This run ended at ");
        timeline_append_time(self->window.timeline, self->window.timeline->end_us, out);
        text_append_char(out, '.');
    }
}

/* ---- writes ---- */

int64_t plot_bar_us(const struct plot *self, int columns) {
    int64_t bar_us = self->window.timeline->bin_us;
    while (bar_us < plot_column_to_time_us(self, columns) - self->window.from_us)
        bar_us *= 2;
    return bar_us;
}

struct plot_rate plot_write_rate(const struct plot *self, int64_t bar_us, int64_t t_us) {
    const struct timeline *timeline = self->window.timeline;
    const int64_t bins = bar_us / timeline->bin_us, first = t_us / bar_us * bins;
    struct rate_bin sum = {};
    for (int64_t i = first; i < first + bins && i < TIMELINE_BINS; i++) {
        sum.acknowledged += timeline->bin[i].acknowledged;
        sum.lost += timeline->bin[i].lost;
    }

    /* A batch of writes is spread evenly over its time, so a short bar may exceed the maximum write
     * rate. */
    const uint64_t most = (uint64_t)(bar_us / US_PER_MS * timeline->writes_per_s_max / 1000);
    if (most > 0 && sum.acknowledged > most)
        sum.acknowledged = most;

    /* Lost writes are spread evenly over their time, so a bar may have got a few too many. */
    if (sum.lost > sum.acknowledged)
        sum.lost = sum.acknowledged;
    const double seconds = (double)bar_us / US_PER_S;
    return (struct plot_rate){ (double)sum.acknowledged / seconds, (double)sum.lost / seconds };
}

double plot_highest_write_rate(const struct plot *self, int64_t bar_us) {
    double highest = 0;
    for (int64_t t_us = self->window.from_us / bar_us * bar_us; t_us < self->window.until_us;
         t_us += bar_us) {
        const double rate = plot_write_rate(self, bar_us, t_us).acknowledged;
        if (rate > highest)
            highest = rate;
    }

    return highest;
}

/* ---- the application ---- */

double plot_app_rate(const struct plot *self, const struct plot_series *series, int64_t t_us) {
    const struct timeline *timeline = self->window.timeline;
    const int64_t bar_us = series->bar_us, from_us = t_us / bar_us * bar_us;
    const int64_t first = from_us / timeline->bin_us;
    uint64_t sum = 0;
    for (int64_t i = first; i < first + bar_us / timeline->bin_us && i < TIMELINE_BINS; i++)
        sum += timeline->bin[i].app[series->series];

    /* The first and the last bar are partial.  A sliver with one success must not set the scale. */
    const int64_t covered_us =
        time_min(from_us + bar_us, timeline->end_us) - time_max(from_us, timeline->app_from_us);
    return (double)sum * US_PER_S / (double)time_max(covered_us, bar_us / 2);
}

int plot_app_series(const struct plot *self, int columns, struct plot_series out[SERIES_COUNT]) {
    enum { SUCCESSES_PER_BAR = 3, BARS_MIN = 8 };
    static const char *const names[SERIES_COUNT] = { "app ok/s", "errors/s" };
    const struct timeline *timeline = self->window.timeline;
    if (timeline->app_total[SERIES_SUCCESSES] + timeline->app_total[SERIES_ERRORS] == 0)
        return 0;

    const double baseline_per_s = timeline->app_baseline_per_s;
    int64_t bar_us = plot_bar_us(self, columns);
    while (baseline_per_s > 0 && baseline_per_s * (double)bar_us < SUCCESSES_PER_BAR * US_PER_S &&
           bar_us < timeline->end_us / BARS_MIN)
        bar_us *= 2;

    int count = 0;
    for (enum app_series series = 0; series < SERIES_COUNT; series++) {
        if (timeline->app_total[series] == 0)
            continue;

        const double reference = series == SERIES_SUCCESSES ? baseline_per_s : 0;
        struct plot_series *bars = &out[count++];
        *bars = (struct plot_series){ series, names[series], bar_us, reference, reference };
        for (int64_t t_us = self->window.from_us / bar_us * bar_us; t_us < self->window.until_us;
             t_us += bar_us) {
            const double rate = plot_app_rate(self, bars, t_us);
            if (rate > bars->highest_per_s)
                bars->highest_per_s = rate;
        }
    }

    return count;
}

struct short_text plot_format_rate(double per_s) {
    return per_s >= 10 ? short_format("%.0f", per_s) : short_format("%.2g", per_s);
}
