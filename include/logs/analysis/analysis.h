/* Analyzes parsed logs to find leadership periods, a timeline of role changes, and known
 * problems. */
#pragma once

#include "core/base/error.h"

struct analysis;
struct facts;

/* A NULL option is chosen automatically. */
struct analysis_options {
    const char *system; /* name or alias of a rule file */
    const char *group;  /* substring of the name of one election */
};

/* Analyzes `facts`, which must outlive the analysis.  Free *out even after an error.  ERR_TRACE: no
 * rules match the logs, or the requested group does not exist.  ERR_USAGE: the logs come from too
 * many nodes.  ERR_NO_MEMORY. */
enum err analysis_new(struct analysis **out, const struct facts *facts,
                      const struct analysis_options *options, struct err_info *info);

void analysis_free(struct analysis *self); /* NULL is allowed */
