/* commands/check_programs.h - `ringleader check -- PROGRAM`: every order in which other people's
 * programs can be told things, and die.
 *
 * check_programs.c takes the options and runs the search, check_programs_tell.c writes the
 * counterexample out, check_programs_report.c says what was seen.
 */
#ifndef COMMANDS_CHECK_PROGRAMS_H
#define COMMANDS_CHECK_PROGRAMS_H

#include <stdio.h>

#include "run.h"

struct program_check {
    const struct options *line; /* borrowed */
    struct explorer explorer;
    double seconds;
    char detail[EVENT_TEXT_BYTES]; /* of the violation */
};

/* out: what is said goes there.  Returns the exit code. */
int check_programs(const struct options *line, FILE *out);

/* The search alone; then the caller closes self->explorer, unless it has failed.  Errors: those of
 * explorer_open() and explorer_run().  Requires: options that check_programs() would take. */
enum err check_programs_search(struct program_check *self, const struct options *line,
                               struct err_info *info);
/* What the search could not judge, and why. */
struct unjudged check_programs_unjudged(const struct program_check *self);

/* The counterexample, in words on `out` (NULL: not), and as a trace where asked.  Fills in
 * self->detail.  Errors: ERR_WRITE, ERR_NO_MEMORY. */
enum err check_programs_tell(struct program_check *self, FILE *out, struct err_info *info);
/* Returns the exit code that the result deserves. */
int check_programs_report(const struct program_check *self, FILE *out);

#endif
