/* Saves the run or the screen to a new file.  The path "" selects a name from the date and time.
 * Each function shows the file name, or shows an error and returns false. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Saves the run so far as a scenario that reproduces it. */
bool save_scenario(struct dashboard *d, const char *path);
/* Saves the screen.  The extension chooses the format: .svg, .ans or .txt. */
bool save_screen(struct dashboard *d, const char *path);
/* Saves a report of the whole run so far, regardless of the displayed time.  The extension selects
 * the format; "" writes both HTML and Markdown. */
bool save_report(struct dashboard *d, const char *path);

/* Key handlers that save a scenario or a report under a generated name. */
void save_scenario_by_key(struct dashboard *d);
void save_report_by_key(struct dashboard *d);
