/* Second run (--beside): the same seed and commands with other settings or nodes.
 *
 * It is simulated from time 0, so it can be opened at any moment, and for a trace.  Next to a
 * run that is bound to real time it is another such run, which starts now.  A command is meant for
 * a node's role more than for its name: if the runs have different leaders, these two are partners.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/session/history.h"
#include "runtime/session/session.h"

enum comparison_side { COMPARISON_FIRST, COMPARISON_SECOND };

/* Which node of the second run gets what is done to a node of the first. */
struct node_map {
    uint8_t of[NODES_MAX];
};

struct comparison {
    struct settings overrides; /* what differs from the first */
    struct trace_header header, first;
    bool caught_up; /* as of the last comparison_follow() */
    struct session session;
    struct history history;
    struct history_cursor cursor, first_cursor;
    size_t followed;          /* events of the first run that are done */
    int64_t lag_us;           /* in real time, it started this much later */
    struct node_map node_map; /* as of the last command, … */
    int64_t mapped_us;        /* … given at this time */
    struct node_set impaired; /* have a faulty disk, clock or link, and keep their partner */
};

/* Parses the argument of --beside into *over: settings, `built-in` and maybe settings, or a
 * command.  On failure it returns false and fills in *error. */
bool comparison_parse(struct settings *overrides, const char *argument,
                      struct statement_error *error);

/* Makes the second run's header, without starting anything.  It may add `built-in` to *over.  On
 * failure it returns false, and *why has the reason. */
bool comparison_make_header(const struct trace_header *first, struct settings *overrides,
                            struct trace_header *out, struct err_info *info);

/* Starts a second run, which the caller closes.  On failure it returns NULL, and *why has the
 * reason. */
struct comparison *comparison_open(const struct trace_header *first,
                                   const struct settings *overrides, struct err_info *info);

/* Ends the run and frees it.  NULL is allowed. */
void comparison_close(struct comparison *self);
/* Works for some milliseconds towards to_us, up to which `first` is complete.  False: it cannot go
 * on. */
bool comparison_follow(struct comparison *self, const struct history *first, int64_t to_us,
                       struct err_info *info);

/* Converts a time of the first run to the second's, which is behind if it runs in real time. */
static inline int64_t comparison_time_us(const struct comparison *self, int64_t now_us) {
    return time_max(now_us - self->lag_us, 0);
}

/* Returns its view at this time of the first run, or its newest.  The view is a part of *self. */
const struct view *comparison_view(struct comparison *self, int64_t now_us);

/* Adds what tells this run from the other, such as "quorum none" or "raft". */
void comparison_label(const struct comparison *self, enum comparison_side side, struct text *out);
/* The partners for a command given at now_us, when the runs are in these states. */
struct node_map comparison_node_map(const struct comparison *self, const struct state *first,
                                    const struct state *second, int64_t now_us);

/* Replaces each node in the command by its partner. */
void node_map_apply(const struct node_map *self, struct command *command);
