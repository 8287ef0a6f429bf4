/* The user's defaults: $XDG_CONFIG_HOME/ringleader/config, which is only read.
 *
 * Its lines are `theme NAME` and `speed X`, as at the prompt.  Scripts of keys never read it: what
 * they see must not depend on who runs them. */
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "tui/model/limits.h"
#include "tui/themes.h"
#include "tui/tui_options.h"

#pragma once

struct preferences {
    enum theme theme;
    uint32_t speed_permille; /* of the cluster's clock; 0: automatic */
};

/* Applies one line, without its line break.  False: *out is unchanged, and *error says why. */
bool config_parse(const char *line, size_t length, struct preferences *out,
                  struct statement_error *error);
/* Fills in the options that are not given from every valid line.  `warning` gets the first mistake
 * as "FILE:LINE:COLUMN: ...", or "". */
void config_read(struct tui_options *options, char warning[STATUS_MESSAGE_BYTES]);
