/* Builds a `struct log` (fact.h) from the lines that one process wrote into one file. */
#pragma once

#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* The order of a file's lines is known only at its end, so violations of both orders are
 * counted. */
enum line_order { OLDEST_FIRST, NEWEST_FIRST, LINE_ORDER_COUNT };

struct saved_line {
    struct span at;
    uint64_t number;
    char text[FACT_TEXT_BYTES];
};

/* The places where the timestamps contradict one line order. */
struct order_violations {
    uint64_t all;                    /* number of violations of any size */
    uint32_t significant;            /* those too large to be caused by threads that log late */
    struct saved_line higher, lower; /* the two lines of the largest violation */
};

/* A series of equal lines.  The first and the latest are stored as facts, and the rest are only
 * counted. */
struct repeat_run {
    size_t first, latest; /* indexes into `facts` */
    char *latest_text;    /* overwritten by each repetition; NULL until the first one */
};

enum { REPEAT_RUNS_MAX = 32 };

/* A zeroed builder is empty.  The owner frees `facts`. */
struct builder {
    LIST(struct fact) facts;
    struct repeat_run runs[REPEAT_RUNS_MAX]; /* runs that no line has interrupted, oldest first */
    int run_count;
    const char *last_text; /* the last text copied; shared by the facts of one line */
    bool has_timestamp;
    uint64_t timed_lines;
    struct saved_line last; /* the last line with a timestamp */
    struct span time_range;
    struct order_violations violations[LINE_ORDER_COUNT];
};

/* Records a line with a timestamp.  Call before adding the line's facts. */
void builder_add_timestamp(struct builder *self, struct span at, uint64_t line_no,
                           struct slice text);

/* Adds `fact`, filling in its time and its counts of timestamp jumps.  Copies its text into
 * `texts`. */
void builder_add_fact(struct builder *self, struct fact fact, struct pool *texts);

/* Returns true if `fact` shows a state change since `older`, a fact of the same process.  A later
 * line equal to `older` is then not a mere repetition. */
bool builder_supersedes(const struct fact *fact, const struct fact *older);

/* Adds shift_us to all recorded times.  Used when a later line reveals the real year or time
 * zone. */
void builder_shift_times(struct builder *self, int64_t shift_us);

/* Sorts the facts and fills `out`, which borrows the facts and quoted lines from the builder. */
void builder_finish(struct builder *self, enum line_order order, struct log *out);
