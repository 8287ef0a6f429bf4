/* What a survey tested: versions, options and the user's files.  They are saved as
 * results.inputs_json, an object with one list of {"name", "value"} per source, so that two surveys
 * can be compared. */
#pragma once

#include "campaign/results.h"
#include "core/base/error.h"
#include "core/trace/header.h"
#include "runtime/threads/buffer.h"

/* In the order in which differences are printed. */
enum input_source {
    INPUT_VERSION,
    INPUT_OPTION,
    INPUT_SERVER_SETTING, /* read back from the nodes, and therefore saved with each run */
    INPUT_FILE_SETTING,
    INPUT_FILE_HASH,
    INPUT_SOURCE_COUNT
};
extern const char *const input_source_keys[INPUT_SOURCE_COUNT];

/* The strings are escaped, and "" is a value that is not set. */
struct input_change {
    enum input_source source;
    const char *name, *before, *after;
};

/* Sets results->inputs_json.  Returns the errors of systems_list_config(). */
enum err survey_inputs_record(struct results *results, const struct trace_header *header,
                              struct err_info *info);

/* Appends a struct input_change to *changes for each difference between two loaded surveys, in the
 * order of their sources.  `after` owns the strings.
 *
 * A server's setting is compared only if both surveys report it, and if it is the same in all runs
 * of each; otherwise the system manages it.  A file's hash is compared only if both have the
 * file. */
void survey_inputs_compare(const struct results *before, struct results *after,
                           struct buffer *changes);
