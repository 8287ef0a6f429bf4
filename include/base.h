/* base.h - what every room needs: assertions, errors, node ids, text, JSON, random numbers. */
#pragma once

#include <inttypes.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])
/* For the few functions that run for every event: inlines all that they call in their file. */
#define HOT_PATH __attribute__((flatten))

/* ==== Nodes and times.
 *
 * A node is a number from 0, shown as "A"; the lower number is the better candidate.  The number
 * says nothing about its place on the ring.
 */

enum {
    NODES_MIN = 2,
    NODES_MAX = 10,
    NODE_NONE = 0xff, /* "nobody", e.g. voted for none */
};

/* Times are signed microseconds.  A node's own time and the cluster's time are
 * kept in different structs; both start near 0. */
#define TIME_PAST INT64_MIN  /* before everything: "not set", "already over" */
#define TIME_NEVER INT64_MAX /* after everything: "no deadline" */
#define US_PER_MS INT64_C(1000)
#define US_PER_S INT64_C(1000000)
#define PPM_PER_ONE INT64_C(1000000)

/* These saturate: times from a trace can have any value. */
static inline int64_t time_plus(int64_t a, int64_t b) {
    if (b > 0 && a > INT64_MAX - b) return INT64_MAX;
    if (b < 0 && a < INT64_MIN - b) return INT64_MIN;
    return a + b;
}
static inline int64_t time_minus(int64_t a, int64_t b) {
    if (b < 0 && a > INT64_MAX + b) return INT64_MAX;
    if (b > 0 && a < INT64_MIN + b) return INT64_MIN;
    return a - b;
}

static inline int64_t time_min(int64_t a, int64_t b) {
    return a < b ? a : b;
}
static inline int64_t time_max(int64_t a, int64_t b) {
    return a > b ? a : b;
}

/* A set of nodes as a bitmask; bit i is node i.  A struct, so that a set and a
 * node cannot be swapped. */
struct node_set {
    uint16_t bits;
};
_Static_assert(NODES_MAX <= 16, "a node_set holds every node");

#define SET_EMPTY ((struct node_set){ 0 })

static inline struct node_set set_of(uint8_t node) {
    return (struct node_set){ (uint16_t)(1u << node) };
}
/* The first `count` nodes: the whole ring. */
static inline struct node_set set_all(uint8_t count) {
    return (struct node_set){ (uint16_t)((1u << count) - 1u) };
}
static inline bool set_has(struct node_set set, uint8_t node) {
    return node < NODES_MAX && ((set.bits >> node) & 1u) != 0;
}
/* NODE_NONE for the empty set. */
static inline uint8_t set_first(struct node_set set) {
    for (uint8_t i = 0; i < NODES_MAX; i++) {
        if ((set.bits >> i & 1u) != 0) return i;
    }
    return NODE_NONE;
}
static inline struct node_set set_with(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits | 1u << node) };
}
static inline struct node_set set_without(struct node_set set, uint8_t node) {
    return (struct node_set){ (uint16_t)(set.bits & ~(1u << node)) };
}
static inline struct node_set set_and(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits & b.bits) };
}
static inline struct node_set set_or(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits | b.bits) };
}
static inline struct node_set set_minus(struct node_set a, struct node_set b) {
    return (struct node_set){ (uint16_t)(a.bits & ~b.bits) };
}
static inline bool set_is_empty(struct node_set set) {
    return set.bits == 0;
}
static inline bool set_equal(struct node_set a, struct node_set b) {
    return a.bits == b.bits;
}
static inline uint8_t set_count(struct node_set set) {
    return (uint8_t)__builtin_popcount(set.bits);
}

/* The node's name: 'A' for 0.  Requires node < NODES_MAX. */
static inline char node_letter(uint8_t node) {
    return (char)('A' + node);
}

/* ==== Text in a fixed buffer.
 *
 * It always ends with a NUL.  What does not fit is cut between two characters.
 *
 * Foreign text (file names, arguments, anything in a trace) may contain terminal controls or
 * direction marks.  Such hidden characters are made visible, as in \u001b, before people see them.
 * A backslash is left alone, so it is safe to do this twice.
 */

