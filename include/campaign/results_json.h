/* Writes and reads results as one line of JSON, which starts with RESULTS_BEGIN. */
#pragma once

#include <stdio.h>

#include "campaign/results.h"
#include "core/base/error.h"
#include "runtime/io/writer.h"

/* Writes the results.  Call results_conclude() first. */
void results_json_write(const struct results *results, FILE *file);

/* Parses `object`, which must be valid JSON, in the current format or an older one.  `kinds` is a
 * NULL-terminated list of the accepted kinds of results.  The caller frees *out even after an
 * error.  Errors: ERR_USAGE. */
enum err results_json_read(const char *object, const struct results_kind *const kinds[],
                           struct results *out, struct err_info *info);

/* Sets results->inputs_json to the object that `write` produces. */
void results_json_set_inputs(struct results *results,
                             void (*write)(const void *context, struct writer *out),
                             const void *context);
/* Appends the JSON members produced by `write` to entry->extra_json. */
void results_json_add_members(struct results *results, struct entry *entry,
                              void (*write)(const void *context, struct writer *out),
                              const void *context);
