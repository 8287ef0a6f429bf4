/* Formats help tables and paragraphs, as wrapped text for --help and the `help` and `list`
 * commands, or as Markdown for the man page. */
#pragma once

#include <stddef.h>
#include <stdio.h>

struct manual {
    FILE *out;
    bool is_markdown;
    int line_width;   /* text only; 0 disables wrapping */
    int name_width;   /* text only: width of the name column */
    bool is_indented; /* indent the rows, because a heading precedes them */
    bool has_output;
};

/* Prints a heading, which must not be empty. */
void manual_print_heading(struct manual *self, const char *title);

/* Prints a name and its description. */
void manual_print_row(struct manual *self, const char *name, const char *description);

/* Prints paragraphs of newline-terminated lines.  Prose is rewrapped.  Indented lines are treated
 * as shell commands. */
void manual_print_paragraphs(struct manual *self, const char *text);

/* Prints `prefix` and `text`, which must not contain newlines.  Wrapped lines are indented by the
 * width of `prefix`. */
void manual_print_wrapped(struct manual *self, const char *prefix, const char *text);
