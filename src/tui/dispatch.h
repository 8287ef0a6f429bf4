/* Dispatches keys, clicks and pastes to their handlers. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"

/* Handles one key press or click from the terminal or a --keys script.  An unbound character goes
 * to the input line if that is open.  Otherwise it shows an error. */
void dispatch_key(struct dashboard *d, const struct term_key *pressed);
