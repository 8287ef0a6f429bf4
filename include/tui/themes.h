/* The dashboard's colour themes. */
#pragma once

/* The themes: symbol, name.  Their colours are in tui/draw/style.h.  The default is NEUTRAL,
 * which is readable on both dark and light backgrounds. */
#define THEMES(X)                                                                                  \
    X(NEUTRAL, "neutral")                                                                          \
    X(DARK, "dark")                                                                                \
    X(LIGHT, "light")                                                                              \
    X(CONTRAST, "contrast")                                                                        \
    X(COLOUR_BLIND, "colour-blind")                                                                \
    X(COLOUR_BLIND_LIGHT, "colour-blind-light")                                                    \
    X(MONO, "mono")

enum theme {
#define X(symbol, name) THEME_##symbol,
    THEMES(X)
#undef X
    THEME_COUNT
};

extern const char *const theme_names[]; /* ends with NULL */
