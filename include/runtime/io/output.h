/* Decides which files may be overwritten, and handles errors on stdout.  output_file.h writes the
 * files. */
#pragma once

#include <stdio.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "core/base/text.h"

struct output_file;

/* An existing file is overwritten only if it is empty or of the same kind.  Devices and pipes are
 * always written. */
enum output_kind {
    OUTPUT_TRACE,
    OUTPUT_RECORDING,
    OUTPUT_SAVED_SCENARIO,
    OUTPUT_HTML,
    OUTPUT_MARKDOWN
};
#define OUTPUT_RECORDING_BEGIN "{\"version\": 2, \"title\": \"ringleader\", "
#define OUTPUT_SAVED_SCENARIO_BEGIN "# saved by ringleader: "
#define OUTPUT_HTML_BEGIN "<!DOCTYPE html><!-- ringleader -->"
#define OUTPUT_MARKDOWN_BEGIN "<!-- ringleader -->"

/* Which existing files a command may replace.  All pointers are borrowed, and may be NULL. */
struct overwrite_policy {
    bool force; /* also overwrite a file of another kind */

    /* Files that the command itself uses (the members below) are never overwritten, even with
     * `force`. */
    char *const *inputs; /* scenarios, traces or logs; "-" is stdin */
    int input_count;
    const char *key_script;
    const char *trace_path; /* the output trace; only OUTPUT_TRACE may overwrite it */
};

/* Checks that `policy` allows writing to `path`, without modifying the file.  Returns ERR_USAGE if
 * the command also uses the file for another purpose.  Without policy.force, also returns ERR_USAGE
 * if the file is of another kind. */
enum err output_check_overwrite(struct overwrite_policy policy, const char *path,
                                enum output_kind kind, struct err_info *info);
/* Calls output_check_overwrite(), and checks that the file could then be written. */
enum err output_check(struct overwrite_policy policy, const char *path, enum output_kind kind,
                      struct err_info *info);
/* Checks that files could be created in a directory, which need not exist yet.  Error: ERR_WRITE.
 */
enum err output_check_dir_writable(const char *path, struct err_info *info);
/* Checks that output_replace() could succeed, on a regular file.  Error: ERR_WRITE. */
enum err output_check_replaceable(const char *path, struct err_info *info);
/* Writes `content` with OUTPUT_REPLACE.  Error: ERR_WRITE. */
enum err output_replace(const char *path, const struct text *content, struct err_info *info);
/* Creates the missing parent directories of `path`.  Errors surface when `path` itself is created.
 */
void output_make_parents(const char *path, mode_t mode);
/* Calls output_check_overwrite(), then opens the file; "-" is stdout.  A trace or a recording is
 * opened with OUTPUT_STREAM, and anything else with OUTPUT_REPLACE. */
enum err output_open(struct output_file *out, struct overwrite_policy policy, const char *path,
                     enum output_kind kind, struct err_info *info);
/* Opens a file with OUTPUT_CREATE.  If `is_confined` is set, `path` must be below the working
 * directory and contain no symlinks.  This is for paths from files of scripted keystrokes, which
 * are untrusted. */
enum err output_create(struct output_file *out, const char *path, bool is_confined,
                       struct err_info *info);
/* Call before writing the output of a run that has no result.  Returns true, and tells the user,
 * if that would replace an earlier file. */
bool output_keep_earlier(const char *path);
/* Closes a trace or a recording from output_open().  Without a result, it replaces no earlier file.
 * `write_errno` is that of a write that has failed, or 0.  Error: ERR_WRITE. */
enum err output_close_stream(struct output_file *file, bool has_result, int write_errno,
                             struct err_info *info);
/* Returns true if `path` is the step summary file of GitHub Actions. */
bool output_is_step_summary(const char *path);
/* Sets *info to "cannot write PATH: REASON" and returns `err`. */
enum err output_error(const char *path, enum err err, const char *reason, struct err_info *info);

/* Records the errno of the first failed write.  Call after writing to `out`. */
void output_record_error(FILE *out);
/* Flushes stdout and returns the final exit code.  A closed pipe (`| head -1`) is silent and leaves
 * the code as it is; a run that it has stopped is inconclusive.  Any other write error is printed,
 * and changes the code to EXIT_ENVIRONMENT unless it is EXIT_VIOLATED. */
int output_end(int exit_code);

/* Appends `pattern` with its first % replaced by `name`.  Slashes in `name` become dashes, so that
 * it cannot select a directory. */
void output_expand_trace_path(const char *pattern, const char *name, struct text *out);
