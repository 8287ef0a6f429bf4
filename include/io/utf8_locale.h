/* The locale from which the widths of characters come.
 *
 * All our text is UTF-8, and its width must not depend on the user's locale.  So this is C.UTF-8,
 * and the user's only where that is missing.  It takes 200 KB and most commands never need it, so
 * it is loaded on demand. */
#pragma once

#include <stdint.h>

/* Makes it the locale of the process, as curses needs it. */
void utf8_locale_set(void);

/* What wcwidth() says in that locale, whatever that of the process is.  Any thread may call it. */
int utf8_locale_width(uint32_t code);