struct text {
    char *at;      /* borrowed */
    size_t bytes;  /* its size, >= 1 */
    size_t length; /* without the NUL */
    bool cut;      /* something did not fit */
};

/* An empty text in this buffer, or in one that lasts to the end of the enclosing block. */
struct text text_in(char *buffer, size_t bytes);
#define text_local(size) text_in((char[size]){ 0 }, size)

/* These copy bytes as they are. */
void text_add(struct text *self, const char *string);
void text_add_n(struct text *self, const char *string, size_t length);
void text_add_char(struct text *self, char c);
void text_add_code(struct text *self, uint32_t code); /* a code point, as UTF-8 */
void text_copy(char *out, size_t bytes, const char *string);

/* As printf, but %s and %c are made visible; their width counts columns, their precision
 * characters. */
void text_addf(struct text *self, const char *format, ...) __attribute__((format(printf, 2, 3)));
void text_vaddf(struct text *self, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));
/* The same as snprintf; returns `out`. */
char *text_format(char *out, size_t bytes, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* A formatted string that lasts to the end of the enclosing block. */
#define text_temp(...) text_format((char[512]){ 0 }, 512, __VA_ARGS__)

void text_add_int(struct text *self, int64_t value);
/* What comes before item `index` of a list of `count`: nothing, ", ", or `last` (" and "). */
void text_add_separator(struct text *self, int index, int count, const char *last);
static inline const char *plural(uint64_t count) {
    return count == 1 ? "" : "s";
}

/* A scenario may count time in the protocol's timers: d, TH, H, L, P, E and R. */
enum duration_unit {
    DURATION_US,
    DURATION_HOP,
    DURATION_HOP_TIMEOUT,
    DURATION_HEARTBEAT,
    DURATION_LEASE,
    DURATION_PROMISE,
    DURATION_STAND,
    DURATION_RING,
    DURATION_UNIT_COUNT
};

/* A duration as written; timers_duration_us() gives its length in a run. */
struct duration {
    int64_t amount; /* microseconds, or thousandths of the timer */
    enum duration_unit unit;
};

/* For use as arguments: text_addf(out, "for %s", short_time(us).at). */
struct short_text {
    char at[32];
};
struct short_text short_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Rounded down: "1.50 s", "120 ms", "0.3 ms"; "-" for TIME_PAST and TIME_NEVER. */
struct short_text short_time(int64_t us);
struct short_text short_letters(struct node_set set);      /* "ABC", "" */
struct short_text short_set(struct node_set set);          /* "A B C", "nobody" */
struct short_text short_names(struct node_set set);        /* "A, B and C", "nobody" */
struct short_text short_duration(int64_t us);              /* exact: "0s", "1500ms", "250us" */
struct short_text short_counted(struct duration duration); /* the same, or "0.5H" */
const char *node_name(uint8_t node);                       /* "A", "nobody"; static storage */
/* value / unit exactly: 1500 / 10000 is "0.15".  value >= 0, and unit is a power of ten. */
struct short_text short_decimal(int64_t value, int64_t unit);

/* ---- foreign text ---- */

enum { VISIBLE_BYTES = 13 }; /* one character made visible, with its NUL */

/* Controls, direction marks, line separators, and other characters that show nothing. */
bool text_is_hidden(uint32_t code);
/* Adds the first character, as \uXXXX if it is hidden or not UTF-8.  Returns its bytes. */
size_t text_add_visible(struct text *self, const char *string);
/* A file name, quoted so that people can paste it into bash or zsh. */
void text_add_shell_word(struct text *self, const char *word);
/* Any string, quoted for a POSIX shell that we run. */
void text_add_argument(struct text *self, const char *argument);
/* The columns that a string takes once it is made visible.  Widths come from wcwidth(), which needs
 * a UTF-8 locale (main() sets one); a character that it does not know counts as 1. */
int text_columns(const char *string);
/* The bytes of the longest prefix that fits, combining marks included. */
size_t text_fit(const char *string, int columns);

/* ---- reading text ---- */

static inline bool text_equal(const char *a, const char *b) {
    return strcmp(a, b) == 0;
}
static inline bool text_starts(const char *string, const char *prefix) {
    return strncmp(string, prefix, strlen(prefix)) == 0;
}
/* The line at *at, without its LF or CRLF; moves *at to the next.  Requires *at < end. */
const char *text_next_line(const char **at, const char *end, size_t *length);
/* The offset of `part` in text[0..bytes), ignoring case; -1: it is not there. */
int text_find(const char *text, size_t bytes, const char *part);
/* For "did you mean": the most similar of the words, or NULL if none is close. */
const char *text_nearest(const char *word, const char *const *words, size_t count);

/* The bytes of the first character; 0: it is not UTF-8.  Never reads past a NUL. */
size_t text_character(const char *string, size_t length);
uint32_t text_code(const char *character, size_t bytes); /* its code point */
static inline bool text_is_continuation(char c) {
    return ((unsigned char)c & 0xC0u) == 0x80u;
}

/* Each parses all of string[0..length), which need not end with a NUL, and allows no blanks.  On
 * failure or overflow *out is untouched. */
bool text_parse_uint(const char *string, size_t length, uint64_t *out); /* decimal or 0x... */
bool text_parse_int(const char *string, size_t length, int64_t *out);   /* the same with a sign */
bool text_parse_duration(const char *string, size_t length, int64_t *out_us);     /* "1.5s", "0" */
bool text_parse_counted(const char *string, size_t length, struct duration *out); /* also "2P" */
bool text_parse_percent(const char *string, size_t length, uint32_t *out_ppm); /* "12.5", "12%" */

/* ==== The Gregorian calendar.  Times are microseconds since 1970. */

#define US_PER_DAY (86400 * US_PER_S)

struct date {
    int year, month, day; /* each from 1 */
};

/* Days since 1970-01-01.  A day beyond the end of its month counts into the next. */
int64_t calendar_days(struct date date);
struct date calendar_date(int64_t us);                           /* never earlier than the year 1 */
int64_t calendar_time_of_day(int64_t us);                        /* microseconds since midnight */
void calendar_add_date(struct text *out, int64_t us, bool year); /* "2026-12-23", "Dec 23" */
/* "22:03:11" with 0 to 6 decimals, rounded down. */
void calendar_add_time(struct text *out, int64_t us, int digits);
void calendar_add_zone(struct text *out, int32_t zone_s); /* east of UTC: "UTC", "+01:00" */

/* ==== Assertions, which stay on in every build.
 *
 * REQUIRE: the caller broke a contract.  ENSURE: this function broke its own.  Both are for
 * programming errors only, never for input, system errors or violated properties.
 */

/* Called before the program aborts, to restore the terminal.  It must be async-signal-safe, and be
 * set before threads start. */
extern void (*require_on_failure)(const char *text);
_Noreturn void require_failed(const char *kind, const char *expr, const char *file, int line);

#define REQUIRE_(kind, cond) ((cond) ? (void)0 : require_failed(kind, #cond, __FILE__, __LINE__))
#define REQUIRE(cond) REQUIRE_("require", cond)
#define ENSURE(cond) REQUIRE_("ensure", cond)
#define UNREACHABLE() require_failed("reach", "this line is unreachable", __FILE__, __LINE__)

/* ==== Random numbers.  There is no other source of them, so a seed decides a whole run. */

/* xoshiro256** 1.0, seeded through SplitMix64 (Blackman & Vigna, 2018; both in the public domain).
 * Written here because the same seed must give the same run on every libc. */
struct chooser {
    uint64_t state[4];
};

void chooser_init(struct chooser *self, uint64_t seed);
uint64_t chooser_next(struct chooser *self);
/* A value in [0, bound).  Requires bound > 0. */
uint32_t choose(struct chooser *self, uint32_t bound);
/* True with a probability of ppm in a million; draws nothing for 0 and a million. */
bool choose_ppm(struct chooser *self, uint32_t ppm);
/* One SplitMix64 step; also good for deriving one seed from another. */
uint64_t choose_splitmix64(uint64_t *state);

/* ==== Errors and exit codes. */

#define EXIT_CODES(X)                                                                              \
    X(EXIT_HOLDS, 0, "everything asked for holds")                                                 \
    X(EXIT_VIOLATED, 1, "a property was violated or an expectation failed")                        \
    X(EXIT_USAGE, 2, "bad usage or a bad scenario or trace; nothing was run")                      \
    X(EXIT_INCONCLUSIVE, 3, "incomplete: a limit was reached, a trace is cut short, --judge")      \
    X(EXIT_ENVIRONMENT, 4, "a system error: terminal, descriptors, threads, memory, disk")

enum exit_code {
#define X(symbol, number, help) symbol = number,
    EXIT_CODES(X)
#undef X
};
enum { EXIT_SIGNAL_BASE = 128 }; /* ended by signal n: 128 + n */

#define ERRS(X)                                                                                    \
    X(ERR_NONE, EXIT_HOLDS, "no error")                                                            \
    X(ERR_USAGE, EXIT_USAGE, "bad usage")                                                          \
    X(ERR_TRACE, EXIT_USAGE, "bad trace")                                                          \
    X(ERR_CUT_SHORT, EXIT_INCONCLUSIVE, "the trace was cut short")                                 \
    X(ERR_BUDGET, EXIT_INCONCLUSIVE, "budget exhausted")                                           \
    X(ERR_NO_FD, EXIT_ENVIRONMENT, "no file descriptors left")                                     \
    X(ERR_NO_THREAD, EXIT_ENVIRONMENT, "cannot start a thread")                                    \
    X(ERR_NO_MEMORY, EXIT_ENVIRONMENT, "out of memory")                                            \
    X(ERR_NO_TERMINAL, EXIT_ENVIRONMENT, "no usable terminal")                                     \
    X(ERR_NO_SANDBOX, EXIT_ENVIRONMENT, "cannot give a node a network of its own")                 \
    X(ERR_READ, EXIT_ENVIRONMENT, "cannot read")                                                   \
    X(ERR_WRITE, EXIT_ENVIRONMENT, "cannot write")                                                 \
    X(ERR_PIPE_CLOSED, EXIT_HOLDS, "the reader of our output went away")

enum err {
#define X(symbol, code, help) symbol,
    ERRS(X)
#undef X
    ERR_COUNT
};

/* What went wrong, for the line on stderr. */
struct err_info {
    char text[400];
};

#define err_info_say(self, ...) ((void)text_format((self)->text, sizeof(self)->text, __VA_ARGS__))
/* The same with the value `err`: return err_say(info, ERR_WRITE, "cannot write %s", path); */
#define err_say(self, err, ...) (err_info_say(self, __VA_ARGS__), (err))

const char *err_text(enum err err);
enum exit_code err_exit_code(enum err err);
/* The more important of two exit codes: 1, then signals, then 4, 2, 3, 0. */
int exit_code_worse(int a, int b);

/* ==== JSON, read in place.
 *
 * Check a text once with json_check().  The other functions take a pointer to the first byte of a
 * value in a checked text.
 */

enum { JSON_DEPTH_MAX = 32 };

/* Is text[0..length) exactly one object (RFC 8259, UTF-8)?  If not, *wrong is the offset of the
 * first bad byte, or `length` if the text ends too early. */
bool json_check(const char *text, size_t length, size_t *wrong);

enum json_type {
    JSON_NULL,
    JSON_BOOL,
    JSON_INTEGER,
    JSON_FRACTION,
    JSON_STRING,
    JSON_LIST,
    JSON_OBJECT
};
enum json_type json_type_of(const char *value);
extern const char *const json_type_words[]; /* for messages: "a list" */

struct json_member {
    const char *name; /* a JSON string; NULL in a list */
    const char *value;
};
/* Iterates over an object or a list, to which *at must point at first.  False: no more members. */
bool json_next(const char **at, struct json_member *out);

/* The value of an object's first member of this name, or NULL. */
const char *json_find(const char *object, const char *name);
/* False, and *out is untouched: the value is not an integer from min to max. */
bool json_integer(const char *value, int64_t min, int64_t max, int64_t *out);
/* Decodes a string; U+0000 and lone surrogates become U+FFFD. */
void json_string(const char *string, struct text *out);
bool json_string_is(const char *string, const char *word);
/* The same, ignoring case and underscores: leader_id, leaderId, LeaderID. */
bool json_name_is(const char *string, const char *word);
size_t json_length(const char *value);                /* its bytes as written */
void json_quote(const char *value, struct text *out); /* adds these bytes */

/* ==== The reader of one line, for scenarios, the prompt, scripts and the other small languages.
 *
 * Each reader_x() either consumes an x and returns true, or notes that an x was wanted and returns
 * false.  The list of what was wanted then gives both the error message and the completions.
 */

enum { STATEMENT_MESSAGE_BYTES = 384, READER_WANTED_MAX = 40 };
#define STATEMENT_DURATION_MAX_US (INT64_C(1000000) * US_PER_S)

struct statement_error {
    uint32_t line, column; /* from 1, in characters; only the errors of a file have a line */
    char message[STATEMENT_MESSAGE_BYTES];
};

/* What would have been accepted. */
struct wanted {
    enum want { WANT_WORD, WANT_NODE, WANT_DURATION, WANT_VALUE, WANT_END } kind;
    const char *words; /* the word itself; for the others their name in messages */
};

struct reader {
    const char *text; /* borrowed */
    size_t length;    /* without the comment and trailing blanks */
    size_t at, end;   /* the current word; at == length: there is none */
    uint8_t nodes;    /* how many letters are node names */
    bool failed;
    struct statement_error error; /* once it has failed */
    int wanted_count;
    struct wanted wanted[READER_WANTED_MAX];
    struct node_set named;      /* these may not be named again */
    uint16_t column[NODES_MAX]; /* where each node was first named; 0: nowhere */
};

/* Fails at once if the line is not UTF-8 or has control characters. */
void reader_init(struct reader *self, const char *text, size_t length, uint8_t nodes);

/* These only look at the current word. */
bool reader_more(const struct reader *self);
uint32_t reader_column(const struct reader *self);
bool reader_is(const struct reader *self, const char *word);
bool reader_starts(const struct reader *self, const char *characters); /* with any of these */

bool reader_word(struct reader *self, const char *words); /* one word, or two: "no leader" */
int reader_choice(struct reader *self, const char *const *words, int count); /* an index, or -1 */
size_t reader_any(struct reader *self, const char **word); /* its length; 0: there is none */
bool reader_node(struct reader *self, uint8_t *out);
bool reader_duration(struct reader *self, int64_t *out_us);
bool reader_counted(struct reader *self, struct duration *out);
bool reader_time(struct reader *self, struct duration *out, bool *relative); /* "2s", "+200ms" */
bool reader_percent(struct reader *self, uint32_t *out_ppm);
/* what: static storage, "a term from 1 to 9". */
bool reader_int(struct reader *self, const char *what, int64_t min, int64_t max, int64_t *out);
bool reader_seed(struct reader *self, uint64_t *out);
bool reader_name(struct reader *self, char *out, size_t bytes);   /* safe in a file name */
bool reader_quoted(struct reader *self, char *out, size_t bytes); /* "...", with \" and \\ in it */
bool reader_text(struct reader *self, char *out, size_t bytes);   /* the rest of the line */
bool reader_object(struct reader *self, char *out, size_t bytes); /* the same, JSON with a `type` */
/* Fails unless the line ends here. */
bool reader_end(struct reader *self);

/* These record an error at the current word and return false; only the first error of a line is
 * kept.  reader_fail() makes its message from what was wanted. */
bool reader_fail(struct reader *self);
bool reader_fail_with(struct reader *self, const char *message);
bool reader_failf(struct reader *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* "one of kill, revive, ..." */
void reader_say_wanted(const struct reader *self, struct text *out);
