/* tui/notes.h - the speaker's notes: what `speaker` lines of a scenario say of each page. */
#ifndef TUI_NOTES_H
#define TUI_NOTES_H

#include "tui/dashboard.h"

/* The file or terminal of --notes, if that is given.  An exit code; said on stderr. */
int notes_open(const struct options *options);
void notes_close(void);
/* Writes the notes of a page there when it has come on the screen.  Nothing waits for that file:
 * what it does not take at once is lost. */
void notes_follow(struct dashboard *d);

/* The notes of the page at hand, a line each; of an act without pages all of them. */
enum { NOTES_BYTES = 4096 };
void notes_say(const struct dashboard *d, struct text *out);

#endif
