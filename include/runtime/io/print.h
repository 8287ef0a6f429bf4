/* Printing for people.  The format is ours, with its line breaks.  What %s stands for may be
 * hostile, so its control characters are escaped.  Formats are those of text_addf(). */
#pragma once

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "core/trace/summary.h"

/* Prints as fprintf would, at most 32 KiB at a time.  Longer output ends with "...". */
void print(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Does what print() does, with a va_list. */
void print_arguments(FILE *out, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

/* With a backslash before each of the `special` characters. */
void print_escaped(FILE *out, const char *string, const char *special);
/* In quotes, as JSON; bytes that are not UTF-8 are made visible. */
void print_quoted(FILE *out, const char *string);

/* A piece of a line, returned by value as struct short_text is. */
struct line_text {
    char data[300];
};

/* Returns the end of an error message that suggests the nearest of the words, or "" if none is
 * near.  The leading dashes of an option are kept. */
struct line_text did_you_mean(const char *word, const char *const *words, int count);

/* The first character of `string`; returns its bytes. */
size_t print_character(FILE *out, const char *string);
/* A text of any length; its line breaks are kept. */
void print_lines(FILE *out, const char *string);
/* The same for the part of a text that comes before `end`. */
void print_lines_until(FILE *out, const char *string, const char *end);

/* Does the user's locale use UTF-8?  If that locale is not installed, its name decides. */
bool print_is_unicode(void);
/* Returns the line with the numbers of a run, in ASCII unless print_is_unicode().  `style` is as
 * for summary_describe(). */
struct line_text print_format_metrics(const struct summary *summary, unsigned style);

#define VERDICT_INDENT "      " /* of the lines below a verdict */
