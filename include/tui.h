/* tui.h - the dashboard. */
#pragma once

#include "run.h"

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

/* What a screen can be saved as, in the order of `snapshot --format`. */
enum picture_format { PICTURE_TEXT, PICTURE_ANSI, PICTURE_SVG };

extern const char *const theme_names[]; /* ends with NULL */
/* The i-th word of --view; NULL: no more. */
const char *view_name(int i);

/* ==== The commands of the dashboard; they return the exit code. */

/* `tui` and `replay`. */
int tui_main(const struct options *options);
/* `snapshot TRACE`: one screen of a recorded run, without a terminal; what went wrong on `errors`.
 */
int snapshot_main(const struct options *options, FILE *out, FILE *errors);
/* The table of keys, and the language of --keys, for help and the man page. */
void keys_list(struct manual *out);
void script_help(struct manual *out);
/* Restore the terminal, if the dashboard has it.  Async-signal-safe. */
void tui_restore_terminal(void);
