/* tui/library.h - the scenarios that can be played on this ring or begun on one of their own.
 *
 * One menu for all, in the sections of menu.txt, and the files of this folder.  The session plays
 * them (run/session.c); here is what a person chooses, reads and presses meanwhile.
 */
#ifndef TUI_LIBRARY_H
#define TUI_LIBRARY_H

#include "tui/dashboard.h"

/* The i-th built-in scenario, in the order of the menu; NULL: there are no more. */
const char *library_name(int i);
/* Play one, built-in or from a file, on the ring as it is.  False: `why` says why not. */
bool library_play(struct dashboard *d, const char *name, char why[ANSWER_BYTES]);
void library_stop(struct dashboard *d);

#endif
