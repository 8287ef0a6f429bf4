/* Calls the function of a key, after a lesson has seen the key. */
#pragma once

#include <stdbool.h>

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"

/* Presses `key` (NULL: none) by this code.  If a lesson takes Enter, it may press another key
 * instead. */
void press_key(struct dashboard *d, const struct key *key, int code);
/* A key that a lesson waits for, replayed from a link.  False: no lesson waits for it. */
bool press_again(struct dashboard *d, int code);
/* Enter on a detour, replayed from a link.  False: there is no lesson to return to. */
bool press_enter_on_detour(struct dashboard *d);
