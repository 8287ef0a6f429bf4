/* Compare mode: shows a comparison cluster next to the main one. */
#pragma once

#include <stdbool.h>

#include "core/scenario/setting.h"
#include "runtime/session/comparison.h"

struct dashboard;

/* Returns the comparison cluster, shown or hidden, or NULL. */
struct comparison *compare_mode_cluster(const struct dashboard *d);
/* Replaces the comparison cluster with one that applies `overrides` to the main cluster's settings.
 * Shows an error and returns false on failure. */
bool compare_mode_open(struct dashboard *d, const struct settings *overrides);
/* Like compare_mode_open(), and also remembers the settings for `W`.  They are remembered even if
 * it is too late to open the cluster, so that they apply after a restart. */
bool compare_mode_choose(struct dashboard *d, const struct settings *overrides);
/* Stops the comparison cluster, if any. */
void compare_mode_close(struct dashboard *d);
/* Shows or hides the comparison cluster.  Returns false if the user has to choose one first. */
bool compare_mode_toggle(struct dashboard *d);
/* Returns the name of program `i` that a cluster can run: the built-in election, the example
 * programs, then the subjects' catalogs.  Returns NULL past the last. */
const char *compare_mode_program_name(int i);
