/* scenario/statement.h - one statement of the scenario language.
 *
 * The same words in files, at the dashboard's `:` prompt and in what the
 * dashboard saves.  A statement is a command that injects a fault
 * (trace/command.h), possibly into nodes whose names show only when it is carried out;
 * an expectation; or something between the scenario and its reader.  Parser, messages,
 * completion and help come from the tables COMMANDS, CONDITIONS and READER_STATEMENTS.
 */
#ifndef SCENARIO_STATEMENT_H
#define SCENARIO_STATEMENT_H

#include "scenario/condition.h"

#define EXPECT_STATEMENTS(X)                                                                       \
    X(EXPECT, "expect", "expect CONDITION within D",                                               \
      "fails unless the condition becomes true within D")                                          \
    X(EXPECT, "expect", "expect CONDITION for D",                                                  \
      "fails unless the condition is true from now on, for D")                                     \
    X(EXPECT, "expect", "expect outage below D",                                                   \
      "fails if nobody could act for D; while nobody can, it waits for the answer")

/* Between a scenario and its reader; these need no time: symbol, word, syntax, help. */
#define READER_STATEMENTS(X)                                                                       \
    X(SAY, "say", "say [TEXT]",                                                                    \
      "text for the reader; consecutive lines are one page, turned with Enter")                    \
    X(ASK, "ask", "ask COMMAND", "the reader does this; `run` does it by itself")                  \
    X(WAIT, "wait", "wait CONDITION [for D]",                                                      \
      "waits until the condition is true, or has been for D; never fails")                         \
    X(KEY, "wait", "wait key [KEY]", "waits for this key (default: Enter); `run` skips it")        \
    X(CHOICE, "choice", "choice TEXT",                                                             \
      "an answer to the page's question, 2 to 4 in a row; the reader guesses by its number")       \
    X(ANSWER, "answer", "answer N", "the N-th choice of the last question was right")              \
    X(RIDDLE, "riddle", "riddle CONDITION",                                                        \
      "the reader tries to make this true; the solution follows, up to an `expect` of the same")   \
    X(PAUSE, "pause", "pause", "on this page the clock stands while the reader is waited for")     \
    X(SLOW, "slow", "slow N", "on this page the clock runs at least N times slower")               \
    X(END, "end", "end", "the scenario ends here; not needed after the last line")

enum { CHOICES_MAX = 4 };

enum statement_kind {
    STATEMENT_COMMAND,
    STATEMENT_EXPECT,
#define X(symbol, word, syntax, help) STATEMENT_##symbol,
    READER_STATEMENTS(X)
#undef X
    STATEMENT_KIND_COUNT
};

/* Fixed size, no pointers.  Only what the kind needs means anything; the rest is 0. */
struct statement {
    enum statement_kind kind;
    struct command command;          /* COMMAND, ASK; its note: the text of SAY and CHOICE, a KEY */
    struct said said;                /* what is open of it */
    struct condition condition;      /* EXPECT, WAIT, RIDDLE; else CONDITION_NONE */
    int number;                      /* ANSWER, SLOW */
    uint16_t name_column[NODES_MAX]; /* 1-based column where a node is first named, 0: nowhere */
};

/* Parse one statement, without its time.  `#` starts a comment.  text need not be
 * NUL-terminated.  nodes bounds the names.
 * False: *error says where and what was expected; *out is then unspecified. */
bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error);

/* The same behind what `reader` has taken already, to the end of the line; its errors are in the
 * reader.  Held against the number of nodes it must still be. */
bool statement_read(struct reader *reader, struct statement *out);
/* Does the word at hand begin a statement that needs no time before it? */
bool statement_needs_no_time(const struct reader *reader);

/* Does a ring of `nodes` nodes have all that are named, and is no WHO nobody there? */
bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error);

/* Does it mean something to such nodes: to programs, a real system or the built-in election? False:
 * *error says why not, with column 1. */
bool statement_suits(const struct statement *self, const struct elect_config *nodes,
                     struct statement_error *error);

/* The canonical text: names in order, words separated by one blank.
 * statement_parse gives the same statement back. */
void statement_print(const struct statement *self, struct text *out);

/* ---- whom the words mean ------------------------------------------------------------- */

struct whom {
    const struct elect_config *elect;
    uint8_t leader; /* who leads now, or NODE_NONE */
    uint8_t first;  /* who led when next, others, minority and majority were fixed, or NODE_NONE */
};

struct node_set whom_nodes(const struct whom *self, uint8_t words);

enum { STATEMENT_COMMANDS_MAX = NODES_MAX * (NODES_MAX - 1) };
/* What is to be carried out, all in the same instant: one command, or one for each link.
 * 0: nobody leads yet, or those who are named have no link.  Requires: COMMAND or ASK. */
int statement_commands(const struct statement *self, const struct whom *whom,
                       struct command out[STATEMENT_COMMANDS_MAX]);

/* ---- completion and help -------------------------------------------------------------- */

enum { CANDIDATES_MAX = 32 };

/* What could stand at the cursor. */
struct candidates {
    size_t start; /* offset of the word to replace; it ends at the cursor */
    int count;
    const char *word[CANDIDATES_MAX];   /* static storage; each begins with what is there already */
    char hint[STATEMENT_MESSAGE_BYTES]; /* what is expected there, in words; "" for nothing */
};

/* Adds the word, if there is room and it goes on from what is typed: text from `start` to the
 * cursor. */
void candidates_offer(struct candidates *self, const char *word, const char *text, size_t cursor);

/* cursor: offset in text, <= length; what stands behind it is not looked at. */
void statement_complete(const char *text, size_t length, size_t cursor, uint8_t nodes,
                        struct candidates *out);

/* The same of a condition, as condition_parse() takes it. */
void condition_complete(const char *text, size_t cursor, uint8_t nodes, struct candidates *out);
/* The same in a line of settings, as settings_parse() takes them. */
void settings_complete(const char *text, size_t cursor, struct candidates *out);

/* Row i of all that the language has, for help: commands, `expect`, readings, conditions, the words
 * for WHO.  False: there are no more. */
bool statement_help(int i, const char **syntax, const char **help);

#endif
