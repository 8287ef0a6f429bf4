/* Analyzes parsed logs to find leadership periods, a timeline of role changes, and known
 * problems. */
#pragma once

#include "core/base/error.h"

struct analysis;
struct facts;

/* A NULL option is chosen automatically. */
struct analysis_options {
    const char *system; /* name or alias of the system whose log rules to use */
    /* If the logs contain several elections: a substring of the name of the one to analyze. */
    const char *group;
};

/* Analyzes `facts` (the log lines that matched a rule), which must outlive the analysis.  Free *out
 * even after an error.  Returns ERR_TRACE if no rules match the logs or options->group does not
 * exist, or ERR_USAGE if the logs come from too many nodes. */
enum err analysis_new(struct analysis **out, const struct facts *facts,
                      const struct analysis_options *options, struct err_info *info);

/* Returns false if some file was not read in full, so that findings may be missing. */
bool analysis_is_complete(const struct analysis *self);

void analysis_free(struct analysis *self); /* NULL is allowed */
