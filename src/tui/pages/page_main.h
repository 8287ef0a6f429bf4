/* What the main page shares with that of logs. */
#pragma once

#include <stdbool.h>

#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"

/* The keys that move through the story, and Enter and Esc. */
extern const struct key main_keys[];
/* Goes to the step of the story that was clicked.  False: the click was on something else. */
bool main_click(struct dashboard *d, struct click click);
