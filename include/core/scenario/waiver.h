/* Maps commands to fault classes.  A node program can waive classes that it does not tolerate, in
 * the `survives` field of its `init_ok` message; see core/trace/survives.h.  `faults` is a bit mask
 * of SURVIVES() values. */
#pragma once

#include "core/base/text.h"
#include "core/trace/command.h"

/* Returns the fault classes that a program must tolerate to survive `command`. */
unsigned waiver_faults_of_command(const struct command *command);

/* Appends a list such as "pauses and crashes". */
void waiver_append_faults(unsigned faults, struct text *out);

/* Appends the `survives` field of `init_ok` for `faults`, with `prefix` before each name. */
void waiver_append_json_field(unsigned faults, const char *prefix, struct text *out);

/* If `faults` includes duplication or reordering, which TCP rules out, appends a line on how to
 * waive them. */
void waiver_append_advice(unsigned faults, struct text *out);
