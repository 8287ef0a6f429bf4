/* Reads the user's configuration from $XDG_CONFIG_HOME/ringleader/config.
 *
 * The lines are `theme NAME` and `speed X`, as at the dashboard's `:` prompt.  Runs with scripted
 * key presses (--keys) ignore the file, so that their output is the same for every user.
 */
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "tui/model/limits.h"
#include "tui/themes.h"
#include "tui/tui_options.h"

#pragma once

struct user_config {
    enum theme theme;
    uint32_t speed_permille; /* cluster clock speed; 0 means automatic */
};

/* Applies one line, given without its line break.  On an error, leaves *out unchanged, sets *error
 * and returns false. */
bool config_parse_line(const char *line, size_t length, struct user_config *out,
                       struct statement_error *error);
/* Fills in the unset fields of *options from the valid lines of the file.  Sets `warning` to the
 * first error, as "FILE:LINE:COLUMN: ...", or to "" if there is none. */
void config_read(struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]);
