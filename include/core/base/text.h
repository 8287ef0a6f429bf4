/* A string builder over a fixed buffer, with formatting and parsing helpers.  The buffer is always
 * NUL-terminated.  There are two kinds of text, which differ in what happens to their content:
 *
 * Display text is read by people.  If it does not fit, it is cut at a character boundary and ends
 * with "...".  File names, arguments and traces may contain terminal controls or direction marks,
 * so the formatter escapes unprintable characters, as in \u001b.  Backslashes are not escaped, so
 * escaping twice is harmless.  The formatter also hides the secrets in its arguments (redact.h).
 *
 * Exact text is read by a program: a path, command, setting, pattern or line of a protocol.  It is
 * never escaped or shortened.  If it does not fit, it becomes empty, and the caller must report an
 * error.  The compiler and .ci/lint/strings.py reject a caller that does not check.
 */
#pragma once

#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/time.h"

struct text {
    char *data;      /* borrowed */
    size_t capacity; /* size of `data` in bytes, >= 1 */
    size_t length;   /* without the NUL */
    bool truncated;  /* something did not fit; later appends are ignored */
    bool is_exact;
};

/* Return an empty display text or exact text that uses `buffer`. */
struct text text_init(char *buffer, size_t bytes);
struct text text_init_exact(char *buffer, size_t bytes);

/* Appends a string without escaping. */
void text_append(struct text *self, const char *string);
/* Appends `length` bytes without escaping.  The string need not be NUL-terminated. */
void text_append_n(struct text *self, const char *string, size_t length);
/* Like text_append_n(), but hides secrets. */
void text_append_redacted(struct text *self, const char *string, size_t length);
/* The same, but the text between the secrets is passed to `append`, which may escape it. */
void text_append_with_stars(struct text *self, const char *string, size_t length,
                            void (*append)(struct text *, const char *, size_t));
void text_append_char(struct text *self, char c);
void text_append_spaces(struct text *self, int count);        /* none if count is negative */
void text_append_codepoint(struct text *self, uint32_t code); /* encoded as UTF-8 */

/* Appends what printf would print, so widths and precisions count bytes.  The one difference is
 * that display text escapes and redacts the arguments of %s.  It supports all of ISO C but %n and
 * wide characters, which fail an assertion.  To align by columns, see text_append_padded(). */
void text_appendf(struct text *self, const char *format, ...) __attribute__((format(printf, 2, 3)));
void text_vappendf(struct text *self, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));
/* Appends an escaped string, and spaces up to a display width of abs(columns).  The spaces come
 * first if `columns` is positive, as for a width of printf. */
void text_append_padded(struct text *self, const char *string, int columns);

