/* Takes each key, click or paste to where it belongs. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/terminal/codes.h"

/* One key or click from the terminal or from a script. */
void dispatch_key(struct dashboard *d, const struct term_key *pressed);
