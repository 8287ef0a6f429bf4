/* The lines of the servers' logs that a failed or inconclusive run quotes.
 *
 * They come from the phases in which a check failed or stayed undecided, up to that check.  The
 * start-up and the baseline are phases, and each later one begins with the first command after a
 * check.  Everything is computed from events, so a trace has the quotes of its run, and nothing
 * here is read by a check.  assets/manual/results.md states the rules for users. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "logs/live/line_matcher.h"

enum { QUOTES_SHOWN_MAX = 3, QUOTES_STORED_MAX = 12, QUOTE_KEYS_MAX = 48 };

/* For JSON. */
extern const char *const match_class_names[MATCH_CLASS_COUNT];

/* A line that shows a problem.  The texts are untrusted. */
struct log_quote {
    int64_t first_us;
    uint32_t key, min_count; /* as in struct line_match */
    uint32_t count;          /* on `node`, in the phases that failed */
    uint32_t pending_count;  /* likewise since the last failure, in the current phase */
    uint8_t node;            /* the first that logged it */
    struct node_set others;  /* that logged it too */
    enum match_class class;
    bool was_in_start_up; /* it also occurred while the cluster formed, so it may be harmless */
    char rules[EVENT_WORD_BYTES], problem[PROBLEM_NAME_BYTES], text[MATCHED_TEXT_BYTES];
};

/* The last exit of a server that no command has caused. */
struct quoted_exit {
    int64_t at_us;
    uint32_t count;                 /* of such exits; 0: there is none */
    uint8_t status;                 /* as a shell reports it */
    char error[MATCHED_TEXT_BYTES]; /* untrusted; may be "" */
};

struct quote_keys {
    int count;
    uint32_t key[QUOTE_KEYS_MAX];
};

/* Part of the state.  It begins as zeroes. */
struct log_quotes {
    enum { QUOTES_START_UP, QUOTES_BASELINE, QUOTES_FAULTS } phase;
    bool has_checked;           /* since the phase began */
    bool has_failed;            /* some check has failed or stayed undecided */
    bool was_store_unavailable; /* the store of a service had no leader at such a time */
    bool was_cut;               /* a link has had a fault */
    struct node_set stopped;    /* these were down or paused at some time, in whole or in part */
    struct quote_keys start_up, baseline;

    int count;
    struct log_quote quote[QUOTES_STORED_MAX];
    struct quoted_exit exit[NODES_MAX];
};

/* Folds any event, before the subject's other parts of the state do. */
void log_quotes_fold(struct state *state, const struct event *event);

/* Counts the lines of the current phase as those of a failure. */
void log_quotes_fail(struct log_quotes *self);

/* Stores the `limit` most relevant lines in `out`, in time order, and returns their number.  No two
 * show the same problem.  The pointers lead into *self.  Requires limit <= QUOTES_SHOWN_MAX. */
int log_quotes_select(const struct log_quotes *self, int limit,
                      const struct log_quote *out[QUOTES_SHOWN_MAX]);

/* Describes a SYSTEM_EVENT_LOG. */
void log_quotes_describe_event(const struct event *event, struct text *out);
