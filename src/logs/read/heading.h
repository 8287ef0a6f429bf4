/* The headings that people write between excerpts of logs. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "logs/read/slice.h"

/* If the line is a heading such as "node 2:" or "$ kubectl logs db-1", adds the name of the member
 * to the empty `out`, and returns true. */
bool heading_name(struct slice line, const char *programs, struct text *out);

/* Is it a heading that a tool has written, so that all lines below it are that member's? */
bool heading_is_banner(struct slice line);

/* Is it a command as it was typed, and not a sentence about one?  Its output then follows. */
bool heading_is_command(struct slice line, const char *programs);

/* Has a person written this to introduce other lines, as "$ ls" or "And here is the other:"? */
bool heading_introduces(struct slice line);

/* Has a program written this line without a stamp, as "==> Vault server configuration:"? */
bool heading_is_output(struct slice line);
