/* tui/line.h - one editable line of ASCII: a statement, the filter, the search. */
#ifndef TUI_LINE_H
#define TUI_LINE_H

#include <stdbool.h>

enum { TYPED_BYTES = 200 };

struct line {
    char text[TYPED_BYTES];
    int length, cursor;
};

/* The cursor is at its end. */
void line_set(struct line *line, const char *string);
/* Characters [from, to) go; the cursor is there. */
void line_cut(struct line *line, int from, int to);
/* At the cursor; false when it does not fit or cannot be shown. */
bool line_insert(struct line *line, int code);
/* A key that moves or deletes (tui/terminal/term.h); nothing for others. */
void line_edit(struct line *line, int code);

#endif
