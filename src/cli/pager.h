/* Shows long text, wrapped to the terminal's width and through a pager if needed. */
#pragma once

#include <stddef.h>

#include "runtime/io/manual.h"

struct pager {
    struct manual manual; /* print with the manual_*() functions, or directly to manual.out */
    char *text;           /* owned; the buffered output if stdout is a terminal */
    size_t text_bytes;
};

/* Starts output for stdout.  The line width comes from $COLUMNS, or else from the terminal, and
 * defaults to 80.  Do not move *self before pager_close(). */
void pager_open(struct pager *self);

/* Shows the text.  If the text is taller than the terminal, runs $PAGER, `less` or `more` and waits
 * for the pager to exit.  Otherwise, or if there is no pager, prints the text.  Returns the exit
 * code. */
int pager_close(struct pager *self);
