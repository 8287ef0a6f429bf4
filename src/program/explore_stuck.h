/* program/explore_stuck.h - stuck for ever: states from which nobody can ever lead, though the
 * faults are over.
 *
 * Whatever is under way arrives some time: so it is enough to look at the states in which nothing
 * is.  From most of them a leader comes as soon as all goes well, with one timer after the other.
 * From the others every continuation is tried; dead nodes may return in it.
 *
 * A circle that could be left is none: every election can be kept from its end by timers that
 * always run out at the wrong moment (Fischer, Lynch and Paterson, 1985).
 */
#ifndef PROGRAM_EXPLORE_STUCK_H
#define PROGRAM_EXPLORE_STUCK_H

#include "program/explore_search.h"

enum { STUCK_TERMS = 2 }; /* so many terms more are tried */

struct stuck {
    uint32_t state; /* its number in the search; STATE_NONE: a leader can come from all */
    bool unsure;    /* … but from some there were too many continuations to try them all */
};

/* After a search that has found nothing else.  Asks programs more than that has.  False: no memory,
 * or book->err. */
bool stuck_find(struct explorer_search *search, struct stuck *out);

/* Goes on from the end of the explorer's path, each timer in its turn, until all repeats itself.
 * False: no memory. */
bool stuck_show(struct explorer *explorer);

#endif
