/* base.h - what every room needs: assertions, errors, node ids, text, JSON, random numbers. */
#ifndef BASE_H
#define BASE_H

#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* ==== Nodes, sets of nodes, and every limit of the program.
 *
 * A node is a small number, 0-based; node 0 is shown as "A".  The lower number
 * is the better candidate.  Its place on the ring is a different thing and is
 * never a number: the ring is a "who is next" table (election/elect.c), so the
 * two cannot be mixed up.
 */

enum {
    NODES_MIN = 2,
    NODES_MAX = 10,
    NODE_NONE = 0xff, /* "nobody", e.g. voted for none */
};

/* Times are signed microseconds.  A node's own time and the cluster's time are
 * kept apart by whose struct they live in; both start near 0. */
#define TIME_PAST INT64_MIN  /* before everything: "not set", "already over" */
#define TIME_NEVER INT64_MAX /* after everything: "no deadline" */
#define US_PER_MS INT64_C(1000)
#define US_PER_S INT64_C(1000000)
#define PPM_PER_ONE INT64_C(1000000)

/* Sums and differences of times that a stranger may have written, kept within bounds. */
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
    uint8_t count = 0;
    for (uint16_t rest = set.bits; rest != 0; rest = (uint16_t)(rest & (rest - 1u))) count++;
    return count;
}

/* The node's name: 'A' for 0.  Requires node < NODES_MAX. */
static inline char node_letter(uint8_t node) {
    return (char)('A' + node);
}

/* ==== Building and reading short texts without a heap.
 *
 * A struct text writes into the caller's buffer, always NUL-terminated; what
 * does not fit is cut between two characters and `cut` is set.  Here because the
 * pure layers may not use stdio; the shells may.
 *
 * Foreign text (file names, arguments, notes, all that a trace carries) may hold orders to a
 * terminal, or turn the direction of a line round.  Before people see it, what shows nothing is
 * made visible: \u001b.  A backslash stays itself, so that a text may come through here twice.
 */

struct text {
    char *at;      /* borrowed buffer */
    size_t bytes;  /* its size, >= 1 */
    size_t length; /* used, without the NUL */
    bool cut;      /* something did not fit */
};

/* How a scenario may count time: symbol, what stands behind the number. */
#define DURATION_UNITS(X)                                                                          \
    X(US, "")                                                                                      \
    X(HOP, "d")                                                                                    \
    X(HOP_TIMEOUT, "TH")                                                                           \
    X(HEARTBEAT, "H")                                                                              \
    X(LEASE, "L")                                                                                  \
    X(PROMISE, "P")                                                                                \
    X(STAND, "E")                                                                                  \
    X(RING, "R")

enum duration_unit {
#define X(symbol, word) DURATION_##symbol,
    DURATION_UNITS(X)
#undef X
    DURATION_UNIT_COUNT
};

/* A duration as it is written; timers_duration_us() says how long it is in a run. */
struct duration {
    int64_t amount; /* microseconds, or thousandths of the timer */
    enum duration_unit unit;
};

/* An empty text in this buffer: struct text words = text_in(buffer, sizeof buffer); */
struct text text_in(char *buffer, size_t bytes);
/* The same in a buffer of its own, which lasts as long as the block around. */
#define text_local(size) text_in((char[size]){ 0 }, size)
void text_add(struct text *self, const char *string);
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
/* What comes before item `index` of a list of `count`: nothing, ", ", or `last` (" and "). */
void text_add_separator(struct text *self, int index, int count, const char *last);
static inline const char *plural(uint64_t count) {
    return count == 1 ? "" : "s";
}
void text_add_n(struct text *self, const char *string, size_t length);
void text_add_char(struct text *self, char c);
void text_copy(char *out, size_t bytes, const char *string); /* as much as fits, bytes >= 1 */
void text_add_int(struct text *self, int64_t value);
void text_add_uint(struct text *self, uint64_t value);
/* value / unit exactly, a unit being a power of ten: 1500 of 10000 is "0.15"; value >= 0. */
void text_add_decimal(struct text *self, int64_t value, int64_t unit);
/* Node names without blanks between if separator is NULL: "ABC"; else joined. */
void text_add_set(struct text *self, struct node_set set, const char *separator);
void text_add_names(struct text *self, struct node_set set); /* "A, B and C" */
/* The shortest exact form: "0s", "1500ms", "2s", "250us"; negative with '-'. */
void text_add_duration(struct text *self, int64_t us);
void text_add_counted(struct text *self, struct duration duration); /* the same, or "0.5H" */
/* For people: "1.50 s", "120 ms", "0.3 ms", "-" for TIME_PAST and TIME_NEVER. */
void text_add_time(struct text *self, int64_t us);

