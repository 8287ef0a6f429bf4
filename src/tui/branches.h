/* tui/branches.h - the branches of a run on the screen: going to another.
 *
 * One branch is shown; the others stand still where they were left, each with its history.
 */
#ifndef TUI_BRANCHES_H
#define TUI_BRANCHES_H

#include "tui/view/playhead.h"
#include "tui/view/recorder.h"

struct dashboard;

enum { TYPED_BYTES = 200 }; /* of a line that is typed */

/* What the session plays on this ring. */
struct played {
    struct scenario *scenario; /* owned; NULL: nothing */
    char name[TYPED_BYTES];    /* as it was asked for */
};

/* Where a branch was left. */
struct branch_place {
    struct playhead playhead;
    struct recorder *recorder; /* owned */
    struct played played;
    bool paused, ended, reading;
    uint32_t speed_permille;
};

struct branch_list {
    struct branches branches;
    struct branch_place place[BRANCHES_MAX]; /* of the one that is shown: stale */
};

/* Nothing has happened on it yet.  False: no memory, and nothing is open. */
bool branch_open(struct playhead *playhead, struct recorder **recorder,
                 const struct trace_header *header, bool recorded);
/* All of them.  The first session is the caller's, and plays nothing more. */
void branches_leave(struct dashboard *d);
/* Show this one; it goes on from where it was left. */
void branch_show(struct dashboard *d, int to);
/* Branch at the moment that is shown, because `did` is to be done there, and show that branch; it
 * stands still if that moment did.  False: the answer says why not. */
bool branch_here(struct dashboard *d, const struct command *did);
/* Show branch `to`, and keep only the first `count`, among which it is. */
void branches_go_back(struct dashboard *d, int to, int count);

#endif
