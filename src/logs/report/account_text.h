/* An account as lines of text. */
#pragma once

#include <stdbool.h>

struct account;

enum {
    ACCOUNT_TERMINAL_COLS = 80,
    ACCOUNT_UNWRAPPED_COLS = 1 << 20, /* each sentence and each row is one line */
};

/* Receives a text line by line, without line breaks. */
struct line_sink {
    void (*put)(struct line_sink *self, const char *line);
};

/* Writes the finding, the four numbers, the tables and the notes.  A line is wider than `cols` only
 * if a single word is. */
void account_text_story(const struct account *account, int cols, struct line_sink *to);

/* Writes in the same way what cannot be told, and if `verbose` how much was read. */
void account_text_limits(const struct account *account, bool verbose, int cols,
                         struct line_sink *to);
