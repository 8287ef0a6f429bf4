/* tui/save.h - what a person saves: the run so far as a scenario, the screen as a picture.
 *
 * Never over a file that is there, and never half of one.
 */
#ifndef TUI_SAVE_H
#define TUI_SAVE_H

#include "tui/dashboard.h"

/* path: "" for a new name with the date and time.  False: the answer says why; else the answer
 * tells the name. */
bool save_scenario(struct dashboard *d, const char *path);
/* The same for the screen; the ending says the format: .svg, .ans with colours, .txt. */
bool save_screen(struct dashboard *d, const char *path);

#endif