/* ---- foreign text ---- */

enum { VISIBLE_BYTES = 13 }; /* one character made visible, with its NUL */

/* Controls, directions, ends of lines, and what has no width. */
bool text_is_hidden(uint32_t code);
/* The first character of `string`, \uXXXX if it is hidden or no UTF-8; returns its bytes. */
size_t text_add_visible(struct text *self, const char *string);
/* A file's name for a command line that can be pasted into bash or zsh: in quotes if need be. */
void text_add_shell_word(struct text *self, const char *word);
/* Anything, as it is, for a POSIX shell that is to run it. */
void text_add_argument(struct text *self, const char *argument);
/* The columns that a text takes on a terminal once it is made visible.  Widths come from wcwidth(),
 * which needs a UTF-8 locale (main() sets one); a character that it does not know counts as 1. */
int text_columns(const char *string);
/* The bytes of the longest prefix that fits into `columns`.  Combining marks stay with their base.
 */
size_t text_fit(const char *string, int columns);

/* Texts to be put into a sentence at once: text_addf(out, "for %s", short_time(us).at). */
struct short_text {
    char at[32];
};
struct short_text short_time(int64_t us);           /* as text_add_time() */
struct short_text short_set(struct node_set set);   /* "A B C", "nobody" */
struct short_text short_names(struct node_set set); /* "A, B and C", "nobody" */
struct short_text short_duration(int64_t us);       /* as text_add_duration() */
const char *node_name(uint8_t node);                /* "A", "nobody"; static storage */

static inline bool text_equal(const char *a, const char *b) {
    return strcmp(a, b) == 0;
}
static inline bool text_starts(const char *string, const char *prefix) {
    return strncmp(string, prefix, strlen(prefix)) == 0;
}
/* Where `part` is in text[0..bytes), whatever the case of its letters; -1: nowhere. */
int text_find(const char *text, size_t bytes, const char *part);
/* Bytes of the character that string[0..length) begins with; 0: it is no UTF-8.  Of a string
 * that ends with a NUL nothing behind that is looked at, however long `length`. */
size_t text_character(const char *string, size_t length);
uint32_t text_code(const char *character, size_t bytes); /* Unicode's number for it */

/* Parse the whole of string[0..length).  False (and *out untouched) when it is
 * not exactly one such value or does not fit. */
bool text_parse_uint(const char *string, size_t length, uint64_t *out); /* decimal or 0x… */
bool text_parse_int(const char *string, size_t length, int64_t *out);   /* decimal, '-' allowed */
/* number + us|ms|s|m, number may have a fraction ("1.5s"); "0" alone is 0.
 * Result in microseconds, at most about 290 years. */
bool text_parse_duration(const char *string, size_t length, int64_t *out_us);
/* The same, or so many of a timer: "2P", "0.5H", "1TH". */
bool text_parse_counted(const char *string, size_t length, struct duration *out);
/* "12", "12.5", "12%": in parts per million, 0..1,000,000. */
bool text_parse_percent(const char *string, size_t length, uint32_t *out_ppm);

/* The entry of words[0..count) nearest to word (edit distance, at most about a
 * third of its length), or NULL.  For "did you mean". */
const char *text_nearest(const char *word, const char *const *words, size_t count);

/* ==== Days since 1970 and dates of the Gregorian calendar, both ways. */

#define US_PER_DAY (86400 * US_PER_S)

struct date {
    int year, month, day; /* month and day from 1 */
};

/* Days since 1970-01-01; years from 1 on.  A day beyond its month's last is one of the next. */
int64_t calendar_days(struct date date);
/* Of microseconds since 1970; those before the year 1 count as its first day. */
struct date calendar_date(int64_t us);
/* Microseconds since midnight. */
int64_t calendar_time_of_day(int64_t us);

/* "2026-12-23"; without the year "Dec 23". */
void calendar_add_date(struct text *out, int64_t us, bool year);
/* "22:03:11", and 0 to 6 digits behind a point; never rounded up. */
void calendar_add_time(struct text *out, int64_t us, int digits);
/* "UTC", "+01:00"; zone_s: east of UTC. */
void calendar_add_zone(struct text *out, int32_t zone_s);

