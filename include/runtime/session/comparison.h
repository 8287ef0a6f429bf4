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

enum which_run { RUN_FIRST, RUN_SECOND };

/* Which node of the second run gets what is done to a node of the first. */
struct partners {
    uint8_t of[NODES_MAX];
};

struct second_run {
    struct settings over; /* what differs from the first */
    struct trace_header header, first;
    bool caught_up; /* as of the last second_run_follow() */
    struct session session;
    struct history history;
    struct moment moment, of_first;
    size_t followed;          /* events of the first run that are done */
    int64_t behind_us;        /* in real time, it started this much later */
    struct partners partners; /* as of the last command, … */
    int64_t paired_us;        /* … given at this time */
    struct node_set impaired; /* have a faulty disk, clock or link, and keep their partner */
};

/* Parses the argument of --beside into *over: settings, `built-in` and maybe settings, or a
 * command.  On failure it returns false and fills in *error. */
bool second_run_parse(struct settings *over, const char *words, struct statement_error *error);

/* Makes the second run's header, without starting anything.  It may add `built-in` to *over.  On
 * failure it returns false, and *why has the reason. */
bool second_run_header(const struct trace_header *first, struct settings *over,
                       struct trace_header *out, struct err_info *why);

/* Starts a second run, which the caller closes.  On failure it returns NULL, and *why has the
 * reason. */
struct second_run *second_run_open(const struct trace_header *first, const struct settings *over,
                                   struct err_info *why);

/* Ends the run and frees it.  NULL is allowed. */
void second_run_close(struct second_run *self);
/* Works for some milliseconds towards to_us, up to which `first` is complete.  False: it cannot go
 * on. */
bool second_run_follow(struct second_run *self, const struct history *first, int64_t to_us,
                       struct err_info *why);

/* Converts a time of the first run to the second's, which is behind if it runs in real time. */
static inline int64_t second_run_time_us(const struct second_run *self, int64_t now_us) {
    return time_max(now_us - self->behind_us, 0);
}

/* Returns its view at this time of the first run, or its newest.  The view is a part of *self. */
const struct view *second_run_view(struct second_run *self, int64_t now_us);

/* Adds what tells this run from the other, such as "quorum none" or "raft". */
void second_run_label(const struct second_run *self, enum which_run which, struct text *out);
/* The partners for a command given at now_us, when the runs are in these states. */
struct partners second_run_partners(const struct second_run *self, const struct state *first,
                                    const struct state *second, int64_t now_us);

/* Replaces each node in the command by its partner. */
void partners_apply(const struct partners *self, struct command *command);
