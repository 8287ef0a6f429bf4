/* commands/check.h - `ringleader check`: every behaviour of a small ring.
 *
 * check.c takes the options and runs the search, check_report.c says what was seen,
 * check_shorten.c looks for a shorter counterexample, check_trace.c writes it out, in the words of
 * check_steps.c and as a trace.
 */
#ifndef COMMANDS_CHECK_H
#define COMMANDS_CHECK_H

#include <stdio.h>

#include "commands/report.h"

struct check_options {
    const struct options *line; /* borrowed; how results are to be shown stands only there */
    struct explore_config config;
    struct explore_ticks ticks;
    struct search_options search;
};

/* That of the search, or a shorter one of the same property. */
struct counterexample {
    struct check_options options; /* fewer nodes, lower bounds */
    struct search_result result;  /* of the search with these */
    int steps_found;              /* of the path that was found first; 0: it is that */
};

/* How long it takes, and on a terminal how far it is; signals end it from then on. */
void check_begin(void);
double check_seconds(void);
/* --memory, or its default; where a pointer has 32 bits at most 1 GB. */
size_t check_memory_bytes(const struct options *line);
void check_show_progress(const struct search_progress *progress);
void check_clear_progress(void);

/* found: NULL when nothing was violated.  Returns the exit code that the result deserves. */
int check_report(FILE *out, const struct check_options *options, const struct search_result *result,
                 const struct counterexample *found, double seconds);

/* Two of so many states may have the same fingerprint: a line.  By the birthday bound, 2^64. */
void check_say_chance(FILE *out, uint64_t states);

/* Look for a shorter path to a violation of the same property: with lower bounds, with fewer
 * nodes; of a race of terms only the first rounds are kept.  *out is the result itself when
 * nothing is shorter or options say not to look. */
void check_shorten(const struct check_options *options, const struct search_result *result,
                   struct counterexample *out);

/* As text on `out` (NULL: not), as a trace where asked.  options: of the search.  Errors:
 * ERR_WRITE; ERR_TRACE if the trace's judges do not agree. */
enum err check_write(FILE *out, const struct check_options *options,
                     const struct counterexample *found, struct err_info *info);
/* One step: what happened, and why.  Its events are those of the history from `first` on.
 *
 *     13     30 ms  B's LEADER token (term 1, signed by B) from B to C arrives
 *           C signs B for term 1 (promised for 50 ms)
 *             because rule 3: free: C has promised nobody anything; a higher term */
void check_step_say(FILE *out, const struct history *history, size_t first,
                    const struct path_step *step);

int check_main(const struct options *line);

#endif
