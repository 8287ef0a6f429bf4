/* The results of a command, as text or as JSON.  Nothing is kept, and nothing can fail.
 *
 * A command states each result once: its key, its value, and the text that shows it to people.
 *
 *     struct writer out = { .out = stdout, .json = options_json(options) };
 *     writer_begin(&out, NULL, '{');
 *     writer_show(&out, "name", name, "%s: ");              {"name":"demo",     demo:
 *     writer_show(&out, "events", count, "%s event%s\n");    "events":79}       79 events
 *     writer_end(&out);
 *
 *   key     NULL: the value is in a list, or is the whole document
 *   format  its first %s is the value, and may have a width; after a number, a second %s is the "s"
 *           of the plural.  NULL: the value is only in the JSON.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "core/election/rules.h"
#include "core/judge/unjudged.h"
#include "core/trace/summary.h"

struct writer {
    FILE *out;
    bool json;
    bool needs_comma;
    int depth;
    char closing[8]; /* brackets of the open objects and lists */
};

/* Opens an object ('{') or a list ('[').  Text shows neither. */
void writer_begin(struct writer *self, const char *key, char bracket);
/* Closes the innermost object or list that writer_begin() has opened. */
void writer_end(struct writer *self);

/* In JSON, the next value begins on a new line. */
void writer_new_line(struct writer *self);

/* A number, a bool, or a string; a NULL string is null in JSON, and is left out of the text. */
#define writer_show(self, key, value, format)                                                      \
    _Generic((value),                                                                              \
        char *: writer_string,                                                                     \
        const char *: writer_string,                                                               \
        double: writer_double,                                                                     \
        bool: writer_bool,                                                                         \
        default: writer_number)(self, key, value, format)
/* Only in the JSON. */
#define writer_put(self, key, value) writer_show(self, key, value, NULL)
/* Only in the text. */
void writer_text(struct writer *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Only in the text: ends a line that has reached `column` with these words, broken at blanks to fit
 * 80 columns.  Further lines begin at `indent`. */
void writer_wrapped(struct writer *self, int column, int indent, const char *words);

/* This and the next three functions are what writer_show() calls, by the type of its value. */
void writer_string(struct writer *self, const char *key, const char *value, const char *format);
void writer_number(struct writer *self, const char *key, int64_t value, const char *format);
void writer_double(struct writer *self, const char *key, double value, const char *format);
void writer_bool(struct writer *self, const char *key, bool value, const char *format);
/* A value that is valid JSON as it is: 2.301, null. */
void writer_literal(struct writer *self, const char *key, const char *value, const char *format);
/* A string in JSON: not every reader keeps all 64 bits of a number. */
void writer_seed(struct writer *self, const char *key, uint64_t seed, const char *format);
/* The names of the broken rules; only in the JSON. */
void writer_rules(struct writer *self, const char *key, struct rule_set broken);
/* A number, or null for SUMMARY_UNMEASURED; only in the JSON. */
void writer_measured(struct writer *self, const char *key, int64_t value);

/* {"failover_us":…,"downtime_us":…,"split_brain_us":…,"lost_writes":…} with null for what is not
 * measured; only in the JSON.  What else its source has measured follows in further members. */
void writer_summary(struct writer *self, const char *key, const struct summary *summary);
/* [{"property":"S2","why":"..."}], or "; not checked: S2 (...): ..." if there is any. */
void writer_unjudged(struct writer *self, const char *key, const struct unjudged *unjudged);
