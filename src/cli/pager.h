/* Shows long text, wrapped to the terminal's width and through a pager if needed. */
#pragma once

#include <stddef.h>

#include "runtime/io/manual.h"

struct pager {
    struct manual manual; /* print through this, or to its `out` */
    char *text;           /* owned; the buffered output if stdout is a terminal */
    size_t text_bytes;
};

/* Starts output for stdout.  The width is $COLUMNS, else the terminal's, else 80.  Do not move
 * *self before pager_close(). */
void pager_open(struct pager *self);

/* Shows the text.  If it is taller than the terminal, runs $PAGER, `less` or `more` and waits for
 * it; with no pager, prints it.  Returns the exit code. */
int pager_close(struct pager *self);
