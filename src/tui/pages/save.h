/* Saving.  The path "" stands for a new name with date and time.  The answer gives the name or, on
 * false, the error. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Saves what was done so far as a scenario that repeats it. */
bool save_scenario(struct dashboard *d, const char *path);
/* Saves the screen.  The extension chooses the format: .svg, .ans or .txt. */
bool save_screen(struct dashboard *d, const char *path);
/* Saves a report of all that has happened so far, whichever moment is on the screen.  The extension
 * chooses the format; "" stands for two files, one in each format. */
bool save_report(struct dashboard *d, const char *path);

/* The keys that save a scenario, and a report, under a new name. */
void save_by_key(struct dashboard *d);
void save_report_by_key(struct dashboard *d);
