/* Writes a file whole or not at all.  Every file that a user keeps is written through this.
 *
 *     struct output_file file;
 *     if (output_file_open(&file, path, OUTPUT_REPLACE, &info) == ERR_NONE) {
 *         print(file.stream, ...);
 *         err = output_file_close(&file, &info);
 *     }
 *
 * A file with content is replaced by renaming a new one over it, which keeps its mode and the
 * symbolic links to it.  Devices, pipes and paths such as /dev/stdout are written directly.
 */
#pragma once

#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <sys/types.h>

#include "core/base/error.h"

/* With all but OUTPUT_STREAM, signals are blocked while a regular file is open, so write it at
 * once, and only one at a time. */
enum output_mode {
    OUTPUT_REPLACE,
    OUTPUT_CREATE, /* the path must not exist, not even as a symbolic link */
    OUTPUT_APPEND,
    /* Like OUTPUT_REPLACE, for a file that grows during a run.  A new or empty file is written in
     * place, so that it can be followed and survives a crash. */
    OUTPUT_STREAM,
};

/* Do not copy or move it while it is open. */
struct output_file {
    FILE *stream;     /* NULL unless it is open */
    const char *name; /* borrowed: the path as it was given */

    enum output_place {
        PLACE_DIRECT,   /* what was written cannot be taken back */
        PLACE_NEW,      /* a new file at `path` */
        PLACE_END,      /* after the `old_bytes` of the file at `path` */
        PLACE_RENAMED,  /* at `temp_path`, until it is renamed */
        PLACE_NAMELESS, /* in an unlinked file, so that not even a crash leaves it behind */
    } place;
    off_t old_bytes;
    bool blocks_signals;
    sigset_t old_signal_mask;
    char path[PATH_MAX], temp_path[PATH_MAX];
};

/* Errors: ERR_WRITE, and ERR_USAGE if OUTPUT_CREATE finds a file. */
enum err output_file_open(struct output_file *self, const char *path, enum output_mode mode,
                          struct err_info *info);
/* Appends the rest of `from`.  Error: ERR_READ, after which the file is discarded. */
enum err output_file_copy(struct output_file *self, FILE *from, struct err_info *info);
/* Makes the new content final.  If a write has failed, discards it and returns ERR_WRITE.  Does
 * nothing unless the file is open, and leaves stdout open. */
enum err output_file_close(struct output_file *self, struct err_info *info);
/* Closes the file, and leaves the path as it was before.  Does nothing unless the file is open. */
void output_file_discard(struct output_file *self);
/* Takes back what this thread is writing, before a fatal error ends the process.  A stream stays.
 * Async-signal-safe. */
void output_file_abandon(void);

/* Checks that output_file_open() would succeed, and changes nothing.  It has the same errors. */
enum err output_file_check(const char *path, enum output_mode mode, struct err_info *info);
/* Returns true if OUTPUT_REPLACE would destroy any content. */
bool output_file_has_content(const char *path);
