/* tui/moved.h - keys that have changed places, for this program's whole life.
 *
 * Letters and signs can, on the pages; the table of keys (tui/keys.h) goes on calling each by the
 * character that it has there.  Who finds nothing to do in its new place does what it always did:
 * after `key x K` both kill the leader, and a lesson that says K is right.
 */
#ifndef TUI_MOVED_H
#define TUI_MOVED_H

#include <stdbool.h>

#include "base.h"

/* Not Space, digits, q, ? and :, so that nobody is locked out; nor what small languages read as
 * something else. */
bool key_can_move(int code);
/* These two change places; their labels in the table, too. */
void keys_swap(int one, int other);

/* The key of the table in whose place this one is. */
int key_meant(int code);
/* Where that key of the table is now. */
int key_place(int code);

/* "x: kill leader; e: events" */
void keys_say(int one, int other, struct text *out);
/* Pairs that change places, one after the other, make the keys what they are now.  False: there is
 * no i-th one. */
bool keys_moved(int i, int *one, int *other);

#endif
