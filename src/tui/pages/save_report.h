/* Writing a report of all that has happened so far, whichever moment is on the screen.  As with
 * tui/pages/save.h, no file is replaced, and the answer gives the name or the error. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Writes one file, whose extension chooses the format.  "" stands for two new files with date and
 * time in their names, one in each format.  Returns false if it fails. */
bool save_report(struct dashboard *d, const char *path);
/* E: writes those two files. */
void save_report_by_key(struct dashboard *d);
