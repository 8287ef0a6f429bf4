/* tui/draw/theme.h - what each style looks like, and what each glyph is in ASCII.
 *
 * Themes are columns of one table in theme.c; their names are in tui.h.  One accent
 * per role; besides, every state has a word and a glyph, and nothing blinks.
 */
#ifndef TUI_DRAW_THEME_H
#define TUI_DRAW_THEME_H

#include "tui.h"
#include "tui/draw/cells.h"

enum depth { DEPTH_MONO, DEPTH_8, DEPTH_256, DEPTH_COUNT };

/* Attributes, a set. */
enum {
    THEME_NORMAL = 0,
    THEME_BOLD = 1,
    THEME_DIM = 2,
    THEME_REVERSE = 4,
    THEME_UNDERLINE = 8,
};

enum { THEME_DEFAULT = -1 }; /* the terminal's own colour */

struct theme_look {
    int16_t fg, bg;     /* colour number of the depth, or THEME_DEFAULT */
    uint8_t attributes; /* THEME_BOLD | … */
};

/* DEPTH_MONO never has a colour; DEPTH_8 uses 0..7, DEPTH_256 uses 0..255.  A cell's own
 * `reverse` comes on top. */
struct theme_look theme_look(enum theme theme, enum depth depth, enum style style);

/* Does NO_COLOR (no-color.org) ask for no colours in what a terminal shows?  Attributes stay. */
bool theme_unwanted(void);

/* 0xRRGGBB of xterm's 256 colours: 16 named, a cube of 6x6x6, 24 greys; 0 <= colour < 256. */
uint32_t theme_rgb(int colour);
/* What THEME_DEFAULT is in a picture. */
uint32_t theme_ink(enum theme theme);
uint32_t theme_paper(enum theme theme);

/* The ASCII stand-in of a glyph that panels draw; '?' for any other character
 * beyond ASCII, ASCII itself unchanged. */
char theme_ascii(uint32_t rune);

#endif
