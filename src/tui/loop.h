/* The frame loop, which knows both the model and the pages. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "runtime/session/session.h"
#include "tui/draw/ansi.h"
#include "tui/model/dashboard.h"
#include "tui/model/next_run.h"

/* A dashboard without a screen yet.  False: no memory. */
bool loop_open(struct dashboard *d, struct session *session, struct next_run *next);
/* Shows it until it is over, and restores the terminal.  A recording opens at at_us (0: just before
 * things go wrong).  `warning` is shown first, unless it is "".  `cast` records it, unless it is
 * NULL.  Returns the exit code; the caller reports a failed session. */
int loop_run(struct dashboard *d, int64_t at_us, const char *warning, struct asciicast *cast);
/* Frees the history and the second world.  The session stays the caller's. */
void loop_close(struct dashboard *d);
