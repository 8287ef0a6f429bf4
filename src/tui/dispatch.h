/* Takes each key, click or paste to where it belongs. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/terminal/keycodes.h"

/* Handles one key or click from the terminal or from a script.  A character that is no key of the
 * page is typed into the open line, or refused. */
void dispatch_key(struct dashboard *d, const struct term_key *pressed);
