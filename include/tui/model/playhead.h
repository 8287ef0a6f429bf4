/* The playhead, which is the displayed position in a run's history, and the marks on the timeline.
 *
 * While the playhead is in the past, the screen shows the events up to it, and the cluster keeps
 * running.  A recorded trace has no present.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"

/* The kinds of timeline mark, by descending priority.  A column shows its highest-priority mark. */
enum mark {
    MARK_VIOLATION, /* a violation or a failed expectation */
    MARK_KILL,
    MARK_CUT,    /* cut, partition, isolate */
    MARK_LEADER, /* a node became leader */
    MARK_LEASE_EXPIRED,
    MARK_PAUSE,
    MARK_OTHER, /* any other command */
    MARK_COUNT,
};

enum { MARKS_BINS = 2048, MARKS_BIN_US = 5000 };

/* From best to worst.  A timeline column shows its worst health. */
enum health { HEALTH_OK, HEALTH_OUTAGE, HEALTH_SPLIT_BRAIN };

/* Marks and health in time bins.  bin_us doubles when the run outgrows the bins. */
struct marks {
    /* Must be first: on_interval() casts it to the enclosing struct. */
    struct summary_intervals intervals;
    int64_t bin_us;
    uint8_t kinds[MARKS_BINS];  /* a bit for each enum mark */
    uint8_t health[MARKS_BINS]; /* enum health */
};

/* Returns the highest-priority mark in the bins that start in [from_us, to_us), or MARK_COUNT. */
enum mark playhead_find_mark(const struct marks *self, int64_t from_us, int64_t to_us);
/* Returns the worst health in the bins that start in [from_us, to_us).  If no bin starts there,
 * uses the bin that contains from_us. */
enum health playhead_find_health(const struct marks *self, int64_t from_us, int64_t to_us);

struct playhead {
    struct event_sink sink;
    const struct trace_header *header; /* borrowed */
    struct history history;
    struct marks marks;
    bool is_recording; /* a recorded trace, which has no present to return to */
    bool is_past;
    bool is_playing;    /* advancing with real time */
    int64_t t_us;       /* the displayed time */
    size_t event_count; /* number of events up to the playhead */
    /* Index of the event that the last jump went to, and the value of event_count after that
     * jump. */
    size_t jump_event, jump_end;
    size_t first_violation;       /* index of the first MARK_VIOLATION, or SIZE_MAX */
    int64_t last_us;              /* time of the newest event */
    struct history_cursor cursor; /* cache for playhead_view() */
};

enum jump_target {
    JUMP_EVENT, /* any event except messages and lease renewals */
    JUMP_MARK,  /* a timeline mark */
};

/* Initializes an empty history.  Borrows `header`. */
void playhead_open(struct playhead *self, const struct trace_header *header, bool is_recording);
void playhead_close(struct playhead *self);
/* Appends an event.  If the history drops the displayed time, moves the playhead to the oldest
 * remaining time. */
void playhead_add_event(struct playhead *self, const struct event *event);
/* Copies the marks to *out, adding the outages and split brains still ongoing at now_us. */
void playhead_copy_marks(const struct playhead *self, int64_t now_us, struct marks *out);
void playhead_subscribe(struct playhead *self, struct session *session);

/* Seeks to t_us, or to the nearest time in the history. */
void playhead_seek(struct playhead *self, int64_t t_us);
/* Seeks to the mark that the timeline shows for [from_us, to_us), or to from_us. */
void playhead_seek_mark(struct playhead *self, int64_t from_us, int64_t to_us);
/* Seeks to just after the next or previous `target`.  The search starts at the playhead if that is
 * in the past, and otherwise at present_us.  Returns false if nothing is found. */
bool playhead_jump(struct playhead *self, enum jump_target target, bool forward,
                   int64_t present_us);
/* Seeks to just before the step that caused the first violation.  For a livelock found by the model
 * checker, seeks to the start of the cycle.  Returns false if there is no violation or no earlier
 * event. */
bool playhead_seek_before_violation(struct playhead *self);
/* Returns to the present.  Returns false for a recorded trace, which has no present. */
bool playhead_go_to_present(struct playhead *self);
/* Returns the cluster's view at the playhead, which must be in the past.  The view is stored in
 * *self. */
const struct view *playhead_view(struct playhead *self);
/* If the history has dropped its oldest events, returns a message that says so.  Otherwise returns
 * `message`. */
const char *playhead_no_earlier_message(const struct playhead *self, const char *message);
