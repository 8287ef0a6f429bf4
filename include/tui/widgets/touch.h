/* Adapts hints for a touch screen, which has buttons instead of keys. */
#pragma once

#include "core/base/text.h"

bool touch_is_enabled(void);

/* Appends `text` without parentheticals that name a key, such as "(press K)". */
void touch_strip_key_parentheticals(const char *text, struct text *out);
/* Like touch_strip_key_parentheticals(), and also drops clauses that name a key, such as "; h heals
 * it". The first clause is always kept. */
void touch_strip_key_hints(const char *text, struct text *out);

enum { HINT_BYTES = 512 };
struct hint {
    char data[HINT_BYTES];
};

/* Returns `text` unchanged for a keyboard, or filtered by touch_strip_key_hints() for a touch
 * screen. */
struct hint touch_adapt_hint(const char *text);
