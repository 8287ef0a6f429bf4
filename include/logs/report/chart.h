/* A chronicle of log files as bars on an axis of time, which begins at 0 with the first line. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "base/text.h"

struct chronicle;

/* The texts are borrowed from the chronicle. */
struct chart {
    const char *title;     /* "etcd" */
    const char *term_word; /* its word for a term */
    uint8_t nodes;
    const char *name[NODES_MAX];
    bool has_bars;
    int64_t end_us;   /* the time of the last line */
    int64_t began_us; /* time 0, since 1970 in the zone of the logs */
    bool has_year;
    struct short_text zone; /* "UTC" */
    uint8_t clock_node;     /* all times are on its clock */
};

struct chart_bar {
    enum { BAR_LEADER, BAR_DOWNTIME, BAR_SPLIT_BRAIN } kind;
    bool is_certain;
    int64_t from_us, until_us; /* from_us < until_us */
    uint8_t node;              /* of a leader */
    uint32_t term;             /* of a leader, or TERM_NONE */
};

typedef void chart_draw_function(void *context, const struct chart_bar *bar);

struct chart chart_of(const struct chronicle *chronicle);
/* Calls `draw` for each bar.  Those of one kind come oldest first. */
void chart_draw_bars(const struct chronicle *chronicle, chart_draw_function *draw, void *context);
