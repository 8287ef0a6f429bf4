/* Dispatches keys, clicks and pastes to their handlers. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"

/* Handles one key or click from the terminal or a script.  An unbound character is typed into the
 * open input line, or rejected. */
void dispatch_key(struct dashboard *d, const struct term_key *pressed);
