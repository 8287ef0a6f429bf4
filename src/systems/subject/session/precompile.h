/* Compiles the Python file of a built-in system once, since a cluster starts it a dozen times. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

/* Adds the shell words that run the compiled form of `file`, which is a path in the folder of
 * programs_launcher.  The first call for a file compiles it, and waits for that: by the shell words
 * `interpreter`, with `search_path` as the PATH.
 *
 * Returns false, and adds nothing, if that has failed.  The source can then be run instead, which
 * also tells the user what is wrong. */
bool precompile_add_command(const char *file, const char *interpreter, const char *search_path,
                            struct text *out);
