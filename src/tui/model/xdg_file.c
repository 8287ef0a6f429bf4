/* Finds and reads the small files in the user's XDG directories. */
#include "tui/model/xdg_file.h"

#include <errno.h>
#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/io/text_file.h"

bool xdg_file_set_path(struct xdg_file *self, const char *variable, const char *fallback,
                       const char *name) {
    const char *dir = getenv(variable);
    self->path[0] = '\0';
    if (dir != NULL && *dir == '/') /* XDG says to ignore a relative path */
        fallback = "";
    else
        dir = getenv("HOME");

    return dir == NULL || *dir != '/' ||
           text_format_exact(self->path, sizeof self->path, "%s%s/ringleader/%s", dir, fallback,
                             name);
}

enum err xdg_file_read(struct xdg_file *self, struct err_info *info) {
    const enum err err =
        text_file_read_regular(self->path, self->bytes, sizeof self->bytes, &self->length, info);
    if (err == ERR_NONE)
        return err;

    self->length = 0;
    return errno == ENOENT || errno == ENOTDIR ? ERR_NONE : err;
}
