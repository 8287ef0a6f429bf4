/* Finds and reads the small files in the user's XDG directories. */
#include "tui/model/xdg_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/text.h"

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

const char *xdg_file_read(struct xdg_file *self) {
    struct stat status;
    self->end = self->bytes;
    if (stat(self->path, &status) != 0)
        return errno == ENOENT || errno == ENOTDIR ? NULL : strerror(errno);
    if (!S_ISREG(status.st_mode))
        return "not a regular file";
    if (status.st_size > XDG_FILE_BYTES_MAX)
        return "the file is larger than 64 KiB";

    const int fd = open(self->path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    const ssize_t count = fd >= 0 ? read(fd, self->bytes, sizeof self->bytes) : -1;
    const char *error = count < 0 ? strerror(errno) : NULL;
    if (fd >= 0)
        close(fd);
    if (count > 0)
        self->end += count;

    return error;
}
