/* Words for a touch screen, which has buttons in place of keys. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

/* Returns whether the display is operated with fingers. */
bool touch_is_on(void);

/* Appends `text` without the parentheses that name a key, such as "(press K)". */
void touch_drop_parentheticals(const char *text, struct text *out);
/* Appends `text` without such parentheses, and without the clauses that name a key, such as
 * "; h heals it".  The first clause always stays. */
void touch_drop_keys(const char *text, struct text *out);

enum { HINT_BYTES = 512 };
struct hint {
    char data[HINT_BYTES];
};

/* Returns a hint as it suits the screen: `text` itself for a keyboard, or else what
 * touch_drop_keys() leaves of it. */
struct hint touch_hint(const char *text);
