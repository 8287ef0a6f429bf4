/* Explores every order of the messages, wakes and crashes of programs, within bounds.
 *
 * The programs must hand over their `memory`.  harness/program_model/cache.h and
 * harness/program_model/model.h say how it works. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/model_checker/config.h"
#include "harness/model_checker/search.h"
#include "core/base/error.h"
#include "core/base/time.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/program/launcher.h"

/* Something that changes a node's answer, but is not in its `memory`. */
struct memory_gap {
    uint8_t node;
    char memory[300], input[EVENT_WORD_BYTES + 40];
    char difference[400]; /* between its answers with that memory, and after getting there itself */
    char missing[EVENT_WORD_BYTES + 40]; /* the input from which it learned it; "": unknown */
};

/* How the programs are explored.  A check begins with all of these off, and begins again with one
 * more whenever the programs turn out to need it. */
struct program_method {
    bool is_timed;            /* with a clock: they look at `now_ms`, or report leases */
    bool random_runs_done;    /* timed: random runs have found nothing, so the exhaustive search
                                 follows */
    bool needs_fresh_process; /* a used process does not answer `init` as a new one does */
    bool varies_seeds;        /* seeds differ: a violation may have come of their all being 0 */
    bool sets_failed;         /* with message sets the programs went wrong, so it does without */
};

struct program_check {
    /* The caller sets these two and zeroes the rest; the check completes them. */
    struct trace_header header;
    struct explore_config config;

    struct program_method method;
    unsigned waived; /* as survival.waived */
    uint32_t runs;   /* timed: the random runs that were made */
    struct search_stats stats;
    uint32_t response_count; /* that the programs were asked for */
    bool used_symmetry;      /* the nodes are interchangeable, and the search used that */
    bool uses_sets;          /* it used message sets, which cover more than was asked */
    bool is_from_walk;       /* a random walk found the violation */
    bool has_seen_leader;    /* some node leads in some state */
    bool has_terms;          /* some node reports one */
    enum property violated;  /* PROPERTY_COUNT: none */
    uint32_t steps;          /* of its counterexample */
    uint32_t wait_steps;     /* of those steps, in which only time passes */
    bool has_duplicate;      /* one of those steps duplicates a message */
    uint32_t replay_step;    /* the step whose events program_check_replay() is making */
    bool is_dropping_repeat; /* the replay is dropping a message that equals the last on its link */
    enum unchecked_reason
        inconclusive_reason; /* why there is no verdict at all, or UNCHECKED_NONE */
    bool has_memory_gap;     /* `memory` has a gap, so `violated` means nothing */
    struct memory_gap gap;
    struct unchecked unchecked;
    struct explorer *explorer; /* owned */
};

/* Borrows command and launcher until program_check_close(), which is due even after an error.
 * Errors: ERR_USAGE (these programs cannot be explored), ERR_START_FAILED, ERR_BUDGET,
 * ERR_NO_MEMORY, and those of process_start(). */
enum err program_check_run(struct program_check *self, const char *command,
                           struct launcher *launcher, const struct search_limits *limits,
                           struct err_info *info);

/* Ends the programs and frees the explorer.  The result stays valid, but can no longer be
 * replayed. */
void program_check_close(struct program_check *self);

#define PROGRAM_CHECK_STEP_US (100 * US_PER_MS)
/* The events of the counterexample.  Without a clock, step n is at n * PROGRAM_CHECK_STEP_US.
 * False: no memory. */
bool program_check_replay(struct program_check *self, struct event_sink *sink);
