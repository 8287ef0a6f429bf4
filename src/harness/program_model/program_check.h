/* Model checker for node programs: explores every interleaving of messages, timers and crashes
 * within bounds.
 *
 * A program must report its state in the `memory` field of each response.  cache.h explains that
 * and timed mode; model.h explains message sets.
 */
#pragma once

#include <stdint.h>

#include "harness/model_checker/explore_config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/program/launcher.h"

/* Hidden state that affects a node's response but is missing from its `memory`. */
struct memory_gap {
    uint8_t node;
    char memory[300], input[EVENT_WORD_BYTES + 40];
    /* How the response differs when the node is passed `memory` instead of reaching that state by
     * itself. */
    char difference[400];
    /* The input that set the hidden state, or "" if unknown. */
    char source_input[EVENT_WORD_BYTES + 40];
};

/* The search method.  A check starts with all flags off, and restarts with another flag set
 * whenever the programs turn out to need it. */
struct search_method {
    bool is_timed; /* the programs read `now_ms` or report leases */
    /* Timed mode: the random runs found no violation, so search exhaustively. */
    bool random_runs_done;
    bool needs_fresh_process; /* a used process responds to `init` differently from a new one */
    bool varies_seeds;        /* a violation may have been caused by all seeds being 0 */
    bool sets_failed;         /* the search with message sets failed, so skip it */
};

struct program_check {
    /* The caller sets `header` and `config` and zeroes the rest.  The check fills in their
     * defaults. */
    struct trace_header header;
    struct explore_config config;

    struct search_method method;
    /* SURVIVES() bits of the faults that the programs declare they do not tolerate. */
    unsigned waived_faults;
    uint32_t random_run_count; /* random runs made in timed mode */
    struct search_stats stats;
    uint32_t response_count;
    bool used_symmetry;
    bool uses_sets;          /* the search used message sets, which cover more than the bounds */
    bool is_from_simulation; /* a random walk found the violation */
    bool has_seen_leader;    /* some reachable state has a leader */
    bool has_terms;          /* some node reports a term */
    enum property violated_property; /* PROPERTY_COUNT if there is none */
    uint32_t step_count;             /* length of the counterexample */
    uint32_t wait_step_count;        /* steps that only advance time */
    bool has_duplicate;              /* some step duplicates a message */
    uint32_t replay_step;            /* the step that program_replay() is emitting */
    bool is_dropping_repeat; /* the replay is dropping a message that equals the last on its link */
    enum unchecked_reason inconclusive_reason; /* why there is no verdict, or UNCHECKED_NONE */
    bool has_memory_gap;                       /* if set, violated_property is meaningless */
    struct memory_gap gap;
    struct unchecked unchecked;
    struct explorer *explorer; /* owned */
};

/* Runs the check.  Borrows `command` and `launcher` until program_check_close(), which must be
 * called even after an error.  Errors: ERR_USAGE (the programs cannot be explored),
 * ERR_START_FAILED, ERR_BUDGET,  and those of process_start(). */
enum err program_check_run(struct program_check *self, const char *command,
                           struct launcher *launcher, const struct search_limits *limits,
                           struct err_info *info);

/* Terminates the programs and frees the explorer.  The result stays valid, but can no longer be
 * replayed. */
void program_check_close(struct program_check *self);
