/* Terminal-safe printing.  The format string is trusted, but %s arguments are not, so their control
 * characters are escaped and their secrets hidden.  Formats are those of text_appendf(). */
#pragma once

#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include "core/trace/summary.h"

/* Prints as fprintf would. */
void print(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));

void print_va_list(FILE *out, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

/* Prints `string` with a backslash before each character in `special`. */
void print_escaped(FILE *out, const char *string, const char *special);
/* Prints `string` as a JSON string.  Invalid UTF-8 is made visible. */
void print_quoted(FILE *out, const char *string);
/* The same without hiding secrets, for a terminal's commands. */
void print_quoted_verbatim(FILE *out, const char *string);

/* A line of text returned by value, like struct short_text. */
struct line_text {
    char data[300];
};

/* Returns "; did you mean `X`?", where X is the closest match for `word` among `words`.  Returns ""
 * if none is close.  The leading dashes of an option are preserved. */
struct line_text did_you_mean(const char *word, const char *const *words, int count);

/* Prints the first character of `string` and returns its length in bytes. */
size_t print_character(FILE *out, const char *string);
/* Prints text of any length, preserving its line breaks.  It hides no secrets, so it is for our own
 * text, and for display text. */
void print_lines(FILE *out, const char *string);
/* Like print_lines(), up to `end`. */
void print_lines_until(FILE *out, const char *string, const char *end);

/* Returns true if the user's locale uses UTF-8.  If the locale is not installed, its name is
 * searched for "utf-8" or "utf8". */
bool print_is_unicode(void);
/* Formats a run's metrics as one line, in ASCII unless print_is_unicode().  `style` is as for
 * summary_describe(). */
struct line_text print_format_metrics(const struct summary *summary, unsigned style);

#define VERDICT_INDENT "      " /* for the lines below a verdict */
