#include "io.h"

/* Prints the text so that Markdown takes none of it for markup. */
static void put_markdown(FILE *out, const char *text) {
    while (*text != '\0') {
        if (strchr("\\`*_[]<>#|^~", *text) != NULL) fputc('\\', out);
        text += print_character(out, text);
    }
}

void manual_head(struct manual *self, const char *title) {
    if (self->begun) fputc('\n', self->out);
    self->begun = self->indented = true;
    if (self->markdown) {
        fputs("## ", self->out);
        put_markdown(self->out, title);
    } else {
        print(self->out, title[strlen(title) - 1] == '?' ? "%s" : "%s:", title);
    }
    fputc('\n', self->out);
}

void manual_row(struct manual *self, const char *name, const char *description) {
    const int indent = self->indented ? 2 : 0;
    self->begun = true;
    if (!self->markdown) {
        print(self->out, "%*s%-*s %s\n", indent, "", self->width - indent, name, description);
        return;
    }
    print(self->out, "\n`%s`\n: ", name + strspn(name, " "));
    put_markdown(self->out, description);
    fputc('\n', self->out);
}

void manual_lines(struct manual *self, const char *text) {
    if (self->begun) fputc('\n', self->out);
    self->begun = true;
    for (const char *end; (end = strchr(text, '\n')) != NULL; text = end + 1) {
        struct text line = text_local(200);
        text_add_n(&line, text, (size_t)(end - text));
        if (!self->markdown) print(self->out, "%s", line.at);
        else if (*text == ' ') print(self->out, "  %s", line.at); /* four blanks begin code */
        else put_markdown(self->out, line.at);
        fputc('\n', self->out);
    }
}
