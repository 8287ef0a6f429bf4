/* tui/paste.h - pasted text is text, never keys. */
#ifndef TUI_PASTE_H
#define TUI_PASTE_H

#include "tui/dashboard.h"

/* Silence that ends a paste whose end never came, real time. */
enum { PASTE_SILENCE_US = 400000 };

/* Is this key part of a paste?  Then it has been taken: into the line that is typed, or as nothing.
 */
bool paste_takes(struct dashboard *d, int code);
/* Are keys[0..count), all that was waiting, pasted by a terminal that does not say so?  To be
 * asked before each of them; if so they have been taken. */
bool paste_is_flood(struct dashboard *d, const struct term_key *keys, int count);
/* Ends a paste that fell silent. */
void paste_time(struct dashboard *d);

#endif
