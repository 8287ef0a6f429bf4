/* Files that a command writes, and stdout. */
#pragma once

#include <stdbool.h>
#include <stdio.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"

/* A file is replaced only if it is empty, or of the same kind.  Devices and pipes are always
 * written. */
enum output_kind {
    OUTPUT_TRACE,
    OUTPUT_RECORDING,
    OUTPUT_SAVED_SCENARIO,
    OUTPUT_HTML,
    OUTPUT_MARKDOWN
};
#define OUTPUT_SAVED_SCENARIO_BEGIN "# kept by ringleader: "
#define OUTPUT_HTML_BEGIN "<!DOCTYPE html><!-- ringleader -->"
#define OUTPUT_MARKDOWN_BEGIN "<!-- ringleader -->"

/* Which existing files a command may replace.  All pointers are borrowed, and may be NULL. */
struct overwrite_policy {
    bool force; /* also a file of another kind */

    /* Never those that the command uses for something else, not even with `force`. */
    char *const *inputs; /* scenarios, traces or logs that it reads; - is stdin */
    int input_count;
    const char *key_script; /* the script of keys that it plays */
    const char *trace;      /* the trace that it writes; only OUTPUT_TRACE may replace that */
};

/* May the file be written?  Opens nothing.  ERR_USAGE: the command uses it for something else, or
 * it is of another kind and the policy does not force it. */
enum err output_check(struct overwrite_policy policy, const char *path, enum output_kind kind,
                      struct err_info *info);
/* Could the file be opened for writing?  Leaves it as it is.  ERR_WRITE: *info says why not. */
enum err output_check_writable(const char *path, struct err_info *info);
/* Likewise for files in a folder, which need not exist yet. */
enum err output_check_folder_writable(const char *path, struct err_info *info);
/* Creates the missing folders above `path`.  A failure shows when the path itself is created. */
void output_make_parents(const char *path, mode_t mode);
/* Checks it, and creates or replaces it; - is stdout.  NULL: *info says why not. */
FILE *output_open(struct overwrite_policy policy, const char *path, enum output_kind kind,
                  struct err_info *info);
/* Creates a file that does not exist yet.  NULL: *info says why not.
 *   below  only below the working directory, and not through links: a script of keys may be hostile
 */
FILE *output_create(const char *path, bool is_confined, struct err_info *info);
/* Closes such a file, and removes it unless all was written.  False: it was NULL, or see *info. */
bool output_close_created(FILE *file, const char *path, struct err_info *info);
/* Is this the file in which GitHub Actions collects the summary of a step? */
bool output_is_step_summary(const char *path);
/* Says "cannot write PATH: REASON", and returns `err`. */
enum err output_error(const char *path, enum err err, const char *reason, struct err_info *info);
/* Flushes it, and closes it unless it is stdout.  ERR_WRITE. */
enum err output_close(FILE *file, const char *path, struct err_info *info);

/* Call it after writing to `out`: it remembers the errno of the first write that failed. */
void output_record_error(FILE *out);
/* Call it if a part of stdout is missing for lack of memory; output_end() then reports that. */
void output_record_out_of_memory(void);
/* Flushes stdout, and returns the final exit code.  A reader that has gone (`| head -1`) is no
 * error; a full disk is reported and gives 4, but 1 stays 1. */
int output_end(int exit_code);

/* Adds `pattern` with its first % replaced by `name`.  Slashes of the name become dashes, so that
 * it cannot choose a folder. */
void output_trace_name(const char *pattern, const char *name, struct text *out);
