/* Maps styles to colours and attributes, by theme and terminal colour depth. */
#pragma once

#include <stdint.h>

#include "tui/draw/style.h"
#include "tui/themes.h"

enum colour_depth { DEPTH_MONO, DEPTH_8, DEPTH_256, DEPTH_COUNT };
enum { THEME_BOLD = 1, THEME_DIM = 2, THEME_REVERSE = 4, THEME_UNDERLINE = 8 };
enum { THEME_DEFAULT = -1 }; /* the terminal's default colour */

struct theme_attrs {
    /* Palette index, below 8 for DEPTH_8 and below 256 for DEPTH_256, or THEME_DEFAULT. */
    int16_t fg, bg;
    uint8_t attributes; /* THEME_BOLD | ... */
};

/* Returns false if NO_COLOR (no-color.org) is set and not empty. */
bool theme_may_use_colours(void);

struct theme_attrs theme_attrs(enum theme theme, enum colour_depth depth, enum style style);
/* Returns the foreground as 0xRRGGBB, for output without a terminal palette. */
uint32_t theme_foreground_rgb(enum theme theme, struct theme_attrs attrs);
/* Returns the background as 0xRRGGBB, for output without a terminal palette. */
uint32_t theme_background_rgb(enum theme theme, struct theme_attrs attrs);
/* Returns the ASCII replacement of a dashboard glyph, or '?' for other non-ASCII characters. */
char theme_ascii(uint32_t rune);
