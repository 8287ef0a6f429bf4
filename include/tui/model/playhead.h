/* A position in the history of a run, and the marks of the timeline.
 *
 * Away from the present, the screen shows the events up to the playhead while the cluster runs
 * on.  A trace that is replayed has no present. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"

/* Of several in one place, the first is drawn. */
enum mark {
    MARK_VIOLATION, /* or a failed expectation */
    MARK_KILL,
    MARK_CUT,    /* cut, partition, isolate */
    MARK_LEADER, /* a quorum has voted */
    MARK_LAPSE,  /* a leader's lease ended */
    MARK_PAUSE,
    MARK_OTHER, /* any other command */
    MARK_COUNT,
};

enum { MARKS_BINS = 2048, MARKS_BIN_US = 5000 };

/* Of several in one place, the last is drawn. */
enum health { HEALTH_OK, HEALTH_OUTAGE, HEALTH_SPLIT_BRAIN };

/* Marks and health in bins of time.  When the bins are full, their length doubles. */
struct marks {
    struct summary_intervals intervals; /* first, so that its callback finds the rest */
    int64_t bin_us;
    uint8_t kinds[MARKS_BINS];  /* a bit for each enum mark */
    uint8_t health[MARKS_BINS]; /* enum health */
};

/* The first kind in the bins that begin in [from_us, to_us); MARK_COUNT: none. */
enum mark playhead_find_mark(const struct marks *self, int64_t from_us, int64_t to_us);
/* The worst health in the bins that begin in [from_us, to_us), or else in the one around it. */
enum health playhead_find_health(const struct marks *self, int64_t from_us, int64_t to_us);

struct playhead {
    struct event_sink sink;
    const struct trace_header *header; /* borrowed */
    struct history history;
    struct marks marks;
    bool is_recording;      /* there is no present to return to */
    bool is_past;           /* away from the present */
    bool is_playing;        /* it moves with real time */
    int64_t t_us;           /* where it is, … */
    size_t event_count;     /* … after this many events */
    size_t mark, mark_end;  /* the last jump went to event `mark`, and set folded to mark_end */
    size_t first_violation; /* the first MARK_VIOLATION; SIZE_MAX: none */
    int64_t last_us;        /* of the newest event */
    struct history_cursor cursor; /* the cluster as playhead_view() has computed it last */
};

enum jump {
    JUMP_EVENT, /* anything but the routine of messages and renewals */
    JUMP_MARK,  /* what the timeline marks */
};

/* Starts an empty history; `is_recording` says that it is that of a trace.  The header is borrowed.
 * Returns false if there is no memory. */
bool playhead_open(struct playhead *self, const struct trace_header *header, bool is_recording);
/* Frees the history. */
void playhead_close(struct playhead *self);
/* Appends an event.  If the history drops the moment that is shown, the playhead moves to the
 * oldest one that is left. */
void playhead_add(struct playhead *self, const struct event *event);
/* Copies the marks to *out, and adds the outages and split brains up to now_us that are not final
 * yet. */
void playhead_marks_until(const struct playhead *self, int64_t now_us, struct marks *out);
/* Adds the session's events from now on. */
void playhead_subscribe(struct playhead *self, struct session *session);

/* Goes to the past at this time, or as near as the history reaches. */
void playhead_seek(struct playhead *self, int64_t t_us);
/* Goes to the mark that the timeline shows for [from_us, to_us), or to from_us. */
void playhead_seek_mark(struct playhead *self, int64_t from_us, int64_t to_us);
/* Goes just behind the next or previous such event.  present_us is the start, unless it is in the
 * past.  False: there is none. */
bool playhead_jump(struct playhead *self, enum jump to, bool forward, int64_t present_us);
/* Goes to just before the step that caused the first violation.  For a livelock that the model
 * checker has found, it goes to where the endless cycle begins.  Returns false if there is no
 * violation, or the history has nothing before that place. */
bool playhead_before_violation(struct playhead *self);
/* Returns to the present.  False: a recording has none. */
bool playhead_go_to_present(struct playhead *self);
/* Returns the cluster as it was at the playhead, which must be in the past.  The view lives in
 * self->moment. */
const struct view *playhead_view(struct playhead *self);
/* `message` (that there is nothing earlier), unless something earlier was dropped. */
const char *playhead_no_earlier_message(const struct playhead *self, const char *message);
