/* Results as one line of JSON, which begins with RESULTS_BEGIN and can be read back. */
#pragma once

#include <stdio.h>

#include "campaign/results.h"
#include "core/base/error.h"
#include "runtime/io/writer.h"

/* Writes results that are concluded. */
void results_json_write(const struct results *results, FILE *file);

/* Reads an object whose syntax is checked.  `kinds` ends with NULL.  The caller frees *out in any
 * case.  ERR_USAGE, ERR_NO_MEMORY. */
enum err results_json_read(const char *object, const struct results_kind *const kinds[],
                           struct results *out, struct err_info *info);

/* Adds the members that `write` writes to the facts of an entry. */
void results_json_add_members(struct results *results, struct entry *entry,
                              void (*write)(const void *context, struct writer *out),
                              const void *context);
