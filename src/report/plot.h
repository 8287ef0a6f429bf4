/* What the two pictures of a timeline, in SVG and in text, have in common: a window is divided
 * into columns, which are pixels or characters. */
#pragma once

#include <stdbool.h>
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
    int lane[TIMELINE_LANES]; /* those that have something to show, from top to bottom */
};

/* Neighbouring columns of a lane that show the same stretch. */
struct plot_segment {
    int column, width;
    struct lane_interval interval;
    int64_t until_us; /* when the stretch ends */
};

struct plot_tick {
    double column;
    struct short_text label;
};

/* Writes a second during one bar. */
struct plot_rate {
    double acknowledged, lost; /* the first includes the second */
};

/* Begins a plot whose nodes' names take at most name_columns.  The caller then sets `columns`, to
 * at most PLOT_COLUMNS_MAX. */
void plot_init(struct plot *self, struct timeline_window window, int name_columns);

/* Returns where a time lies, from 0 to `columns` within the window. */
double plot_column(const struct plot *self, int64_t t_us);
/* Returns the time at a place that plot_column() has returned. */
int64_t plot_time_us(const struct plot *self, double column);
/* Is the time within the window, its ends included? */
bool plot_contains(const struct plot *self, int64_t t_us);

/* Returns how a state is drawn; static storage. */
const struct lane_style *plot_lane_style(const struct plot *self, enum lane_state state);
/* Returns what stands to the left of a lane; it lasts as long as the plot. */
const char *plot_lane_name(const struct plot *self, int lane);
/* Divides a lane into pieces, without those that show nothing, and returns their number.  A short
 * stretch is widened to one column rather than left out. */
int plot_segments(const struct plot *self, int lane, struct plot_segment out[PLOT_COLUMNS_MAX]);
/* Describes a piece: "leader, term 2", "A | B C", "3.3 s". */
void plot_describe(const struct plot *self, const struct plot_segment *segment, struct text *out);

/* Chooses round times at least `spacing` columns apart, and returns their number. */
int plot_ticks(const struct plot *self, int spacing, struct plot_tick out[PLOT_TICKS_MAX]);
/* Adds what the times on the axis are. */
void plot_describe_axis(const struct plot *self, struct text *out);

/* Returns the width of bars that are at least `columns` wide.  The timeline must have counted
 * something: that of log files has no bins. */
int64_t plot_bar_us(const struct plot *self, int columns);
/* Returns the rate in the bar of this width that contains t_us. */
struct plot_rate plot_rate(const struct plot *self, int64_t bar_us, int64_t t_us);
/* Returns the highest rate of acknowledged writes among the bars in the window. */
double plot_highest_rate(const struct plot *self, int64_t bar_us);

/* The bars of one series of the application. */
struct plot_series {
    enum app_series series;
    const char *name; /* "app ok/s"; static */
    int64_t bar_us;
    double highest_per_s;  /* of the bars in the window, and the baseline */
    double baseline_per_s; /* 0: none */
};

/* Stores the series that the run has, with bars at least `columns` wide, and returns their number.
 * The bars of an application that works seldom are wider, so that none is empty by chance. */
int plot_app_series(const struct plot *self, int columns, struct plot_series out[SERIES_COUNT]);
/* Returns the rate per second in the bar that contains t_us. */
double plot_app_rate(const struct plot *self, const struct plot_series *series, int64_t t_us);
/* Formats a rate per second: "120", "9.5", "0.25". */
struct short_text plot_format_rate(double per_s);
