/* Formats help tables and paragraphs as wrapped text or Markdown. */
#include "runtime/io/manual.h"

#include <stdio.h>
#include <string.h>

#include "core/base/text.h"
#include "runtime/io/print.h"

#define MARKUP "\\`*_[]<>#|^~" /* characters that are special in Markdown */

enum {
    PARAGRAPH_BYTES = 4096,
    DESCRIPTION_COLUMNS_MIN = 30, /* if narrower, the description goes below its name */
};

/* ---- wrapping -------------------------------------------------------------------------------- */

static void put_bytes(struct manual *self, const char *text, size_t bytes) {
    for (const char *end = text + bytes; text < end;)
        text += print_character(self->out, text);
}

void manual_print_wrapped(struct manual *self, const char *prefix, const char *text) {
    const int indent = text_columns(prefix);
    self->has_output = true;
    print(self->out, "%s", prefix);

    for (;;) {
        text += strspn(text, " ");
        const size_t bytes = self->line_width > 0
                                 ? text_fitting_words_length(text, self->line_width - indent)
                                 : strlen(text);
        put_bytes(self, text, bytes);
        fputc('\n', self->out);

        text += bytes;
        if (text[strspn(text, " ")] == '\0')
            return;
        print(self->out, "%*s", indent, "");
    }
}

/* Returns the offset of the next blank after `from` that is not inside quotes, or the length of the
 * command.  `from` must be outside quotes. */
static size_t next_shell_blank(const char *command, size_t from) {
    char quote = '\0';
    size_t i = from + strspn(command + from, " ");

    for (; command[i] != '\0' && (command[i] != ' ' || quote != '\0'); i++) {
        if (quote == '\0' && (command[i] == '\'' || command[i] == '"'))
            quote = command[i];
        else if (command[i] == quote)
            quote = '\0';
    }

    return i;
}

/* Prints a shell command after `indent` blanks.  If it is too long, its comment moves to the line
 * above and it is continued with backslashes, so that it can still be pasted. */
static void print_shell_command(struct manual *self, int indent, const char *command) {
    indent += (int)strspn(command, " ");
    command += strspn(command, " ");
    self->has_output = true;
    if (self->line_width == 0 || indent + text_columns(command) <= self->line_width) {
        print(self->out, "%*s%s\n", command[0] != '\0' ? indent : 0, "", command);
        return;
    }

    /* The command ends at the first word that begins with #. */
    size_t end = 0;
    while (command[end] != '\0' && command[end + strspn(command + end, " ")] != '#')
        end = next_shell_blank(command, end);
    if (command[end] != '\0')
        manual_print_wrapped(self, text_temp("%*s# ", indent, ""), strchr(command + end, '#') + 1);

    /* Each line takes at least one word, and leaves two columns for " \". */
    for (size_t from = 0; from < end; from += strspn(command + from, " ")) {
        const int blanks = from == 0 ? indent : indent + 4;
        size_t to = next_shell_blank(command, from);
        while (to < end) {
            const size_t next = next_shell_blank(command, to);
            if (blanks + (int)(next - from) + (next < end ? 2 : 0) > self->line_width)
                break;
            to = next;
        }

        print(self->out, "%*s", blanks, "");
        put_bytes(self, command + from, to - from);
        fputs(to < end ? " \\\n" : "\n", self->out);
        from = to;
    }
}

/* ---- headings, rows and paragraphs ----------------------------------------------------------- */

void manual_print_heading(struct manual *self, const char *title) {
    self->is_indented = true;
    if (self->has_output)
        fputc('\n', self->out);
    self->has_output = true;
    if (!self->is_markdown) {
        manual_print_wrapped(self, "",
                             text_temp(title[strlen(title) - 1] == '?' ? "%s" : "%s:", title));
        return;
    }

    fputs("## ", self->out);
    print_escaped(self->out, title, MARKUP);
    fputc('\n', self->out);
}

/* Prints a row as text: in two columns, or with the description below a name that is too long. */
static void put_text_row(struct manual *self, const char *name, const char *description) {
    const int indent = self->is_indented ? 2 : 0;
    const bool is_narrow = self->line_width - self->name_width - 1 < DESCRIPTION_COLUMNS_MIN;
    if (self->line_width == 0 || (!is_narrow && indent + text_columns(name) < self->name_width)) {
        const int padding = self->name_width - indent - text_columns(name);
        manual_print_wrapped(
            self, text_temp("%*s%s%*s ", indent, "", name, padding > 0 ? padding : 0, ""),
            description);
        return;
    }

    manual_print_wrapped(self, text_temp("%*s", indent + (int)strspn(name, " "), ""), name);
    manual_print_wrapped(self, text_temp("%*s", is_narrow ? indent + 8 : self->name_width + 1, ""),
                         description);
}

void manual_print_row(struct manual *self, const char *name, const char *description) {
    self->has_output = true;
    if (!self->is_markdown) {
        put_text_row(self, name, description);
        return;
    }

    /* Drop the leading blanks, which only align the name in text output. */
    print(self->out, "\n`%s`\n: ", name + strspn(name, " "));
    print_escaped(self->out, description, MARKUP);
    fputc('\n', self->out);
}

void manual_print_paragraphs(struct manual *self, const char *text) {
    if (self->has_output)
        fputc('\n', self->out);
    self->has_output = true;

    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        const bool is_prose = *text != ' ' && *text != '\n';
        struct text line = text_local(PARAGRAPH_BYTES);
        text_append_n(&line, text, (size_t)(end - text));

        while (is_prose && end[1] != ' ' && end[1] != '\n' && strchr(end + 1, '\n') != NULL) {
            text = end + 1;
            end = strchr(text, '\n');
            text_append_char(&line, ' ');
            text_append_n(&line, text, (size_t)(end - text));
        }

        if (self->is_markdown && is_prose) {
            print_escaped(self->out, line.data, MARKUP);
            fputc('\n', self->out);
        } else if (is_prose) {
            manual_print_wrapped(self, "", line.data);
        } else {
            print_shell_command(self, self->is_markdown ? 2 : 0,
                                line.data); /* an indent of four starts a code block */
        }
    }
}
