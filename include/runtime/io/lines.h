/* Reading a file line by line.  A line that is too long is an error, never cut silently. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/waiting.h"

struct lines {
    int fd;           /* owned; of stdin a copy */
    const char *path; /* borrowed; "stdin" for - */
    struct buffer unread;
    size_t bytes_max;                   /* of a line */
    int64_t file_bytes, consumed_bytes; /* its size, 0 for a pipe; how much has been read */
    uint64_t line_no;                   /* 1-based, of the last line */
};

/* Opens a file, or stdin for "-", whose lines have at most bytes_max bytes.  Returns ERR_TRACE if
 * there is no such file, or ERR_READ or ERR_NO_MEMORY.  Call lines_close() in any case. */
enum err lines_open(struct lines *self, const char *path, size_t bytes_max, struct err_info *info);
/* The next line, its newline included if it has one; *bytes is 0 at the end of the file.  It is
 * valid until the next call.  Errors: ERR_TRACE when it is too long, ERR_READ, ERR_NO_MEMORY. */
enum err lines_next(struct lines *self, const char **line, size_t *bytes, struct err_info *info);
/* Appends more of the file to `unread`.  ERR_READ, ERR_NO_MEMORY. */
enum err lines_read_more(struct lines *self, bool *ended, struct err_info *info);
/* Would lines_next() block on a slow pipe?  Waits a few milliseconds to find out. */
bool lines_would_block(struct lines *self);

/* Closes the file and frees the buffer.  It is safe after a failed lines_open(), and on zeroes. */
void lines_close(struct lines *self);

/* Puts FILE:LINE:COLUMN: before the message, which may be info->text itself.  ERR_TRACE. */
enum err lines_error(const struct lines *self, int column, const char *message,
                     struct err_info *info);

/* Begins a wait for input from this path, or stdin for "-", unless that is a plain file. */
struct wait_handle lines_begin_waiting(const char *path);

/* Like open() for reading, but tells of a long wait for the writer of a named pipe. */
int lines_open_waiting(const char *path);

/* Like read(), but also waits on a non-blocking descriptor, and tells of a long wait for
 * `description`. */
ssize_t lines_read_waiting(int fd, char *buffer, size_t bytes, const char *description);
