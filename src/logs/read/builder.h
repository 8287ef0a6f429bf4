/* Builds `struct log` from the lines that one process wrote into one file. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/read/fact.h"
#include "logs/read/list.h"
#include "logs/read/slice.h"
#include "logs/read/string_pool.h"

/* Which way the stamps of a file run shows only at its end, so both are counted. */
enum direction { OLDEST_FIRST, NEWEST_FIRST, DIRECTION_COUNT };

struct saved_line {
    struct span at;
    uint64_t number;
    char text[FACT_TEXT_BYTES];
};

/* The places where the stamps run against one direction. */
struct order_violations {
    uint64_t all;                    /* however small */
    uint32_t significant;            /* that threads which log late do not explain */
    struct saved_line higher, lower; /* the largest of those */
};

/* Equal lines.  The first and the latest are facts, and those in between are only counted. */
struct repeat_run {
    size_t first, latest; /* indexes of the facts */
    char *latest_text;    /* which each repetition overwrites; NULL until there is one */
};

enum { REPEAT_RUNS_MAX = 32 };

/* Zeroed, it is empty.  Its owner frees the facts. */
struct builder {
    LIST(struct fact) facts;
    struct repeat_run runs[REPEAT_RUNS_MAX]; /* that no line has interrupted, the oldest first */
    int run_count;
    const char *last_text;  /* the last one copied, which the facts of one line share */
    bool has_timestamp;     /* it has had a line with a stamp … */
    struct saved_line last; /* … and this is the last */
    struct span time_range; /* by all stamps */
    struct order_violations violations[DIRECTION_COUNT];
};

/* Takes note of a line with a stamp, before its facts are added. */
void builder_add_timestamp(struct builder *self, struct span at, uint64_t line_no,
                           struct slice text);

/* Adds a fact that lacks only its time and its steps.  Its text is copied into `texts`.  Returns
 * false if memory runs out. */
bool builder_add_fact(struct builder *self, struct fact fact, struct pool *texts);

/* Does a fact show a change since an older one of the same process?  Then a later line that equals
 * the older one is no mere repetition. */
bool builder_supersedes(const struct fact *fact, const struct fact *older);

/* Adds by_us to every time so far, when a later line has revealed the true year or zone. */
void builder_shift(struct builder *self, int64_t by_us);

/* Puts the facts in order, and lends them and the steps to `out`. */
void builder_finish(struct builder *self, enum direction direction, struct log *out);
