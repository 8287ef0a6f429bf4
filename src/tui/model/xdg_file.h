/* A small file in one of the user's XDG folders, read as a whole. */
#include <limits.h>

#pragma once

enum { XDG_FILE_BYTES_MAX = 1 << 16 };

struct xdg_file {
    char path[PATH_MAX]; /* "": there is none */
    char bytes[XDG_FILE_BYTES_MAX];
    const char *end;
};

/* Sets the path to ringleader/`name` in the XDG folder of the environment's `variable`, which by
 * default is `fallback` at home.  The path is "" if neither is absolute, or it is too long. */
void xdg_file_find(struct xdg_file *self, const char *variable, const char *fallback,
                   const char *name);
/* Returns NULL, or why the file cannot be read.  A missing file is empty, and a pipe does not
 * block. */
const char *xdg_file_read(struct xdg_file *self);
