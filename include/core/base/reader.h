/* The reader of one line, for scenarios, the prompt, scripts and the other small languages.
 *
 * Each reader_x() either consumes an x and returns true, or notes that an x was wanted and returns
 * false.  The list of what was wanted then gives both the error message and the completions.  Once
 * the reader has failed, it reads nothing more.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"

enum { STATEMENT_MESSAGE_BYTES = 576, READER_EXPECTED_MAX = 64 };
#define STATEMENT_DURATION_MAX_US (INT64_C(1000000) * US_PER_S)

struct statement_error {
    uint32_t line, column; /* from 1, in characters; only the errors of a file have a line */
    char message[STATEMENT_MESSAGE_BYTES];
};

/* What would have been accepted. */
struct expected {
    enum expected_kind {
        EXPECTED_WORD,
        EXPECTED_NODE,
        EXPECTED_DURATION,
        EXPECTED_VALUE,
        EXPECTED_END
    } kind;
    const char *text; /* the word itself; for the others their name in messages */
};

struct reader {
    const char *text;            /* borrowed */
    size_t length;               /* without the comment and trailing blanks */
    size_t word_start, word_end; /* the current word; at == length: there is none */
    uint8_t node_count;          /* how many letters are node names */
    bool failed;
    struct statement_error error; /* once it has failed */
    int expected_count;
    struct expected expected[READER_EXPECTED_MAX];
    struct node_set used_nodes;      /* these may not be named again */
    uint16_t node_column[NODES_MAX]; /* where each node was first named; 0: nowhere */
};

/* Starts at the first word of a line, without its comment.  It fails at once if the line is not
 * UTF-8 or has control characters. */
void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes);

/* Is a word left?  This and the next three functions consume nothing. */
bool reader_has_word(const struct reader *self);

/* The column of the current word, in characters from 1. */
uint32_t reader_column(const struct reader *self);

/* Is the current word `word`? */
bool reader_word_equals(const struct reader *self, const char *word);
bool reader_starts_with_any(const struct reader *self,
                            const char *characters); /* with any of these */

/* Reads one literal word, or several that blanks separate ("no leader").  Once the first has
 * matched, it is an error if the others do not follow. */
bool reader_word(struct reader *self, const char *phrase);
int reader_choice(struct reader *self, const char *const *words, int count); /* an index, or -1 */
size_t reader_any_word(struct reader *self, const char **word); /* its length; 0: there is none */

/* Reads a node's letter; it is an error if that node is in `used_nodes` already. */
bool reader_node(struct reader *self, uint8_t *out);

/* Reads a duration such as "200ms", of at most STATEMENT_DURATION_MAX_US. */
bool reader_duration(struct reader *self, int64_t *out_us);

/* Reads a duration that may also count timers of the protocol: "2P". */
bool reader_symbolic_duration(struct reader *self, struct duration *out);
/* Reads a point in time: "2s", or "+200ms", which is *relative. */
bool reader_time(struct reader *self, struct duration *out, bool *relative);

/* Reads the step of a clock, such as "+1h" or "-90s": not 0, and at most 10000 days. */
bool reader_offset(struct reader *self, int64_t *out_us);

/* Reads a percentage from 0 to 100, as parts in a million. */
bool reader_percent(struct reader *self, uint32_t *out_ppm);
/* Reads an integer from min to max.  `description` names it in messages, and is in static storage:
 * "a term from 1 to 9". */
bool reader_int(struct reader *self, const char *description, int64_t min, int64_t max,
                int64_t *out);

/* Reads an unsigned number of 64 bits, decimal or 0x... */
bool reader_seed(struct reader *self, uint64_t *out);
/* Copies a word into out[0, bytes).  It may become part of a file's name, so it must not choose a
 * folder, hide the file, or hold the `%` of a pattern. */
bool reader_file_name(struct reader *self, char *out, size_t bytes);
/* Copies a text in double quotes into out[0, bytes), without them.  A backslash escapes the next
 * character.  The text must not be empty. */
bool reader_quoted(struct reader *self, char *out, size_t bytes);
bool reader_rest_of_line(struct reader *self, char *out, size_t bytes); /* the rest of the line */

/* Writes a blank, and the string as reader_quoted() reads it. */
void reader_print_quoted(const char *string, struct text *out);

/* Reads a small letter and more of them, digits, `-` and `_`.  what: as for reader_int(). */
bool reader_identifier(struct reader *self, const char *description, char *out, size_t bytes);

/* Copies the rest of the line, which must be a JSON object whose "type" is a string that is not
 * empty. */
bool reader_json_message(struct reader *self, char *out, size_t bytes);
/* Returns true if the line ends here without an error; fails if a word is left. */
bool reader_end(struct reader *self);

/* These record an error at the current word and return false; only the first error of a line is
 * kept.  reader_fail() makes its message from what was wanted. */
bool reader_fail(struct reader *self);
/* Records this message, which is copied, as the error at the current word.  Returns false. */
bool reader_fail_with(struct reader *self, const char *message);
/* Records a formatted message as the error at the current word.  Returns false. */
bool reader_failf(struct reader *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* "one of kill, revive, ..." */
void reader_describe_expected(const struct reader *self, struct text *out);
