/* Saves the run or the screen to a new file.  If `path` is "", a name is generated from the date
 * and time.  On success, each function shows the file name in the status message.  On failure, it
 * shows an error and returns false. */
#pragma once

#include "tui/model/dashboard.h"

/* Saves the run so far as a scenario that reproduces it. */
bool save_scenario(struct dashboard *d, const char *path);
/* Saves the screen.  The extension chooses the format: .svg, .ans or .txt. */
bool save_screen(struct dashboard *d, const char *path);
/* Saves a report of the whole run so far, regardless of the displayed time.  The extension selects
 * the format.  If `path` is "", writes both HTML and Markdown. */
bool save_report(struct dashboard *d, const char *path);

/* Key handlers that save a scenario or a report under a generated name. */
void save_scenario_by_key(struct dashboard *d);
void save_report_by_key(struct dashboard *d);
