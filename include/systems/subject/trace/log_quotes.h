/* Selects the server log lines to quote in the result of a failed or inconclusive run.
 *
 * A run is divided into phases.  The first is startup, and the second (the baseline) lasts until
 * the first fault.  After each check, such as an `expect`, the next fault or repair begins a new
 * phase.  Quotes come from the phases in which a check failed or was undecided, up to that check.
 * Once there has been a fault, lines that a healthy failover also produces are left out.
 *
 * The leader's own line about why it stepped down is an exception.  It is always quoted, unless a
 * later fault has hit a cluster that had a leader again.
 *
 * Everything is computed from events, so a trace yields the same quotes as its run.  Quotes never
 * affect the verdict.  See assets/manual/results.md.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "logs/live/line_matcher.h"

enum { QUOTES_SHOWN_MAX = 3, QUOTES_STORED_MAX = 12, QUOTE_KEYS_MAX = 48, LAST_LINES_MAX = 2 };

/* The names of enum match_class in JSON. */
extern const char *const match_class_names[MATCH_CLASS_COUNT];

/* A log line that indicates a problem.  The strings are untrusted. */
struct log_quote {
    int64_t first_us;
    uint32_t key, min_count; /* as in struct line_match */
    uint32_t count;          /* occurrences on `node` in failed phases */
    uint32_t pending_count;  /* occurrences in the current phase since the last failure */
    uint8_t node;            /* first node that logged the line */
    struct node_set others;  /* other nodes that logged it */
    enum match_class class;
    bool was_in_startup; /* also logged during startup, so possibly harmless */
    char rules[EVENT_WORD_BYTES], problem[PROBLEM_NAME_BYTES], text[MATCHED_TEXT_BYTES];
};

/* The last unexpected exit of a server. */
struct quoted_exit {
    int64_t at_us;
    uint32_t count;
    uint8_t status;                 /* shell exit status */
    char error[MATCHED_TEXT_BYTES]; /* untrusted; may be "" */
};

/* A line of a service's instance.  Lines that differ only in their numbers count as one. */
struct last_line {
    int64_t at_us;                 /* when it was last read; up to a second after it was printed */
    char text[MATCHED_TEXT_BYTES]; /* untrusted; "" if there is no line */
};

/* Finds the first line in which a leader says why it steps down.  A fault on a cluster that has a
 * leader begins a new search. */
struct step_down_search {
    struct node_set leaders;   /* nodes that have led since then, and have not restarted */
    struct node_set restarted; /* since then */
    struct log_quote line;     /* its count is 0 until there is one */
    bool has_failed;           /* a check has failed since then, so the line is the one to quote */
};

struct quote_keys {
    int count;
    uint32_t key[QUOTE_KEYS_MAX];
};

/* Part of struct system_state.  Zero-initialize before use. */
struct log_quotes {
    enum { QUOTES_STARTUP, QUOTES_BASELINE, QUOTES_FAULTS } phase;
    bool has_checked; /* a check has run in this phase */
    bool has_failed;  /* some check failed or was undecided */
    bool had_link_fault;
    struct quote_keys startup_keys, baseline_keys;

    int count;
    struct log_quote quote[QUOTES_STORED_MAX];
    struct step_down_search search;
    struct log_quote step_down; /* the line to quote first, if its count is not 0 */
    struct quoted_exit exit[NODES_MAX];
    /* The last distinct lines of each instance, oldest first, up to the end of the first phase that
     * failed. */
    struct last_line last_line[NODES_MAX][LAST_LINES_MAX];
    bool are_last_lines_final;
};

/* Applies an event, also to struct failure_context.  Call before the other parts of struct
 * system_state are updated. */
void log_quotes_handle_event(struct state *state, const struct event *event);

/* Marks the current phase as failed, so that its lines are kept. */
void log_quotes_mark_failed(struct log_quotes *self);

/* Stores the `limit` most relevant lines in `out`, in time order, and returns their number.
 * Selects at most one line per problem, and none with the problem of `step_down`.  The pointers
 * refer into *self.  Requires limit <= QUOTES_SHOWN_MAX. */
int log_quotes_select(const struct log_quotes *self, int limit, bool has_lost_writes,
                      const struct log_quote *out[QUOTES_SHOWN_MAX]);

void log_quotes_describe_event(const struct event *event, struct text *out);
