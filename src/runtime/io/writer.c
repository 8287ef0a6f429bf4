/* Prints the results of a command, either as JSON or as text for people. */
#include "runtime/io/writer.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/rules.h"
#include "core/judge/unjudged.h"
#include "core/trace/property.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "runtime/io/print.h"

/* Prints what comes before a JSON value: a comma if it is not the first, and its key if it has
 * one. */
static void begin_value(struct writer *self, const char *key) {
    if (self->needs_comma)
        fputc(',', self->out);
    self->needs_comma = true;
    if (key != NULL)
        print(self->out, "\"%s\":", key);
}

void writer_begin(struct writer *self, const char *key, char bracket) {
    if (!self->json)
        return;

    REQUIRE(self->depth < (int)sizeof self->closing);

    begin_value(self, key);
    print(self->out, "%c", bracket);
    self->closing[self->depth++] = bracket == '{' ? '}' : ']';
    self->needs_comma = false;
}

void writer_end(struct writer *self) {
    if (!self->json)
        return;

    REQUIRE(self->depth > 0);

    print(self->out, "%c", self->closing[--self->depth]);
    self->needs_comma = self->depth > 0;
    if (self->depth == 0)
        fputc('\n', self->out);
}

void writer_new_line(struct writer *self) {
    if (self->json)
        fputs(self->needs_comma ? ",\n" : "\n", self->out);
    self->needs_comma = false;
}

void writer_text(struct writer *self, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    if (!self->json)
        print_arguments(self->out, format, arguments);
    va_end(arguments);
}

/* The formats are literals of our callers. */
#pragma GCC diagnostic ignored "-Wformat-nonliteral"

void writer_literal(struct writer *self, const char *key, const char *value, const char *format) {
    if (self->json) {
        begin_value(self, key);
        print(self->out, "%s", value);
    } else if (format != NULL) {
        print(self->out, format, value, text_equal(value, "1") ? "" : "s");
    }
}

void writer_string(struct writer *self, const char *key, const char *value, const char *format) {
    if (value == NULL) {
        writer_literal(self, key, "null", NULL);
    } else if (self->json) {
        begin_value(self, key);
        print_quoted(self->out, value);
    } else {
        writer_literal(self, key, value, format);
    }
}

void writer_number(struct writer *self, const char *key, int64_t value, const char *format) {
    writer_literal(self, key, short_format("%" PRId64, value).data, format);
}

void writer_double(struct writer *self, const char *key, double value, const char *format) {
    writer_literal(self, key, short_format(self->json ? "%.6g" : "%.1f", value).data, format);
}

void writer_bool(struct writer *self, const char *key, bool value, const char *format) {
    writer_literal(self, key, value ? "true" : "false", format);
}

void writer_seed(struct writer *self, const char *key, uint64_t seed, const char *format) {
    writer_string(self, key, short_format("%" PRIu64, seed).data, format);
}

void writer_rules(struct writer *self, const char *key, struct rule_set broken) {
    writer_begin(self, key, '[');
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        if (rule_broken(broken, rule))
            writer_put(self, NULL, rule_table[rule].name);
    }
    writer_end(self);
}

void writer_measured(struct writer *self, const char *key, int64_t value) {
    if (value == SUMMARY_UNMEASURED)
        writer_literal(self, key, "null", NULL);
    else
        writer_put(self, key, value);
}

void writer_summary(struct writer *self, const char *key, const struct summary *summary) {
    writer_begin(self, key, '{');
    for (enum summary_number number = 0; number < SUMMARY_NUMBERS; number++)
        writer_measured(self, summary_info[number].key, summary_value(summary, number));

    if (summary->goes_on[SUMMARY_DOWNTIME])
        writer_bool(self, "downtime_goes_on", true, NULL);
    if (summary->goes_on[SUMMARY_SPLIT_BRAIN])
        writer_bool(self, "split_brain_goes_on", true, NULL);

    if (summary->knows_machine)
        writer_bool(self, "machine_busy", summary->machine_busy, NULL);
    else
        writer_literal(self, "machine_busy", "null", NULL);
    writer_end(self);

    if (summary->source != NULL && summary->source->write_json != NULL)
        summary->source->write_json(self, summary);
}

void writer_unjudged(struct writer *self, const char *key, const struct unjudged *unjudged) {
    struct text all = text_local(600);
    unjudged_describe(unjudged, &all);
    if (all.length > 0)
        writer_text(self, "; not checked: %s", all.data);
    writer_begin(self, key, '[');

    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        if (unjudged->why[property] == UNJUDGED_NOT)
            continue;
        writer_begin(self, NULL, '{');
        writer_put(self, "property", property_name(property));
        writer_put(self, "why", unjudged_words(unjudged, unjudged->why[property]));
        writer_end(self);
    }

    writer_end(self);
}

void writer_wrapped(struct writer *self, int column, int indent, const char *words) {
    enum { COLUMNS = 80 };
    for (int margin = 0; *words != '\0'; margin = column = indent) {
        /* Take as many bytes as fit, and go back to a blank.  A longer word stays whole. */
        size_t length = text_fit(words, (size_t)(COLUMNS - column));
        while (length > 0 && words[length] != ' ' && words[length] != '\0')
            length--;
        if (length == 0)
            length = strcspn(words, " ");

        writer_text(self, "%*s%.*s\n", margin, "", (int)length, words);
        words += length + strspn(words + length, " ");
    }
}
