/* Two worlds side by side: d->second follows the run that is shown. */
#pragma once

#include <stdbool.h>

#include "run/second_run.h"
#include "scenario/setting.h"

struct dashboard;

/* The second run, shown or hidden; NULL: there is none. */
struct second_run *worlds_second(const struct dashboard *d);
/* Replaces the second run by one with these settings over those of the first.  False: the answer
 * says why not. */
bool worlds_open(struct dashboard *d, const struct settings *over);
/* Opens a second world as worlds_open() does, and makes it the one that `W` opens. */
bool worlds_choose(struct dashboard *d, const struct settings *over);
/* Ends the second run, shown or hidden, if there is one. */
void worlds_close(struct dashboard *d);
/* Shows the second world, or returns to one world.  False: nothing was done, because the user has
 * to choose the second world first. */
bool worlds_toggle(struct dashboard *d);
/* The i-th election or real system; NULL: no more. */
const char *worlds_name(int i);
