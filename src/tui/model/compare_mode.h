/* Two worlds side by side: d->second follows the run that is shown. */
#pragma once

#include <stdbool.h>

#include "core/scenario/setting.h"
#include "runtime/session/comparison.h"

struct dashboard;

/* The second run, shown or hidden; NULL: there is none. */
struct second_run *worlds_second(const struct dashboard *d);
/* Replaces the second run by one with these settings over those of the first.  False: the answer
 * says why not. */
bool worlds_open(struct dashboard *d, const struct settings *over);
/* Opens a second world as worlds_open() does, and makes it the one that `W` opens.  Its settings
 * are also remembered if it is only too late, so that they apply after a restart.  Returns whether
 * it was opened. */
bool worlds_choose(struct dashboard *d, const struct settings *over);
/* Ends the second run, shown or hidden, if there is one. */
void worlds_close(struct dashboard *d);
/* Shows the second world, or returns to one world.  False: nothing was done, because the user has
 * to choose the second world first. */
bool worlds_toggle(struct dashboard *d);
/* Returns the i-th name that a world can run: the built-in election, then the programs of the
 * gallery, then those that subjects offer.  It is NULL after the last. */
const char *worlds_name(int i);
