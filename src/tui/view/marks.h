/* tui/view/marks.h - what happened when, coarsely: the marks of the scrubber.
 *
 * Time is divided into bins of equal length; each knows which kinds of mark fall
 * into it.  When the bins are full, neighbours are merged and a bin is twice as
 * long: a run of days takes no more room than one of seconds.
 */
#ifndef TUI_VIEW_MARKS_H
#define TUI_VIEW_MARKS_H

#include <stdbool.h>
#include <stdint.h>

#include "trace.h"

/* The first of a bin's kinds is the one that is drawn. */
enum mark {
    MARK_VIOLATION, /* a property broken, or an expectation failed */
    MARK_KILL,
    MARK_CUT,    /* cut, partition, isolate */
    MARK_LEADER, /* a quorum has signed */
    MARK_LAPSE,  /* a leader's lease ended */
    MARK_STALL,
    MARK_OTHER, /* any other command */
    MARK_COUNT,
};

enum { MARKS_BINS = 2048, MARKS_BIN_US = 5000 };

struct marks {
    int64_t bin_us;            /* MARKS_BIN_US times a power of two */
    uint8_t kinds[MARKS_BINS]; /* sets: bit i is enum mark i */
};

void marks_init(struct marks *self);
void marks_add(struct marks *self, const struct event *event);
/* MARK_COUNT when the event leaves no mark. */
enum mark mark_of(const struct event *event);
/* Where the first bin begins that does not begin before t_us. */
int64_t marks_edge_us(const struct marks *self, int64_t t_us);
/* The first kind that has a mark in the bins that begin in [from_us, to_us);
 * MARK_COUNT: none. */
enum mark marks_find(const struct marks *self, int64_t from_us, int64_t to_us);

#endif
