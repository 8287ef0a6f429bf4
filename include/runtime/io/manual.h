/* Reference tables and paragraphs: as text that is wrapped to a width, for --help, `help` and
 * `list`, or as Markdown for the man page. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

struct manual {
    FILE *out;
    bool markdown;
    int columns;     /* text: the longest line; 0: nothing is wrapped */
    int name_width;  /* text: the column at which a row's description begins, less one */
    bool indented;   /* rows are below a heading */
    bool has_output; /* something has been printed */
};

/* Prints a heading, which must not be empty. */
void manual_heading(struct manual *self, const char *title);

/* Prints a name and its description. */
void manual_row(struct manual *self, const char *name, const char *description);

/* Prints paragraphs, each of whose lines ends with a newline.  Prose is wrapped anew, and indented
 * lines are shell commands. */
void manual_lines(struct manual *self, const char *text);

/* Prints `prefix` and then `text`, which has no newlines.  The text is wrapped, and its further
 * lines are indented to where it began. */
void manual_wrap(struct manual *self, const char *prefix, const char *text);
