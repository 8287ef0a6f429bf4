/* Layout shared by the SVG and text renderings of a timeline.  A time window is divided into
 * columns, which are pixels or characters.  A lane is one horizontal track, such as the roles of
 * one node. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "report/names.h"
#include "report/timeline.h"

enum { PLOT_COLUMNS_MAX = 1000, PLOT_TICKS_MAX = 32 };

struct plot {
    struct timeline_window window;
    int columns;
    struct names names; /* of the nodes, shortened to fit */
    int lane_count;
    int lane[TIMELINE_LANES]; /* the non-empty lanes, from top to bottom */
};

/* Adjacent columns of a lane that show the same interval. */
struct plot_segment {
    int column, width;
    struct lane_interval interval;
    int64_t until_us; /* end of the interval */
};

struct plot_tick {
    double column;
    struct short_text label;
};

/* Writes per second during one bar. */
struct plot_rate {
    double acknowledged, lost; /* `acknowledged` includes `lost` */
};

/* Initializes a plot whose node names take at most `name_columns`.  The caller then sets `columns`,
 * to at most PLOT_COLUMNS_MAX. */
void plot_init(struct plot *self, struct timeline_window window, int name_columns);

/* Converts a time to a position, which is from 0 to `columns` within the window. */
double plot_time_to_column(const struct plot *self, int64_t t_us);
/* The inverse of plot_time_to_column(). */
int64_t plot_column_to_time_us(const struct plot *self, double column);
/* Returns true if `t_us` is within the window, including both ends. */
bool plot_contains_time(const struct plot *self, int64_t t_us);

/* Returns how a state is drawn; static storage. */
const struct lane_style *plot_lane_style(const struct plot *self, enum lane_state state);
/* Returns the label of a lane, which is valid as long as the plot. */
const char *plot_lane_name(const struct plot *self, int lane);
/* Divides a lane into non-empty segments, and returns their number.  A short interval is widened to
 * one column rather than omitted. */
int plot_segments(const struct plot *self, int lane, struct plot_segment out[PLOT_COLUMNS_MAX]);
/* Describes a segment: "leader, term 2", "A | B C", "3.3 s". */
void plot_describe_segment(const struct plot *self, const struct plot_segment *segment,
                           struct text *out);

/* Chooses round times at least `spacing` columns apart, and returns their number. */
int plot_ticks(const struct plot *self, int spacing, struct plot_tick out[PLOT_TICKS_MAX]);
/* Appends a caption for the time axis. */
void plot_describe_axis(const struct plot *self, struct text *out);

/* Returns the duration of one bar in a rate chart whose bars are at least `columns` wide.  Do not
 * call for timelines of log files, which have no rates. */
int64_t plot_bar_us(const struct plot *self, int columns);
/* Returns the write rate in the bar of duration `bar_us` that contains `t_us`. */
struct plot_rate plot_write_rate(const struct plot *self, int64_t bar_us, int64_t t_us);
/* Returns the highest rate of acknowledged writes among the bars in the window. */
double plot_highest_write_rate(const struct plot *self, int64_t bar_us);

/* A bar chart of the successes or errors of the user's application (--app). */
struct plot_series {
    enum app_series series;
    const char *name; /* "app ok/s"; static */
    int64_t bar_us;
    double highest_per_s;  /* max(highest bar in the window, baseline_per_s) */
    double baseline_per_s; /* the application's normal rate; 0 if unknown */
};

/* Stores the run's application series, with bars at least `columns` wide, and returns their number.
 * Low-rate applications get wider bars, so that none is empty by chance. */
int plot_app_series(const struct plot *self, int columns, struct plot_series out[SERIES_COUNT]);
/* Returns the rate per second in the bar that contains t_us. */
double plot_app_rate(const struct plot *self, const struct plot_series *series, int64_t t_us);
/* Formats a rate per second: "120", "9.5", "0.25". */
struct short_text plot_format_rate(double per_s);
