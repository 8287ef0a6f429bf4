/* Collects errors and warnings about a scenario or the command line, and prints errors on
 * stderr. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/reader.h"

/* The most messages of one kind, such as syntax errors, that callers should add. */
enum { DIAGNOSTICS_SHOWN_MAX = 20 };

struct diagnostics {
    const char *source; /* the scenario's file; borrowed */
    int exit_code;      /* of the first error; EXIT_PASS if there are only warnings */
    struct err_info first_error;
    char lines[16384]; /* all messages, as printed by diagnostics_print() */
};

/* Empties the diagnostics, and sets the file name for further messages.  "-" means stdin. */
void diagnostics_init(struct diagnostics *self, const char *source);

/* Adds an error, or a warning if `exit` is EXIT_PASS.  Line 0 means the command line.  The first
 * error also sets self->exit_code and self->first_error. */
void diagnostics_add(struct diagnostics *self, int exit, uint32_t line, uint32_t column,
                     const char *message);

/* Adds the errors found in a scenario as usage errors. */
void diagnostics_add_errors(struct diagnostics *self, const struct statement_error *errors,
                            int count);

/* Prints all errors and warnings on stderr, and returns the exit code of the first error. */
int diagnostics_print(const struct diagnostics *self);

/* Prints a single error on stderr, and returns its exit code.  For ERR_NONE and ERR_PIPE_CLOSED,
 * prints nothing and returns EXIT_PASS. */
int diagnostics_report(enum err err, const struct err_info *info);

/* Prints a usage error on stderr, and returns EXIT_USAGE. */
int diagnostics_usage_error(const char *format, ...) __attribute__((format(printf, 1, 2)));
