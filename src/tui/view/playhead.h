/* tui/view/playhead.h - looking at the past: a playhead over the history of a run.
 *
 * While it is away from the present the screen shows the fold of the events up
 * to the playhead; the cluster runs on.  A recording has no present: the
 * playhead is all there is.
 */
#ifndef TUI_VIEW_PLAYHEAD_H
#define TUI_VIEW_PLAYHEAD_H

#include "run.h"
#include "tui/view/folds.h"
#include "tui/view/marks.h"

/* What to jump to. */
enum jump {
    JUMP_EVENT, /* anything but the routine of messages and renewals */
    JUMP_MARK,  /* what the timeline marks: a change of leader, a command, a violation */
};

struct playhead {
    const struct trace_header *header; /* borrowed */
    struct history history;
    struct marks marks;    /* marks of the whole history, in shown time */
    struct folds folds;    /* of logs */
    bool recorded;         /* a recording: there is no present to return to */
    bool past;             /* away from the present */
    bool playing;          /* the playhead moves with time */
    int64_t t_us;          /* the playhead */
    size_t folded;         /* events in the view of the past */
    size_t mark, mark_end; /* the last jump went to event `mark`; shown while folded is mark_end */
    size_t bad;            /* the first violation or failed expectation; SIZE_MAX: none so far */
    int64_t last_us;       /* of the newest event */
};

/* False: no memory. */
bool playhead_open(struct playhead *self, const struct trace_header *header, bool recorded);
void playhead_close(struct playhead *self);
/* Every event, as it is taken.  What is shown and forgotten meanwhile gives way to the oldest
 * moment that is kept. */
void playhead_add(struct playhead *self, const struct event *event);

/* Go to a time; leaves the present. */
void playhead_to(struct playhead *self, int64_t t_us);
/* Go to the mark that the timeline shows for [from_us, to_us) of shown time, or to from_us. */
void playhead_to_mark(struct playhead *self, int64_t from_us, int64_t to_us);
/* Go to the next (or previous) event that is such a mark, so that it is the last
 * one folded, but for the lease that comes with a new leader.  from_us: where the screen is now,
 * when it is in the present. False: there is none; nothing is changed. */
bool playhead_jump(struct playhead *self, enum jump to, bool forward, int64_t from_us);
/* `words`, that there was nothing before, unless it may only be forgotten: then it says that. */
const char *playhead_none_before(const struct playhead *self, const char *words);
/* Why there was nothing to jump to, in words. */
void playhead_say_none(const struct playhead *self, enum jump to, bool forward, struct text *out);
/* Go to the last event before the first violation and what caused it: "the step
 * before things go wrong".  False: nothing is broken, or right at the beginning. */
bool playhead_before_violation(struct playhead *self);
/* Play, or hold; a recording that is at its end plays from its beginning. */
void playhead_play(struct playhead *self);
/* Back to the present.  False: a recording has none. */
bool playhead_now(struct playhead *self);
/* Real time has passed; true when the playhead moved. */
bool playhead_time(struct playhead *self, int64_t real_us, uint32_t speed_permille);
/* The fold up to the playhead.  Requires: past. */
const struct view *playhead_view(const struct playhead *self);

#endif
