/* Two worlds side by side: d->second follows the run that is shown. */
#pragma once

#include <stdbool.h>

#include "core/scenario/setting.h"
#include "runtime/session/comparison.h"

struct dashboard;

/* The second run, shown or hidden; NULL: there is none. */
struct comparison *compare_mode_cluster(const struct dashboard *d);
/* Replaces the second run by one with these settings over those of the first.  False: the answer
 * says why not. */
bool compare_mode_open(struct dashboard *d, const struct settings *overrides);
/* Opens a second world as compare_mode_open() does, and makes it the one that `W` opens.  Its
 * settings are also remembered if it is only too late, so that they apply after a restart.  Returns
 * whether it was opened. */
bool compare_mode_choose(struct dashboard *d, const struct settings *overrides);
/* Ends the second run, shown or hidden, if there is one. */
void compare_mode_close(struct dashboard *d);
/* Shows the second world, or returns to one world.  False: nothing was done, because the user has
 * to choose the second world first. */
bool compare_mode_toggle(struct dashboard *d);
/* Returns the i-th name that a world can run: the built-in election, then the programs of the
 * gallery, then those that subjects offer.  It is NULL after the last. */
const char *compare_mode_program_name(int i);
