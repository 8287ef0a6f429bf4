/* The data of a report's timeline: what each node was over time, what was done to the cluster,
 * how many writes were acknowledged, and how the user's application fared.
 *
 * Its memory is bounded, however long the run is.  What is full becomes coarser: short stretches
 * of a lane are joined, marks that lie close together become one, and writes are counted in wider
 * bins.  Times are cluster time in microseconds.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/term.h"
#include "report/names.h"
#include "runtime/threads/buffer.h"

/* What a lane shows, in the order of the legend. */
enum lane_state {
    LANE_NONE,
    LANE_LEADER,
    LANE_STALE_LEADER,
    LANE_CANDIDATE,
    LANE_PRE_CANDIDATE,
    LANE_FOLLOWER,
    LANE_CUSTOM, /* from here to LANE_CUSTOM_LAST, a subject says what they mean */
    LANE_CUSTOM_LAST = LANE_CUSTOM + 3,
    LANE_STARTING,
    LANE_PAUSED,
    LANE_DOWN,
    LANE_UNKNOWN,
    LANE_MIXED,
    LANE_PARTITION,
    LANE_CUT_LINKS,
    LANE_HELD_LINKS,
    LANE_DOWNTIME,
    LANE_SPLIT_BRAIN,
    LANE_TWO_CLAIMS,
    LANE_SERVED,
    LANE_UNSERVED,
    LANE_STATE_COUNT
};

/* The heights of bars, in pixels.  Only a full one gets a label. */
enum bar_height { BAR_LINE = 2, BAR_LOW = 6, BAR_MEDIUM = 12, BAR_FULL = 20 };

/* How a state is drawn. */
struct lane_style {
    const char *css_class; /* its class in report/report.css */
    const char *glyph;     /* in text */
    const char *label;     /* in the legend */
    enum bar_height height;
};

/* Lanes 0 to NODES_MAX - 1 are those of the nodes. */
enum {
    TIMELINE_NETWORK = NODES_MAX,
    TIMELINE_DOWNTIME,
    TIMELINE_SPLIT_BRAIN,
    TIMELINE_APP,
    TIMELINE_LANES
};
enum { TIMELINE_INTERVALS_MAX = 4096, TIMELINE_MARKS_MAX = 2048, TIMELINE_BINS = 4096 };

/* A stretch of a lane.  It lasts until the next one begins, or the timeline ends. */
struct lane_interval {
    int64_t from_us;
    enum lane_state state;
    uint32_t detail; /* a leader's term or TERM_NONE; the bits of the nodes behind a partition */
};

enum mark_kind { MARK_FAULT, MARK_FAILURE };

/* Something that happened at one instant. */
struct timeline_mark {
    int64_t t_us;
    enum mark_kind kind;
    uint32_t merged_count; /* how many later marks it stands for, too */
    char label[64];
};

/* What is counted of the user's application. */
enum app_series { SERIES_SUCCESSES, SERIES_ERRORS, SERIES_COUNT };

struct write_bin {
    uint64_t acknowledged, lost;
    uint64_t app[SERIES_COUNT];
};

/* Ties the times of a timeline of log files to the calendar. */
struct wall_clock {
    int64_t began_us; /* time 0, since 1970 in the zone of the logs */
    bool has_year;
    struct short_text zone;
    uint8_t node; /* whose clock it is */
};

struct timeline {
    const struct trace_header *header; /* of a run, borrowed; NULL for log files */
    struct wall_clock wall_clock;      /* only for log files */
    struct names names;
    const char *term_name;              /* what the nodes call a term; borrowed */
    int64_t end_us;                     /* the owner sets it when the run is over */
    struct buffer lane[TIMELINE_LANES]; /* of struct lane_interval, in the order of time */
    struct buffer marks;                /* of struct timeline_mark, likewise */
    int64_t bin_us;                     /* the width of a bin; the first begins at time 0 */
    struct write_bin bin[TIMELINE_BINS];
    uint64_t acknowledged, lost; /* in all bins */
    int writes_per_s_max;        /* no more can have been made; 0: unknown */
    uint64_t app[SERIES_COUNT];  /* in all bins */
    int64_t app_from_us;         /* the time of the first of these */
    double app_baseline_per_s;   /* its successes before any fault, set by the owner; 0: unknown */
    bool is_out_of_memory;       /* something could not be added */
};

/* Starts an empty timeline of a run.  The header is borrowed. */
void timeline_init(struct timeline *self, const struct trace_header *header);
/* Frees what it holds. */
void timeline_free(struct timeline *self);

/* Adds a time of the run, or for log files the time of day.  That has its date if the timeline is
 * of several days. */
void timeline_add_time(const struct timeline *self, int64_t t_us, struct text *out);

/* From stretch.from_us on the lane shows this.  An earlier time than the lane's last counts as
 * that time. */
void timeline_set(struct timeline *self, int lane, struct lane_interval interval);
/* Adds a mark, which must not be earlier than the last.  A long label is shortened. */
void timeline_add_mark(struct timeline *self, int64_t t_us, enum mark_kind kind, const char *label);
/* Counts writes that were made from first_us to last_us, at even intervals.  Lost writes have
 * been counted as acknowledged before. */
void timeline_add_writes(struct timeline *self, int64_t first_us, int64_t last_us, uint32_t count,
                         bool lost);
/* Counts successes or errors of the application at t_us. */
void timeline_add_app(struct timeline *self, enum app_series series, int64_t t_us, uint32_t count);

/* Return the stretches of a lane, or the marks, and their number in *count. */
const struct lane_interval *timeline_intervals(const struct timeline *self, int lane, int *count);
const struct timeline_mark *timeline_marks(const struct timeline *self, int *count);

/* The part of a timeline that a picture shows.  It may reach beyond the end. */
struct timeline_window {
    const struct timeline *timeline; /* borrowed */
    int64_t from_us, until_us;       /* from_us < until_us */
};

enum { TIMELINE_CLOSE_UPS_MAX = 4 };

/* Finds windows around the longest times of downtime or split brain that are too short to be read
 * in `whole`.  Stores them in the order of time, and returns their number. */
int timeline_close_ups(struct timeline_window whole,
                       struct timeline_window out[TIMELINE_CLOSE_UPS_MAX]);
