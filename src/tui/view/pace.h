/* tui/view/pace.h - the clock follows the story: how fast time is to pass, so that the eye keeps
 * up.
 *
 * While an election is under way each hop of a token takes PACE_HOP_US on the screen; then the
 * clock goes on as always.  An election is told ahead from the promises that end: whoever paces the
 * ring knows when to slow down before anybody looks at it again.  What cannot succeed is shown
 * slowly once after each disturbance of the ring, not for ever.
 *
 * Pure.  Times are cluster time in microseconds, speeds permille of real time.
 */
#ifndef TUI_VIEW_PACE_H
#define TUI_VIEW_PACE_H

#include "trace.h"

enum { PACE_HOP_US = 400000, PACE_PROJECTOR_HOP_US = 1000000, PACE_WAIT_US = 500000 };

struct pace {
    uint32_t permille; /* now */
    int64_t change_us; /* from then on, unless something happens before; TIME_NEVER */
    uint32_t then;
};

/* hurries: may time pass twice as fast while, for PACE_WAIT_US or more, nobody leads and nothing
 * happens?  Not for real threads: the machine's delays would be doubled, too.
 * shown_us: the real time of a hop, PACE_HOP_US to PACE_PROJECTOR_HOP_US */
struct pace pace_of(const struct state *state, int64_t now_us, bool hurries, int64_t shown_us);

#endif
