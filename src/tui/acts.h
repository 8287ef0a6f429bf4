/* tui/acts.h - scenarios that follow one another, each on a ring of its own.
 *
 * The acts of a lecture are the files of the command line, if there are several.  Else they are the
 * lessons of the course, while one of these is open.
 */
#ifndef TUI_ACTS_H
#define TUI_ACTS_H

#include "tui/dashboard.h"

/* The lesson that the course goes on with: the first that is not done; -1: all are. */
int acts_next_lesson(void);

/* "act 2 of 3", "lesson 2 of 9"; nothing where there are no acts. */
void acts_say_place(const struct dashboard *d, struct text *out);
/* What Enter does on the last page of an act.  False: this is none, and nothing was added. */
bool acts_say_last_page(const struct dashboard *d, struct text *out);

/* Nothing plays any more, and Enter would begin the next act. */
bool acts_wait(const struct dashboard *d);
/* Enter was pressed.  True: it was for the acts, and has done what it does. */
bool acts_enter(struct dashboard *d);
/* Are PgUp and PgDn a presenter's clicker, also on pages that would scroll by them? */
bool acts_have_clicker(const struct dashboard *d);

/* After all that may have turned a page: a built-in scenario is done once its last page is
 * reached. */
void acts_follow(struct dashboard *d);

#endif
