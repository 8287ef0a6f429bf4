/* The data of a report's timeline.  A lane is one horizontal track, such as a node's role over
 * time.  A mark is a note, a fault or a failed check.  Bins count the acknowledged writes and the
 * throughput of the user's application (--app).
 *
 * Memory is bounded, however long the run is.  When a buffer fills up, its resolution is reduced:
 * short intervals and nearby marks are merged, and writes are counted in wider bins.  Times are
 * cluster time in microseconds.
 */
#pragma once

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
    LANE_CUSTOM, /* first of the states that the system under test may define */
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

/* Bar heights in pixels.  Only full-height bars get a label. */
enum bar_height { BAR_LINE = 2, BAR_LOW = 6, BAR_MEDIUM = 12, BAR_FULL = 20 };

/* How a state is drawn. */
struct lane_style {
    const char *css_class; /* in report/report.css */
    const char *glyph;     /* for the text rendering */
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

/* An interval of a lane.  It lasts until the next one begins, or the timeline ends. */
struct lane_interval {
    int64_t from_us;
    enum lane_state state;
    /* LANE_LEADER: the term, or TERM_NONE.  LANE_PARTITION: the node bits of one side. */
    uint32_t detail;
};

enum mark_kind { MARK_NOTE, MARK_FAULT, MARK_FAILURE };

struct timeline_mark {
    int64_t t_us;
    enum mark_kind kind;
    uint32_t merged_count; /* later marks that were merged into this one */
    char label[64];
};

/* The counters of the user's application. */
enum app_series { SERIES_SUCCESSES, SERIES_ERRORS, SERIES_COUNT };

struct rate_bin {
    uint64_t acknowledged, lost;
    uint64_t app[SERIES_COUNT];
};

/* Maps the times of a log-file timeline to calendar time. */
struct wall_clock {
    /* Calendar time of time 0, in microseconds since 1970 in the logs' time zone. */
    int64_t origin_us;
    bool has_year;
    struct short_text zone;
    uint8_t node; /* the node whose clock is used */
};

struct timeline {
    const struct trace_header *header; /* of a run, borrowed; NULL for log files */
    struct wall_clock wall_clock;      /* only for log files */
    struct names names;
    const char *term_name;              /* the system's name for a term; borrowed */
    int64_t end_us;                     /* set by the caller when the run is over */
    struct buffer lane[TIMELINE_LANES]; /* of struct lane_interval, chronological */
    struct buffer marks;                /* of struct timeline_mark, chronological */
    int64_t bin_us;                     /* the width of a bin; the first begins at time 0 */
    struct rate_bin bin[TIMELINE_BINS];
    uint64_t acknowledged, lost;      /* totals over all bins */
    int writes_per_s_max;             /* upper bound on the write rate; 0 if unknown */
    uint64_t app_total[SERIES_COUNT]; /* totals over all bins */
    int64_t app_from_us;              /* time of the first application sample */
    double app_baseline_per_s; /* success rate before any fault, set by the caller; 0 if unknown */
};

/* Initializes an empty timeline of a run.  The header is borrowed. */
void timeline_init(struct timeline *self, const struct trace_header *header);
void timeline_free(struct timeline *self);

/* Appends a time in the run or, for log files, the time of day, with the date if the timeline spans
 * several days. */
void timeline_append_time(const struct timeline *self, int64_t t_us, struct text *out);

/* Starts a new interval in a lane.  If interval.from_us is not after the start of the lane's last
 * interval, it replaces that interval. */
void timeline_begin_interval(struct timeline *self, int lane, struct lane_interval interval);
/* Adds a mark, which must not be earlier than the last.  A long label is shortened. */
void timeline_add_mark(struct timeline *self, int64_t t_us, enum mark_kind kind, const char *label);
/* Counts writes, spread evenly from `first_us` to `last_us`.  Lost writes must also have been
 * counted as acknowledged. */
void timeline_add_writes(struct timeline *self, int64_t first_us, int64_t last_us, uint32_t count,
                         bool lost);
/* Adds `count` successes or errors of the application at `t_us`. */
void timeline_add_app_count(struct timeline *self, enum app_series series, int64_t t_us,
                            uint32_t count);

/* Return the intervals of a lane, or the marks, and their number in *count. */
const struct lane_interval *timeline_intervals(const struct timeline *self, int lane, int *count);
const struct timeline_mark *timeline_marks(const struct timeline *self, int *count);

/* The part of a timeline that a plot shows.  It may extend beyond the end. */
struct timeline_window {
    const struct timeline *timeline; /* borrowed */
    int64_t from_us, until_us;       /* from_us < until_us */
};

enum { TIMELINE_CLOSE_UPS_MAX = 4 };

/* Finds windows around the longest periods of downtime or split brain that are too short to be
 * legible in `whole`.  Stores them chronologically, and returns their number. */
int timeline_find_close_ups(struct timeline_window whole,
                            struct timeline_window out[TIMELINE_CLOSE_UPS_MAX]);
