/* commands/counterexample.h - the result of `check`, which `grade` uses too. */
#ifndef COMMANDS_COUNTEREXAMPLE_H
#define COMMANDS_COUNTEREXAMPLE_H

#include "commands.h"

struct check {
    const struct options *line; /* borrowed */
    bool programs;              /* else the built-in election */
    char command[PROGRAM_COMMAND_BYTES];
    struct explore_config config;
    struct search_limits limits;

    bool searched; /* the rest is valid */
    struct search_stats stats;
    double seconds;
    bool complete;        /* everything within the bounds was seen */
    enum property broken; /* PROPERTY_COUNT: none */
    bool fails;           /* it is broken, or no program ever leads */
    char detail[EVENT_TEXT_BYTES];
    struct unjudged unjudged;
    int steps_found; /* before the election's counterexample was shortened */
    struct explore_result election;
    struct program_check program; /* one of these two stays zero */
};

/* Runs the search that a command line of `check` asks for, and writes a counterexample as below. */
enum err check_run(struct check *self, const struct options *line, FILE *out,
                   struct err_info *info);

/* As text on `out` unless that is NULL, and as a trace if --trace asks for it.  Sets check->detail.
 * Errors: ERR_WRITE, ERR_NO_MEMORY; ERR_TRACE if the judges of the trace find no violation. */
enum err counterexample_write(struct check *check, FILE *out, struct err_info *info);

#endif
