/* Adapts hints for a touch screen, which has buttons instead of keys. */
#pragma once

#include "core/base/text.h"

/* The frame loop sets this from the display, since the pointing device can change. */
void touch_set_enabled(bool is_touch);
bool touch_is_enabled(void);

/* Returns `hint`, which names keys, or "" on a touch screen. */
const char *if_keyboard(const char *hint);

/* The label of the button that stands for Enter in a lesson. */
#define LESSON_CONTINUE "continue"
/* Returns "Enter", or that label in quotes on a touch screen. */
const char *touch_enter_name(void);

/* Appends the text of a lesson without parentheticals that name a key, such as "(press K)". */
void touch_strip_key_parentheticals(const char *text, struct text *out);
