/* Reads a small file from one of the user's XDG directories. */
#pragma once

#include <limits.h>
#include <stddef.h>

#include "core/base/error.h"

enum { XDG_FILE_BYTES_MAX = 1 << 16 };

struct xdg_file {
    char path[PATH_MAX]; /* "" if no path could be determined */
    char bytes[XDG_FILE_BYTES_MAX + 1];
    size_t length;
};

/* Sets self->path to DIR/ringleader/`name`.  DIR is the value of the environment variable
 * `variable` if that is an absolute path, and otherwise $HOME followed by `fallback`.  The path is
 * "" if $HOME is needed but not absolute.  If it is too long, it is "" and the result is false. */
bool xdg_file_set_path(struct xdg_file *self, const char *variable, const char *fallback,
                       const char *name);
/* Reads the whole file.  A missing file counts as empty, and so does one after an error of
 * text_file_read_regular(). */
enum err xdg_file_read(struct xdg_file *self, struct err_info *info);
