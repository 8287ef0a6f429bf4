/* Starts a subject's job in a node, and shows its output. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"

/* Takes the line after the word of the job, which the subject must have.  Returns false if that is
 * malformed; the answer says how. */
bool job_start(struct dashboard *d, const char *line);
