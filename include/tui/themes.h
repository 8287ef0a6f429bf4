/* What the dashboard can look like, and what a screen can be saved as. */
#pragma once

/* The themes: symbol, name, help.  Their colours are in tui/draw/theme.c. */
#define THEMES(X)                                                                                  \
    X(DARK, "dark", "for dark terminals: gold leads, green follows")                               \
    X(LIGHT, "light", "for light terminals: the same hues, darkened")                              \
    X(CONTRAST, "contrast", "dark; every word at a contrast of 7 or more")                         \
    X(COLOUR_BLIND, "colour-blind", "dark; roles differ by far for every colour vision")           \
    X(COLOUR_BLIND_LIGHT, "colour-blind-light", "the same for light terminals")                    \
    X(MONO, "mono", "no colours at all: bold, dim, underlined and reversed")

enum theme {
#define X(symbol, name, help) THEME_##symbol,
    THEMES(X)
#undef X
    THEME_COUNT
};

/* What a screen can be saved as, in the order of `export --format`. */
enum picture_format { PICTURE_TEXT, PICTURE_ANSI, PICTURE_SVG };

extern const char *const theme_names[]; /* ends with NULL */
