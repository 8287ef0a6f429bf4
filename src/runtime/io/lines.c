/* Reads a file or a pipe line by line. */
#include "runtime/io/lines.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/waiting.h"

enum { READ_BYTES = 1 << 16, WAIT_MS = 10 };

enum err lines_error(const struct lines *self, int column, const char *message,
                     struct err_info *info) {
    return err_describe(info, ERR_TRACE, "%s:%" PRIu64 ":%d: %s", text_excerpt(self->path, 150),
                        self->line_no, column, text_excerpt(text_temp("%s", message), 220));
}

/* Describes errno.  A path that is not a file is a usage error (ERR_TRACE); anything else is a
 * system error (ERR_READ). */
static enum err read_error(const char *path, struct err_info *info) {
    const int error = errno;
    err_info_set(info, "cannot read %s: %s", text_excerpt(path, 200), strerror(error));
    return error == ENOENT || error == EISDIR || error == ENOTDIR ? ERR_TRACE : ERR_READ;
}

struct wait_handle lines_begin_waiting(const char *path) {
    struct stat status;
    const bool is_stdin = text_equal(path, "-");
    if ((is_stdin ? fstat(STDIN_FILENO, &status) : stat(path, &status)) != 0 ||
        S_ISREG(status.st_mode) || S_ISDIR(status.st_mode))
        return (struct wait_handle){};

    return waiting_begin(text_temp("input from %s", text_excerpt(is_stdin ? "stdin" : path, 200)),
                         TIME_NEVER);
}

int lines_open_waiting(const char *path) {
    struct wait_handle waiting = lines_begin_waiting(path);
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    waiting_end(&waiting);
    return fd;
}

ssize_t lines_read_waiting(int fd, char *buffer, size_t bytes, const char *description) {
    struct pollfd readable = { .fd = fd, .events = POLLIN };
    for (;;) {
        if (poll(&readable, 1, 0) == 0) {
            struct wait_handle waiting = waiting_begin(description, TIME_NEVER);
            (void)poll(&readable, 1, -1);
            waiting_end(&waiting);
        }

        const ssize_t got = read(fd, buffer, bytes);
        if (got >= 0 || (errno != EINTR && errno != EAGAIN))
            return got;
    }
}

enum err lines_open(struct lines *self, const char *path, size_t bytes_max, struct err_info *info) {
    struct stat status;
    const bool is_stdin = strcmp(path, "-") == 0;
    *self = (struct lines){ .path = is_stdin ? "stdin" : path, .line_bytes_max = bytes_max };

    /* The copy gets a descriptor above the three standard ones; lines_close() relies on that. */
    self->fd = is_stdin ? fcntl(STDIN_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1)
                        : lines_open_waiting(path);
    if (self->fd < 0)
        return read_error(path, info);
    if (fstat(self->fd, &status) == 0 && S_ISREG(status.st_mode))
        self->file_bytes = status.st_size;

    buffer_reserve(&self->unread, READ_BYTES);
    return ERR_NONE;
}

void lines_close(struct lines *self) {
    /* A zeroed struct has descriptor 0.  An open one never does, since stdin is duplicated. */
    if (self->fd > STDIN_FILENO)
        close(self->fd);
    self->fd = -1;
    free(self->unread.data);
    self->unread.data = NULL;
}

enum err lines_read_more(struct lines *self, bool *ended, struct err_info *info) {
    ssize_t count;
    buffer_reserve(&self->unread, READ_BYTES);

    struct wait_handle waiting = {};
    if (self->file_bytes == 0)
        waiting =
            waiting_begin(text_temp("input from %s", text_excerpt(self->path, 200)), TIME_NEVER);

    do
        count = read(self->fd, self->unread.data + self->unread.end, READ_BYTES);
    while (count < 0 && errno == EINTR);
    waiting_end(&waiting);

    *ended = count == 0;
    if (count < 0)
        return read_error(self->path, info);

    self->unread.end += (size_t)count;
    return ERR_NONE;
}

enum err lines_next(struct lines *self, const char **line, size_t *bytes, struct err_info *info) {
    struct buffer *unread = &self->unread;
    const char *newline = NULL;
    bool ended = false;

    /* Read until there is a newline; the first `seen` bytes are known to have none. */
    for (size_t seen = 0; !ended;) {
        newline = memchr(unread->data + unread->begin + seen, '\n', buffer_bytes(unread) - seen);
        if (newline != NULL)
            break;

        seen = buffer_bytes(unread);
        if (seen > self->line_bytes_max) {
            self->line_no++;
            return lines_error(
                self, 1, text_temp("the line is longer than %zu MiB", self->line_bytes_max >> 20),
                info);
        }

        const enum err err = lines_read_more(self, &ended, info);
        if (err != ERR_NONE)
            return err;
    }

    *line = unread->data + unread->begin;
    *bytes = newline != NULL ? (size_t)(newline + 1 - *line) : buffer_bytes(unread);
    unread->begin += *bytes;
    self->consumed_bytes += (int64_t)*bytes;
    if (*bytes > 0)
        self->line_no++;

    return ERR_NONE;
}

bool lines_would_block(struct lines *self) {
    struct pollfd readable = { .fd = self->fd, .events = POLLIN };
    struct err_info info;
    bool ended = false;

    for (;;) {
        const size_t bytes = buffer_bytes(&self->unread);
        const bool has_line = memchr(self->unread.data + self->unread.begin, '\n', bytes) != NULL;
        /* In these cases lines_next() returns a line, end of file or an error without blocking. */
        if (has_line || ended || bytes > self->line_bytes_max)
            return false;
        if (self->file_bytes == 0 && poll(&readable, 1, WAIT_MS) <= 0)
            return true;
        if (lines_read_more(self, &ended, &info) != ERR_NONE)
            return false; /* lines_next() reports it */
    }
}
