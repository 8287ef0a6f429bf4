/* The colours and attributes of each style, by theme and by what the terminal can show. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "tui/draw/style.h"
#include "tui/themes.h"

enum depth { DEPTH_MONO, DEPTH_8, DEPTH_256, DEPTH_COUNT };
enum { THEME_BOLD = 1, THEME_DIM = 2, THEME_REVERSE = 4, THEME_UNDERLINE = 8 };
enum { THEME_DEFAULT = -1 }; /* the terminal's own colour */

struct theme_attrs {
    int16_t fg, bg;     /* below 8 or 256, by depth; or THEME_DEFAULT */
    uint8_t attributes; /* THEME_BOLD | ... */
};

/* False if the environment has a NO_COLOR (no-color.org) that is not empty. */
bool theme_may_use_colours(void);

/* How a style is shown in this theme, on a terminal of this depth. */
struct theme_attrs theme_attrs(enum theme theme, enum depth depth, enum style style);
/* 0xRRGGBB of a look's foreground, where no terminal chooses the colours. */
uint32_t theme_foreground_rgb(enum theme theme, struct theme_attrs attrs);
/* 0xRRGGBB of a look's background, where no terminal chooses the colours. */
uint32_t theme_background_rgb(enum theme theme, struct theme_attrs attrs);
/* The ASCII replacement of a glyph that pages draw; '?' for other characters beyond ASCII. */
char theme_ascii(uint32_t rune);
