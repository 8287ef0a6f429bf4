/* Compare mode: shows a comparison cluster next to the main cluster.  It receives the same commands
 * but has different settings, such as another quorum policy or program. */
#pragma once

#include "core/scenario/setting.h"
#include "runtime/session/comparison.h"

struct dashboard;

/* Replaces the comparison cluster with one that applies `overrides` to the main cluster's settings.
 * Shows an error and returns false on failure. */
bool compare_mode_open(struct dashboard *d, const struct settings *overrides);
/* Like compare_mode_open(), and also saves `overrides` for the W key.  A real-time comparison
 * cluster cannot start after the first fault.  In that case `overrides` is still saved, for use
 * after a restart. */
bool compare_mode_choose(struct dashboard *d, const struct settings *overrides);
void compare_mode_close(struct dashboard *d);
/* Shows or hides the comparison cluster.  Returns false if the user must first choose its
 * settings. */
bool compare_mode_toggle(struct dashboard *d);
/* Returns the name of program `i` that a cluster can run, or NULL past the last program.  The
 * built-in election comes first, then the example programs, then the built-in real systems. */
const char *compare_mode_program_name(int i);
