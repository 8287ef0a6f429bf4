/* Reads the user's defaults from $XDG_CONFIG_HOME/ringleader/config.
 *
 * The lines are `theme NAME` and `speed X`, as at the prompt.  Key scripts ignore the file, so that
 * their output does not depend on the user.
 */
#include <stdbool.h>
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
    uint32_t speed_permille; /* of the cluster's clock; 0: automatic */
};

/* Applies one line, given without its line break.  On an error, leaves *out unchanged, sets *error
 * and returns false. */
bool config_parse_line(const char *line, size_t length, struct user_config *out,
                       struct statement_error *error);
/* Fills in the unset options from the file's valid lines.  `warning` receives the first error as
 * "FILE:LINE:COLUMN: ...", or "". */
void config_read(struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]);
