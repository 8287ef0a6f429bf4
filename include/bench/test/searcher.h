/* One search for a mistake in a program, given as a command line of `run`, `check` or `sweep`.
 *
 * Nothing is judged here.  Each line is carried out by that command's own code, so the line that is
 * shown to the user finds the same again.  `test` is made of such lines. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "bench/sweep/sweep.h"
#include "core/base/error.h"
#include "core/judge/unjudged.h"
#include "core/scenario/scenario.h"
#include "core/trace/property.h"

/* The result of one command line. */
struct search_verdict {
    bool holds; /* nothing was found; else `seen` says what was, or why it could not run */
    bool fails; /* what was found is a mistake of the program */
    enum property broken; /* of a run only N1; PROPERTY_COUNT: none, or the line was refused */
    struct unjudged unjudged;
    char seen[600];
    int64_t t_us;       /* the cluster time at which its trace shows what was found */
    char command[6000]; /* for a shell; it shows what was found */

    /* Of a run. */
    bool unexpected;    /* the first failure is an expectation */
    bool is_late;       /* it is that, or a violation of L1 */
    bool is_unplayable; /* it is a fault that could not be given, or a `wait` */

    /* Of a check. */
    bool complete; /* it has seen every state within its bounds */
    bool has_clock;
    bool has_steps; /* what was found has a counterexample, and so can have a trace */
    uint64_t states, random_runs;
};

/* What all lines about one program have in common. */
struct search_context {
    const void *user;  /* the searcher's own: what the user has said about the program */
    FILE *story;       /* gets the steps to a failure, as indented lines; may be NULL */
    const char *trace; /* the file for the trace of a run or a check; may be NULL */
};

/* Each function takes the `words` of a line, such as "check -n 3", without the program, and
 * fills *out.  It returns EXIT_HOLDS whatever it finds, or the exit code of an error that says
 * nothing about the program, and which it has printed. */
struct searcher {
    /* Plays `scenario`, which the line is to name as `source`.  Its extra demands need not be met.
     */
    int (*scenario)(const struct search_context *context, const char *words,
                    const struct scenario *scenario, const char *source,
                    struct search_verdict *out);

    /* Runs the model checker.  A program that it cannot explore neither holds nor fails. */
    int (*states)(const struct search_context *context, const char *words,
                  struct search_verdict *out);

    /* Runs a sweep into *sum, whose failures the caller frees.  `how` adds to the options of the
     * line: its files, its examples and its progress. */
    int (*seeds)(const struct search_context *context, const char *words,
                 const struct sweep_options *how, struct sweep_totals *sum,
                 struct search_verdict *out);
};
