/* Enforces the constraints in the option tables: an option either takes effect or is rejected. */
#pragma once

#include "cli/option_row.h"
#include "cli/options.h"
#include "core/base/error.h"
#include "core/trace/subject.h"

/* Returns ERR_USAGE if a single-valued option already has a value other than `text`. */
enum err options_check_duplicate(const struct options *self, const struct option_row *row,
                                 const char *text, struct err_info *info);

/* Returns ERR_USAGE if the options violate a `requires_one_of` or a `conflicts_with`. */
enum err options_check_pairs(const struct options *self, struct err_info *info);

/* Returns the NEEDS() bits that are unmet, given the subject (the system under test) and
 * --format. */
unsigned options_unmet_needs(const struct options *self, const struct subject *subject);

/* If a given option needs one of the NEEDS() bits in `unmet`, prints an error and returns
 * EXIT_USAGE.  Otherwise returns EXIT_PASS. */
int options_check_needs(const struct options *self, unsigned unmet);
