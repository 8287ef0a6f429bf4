/* tui/press.h - one key from the terminal, or from a file of keys, finds its row in the table. */
#ifndef TUI_PRESS_H
#define TUI_PRESS_H

#include "tui.h"
#include "tui/keys.h"

/* Pages reach the table through the dashboard (d->keys): it names their functions, they name its
 * keys, and neither includes the other.  It ends with a row whose function is NULL.
 * Only labels change (tui/moved.h). */
extern struct key_row key_rows[];

/* What the key does on this page; NULL: nothing. */
const struct key_row *key_find(enum page page, int code);

/* One key from the terminal or from a file of keys; row, col of the mouse. */
void key_press(struct dashboard *d, const struct term_key *key);

/* A key that a scenario has waited for, in somebody else's run: it saves, opens and quits nothing.
 * False: none waits for it. */
bool key_press_again(struct dashboard *d, int code);

#endif
