/* A streaming JSON writer. */
#include "runtime/io/writer.h"

#include <inttypes.h>
#include <stdio.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/summary.h"
#include "runtime/io/print.h"

static void begin_value(struct writer *self, const char *key) {
    if (self->needs_comma)
        fputc(',', self->out);
    self->needs_comma = true;
    if (key == NULL)
        return;

    fputc('"', self->out);
    print_lines(self->out, key);
    fputs("\":", self->out);
}

void writer_begin(struct writer *self, const char *key, char bracket) {
    REQUIRE(self->depth < (int)sizeof self->closing_brackets);

    begin_value(self, key);
    print(self->out, "%c", bracket);
    self->closing_brackets[self->depth++] = bracket == '{' ? '}' : ']';
    self->needs_comma = false;
}

void writer_end(struct writer *self) {
    REQUIRE(self->depth > 0);

    print(self->out, "%c", self->closing_brackets[--self->depth]);
    self->needs_comma = self->depth > 0;
    if (self->depth == 0)
        fputc('\n', self->out);
}

void writer_new_line(struct writer *self) {
    fputs(self->needs_comma ? ",\n" : "\n", self->out);
    self->needs_comma = false;
}

void writer_literal(struct writer *self, const char *key, const char *value) {
    begin_value(self, key);
    print_lines(self->out, value); /* stars in a number would not be JSON */
}

void writer_string(struct writer *self, const char *key, const char *value) {
    begin_value(self, key);
    if (value == NULL)
        fputs("null", self->out);
    else
        print_quoted(self->out, value);
}

void writer_number(struct writer *self, const char *key, int64_t value) {
    writer_literal(self, key, short_format("%" PRId64, value).data);
}

void writer_double(struct writer *self, const char *key, double value) {
    writer_literal(self, key, short_format("%.6g", value).data);
}

void writer_bool(struct writer *self, const char *key, bool value) {
    writer_literal(self, key, value ? "true" : "false");
}

void writer_measured(struct writer *self, const char *key, int64_t value) {
    if (value == SUMMARY_UNMEASURED)
        writer_literal(self, key, "null");
    else
        writer_put(self, key, value);
}
