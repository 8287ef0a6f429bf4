/* Statements: a command, an expectation, or a step of a lesson.  Functions that take a `struct
 * statement_error` return false after they have filled it in. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"

enum statement_kind {
    STATEMENT_COMMAND,
    STATEMENT_EXPECT,
    /* the others are for a lesson's reader, and need no time in front of them */
    STATEMENT_SAY,
    STATEMENT_ASK,
    STATEMENT_WAIT,
    STATEMENT_KEY,
    STATEMENT_CHOICE,
    STATEMENT_ANSWER,
    STATEMENT_RIDDLE,
    STATEMENT_STOP_CLOCK,
    STATEMENT_SLOW,
    STATEMENT_END,
    STATEMENT_KIND_COUNT
};

/* Members that the kind does not use are 0. */
struct statement {
    enum statement_kind kind;
    struct command command;          /* COMMAND, ASK */
    struct unresolved selectors;     /* the parts of the command that are resolved when it runs */
    struct condition condition;      /* EXPECT, WAIT, RIDDLE */
    char text[NOTE_BYTES];           /* SAY, CHOICE: what is shown; KEY: the name of the key */
    int correct_choice;              /* ANSWER: counted from 1 */
    int slow_factor;                 /* SLOW */
    uint16_t name_column[NODES_MAX]; /* where each node is first named, from 1; 0: nowhere */
};

/* Parses one statement, without its time, for a run of `nodes` nodes.  `text` need not end with
 * a NUL. */
bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error);

/* Reads one statement from the rest of a line, without statement_check().  On failure it returns
 * false, and the error is in the reader. */
bool statement_read(struct reader *in, struct statement *out);

/* Checks that a run of `nodes` nodes has all that the statement names, and that none of its words
 * stands for nobody.  Of several unknown names, the error points at the leftmost. */
bool statement_check(const struct statement *self, uint8_t nodes, struct statement_error *error);

/* Checks that the statement applies to the subject and the setup of this run.  In *error, column
 * 1 stands for the whole statement. */
bool statement_validate(const struct statement *self, const struct trace_header *header,
                        struct statement_error *error);

/* Adds the canonical text, which parses to the same statement. */
void statement_print(const struct statement *self, struct text *out);
/* Syntax and help of each statement that is no command; then NULLs. */
extern const char *const statement_help[][2];
/* The same for the words for nodes and times, and for what stands around statements in a file. */
extern const char *const statement_context_help[][2];

/* What is needed to resolve the words for nodes.  Either node may be NODE_NONE. */
struct selector_context {
    const struct elect_config *elect;
    uint8_t leader; /* for `leader` */
    uint8_t anchor; /* for `next`, `others`, `minority`, `majority`: see scenario/anchor.h */
    struct node_set followers; /* `follower` is one of these; see selector_follower_candidates() */
    struct participation participation; /* who voted and could lead when `anchor` was chosen */
    struct node_set stores;             /* for `store` */
    struct node_set store_leader;       /* for `store leader`: one node, or none */
    struct kinds kinds;                 /* for `witness` and the like */
};

/* Returns the context of this moment, in which `leader` is `anchor`, too. */
struct selector_context selector_context_current(const struct state *state, uint8_t leader);

/* Returns why these words for a store stand for no node now, or NULL. */
const char *selectors_missing_store_reason(const struct unresolved *selectors,
                                           const struct state *state);

/* Returns the nodes other than `leader`, a store's and those of other kinds that run, are not
 * paused, and have a working link to it; of these only those that can lead, if there are any.
 * Without a leader there are none. */
struct node_set selector_follower_candidates(const struct state *state, uint8_t leader);

/* Returns the nodes that `selectors`, a bit for each enum selector, stand for.  `minority` and
 * `majority` divide the voters, or the other nodes where only a store votes.  Only `all`, `leader`
 * and the words for a store have one of its nodes, or a node that neither votes nor can lead.  A
 * node of another kind is only in `all` and in the word for its kind. */
struct node_set selectors_resolve(const struct selector_context *self, uint16_t selectors);
/* Is `minority` among the words, although there are too few voters for one? */
bool selectors_have_empty_minority(const struct selector_context *self,
                                   const struct unresolved *selectors);

enum { STATEMENT_COMMANDS_MAX = NODES_MAX * (NODES_MAX - 1) };

/* Resolves a COMMAND or an ASK into one command, or one for each link.  Returns how many.  That
 * is 0 if it needs a leader and there is none, if it names no link, or if a group would be
 * empty. */
int statement_commands(const struct statement *self, const struct selector_context *context,
                       struct command out[STATEMENT_COMMANDS_MAX]);

/* The format of an error; its arguments are the unknown name and the name of the last node. */
#define NO_SUCH_NODE "there is no node `%s`: the nodes are A to %s"

/* Fills in *error and returns false. */
bool statement_fail(struct statement_error *error, uint32_t column, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Returns true if `message` is NULL, and otherwise fails with it for the whole statement. */
bool statement_fail_if(struct statement_error *error, const char *message);

/* Does a statement begin here, rather than a setting?  An unknown word is taken for a misspelt
 * statement if it follows one, or has nodes after it.  Nothing is consumed. */
bool statement_begins(const struct reader *in, bool follows_statement);
