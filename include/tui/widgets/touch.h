/* Adapts hints for a touch screen, which has buttons instead of keys. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"

bool touch_is_on(void);

/* Appends `text` without parentheticals that name a key, such as "(press K)". */
void touch_drop_parentheticals(const char *text, struct text *out);
/* Like touch_drop_parentheticals(), and also drops clauses that name a key, such as "; h heals it".
 * The first clause is always kept. */
void touch_drop_keys(const char *text, struct text *out);

enum { HINT_BYTES = 512 };
struct hint {
    char data[HINT_BYTES];
};

/* Returns `text` unchanged for a keyboard, or filtered by touch_drop_keys() for a touch screen. */
struct hint touch_hint(const char *text);
