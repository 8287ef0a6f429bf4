/* Finds the leads, the timeline and the known problems that the lines of logs show. */
#pragma once

#include "core/base/error.h"

struct analysis;
struct facts;

/* NULL leaves the choice to the analysis. */
struct analysis_options {
    const char *system; /* the name of its rules, or one that they answer to */
    const char *group;  /* a part of the name of one election */
};

/* Analyses the facts, which it borrows.  Free *out after an error, too.  ERR_TRACE: no rules fit
 * the logs, or they have no such group.  ERR_USAGE: they are of too many nodes.  ERR_NO_MEMORY. */
enum err analysis_new(struct analysis **out, const struct facts *facts,
                      const struct analysis_options *options, struct err_info *info);

void analysis_free(struct analysis *self); /* NULL is allowed */