/* ==== Assertions that stay on in every build.
 *
 * REQUIRE  the caller broke the contract written in a header (argument, state).
 * ENSURE   this function broke its own promise (result, invariant).
 *
 * Both name a programmer error.  Neither is ever used for input, for the
 * operating system, or for a fact about the whole ring (two leaders are a
 * violated property, never an assertion).
 */

/* Called once with a one-line text before the program aborts; set by main
 * before threads start.  Restores the terminal and prints how to replay.
 * Must be async-signal-safe.  NULL: nothing is done. */
extern void (*require_on_failure)(const char *text);

/* Hands `KIND FILE:LINE: EXPR` to require_on_failure and traps. */
_Noreturn void require_failed(const char *kind, const char *expr, const char *file, int line);

#define REQUIRE_(kind, cond) ((cond) ? (void)0 : require_failed(kind, #cond, __FILE__, __LINE__))
#define REQUIRE(cond) REQUIRE_("require", cond)
#define ENSURE(cond) REQUIRE_("ensure", cond)
#define UNREACHABLE() require_failed("reach", "this line is unreachable", __FILE__, __LINE__)

/* ==== The single source of chance.
 *
 * Simulator, shortening and replay are the same loop with another chooser:
 * seeded or recorded.  Nothing else in the program draws a random number.
 */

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

/* ==== How the outside world says no, and what the program exits with.
 *
 * One row per failure: symbol, exit code, text.  Programmer errors are not
 * here (base/require.c), nor are violated properties (trace.h).
 */

/* Exit codes of the program; the only place that knows the numbers. */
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
    X(ERR_SCENARIO, EXIT_USAGE, "bad scenario")                                                    \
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

/* What went wrong in words, for the one line printed on stderr. */
struct err_info {
    char text[400];
};

/* Says it as text_addf() does: the format is ours, what %s stands for may be a stranger's. */
void err_info_say(struct err_info *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* The same; its value is `err`: return err_say(info, ERR_WRITE, "cannot write %s", path); */
#define err_say(self, err, ...) (err_info_say(self, __VA_ARGS__), (err))

const char *err_text(enum err err);         /* static storage, never NULL */
enum exit_code err_exit_code(enum err err); /* the row's exit code */
/* Of several exit codes the one to exit with.  What was found wrong stays found wrong: 1
 * beats all, then the signals, then 4, 2, 3. */
int exit_code_worse(int a, int b);

/* ==== JSON read where it stands: nothing is copied, nothing is allocated.
 *
 * A text is checked once, as a whole (RFC 8259, UTF-8).  Everything else takes pointers to the
 * first byte of a value within a text that was found good, and looks no further than that value.
 */

enum { JSON_DEPTH_MAX = 32 }; /* of lists and objects within each other */

/* Is text[0..length) one object, with blanks around it at most?
 *   wrong  if not: the offset of the first byte that cannot stand there; length: the text ends too
 *          early */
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

struct json_member {
    const char *name; /* a string; NULL in a list */
    const char *value;
};
/* Takes the members of an object or a list one by one.
 *   at  points to the value, or to the text, first; then it is the function's own
 * False: there is no further one. */
bool json_next(const char **at, struct json_member *out);

/* False: it does not fit. */
bool json_integer(const char *integer, int64_t *out);
/* What the string stands for; U+0000 and halves of surrogate pairs become U+FFFD. */
void json_string(const char *string, struct text *out);
bool json_string_is(const char *string, const char *word);
/* The same, however a language spells names: leader_id, leaderId, LeaderID. */
bool json_name_is(const char *string, const char *word);
/* How many bytes the value has as it is written; and these. */
size_t json_length(const char *value);
void json_quote(const char *value, struct text *out);

/* ==== The words of one statement, and what was expected instead.
 *
 * For every small language of the program: scenarios, traces, the dashboard's prompt, its scripts
 * of keys. Every question ("is this word `within`?", "is it a node?") either takes the word and
 * goes on, or notes what was asked for.  So the same grammar code also yields the error message and
 * the completions: what had been asked for at the place where it stopped.
 */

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
bool reader_failf(struct reader *self, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* "one of kill, revive, …": what has been asked for at the word at hand. */
void reader_say_wanted(const struct reader *self, struct text *out);

#endif
