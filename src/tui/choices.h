/* tui/choices.h - what people choose once and for all: theme and speed.
 *
 * One language for the `:` line and the file that remembers it (tui/remember.h): `theme light`,
 * `speed 0.5`.  No heap.
 */
#ifndef TUI_CHOICES_H
#define TUI_CHOICES_H

#include "tui/draw/draw.h"

/* symbol, word */
#define CHOICES(X)                                                                                 \
    X(THEME, "theme")                                                                              \
    X(SPEED, "speed")

enum choice_kind {
#define X(symbol, word) CHOICE_##symbol,
    CHOICES(X)
#undef X
        CHOICE_COUNT /* none: an empty line, a comment */
};

struct choice {
    enum choice_kind kind;
    enum theme theme;
    uint32_t speed_permille; /* of the cluster's clock; 0: it follows the story */
};

/* Line without its end.  False: *error says what was expected; the kind is known all the same if
 * the line begins with its word. */
bool choice_parse(const char *line, size_t length, struct choice *out,
                  struct statement_error *error);

/* How a dashboard is to begin. */
struct choices {
    enum theme theme;
    uint32_t speed_permille;
};
/* The lines that say so, each with its line break; none for what is so anyway. */
void choices_print(const struct choices *self, enum choice_kind kind, struct text *out);

const char *theme_name(int i); /* NULL: there are no more */

#endif
