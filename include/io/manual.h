/* Reference tables and paragraphs: as text that is wrapped to a width, for --help, `help` and
 * `list`, or as Markdown for the man page. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

struct manual {
    FILE *out;
    bool markdown;
    int columns;   /* text: the longest line; 0: nothing is wrapped */
    int width;     /* text: the column at which a row's description begins, less one */
    bool indented; /* rows are below a heading */
    bool begun;    /* something has been printed */

    /* For a search.  If `wanted` is set, only rows that mention it are printed, and a heading
     * waits in `held_head` for its first row, after `head_prefix` unless that is NULL. */
    const char *wanted, *head_prefix;
    char held_head[100];
};

/* Prints a heading, which must not be empty. */
void manual_head(struct manual *self, const char *title);

/* Prints a name and its description. */
void manual_row(struct manual *self, const char *name, const char *description);

/* Prints paragraphs, each of whose lines ends with a newline.  Prose is wrapped anew, and indented
 * lines are shell commands. */
void manual_lines(struct manual *self, const char *text);

/* Prints `lead` and then `text`, which has no newlines.  The text is wrapped, and its further lines
 * are indented to where it began. */
void manual_wrap(struct manual *self, const char *lead, const char *text);

/* Prints a shell command after `indent` blanks.  If it is too long, its comment moves to the line
 * above and it is continued with backslashes, so that it can still be pasted. */
void manual_command(struct manual *self, int indent, const char *command);

/* Returns how many bytes of `text` go on a line of `columns`.  The line ends before a blank, so
 * a single word may be longer. */
size_t manual_line_bytes(const char *text, int columns);

/* Returns the first place where a word of `text` begins with `wanted`, or NULL.  Case is ignored,
 * and a hyphen counts as a blank. */
const char *manual_mention(const char *text, const char *wanted);
