/* tui/worlds.h - two worlds on the screen: d->beside (run/beside.c) follows the run that is shown.
 */
#ifndef TUI_WORLDS_H
#define TUI_WORLDS_H

#include "tui/dashboard.h"

/* The second world, shown or not; NULL: none runs. */
struct beside *worlds_second(const struct dashboard *d);

/* What was beside the run before this one, or what the command line wants. */
void worlds_begin(struct dashboard *d);
/* Open a second world, in the place of one that is open.  False: `why` says why there can be none,
 * and nothing has changed. */
bool worlds_open(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]);
/* The same, and from now on it is the one that `W` shows. */
bool worlds_choose(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]);
/* The i-th election or real system that has a name; NULL: there are no more. */
const char *worlds_name(int i);
/* Back to one, if there are two. */
void worlds_close(struct dashboard *d);
/* The second world goes on to where the first is; before each frame.  False: it has further to go,
 * and another frame must follow. */
bool worlds_follow(struct dashboard *d);

#endif
