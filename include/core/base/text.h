/* Text in a fixed buffer.
 *
 * It always ends with a NUL.  What does not fit is cut between two characters.
 *
 * Foreign text (file names, arguments, anything in a trace) may contain terminal controls or
 * direction marks.  Such hidden characters are made visible, as in \u001b, before people see them.
 * A backslash is left alone, so it is safe to do this twice.
 */
#pragma once

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"

struct text {
    char *data;      /* borrowed */
    size_t capacity; /* its size, >= 1 */
    size_t length;   /* without the NUL */
    bool truncated;  /* something did not fit */
};

/* An empty text in this buffer, or in one that lasts to the end of the enclosing block. */
struct text text_init(char *buffer, size_t bytes);
#define text_local(size) text_init((char[size]){ 0 }, size)

/* Adds a string as it is. */
void text_add(struct text *self, const char *string);
/* Adds `length` bytes as they are; the string need not end with a NUL. */
void text_add_n(struct text *self, const char *string, size_t length);
/* Adds one byte.  A character that does not fit is left out as a whole, so the bytes of it that
 * were added are taken back, and nothing is added afterwards. */
void text_add_char(struct text *self, char c);
void text_add_spaces(struct text *self, int count);        /* none if count is negative */
void text_add_codepoint(struct text *self, uint32_t code); /* a code point, as UTF-8 */
/* Copies a string into a buffer of `bytes`, cut between two characters if it does not fit. */
void text_copy(char *out, size_t bytes, const char *string);

/* As printf, but %s and %c are made visible; their width counts columns, their precision
 * characters. */
void text_addf(struct text *self, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* text_addf() with its arguments in a va_list. */
void text_vaddf(struct text *self, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));
/* Formats into out[0, bytes) as text_addf() does, and returns `out`. */
char *text_format(char *out, size_t bytes, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* A formatted string that lasts to the end of the enclosing block. */
#define text_temp(...) text_format((char[512]){ 0 }, 512, __VA_ARGS__)

/* Adds a decimal number. */
void text_add_int(struct text *self, int64_t value);
/* What comes before item `index` of a list of `count`: nothing, ", ", or `last` (" and "). */
void text_add_separator(struct text *self, int index, int count, const char *last);
/* The ending of an English noun after this number: "" or "s". */
static inline const char *plural(uint64_t count) {
    return count == 1 ? "" : "s";
}

/* For use as arguments: text_addf(out, "for %s", short_time(us).data). */
struct short_text {
    char data[32];
};

/* Formats as text_addf() does; what does not fit is cut off. */
struct short_text short_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Rounded towards zero: "1.50 s", "120 ms", "0.3 ms"; "-" for TIME_PAST and TIME_NEVER. */
struct short_text short_time(int64_t us);
struct short_text short_letters(struct node_set set); /* "ABC", "" */
struct short_text short_set(struct node_set set);     /* "A B C", "nobody" */
struct short_text short_names(struct node_set set);   /* "A, B and C", "nobody" */
struct short_text short_duration(int64_t us);         /* exact: "0s", "1500ms", "250us" */
struct short_text short_symbolic_duration(struct duration duration); /* "1500ms", "0.5H" */
/* Returns a number with a comma between thousands: "6,665". */
struct short_text short_count(uint64_t count);
/* Returns a time as "16.0 s". */
struct short_text short_seconds(int64_t us);
struct short_text short_offset(int64_t us); /* exact: "+1h", "-90s", "+2d" */
const char *node_name(uint8_t node);        /* "A", "nobody"; static storage */
/* value / unit exactly: 1500 / 10000 is "0.15".  value >= 0, and unit is a power of ten. */
struct short_text short_decimal(int64_t value, int64_t unit);

/* ---- foreign text ---- */

enum { ESCAPED_CHAR_BYTES = 13 }; /* one character made visible, with its NUL */

/* Controls, direction marks, line separators, and other characters that show nothing. */
bool text_is_unprintable(uint32_t code);
/* Adds the first character, as \uXXXX if it is hidden or not UTF-8.  Returns its bytes. */
size_t text_add_escaped_char(struct text *self, const char *string);
/* Adds any string as one argument, for a command that people paste into bash or zsh.  That is
 * text_add_posix_quoted(), but hidden characters are written as escapes, in the form $'...'. */
void text_add_shell_word(struct text *self, const char *word);
/* Likewise a file's name, with ./ before it if it would be taken for an option. */
void text_add_shell_path(struct text *self, const char *path);
/* Adds any string as one argument for a POSIX shell, in single quotes if need be. */
void text_add_posix_quoted(struct text *self, const char *argument);
/* The columns that a string takes once it is made visible.  A character that the locale does not
 * know counts as 1. */
int text_columns(const char *string);
/* The bytes of the longest prefix that fits, combining marks included. */
size_t text_fit(const char *string, int columns);
/* The bytes that go on a line of `columns`.  It ends before a blank, so a single word may be
 * longer. */
size_t text_fit_words(const char *text, int columns);

/* ---- reading text ---- */

static inline bool text_equal(const char *a, const char *b) {
    return strcmp(a, b) == 0;
}
/* Does the string begin with `prefix`? */
static inline bool text_starts_with(const char *string, const char *prefix) {
    return strncmp(string, prefix, strlen(prefix)) == 0;
}
/* The line at *at, without its LF or CRLF; moves *at to the next.  Requires *at < end. */
const char *text_next_line(const char **at, const char *end, size_t *length);
/* The offset of `needle` in text[0..bytes), ignoring case; -1: it is not there. */
int text_find(const char *text, size_t bytes, const char *needle);
/* For "did you mean": returns the first of the words that is most like `word`, ignoring case, or
 * NULL if none is within one mistake, or two for long words. */
const char *text_closest_match(const char *word, const char *const *words, size_t count);

/* The bytes of the first character; 0: it is not UTF-8.  Never reads past a NUL. */
size_t text_char_length(const char *string, size_t length);
uint32_t text_decode_char(const char *character, size_t bytes); /* its code point */
/* Is this a later byte of a UTF-8 character, and not its first? */
static inline bool text_is_continuation(char c) {
    return ((unsigned char)c & 0xC0u) == 0x80u;
}

/* Each parses all of string[0..length), which need not end with a NUL, and allows no blanks.  On
 * failure or overflow *out is untouched. */
bool text_parse_uint(const char *string, size_t length, uint64_t *out);       /* decimal or 0x... */
bool text_parse_int(const char *string, size_t length, int64_t *out);         /* may have a sign */
bool text_parse_duration(const char *string, size_t length, int64_t *out_us); /* "1.5s", "0" */
/* What it accepts, for help and error messages. */
#define DURATION_SYNTAX "a number and a unit: us, ms, s or m (250us, 1.5s)"
bool text_parse_symbolic_duration(const char *string, size_t length,
                                  struct duration *out); /* also "2P" */
/* A sign and a duration, whose unit may also be h or d (days): "+1h", "-90s". */
bool text_parse_offset(const char *string, size_t length, int64_t *out_us);
/* A percentage from 0 to 100, as parts in a million: "12.5", "12%". */
bool text_parse_percent(const char *string, size_t length, uint32_t *out_ppm);
