/* Parses and resolves the statements of a scenario: commands, expectations and lesson steps.  A
 * selector is a word such as `leader` or `minority` that is resolved to nodes at run time.
 * Functions that take a `struct statement_error` fill it in when they return false. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/topic.h"
#include "core/election/cluster_config.h"
#include "core/scenario/anchor.h"
#include "core/scenario/condition.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"

enum statement_kind {
    STATEMENT_COMMAND,
    STATEMENT_EXPECT,
    STATEMENT_REPAIR, /* ends every fault, and then acts as `expect ready` */
    /* The remaining kinds are for lessons, and need no leading time. */
    STATEMENT_SAY,
    STATEMENT_ASK,
    STATEMENT_WAIT,
    STATEMENT_KEY,
    STATEMENT_CHOICE,
    STATEMENT_ANSWER,
    STATEMENT_RIDDLE,
    STATEMENT_STOP_CLOCK,
    STATEMENT_SLOW,
    STATEMENT_HIDE,
    STATEMENT_END,
    STATEMENT_KIND_COUNT
};

/* A parsed statement.  Fields that its kind does not use are 0. */
struct statement {
    enum statement_kind kind;
    struct command command;           /* COMMAND, ASK */
    struct unresolved_args selectors; /* the parts of the command that are resolved at run time */
    struct condition condition;       /* EXPECT, REPAIR, WAIT, RIDDLE */
    char text[NOTE_BYTES];            /* SAY, CHOICE, HIDE: the text; KEY: the key's name */
    int correct_choice;               /* ANSWER: 1-based */
    int slow_factor;                  /* SLOW */
    uint16_t name_column[NODES_MAX];  /* 1-based column of each node's first mention, or 0 */
};

/* Returns true if the statement ends with an EVENT_EXPECT, which may fail the run. */
static inline bool statement_is_expectation(const struct statement *self) {
    return self->kind == STATEMENT_EXPECT || self->kind == STATEMENT_REPAIR;
}

/* Parses one statement, without its time, for a cluster of `nodes` nodes.  `text` need not be
 * NUL-terminated. */
bool statement_parse(const char *text, size_t length, uint8_t nodes, struct statement *out,
                     struct statement_error *error);

/* Reads one statement from the rest of a line, without statement_check_nodes().  On failure it
 * returns false, and the error is in the reader. */
bool statement_read(struct reader *in, struct statement *out);

/* Reads the free text at the end of a line.  Fails if it would swallow a statement. */
bool statement_read_text(struct reader *in, char *out, size_t bytes);

/* Checks that all named nodes exist in a cluster of `nodes` nodes, and that no selector is empty.
 * The error points at the leftmost unknown name. */
bool statement_check_nodes(const struct statement *self, uint8_t nodes,
                           struct statement_error *error);

/* Checks that the run's subject (system under test) and setup support the statement.  In *error,
 * column 1 refers to the whole statement. */
bool statement_check_supported(const struct statement *self, const struct trace_header *header,
                               struct statement_error *error);

/* Appends the canonical text, which parses to the same statement. */
void statement_print(const struct statement *self, struct text *out);

struct syntax_help {
    const char *syntax, *help;
    struct listing listing;
};
/* These end with a row whose `syntax` is NULL.  statement_help has all of the language that is not
 * a setting, command, condition or selector. */
extern const struct syntax_help statement_help[], selector_help[];

/* The context for resolving selectors.  `leader` and `anchor` may be NODE_NONE. */
struct selector_context {
    const struct cluster_config *cluster;
    uint8_t leader; /* for `leader` */
    uint8_t anchor; /* for `next`, `others`, `minority`, `majority`: see scenario/anchor.h */
    struct node_set followers; /* `follower` is one of these; see selector_follower_candidates() */
    struct participation participation; /* as of when the anchor was chosen */
    struct node_set stores;             /* the nodes of the lock store, for `store` */
    struct node_set store_leader;       /* for `store leader`: one node, or none */
    struct declared_kinds kinds;        /* for `witness`, `monitor`, `arbiter` and `proxy` */
};

/* Returns the context for the current state, with `leader` as the anchor. */
struct selector_context selector_context_current(const struct state *state, uint8_t leader);

#define NO_STORE_ROLE "there is no store: no node has the role `store`"
/* Returns true if the statement uses a store selector, but no node belongs to a store. */
bool statement_lacks_store(const struct statement *self, const struct state *state);
/* Returns why a store selector in `selectors` currently matches no node, or NULL. */
const char *selectors_missing_store_reason(const struct unresolved_args *selectors,
                                           const struct state *state);

/* Returns the candidates for `follower`: the running ordinary nodes with a working link to
 * `leader`, preferring those that can lead.  Returns the empty set if there is no leader. */
struct node_set selector_follower_candidates(const struct state *state, uint8_t leader);

/* Resolves `selectors`, a bit mask of enum selector, to nodes.  `minority` and `majority` divide
 * the voters: of five, `minority` is the anchor and its successor.  If only the lock store votes,
 * they divide the other nodes.  Lock store nodes, and nodes that neither vote nor can lead, match
 * only `all`, `leader` and the store selectors.  Witnesses, monitors and the like match only `all`
 * and the selector for their kind. */
struct node_set selectors_resolve(const struct selector_context *self, uint16_t selectors);
/* Returns true if `selectors` includes `minority`, but there are too few voters for one. */
bool selectors_have_empty_minority(const struct selector_context *self,
                                   const struct unresolved_args *selectors);

enum { STATEMENT_COMMANDS_MAX = NODES_MAX * (NODES_MAX - 1) };

/* Resolves a STATEMENT_COMMAND or STATEMENT_ASK into one command, or one per link, and returns
 * their number.  Returns 0 if a required leader is missing, no link matches, or a group would be
 * empty. */
int statement_resolve_commands(const struct statement *self, const struct selector_context *context,
                               struct command out[STATEMENT_COMMANDS_MAX]);

/* Error format; its arguments are the unknown name and the name of the last node. */
#define NO_SUCH_NODE "there is no node `%s`: the nodes are A to %s"

/* Fills in *error and returns false. */
bool statement_fail(struct statement_error *error, uint32_t column, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Appends `advice`, which begins with its own punctuation, to the message of statement_fail().
 * Returns false. */
bool statement_advise(struct statement_error *error, const char *advice);
/* Returns true if `message` is NULL.  Otherwise sets *error to `message` for the whole statement,
 * and returns false. */
bool statement_fail_if(struct statement_error *error, const char *message);

/* Returns true if a statement, rather than a setting, starts here: `drift A 5000`, but not `drift
 * 5000`.  An unknown word counts as a misspelt statement if it follows a statement or is followed
 * by nodes, as in `kil A`.  Consumes nothing. */
bool statement_begins(const struct reader *in, bool follows_statement);