/* Copies a string into out[0, bytes) as display text, without escaping. */
void text_copy(char *out, size_t bytes, const char *string);
/* Formats display text into out[0, bytes), and returns `out`. */
char *text_format(char *out, size_t bytes, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Copy or format exact text into out[0, bytes).  If it does not fit, they leave `out` empty, set
 * errno to ENAMETOOLONG and return false.  Where it always fits, say so with ENSURE(). */
bool text_copy_exact(char *out, size_t bytes, const char *string)
    __attribute__((warn_unused_result));
bool text_format_exact(char *out, size_t bytes, const char *format, ...)
    __attribute__((format(printf, 3, 4), warn_unused_result));

/* Temporaries.  Their buffer lives until the end of the enclosing block, and the body of an `if` or
 * a loop is a block even without braces.  .ci/lint/strings.py rejects a temporary that is returned,
 * or assigned to anything declared outside that block. */
#define text_local(size) text_init((char[size]){}, size)
#define text_local_exact(size) text_init_exact((char[size]){}, size)
/* Returns formatted display text. */
#define text_temp(...) text_format((char[512]){}, 512, __VA_ARGS__)
/* Returns `string` as display text of at most `bytes` bytes, a constant.  This keeps a long
 * argument from displacing the rest of a message. */
#define text_excerpt(string, bytes) text_format((char[(bytes) + 1]){}, (bytes) + 1, "%s", string)

void text_append_int(struct text *self, int64_t value);
/* Appends the separator before item `index` of `count`: nothing, ", ", or `last` (such as " and
 * "). */
void text_append_separator(struct text *self, int index, int count, const char *last);
/* Returns the plural suffix for `count`: "" or "s". */
static inline const char *plural(uint64_t count) {
    return count == 1 ? "" : "s";
}

/* A small display text returned by value: text_appendf(out, "for %s", short_time(us).data).  The
 * `data` of a call's result lives only until the end of the statement. */
struct short_text {
    char data[32];
};

struct short_text short_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Formats a time, rounded towards zero: "1.50 s", "120 ms", "0.3 ms"; "-" for TIME_DISTANT_PAST and
 * TIME_NEVER. */
struct short_text short_time(int64_t us);
struct short_text short_letters(struct node_set set); /* "ABC", "" */
struct short_text short_set(struct node_set set);     /* "A B C", "nobody" */
struct short_text short_names(struct node_set set);   /* "A, B and C", "nobody" */
struct short_text short_duration(int64_t us);         /* exact: "0s", "1500ms", "250us" */
/* "1500ms", or a multiple of a timer: "0.5H". */
struct short_text short_symbolic_duration(struct duration duration);
/* Formats a number with thousands separators: "6,665". */
struct short_text short_count(uint64_t count);
struct short_text short_seconds(int64_t us);       /* rounded: "16.0 s" */
struct short_text short_whole_seconds(int64_t us); /* rounded: "16 s" */
struct short_text short_offset(int64_t us);        /* exact: "+1h", "-90s", "+2d" */
struct short_text short_offset_size(int64_t us);   /* the same without the sign */
const char *node_name(uint8_t node);               /* "A", "nobody"; static storage */
/* Formats value / unit exactly: 1500 / 10000 is "0.15".  Requires value >= 0 and a power of ten as
 * `unit`. */
struct short_text short_decimal(int64_t value, int64_t unit);

/* ---- untrusted text ---- */

enum { ESCAPED_CHAR_BYTES = 13 }; /* size of one escaped character, including the NUL */

/* Returns true for controls, direction marks, line separators and other invisible characters. */
bool text_is_unprintable(uint32_t code);
/* Appends the first character of `string`, as \uXXXX if it is unprintable or invalid UTF-8.
 * Returns the number of bytes consumed. */
size_t text_append_escaped_char(struct text *self, const char *string);
/* Appends a string quoted as one argument for pasting into bash or zsh.  Unlike
 * text_append_posix_quoted(), escapes unprintable characters with $'...'. */
void text_append_shell_word(struct text *self, const char *word);
/* Like text_append_shell_word(), but prepends ./ to a path that looks like an option. */
void text_append_shell_path(struct text *self, const char *path);
/* Appends a string as one POSIX shell argument, in single quotes if necessary. */
void text_append_posix_quoted(struct text *self, const char *argument);
/* Appends the first word of a POSIX shell command, without its quotes and backslashes, and returns
 * the rest of the command.  Clears *is_literal if the shell would expand or interpret the word. */
const char *text_read_shell_word(const char *command, struct text *out, bool *is_literal);
/* Returns the display width of a string after escaping.  A character unknown to the locale counts
 * as 1. */
int text_columns(const char *string);
/* Returns the length in bytes of the longest prefix that fits in `columns`.  The prefix includes
 * the combining marks of its last character. */
size_t text_fitting_length(const char *string, int columns);
/* Like text_fitting_length(), but breaks only before a space, so a single long word may exceed
 * `columns`. */
size_t text_fitting_words_length(const char *text, int columns);

/* ---- parsing ---- */

#define NO_BREAK_SPACE "\xc2\xa0" /* as in text that is copied from a web page */

static inline bool text_equal(const char *a, const char *b) {
    return strcmp(a, b) == 0;
}
static inline bool text_starts_with(const char *string, const char *prefix) {
    return strncmp(string, prefix, strlen(prefix)) == 0;
}
/* Returns the line at *at, without its LF or CRLF, and advances *at to the next line.  Requires *at
 * < end. */
const char *text_next_line(const char **at, const char *end, size_t *length);
/* Returns the offset of `needle` in text[0..bytes), ignoring case, or -1. */
int text_find(const char *text, size_t bytes, const char *needle);
/* Returns the entry of `words` closest to `word`, ignoring case, for "did you mean" messages.
 * Returns NULL if none is within one edit (two for long words). */
const char *text_closest_match(const char *word, const char *const *words, size_t count);

/* Returns the length in bytes of the first character, or 0 if it is invalid UTF-8.  Never reads
 * past a NUL. */
size_t text_char_length(const char *string, size_t length);
uint32_t text_decode_char(const char *character, size_t bytes); /* returns the code point */
static inline bool text_is_continuation(char c) {
    return ((unsigned char)c & 0xC0u) == 0x80u;
}

/* These parse all of string[0..length), which need not be NUL-terminated and must not contain
 * spaces.  On failure or overflow, *out is unchanged. */
bool text_parse_uint(const char *string, size_t length, uint64_t *out);       /* decimal or 0x... */
bool text_parse_int(const char *string, size_t length, int64_t *out);         /* may have a sign */
bool text_parse_duration(const char *string, size_t length, int64_t *out_us); /* "1.5s", "0" */
/* The duration syntax, for help and error messages. */
#define DURATION_UNITS "us, ms, s, m or h"
#define DURATION_SYNTAX "a number and a unit: " DURATION_UNITS " (250us, 1.5s)"
/* Returns true if the string begins like a number, but has a comma between its digits: "1,5s". */
bool text_has_decimal_comma(const char *string, size_t length);
#define NO_DECIMAL_COMMA "a number has no decimal comma or thousands separator, as in 1.5 or 1500"
bool text_parse_symbolic_duration(const char *string, size_t length,
                                  /* Also accepts a multiple of a timer: "2P". */
                                  struct duration *out);
/* Parses a signed duration, whose unit may also be d (days): "+1h", "-90s". */
bool text_parse_offset(const char *string, size_t length, int64_t *out_us);
/* Parses a percentage from 0 to 100 ("12.5", "12%") into parts per million. */
bool text_parse_percent(const char *string, size_t length, uint32_t *out_ppm);
