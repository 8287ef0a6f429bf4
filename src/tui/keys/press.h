/* Calls the function of a key, after a lesson has seen the key. */
#pragma once

#include "tui/model/dashboard.h"
#include "tui/widgets/key.h"

/* Presses `key` (NULL: none) by this code.  If a lesson takes Enter, it may press another key
 * instead. */
void press_key(struct dashboard *d, const struct key *key, int code);
