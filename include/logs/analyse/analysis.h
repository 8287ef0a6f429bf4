/* The analysis: who led when, how long none did, and how the clocks differ. */
#pragma once

#include <stdint.h>

#include "base/error.h"

struct analysis;
struct log_reader;

/* What the user has specified; NULL or 0: it is taken from the logs. */
struct analysis_options {
    const char *system; /* the name of its rules */
    const char *group;  /* a part of its name */
    int64_t timeout_us;
};

/* Of all that was read.  Borrows the reader.  ERR_TRACE: no line is about an election, or the
 * options match nothing.  ERR_NO_MEMORY.  Free *out after an error, too. */
enum err analysis_new(struct analysis **out, struct log_reader *reader,
                      const struct analysis_options *options, struct err_info *info);
void analysis_free(struct analysis *self); /* NULL is allowed */
