/* The dashboard's main loop, which connects the model and the pages. */
#pragma once

#include <stdint.h>

#include "runtime/session/session.h"
#include "tui/draw/ansi.h"
#include "tui/model/dashboard.h"
#include "tui/model/next_run.h"

/* Initializes a dashboard without opening the display. */
void loop_open(struct dashboard *d, struct session *session, struct next_run *next);
/* Runs the dashboard until it exits, then restores the terminal.  A recorded trace opens at at_us,
 * or just before the first violation if at_us is 0.  Shows `warning` first unless it is "".
 * Records the screen to `cast` unless that is NULL.  Returns the exit code.  The caller must report
 * a failed session. */
int loop_run(struct dashboard *d, int64_t at_us, const char *warning, struct asciicast *cast);
/* Frees the history and the second cluster of --compare.  The caller still owns the session. */
void loop_close(struct dashboard *d);
