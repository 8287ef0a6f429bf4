/* Reference tables: as text for --help and `list`, or as Markdown for the man page. */
#pragma once

#include <stdbool.h>
#include <stdio.h>

struct manual {
    FILE *out;
    bool markdown;
    int width;     /* text: the column at which a row's description begins, less one */
    bool indented; /* rows are below a heading */
    bool begun;    /* something has been printed */
};

/* Prints a heading, which must not be empty. */
void manual_head(struct manual *self, const char *title);

/* Prints a name and its description. */
void manual_row(struct manual *self, const char *name, const char *description);
/* A paragraph; each line ends with a newline.  Indented lines are commands. */
void manual_lines(struct manual *self, const char *text);
