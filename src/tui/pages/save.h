/* Saving.  The path "" stands for a new name with date and time.  The answer gives the name or, on
 * false, the error. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"
#include "tui/model/limits.h"

enum { SAVE_PATH_BYTES = TYPED_BYTES + 40 };

/* Makes the name of a file from what the user typed, with `extension` unless it has one. */
void save_name_file(const char *path, const char *extension, char out[SAVE_PATH_BYTES]);

/* Saves what was done so far as a scenario that repeats it. */
bool save_scenario(struct dashboard *d, const char *path);
/* Saves the screen.  The extension chooses the format: .svg, .ans or .txt. */
bool save_screen(struct dashboard *d, const char *path);
/* w: saves a scenario under a new name. */
void save_by_key(struct dashboard *d);
