/* base/reader.h - the words of one statement, and what was expected instead.
 *
 * For every small language of the program: scenarios, traces, the dashboard's prompt, its scripts
 * of keys. Every question ("is this word `within`?", "is it a node?") either takes the word and
 * goes on, or notes what was asked for.  So the same grammar code also yields the error message and
 * the completions: what had been asked for at the place where it stopped.
 */
#ifndef BASE_READER_H
#define BASE_READER_H

#include "base/ids.h"
#include "base/text.h"

enum { STATEMENT_MESSAGE_BYTES = 384 };
/* The longest time that can be written. */
#define STATEMENT_DURATION_MAX_US (INT64_C(1000000) * US_PER_S)

struct statement_error {
    uint32_t column; /* 1-based, in characters */
    char message[STATEMENT_MESSAGE_BYTES];
};

/* What is no fixed word: symbol, how it is called in messages. */
#define WANTS(X)                                                                                   \
    X(WORD, "")                                                                                    \
    X(NODE, "a node")                                                                              \
    X(DURATION, "a duration such as 200ms or 1.5s")                                                \
    X(COUNTED, "a duration such as 200ms, 1.5s or 2P")                                             \
    X(TIME, "a time such as 2s, +200ms or +2P")                                                    \
    X(PERCENT, "a percentage from 0 to 100")                                                       \
    X(PPM, "a clock error from -900000 to 900000 ppm")                                             \
    X(RHO, "a number of ppm from 0 to 500000")                                                     \
    X(TERM, "a term from 1 to 4294967295")                                                         \
    X(NODES, "a number from 2 to 10")                                                              \
    X(CHOICE, "the number of a choice, from 1 to 4")                                               \
    X(FACTOR, "a factor from 1 to 100")                                                            \
    X(SEED, "a number, decimal or 0x...")                                                          \
    X(NAME, "a word without `/` or `%`")                                                           \
    X(TEXT, "a text")                                                                              \
    X(OBJECT, "a message such as {\"type\":\"stand\"}")                                            \
    X(QUOTED, "a text in \"...\"")                                                                 \
    X(WRITES, "a number of writes")                                                                \
    X(POINTS, "a number of points from 0 to 1000")                                                 \
    X(ROW, "a row of the screen")                                                                  \
    X(COLUMN, "a column of the screen")                                                            \
    X(END, "the end of the line")

enum want {
#define X(symbol, words) WANT_##symbol,
    WANTS(X)
#undef X
    WANT_COUNT
};

enum { READER_WANTED_MAX = 40 };

struct reader {
    const char *text; /* borrowed; valid UTF-8 without control characters */
    size_t length;    /* without comment and blanks at the end */
    size_t at, end;   /* the word at hand, [at, end); at == length: there is none */
    uint8_t nodes;    /* names are the first so many letters */
    bool failed;
    struct statement_error error; /* once failed */
    int wanted_count;
    enum want want[READER_WANTED_MAX];
    const char *word[READER_WANTED_MAX]; /* WANT_WORD */
    struct node_set named;               /* not wanted once more */
    uint16_t column[NODES_MAX];          /* where each node was first named, 0: nowhere */
};

/* Already failed when the line is not UTF-8 or has control characters. */
void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes);

/* Is there a word (and nothing failed yet)? */
bool reader_more(const struct reader *self);
/* 1-based column of the word at hand. */
uint32_t reader_column(const struct reader *self);
/* Does the word at hand begin with one of these characters? */
bool reader_starts(const struct reader *self, const char *characters);

/* Is it this one?  It is neither taken nor asked for. */
bool reader_is(const struct reader *self, const char *word);

/* Each takes what it asks for and answers true, or leaves it and answers false. */
bool reader_word(struct reader *self, const char *words); /* one word, or two: "no leader" */
/* The index of the one taken, or -1. */
int reader_choice(struct reader *self, const char *const *words, int count);
bool reader_node(struct reader *self, uint8_t *out);
/* Names up to the first word that is none; empty: there is none. */
struct node_set reader_nodes(struct reader *self);
bool reader_duration(struct reader *self, int64_t *out_us);
bool reader_counted(struct reader *self, struct duration *out);
/* "2s", or "+200ms" with *relative. */
bool reader_time(struct reader *self, struct duration *out, bool *relative);
bool reader_percent(struct reader *self, uint32_t *out_ppm);
bool reader_int(struct reader *self, enum want want, int64_t min, int64_t max, int64_t *out);
bool reader_seed(struct reader *self, uint64_t *out);
bool reader_name(struct reader *self, char *out, size_t bytes);
/* All the rest of the line; it must fit. */
bool reader_text(struct reader *self, char *out, size_t bytes);
/* The same of a JSON object with a `type`: the body of a message to a program. */
bool reader_object(struct reader *self, char *out, size_t bytes);
/* "A text" in quotation marks, with \" and \\ in it; `#` begins no comment there. */
bool reader_quoted(struct reader *self, char *out, size_t bytes);
/* The word at hand, whatever it is; returns its length, 0: there is none. */
size_t reader_any(struct reader *self, const char **word);
/* Is nothing left?  Fails otherwise. */
bool reader_end(struct reader *self);

/* None of what was asked for is there: note the error.  Always false.  Only the
 * first failure of a line counts. */
bool reader_fail(struct reader *self);
/* The same with a message of its own, about the word at hand. */
bool reader_fail_with(struct reader *self, const char *message);
/* "one of kill, revive, …": what has been asked for at the word at hand. */
void reader_say_wanted(const struct reader *self, struct text *out);

#endif
