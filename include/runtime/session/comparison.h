/* The comparison cluster (--compare): a second run with the same seed and commands as the user's
 * run (the first run), but with other settings or nodes.
 *
 * Normally the second run is simulated from time 0, so it can be opened at any time, even for a
 * trace.  If the first run is a real system, the second is another real cluster, which starts when
 * it is opened.  Commands follow roles rather than names: if the runs have different leaders, one
 * leader is mapped to the other.
 */
#pragma once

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

/* Maps each node of the first run to the node of the second that receives its commands. */
struct node_map {
    uint8_t counterpart[NODES_MAX];
};

struct comparison {
    struct settings overrides; /* settings that differ from the first run */
    struct trace_header header, first_header;
    bool caught_up; /* as of the last comparison_follow() */
    struct session session;
    struct history history;
    struct history_cursor cursor, first_cursor;
    size_t events_followed;   /* number of the first run's events processed */
    int64_t lag_us;           /* how much later the second run started; real clusters only */
    struct node_map node_map; /* as of the last command */
    int64_t mapped_us;        /* time of the last command */
    struct node_set impaired; /* nodes with a faulty disk, clock or link, which are not remapped */
};

/* Parses the argument of --compare into *overrides: settings, `built-in` with optional settings, or
 * a command.  On failure, returns false and fills in *error. */
bool comparison_parse(struct settings *overrides, const char *argument,
                      struct statement_error *error);

/* Builds the second run's header without starting anything.  May add `built-in` to *overrides.  On
 * failure, returns false and sets *info. */
bool comparison_make_header(const struct trace_header *first, struct settings *overrides,
                            struct trace_header *out, struct err_info *info);

/* Starts the second run, which the caller must close.  On failure, returns NULL and sets *info. */
struct comparison *comparison_open(const struct trace_header *first,
                                   const struct settings *overrides, struct err_info *info);

/* Ends the run and frees it.  `self` may be NULL. */
void comparison_close(struct comparison *self);
/* Advances the second run towards `to_us`, working for at most a few milliseconds.  `first` is the
 * history of the first run, and must be complete up to `to_us`.  Returns false if the second run
 * cannot continue. */
bool comparison_follow(struct comparison *self, const struct history *first, int64_t to_us,
                       struct err_info *info);

/* Converts a time of the first run to that of the second, which lags if it runs in real time. */
static inline int64_t comparison_time_us(const struct comparison *self, int64_t now_us) {
    return time_max(now_us - self->lag_us, 0);
}

/* Returns the second run's view at the first run's time `now_us`.  If the second run has not
 * reached that time, returns its newest view.  The view is owned by *self. */
const struct view *comparison_view(struct comparison *self, int64_t now_us);

/* Appends a label that distinguishes one run from the other, such as "quorum none" or "raft". */
void comparison_append_label(const struct comparison *self, enum comparison_side side,
                             struct text *out);
/* Returns the node mapping for a command issued at now_us, given the states of both runs. */
struct node_map comparison_node_map(const struct comparison *self, const struct state *first,
                                    const struct state *second, int64_t now_us);

/* Replaces each node in `command` with its counterpart in the second run. */
void node_map_apply(const struct node_map *self, struct command *command);
