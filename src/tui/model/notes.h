/* The speaker's notes: the `speaker` lines of a scenario. */
#pragma once

#include "base/text.h"
#include "scenario/player.h"
#include "tui/tui_options.h"

struct dashboard;

enum { NOTES_BYTES = 4096 };

/* Opens the file of --notes, if given, for the rest of the program.  Returns an exit code. */
int notes_open(const struct tui_options *options);
/* The `speaker` lines of the current page. */
void notes_describe(const struct dashboard *d, struct text *out);
/* Writes the notes to the file of --notes, once for each page, under a heading that begins with
 * `place` ("act 2 of 3", or "").  `shown` is NULL if no page is shown.  It never blocks: what
 * the file does not take at once is lost. */
void notes_write(struct dashboard *d, const char *place, const struct player_page *shown);
