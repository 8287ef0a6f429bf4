/* Starts a subject's job in a node, and shows its output. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Starts the subject's job, which must exist; `line` holds the arguments.  Shows the usage and
 * returns false if they are malformed. */
bool job_start(struct dashboard *d, const char *line);
