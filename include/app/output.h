/* app/output.h - the one way to files that a command writes, and what becomes of stdout. */
#ifndef APP_OUTPUT_H
#define APP_OUTPUT_H

#include <stdio.h>

#include "app/options.h"

/* symbol, what it is, how such a file begins: an earlier one may be replaced, as may an empty file.
 * Devices and pipes are always written to. */
#define OUTPUT_KINDS(X)                                                                            \
    X(TRACE, "trace", "{\"type\":\"header\",")                                                     \
    X(RECORDING, "recording of a screen", "{\"version\": 2, ")                                     \
    X(PICTURE, "picture", "<svg xmlns=")                                                           \
    X(FOUND, "scenario that a sweep wrote", "# found by a sweep: ")                                \
    X(NOTES, "file of speaker's notes", OUTPUT_NOTES_BEGIN)
#define OUTPUT_NOTES_BEGIN "=== "

enum output_kind {
#define X(symbol, name, begins) OUTPUT_##symbol,
    OUTPUT_KINDS(X)
#undef X
};

/* May the file be written?  Nothing is opened for it yet.  ERR_USAGE: the command reads it, or
 * something else is there and --force was not given. */
enum err output_check(const struct options *line, const char *path, enum output_kind kind,
                      struct err_info *info);
/* Create or replace it, if it may be; - is stdout.  NULL: *info says why not. */
FILE *output_open(const struct options *line, const char *path, enum output_kind kind,
                  struct err_info *info);
/* Create a file that was not there.  NULL: *info says why not.
 *   below  only below the folder that the program was started in, and not through links: for
 *          scripts, which may be a stranger's */
FILE *output_new(const char *path, bool below, struct err_info *info);
/* Flush it, and close it unless it is stdout.  ERR_NONE or ERR_WRITE. */
enum err output_close(FILE *file, const char *path, struct err_info *info);

/* May a run keep its logs as --logs says?  Nothing is made for it yet.  ERR_USAGE: it is no real
 * system, or logs are there and --force was not given.
 *   run  the name of a folder of its own in there, where a command has several; else NULL */
enum err output_check_logs(const struct options *line, const char *run,
                           const struct trace_header *header, struct err_info *info);
/* If it may: makes the folder, removes earlier logs from it, and tells the header.  ERR_WRITE.
 * Both do nothing without --logs. */
enum err output_open_logs(const struct options *line, const char *run, struct trace_header *header,
                          struct err_info *info);

/* Call after writing to `out`: remembers why the first write to it failed. */
void output_note(FILE *out);
/* Flush stdout and hold what became of it against the exit code: a reader that went away
 * (`| head -1`) is quiet success, a full disk is said on stderr and is 4; 1 stays 1. */
int output_end(int exit_code);

/* FILE of --trace with % replaced by the name, whose slashes must not choose a folder. */
void output_trace_name(const char *pattern, const char *name, struct text *out);

#endif
