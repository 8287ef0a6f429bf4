/* A word-by-word parser for one line of a scenario, a key script or the dashboard's command prompt.
 *
 * Each reader_x() either consumes an x and returns true, or records that an x was expected and
 * returns false.  The expected items are used for error messages and tab completion.  After an
 * error, all further reads fail.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/base/time.h"

enum { STATEMENT_MESSAGE_BYTES = 704, STATEMENT_REASON_BYTES = 200, READER_EXPECTED_MAX = 64 };
#define STATEMENT_DURATION_MAX_US (INT64_C(1000000) * US_PER_S)

struct statement_error {
    uint32_t line, column; /* 1-based, in characters; `line` is set only for files */
    char message[STATEMENT_MESSAGE_BYTES];
    /* The message without any advice.  Only statement_fail() sets it. */
    char reason[STATEMENT_REASON_BYTES];
};

/* An item that would have been accepted at the current word. */
struct expected {
    enum expected_kind {
        EXPECTED_WORD,
        EXPECTED_NODE,
        EXPECTED_DURATION,
        EXPECTED_VALUE,
        EXPECTED_END
    } kind;
    const char *text; /* the literal word, or a description for messages */
};

struct reader {
    const char *text;            /* borrowed */
    size_t length;               /* without the comment and trailing blanks */
    size_t line_length;          /* with them */
    size_t word_start, word_end; /* the current word; word_start == length at the end of the line */
    uint8_t node_count;
    bool failed;
    struct statement_error error; /* valid if `failed` */
    int expected_count;
    struct expected expected[READER_EXPECTED_MAX];
    struct node_set used_nodes;      /* nodes already read; reading one again is an error */
    uint16_t node_column[NODES_MAX]; /* where each node first appeared, or 0 */
};

/* Starts reading a line at its first word, ignoring any comment.  Fails immediately if the line is
 * not UTF-8 or contains control characters. */
void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes);
/* Starts reading the next line of a file.  Returns false at its end.  A line that is not UTF-8 is
 * the last, since the others would only repeat its error. */
bool reader_next_line(struct reader *self, struct text_lines *lines, uint8_t nodes);
/* Takes the rest of the line as free text, in which only a `#` that stands alone begins a comment.
 * Does not consume input. */
void reader_begin_text(struct reader *self);

/* Returns true if a word is left.  Does not consume input, nor do the next three functions. */
bool reader_has_word(const struct reader *self);

/* Returns the 1-based column of the current word, in characters. */
uint32_t reader_column(const struct reader *self);

bool reader_word_equals(const struct reader *self, const char *word);
bool reader_starts_with_any(const struct reader *self, const char *characters);

/* Reads a literal word or a space-separated phrase ("no leader").  Once the first word matches, the
 * others are mandatory. */
bool reader_word(struct reader *self, const char *phrase);
/* Reads one of `words`.  Returns its index, or -1 if none matches. */
int reader_choice(struct reader *self, const char *const *words, int count);
/* Reads any word and points *word at it.  Returns its length, or 0 if no word is left. */
size_t reader_any_word(struct reader *self, const char **word);

/* Reads a node letter.  Fails if the node is already in `used_nodes`. */
bool reader_node(struct reader *self, uint8_t *out);

/* Reads a duration such as "200ms", of at most STATEMENT_DURATION_MAX_US. */
bool reader_duration(struct reader *self, int64_t *out_us);

/* Reads a duration that may also be a multiple of a protocol timer (struct duration). */
bool reader_symbolic_duration(struct reader *self, struct duration *out);
/* Reads an absolute time ("2s") or a relative time ("+200ms"). */
bool reader_time(struct reader *self, struct duration *out, bool *relative);

/* Reads a nonzero clock offset of at most 10000 days, such as "+1h" or "-90s". */
bool reader_offset(struct reader *self, int64_t *out_us);

/* Reads a percentage from 0 to 100, as parts per million. */
bool reader_percent(struct reader *self, uint32_t *out_ppm);
/* Reads an integer from min to max.  `description` is a static string for messages, such as "a term
 * from 1 to 9". */
bool reader_int(struct reader *self, const char *description, int64_t min, int64_t max,
                int64_t *out);

/* Reads an unsigned 64-bit number, decimal or 0x... */
bool reader_seed(struct reader *self, uint64_t *out);
/* Reads a word that is safe as part of a file name: no path separator, no `%` and no leading
 * dot. */
bool reader_file_name(struct reader *self, char *out, size_t bytes);
/* Reads a non-empty double-quoted string into `out`, without the quotes.  A backslash escapes the
 * next character. */
bool reader_quoted(struct reader *self, char *out, size_t bytes);
bool reader_rest_of_line(struct reader *self, char *out, size_t bytes);

/* Appends a space and the string, quoted for reader_quoted(). */
void reader_append_quoted(const char *string, struct text *out);

/* Reads a word matching [a-z][a-z0-9_-]*.  `description` is as for reader_int(). */
bool reader_identifier(struct reader *self, const char *description, char *out, size_t bytes);

/* Reads the rest of the line, which must be a JSON object with a non-empty string "type". */
bool reader_json_message(struct reader *self, char *out, size_t bytes);
/* Returns true at the end of an error-free line; fails if a word is left. */
bool reader_end(struct reader *self);

/* Records an error at the current word, listing the expected items, and returns false.  Only the
 * first error of a line is kept. */
bool reader_fail(struct reader *self);
/* Fails, and returns true, if the current word is a number with a decimal comma. */
bool reader_reject_decimal_comma(struct reader *self);
/* Like reader_fail(), with a copy of `message`. */
bool reader_fail_with(struct reader *self, const char *message);
/* Like reader_fail(), with a formatted message. */
bool reader_failf(struct reader *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Appends the expected items: "one of kill, revive, ..." */
void reader_describe_expected(const struct reader *self, struct text *out);
