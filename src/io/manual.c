/* Prints reference tables, either as text for --help and `list`, or as Markdown for the man
 * page.
 *
 * `begun` says that something has been printed, so that a blank line must come before the next
 * part.  `indented` says that rows stand below a heading, and `width` is that of the column of
 * names, including the indent.  print_escaped() puts a backslash before each of the given
 * characters. */
#include "io/manual.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "io/print.h"

#define MARKUP "\\`*_[]<>#|^~" /* what has a meaning in Markdown */

/* Prints a heading, below which rows are indented.  As text it gets a colon, unless it is a
 * question. */
void manual_head(struct manual *self, const char *title) {
    if (self->begun)
        fputc('\n', self->out);
    self->begun = true;
    self->indented = true;
    if (self->markdown) {
        fputs("## ", self->out);
        print_escaped(self->out, title, MARKUP);
    } else {
        print(self->out, title[strlen(title) - 1] == '?' ? "%s" : "%s:", title);
    }

    fputc('\n', self->out);
}

/* Prints a name and its description: in two columns, or as an item of a Markdown definition
 * list. */
void manual_row(struct manual *self, const char *name, const char *description) {
    const int indent = self->indented ? 2 : 0;
    self->begun = true;
    if (!self->markdown) {
        print(self->out, "%*s%-*s %s\n", indent, "", self->width - indent, name, description);
        return;
    }

    /* A name may be indented to align it in the text; Markdown has no use for those blanks. */
    print(self->out, "\n`%s`\n: ", name + strspn(name, " "));
    print_escaped(self->out, description, MARKUP);
    fputc('\n', self->out);
}

/* Prints a paragraph whose lines each end with a newline.  Indented lines are commands, which
 * become code in Markdown. */
void manual_lines(struct manual *self, const char *text) {
    if (self->begun)
        fputc('\n', self->out);
    self->begun = true;

    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        /* 200 bytes are ample for a line of help; a longer one would be cut. */
        struct text line = text_local(200);
        text_add_n(&line, text, (size_t)(end - text));
        if (!self->markdown)
            print(self->out, "%s", line.data);
        else if (*text == ' ')
            print(self->out, "  %s", line.data); /* four blanks begin code */
        else
            print_escaped(self->out, line.data, MARKUP);

        fputc('\n', self->out);
    }
}
