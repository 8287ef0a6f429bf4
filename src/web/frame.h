/* web/frame.h - a screen as JSON, for assets/web/page.js. */
#ifndef WEB_FRAME_H
#define WEB_FRAME_H

#include <stdio.h>

#include "tui/dashboard.h"

/* An object:
 *   lines     the rows, each a list of pieces [TEXT, LOOK, FLAGS, COLUMNS]; a piece is ASCII, one
 *             character repeated, or foreign text.  FLAGS: 1 a click does something there.  COLUMNS
 *             is only given for foreign text
 *   looks     by LOOK, [INK, PAPER, ATTRIBUTES] with 0xRRGGBB and THEME_BOLD and its kin; and
 *   keyLook   the LOOK of keys; and
 *   strokes   {CHARACTER: [WIDTH, PATH]} of picture_stroke(); all three only if `themed`
 *   timeline  its row, or -1
 *   typing    a line is typed
 *   wrong     what is wrong with it
 *   scrolls   the wheel has a meaning
 *   projector
 * and what is below.
 * keyed, themed: since the frame before a key was pressed; the theme has become another */
void frame_write(struct dashboard *d, bool keyed, bool themed, FILE *out);

/* "buttons": always four [KEY, WORD, USEFUL], each kind of thing in a place of its own;
 * "course", "link": the KEY for each, or "" while there is none;
 * "more": all that is of use now, [[KEY...], WORD, HELP].  A KEY is a name of code_name(). */
void buttons_write(struct dashboard *d, struct writer *json);

/* "says": sentences about how things stand.  A screen reader is told those that are new, so none
 * of them changes with time alone. */
void spoken_write(const struct dashboard *d, bool keyed, struct writer *json);

#endif
