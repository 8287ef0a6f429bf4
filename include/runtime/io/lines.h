/* Reads a file line by line.  An overlong line is an error, and is never silently truncated. */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/waiting.h"

struct lines {
    int fd;           /* owned; a duplicate in the case of stdin */
    const char *path; /* borrowed; "stdin" if the path was "-" */
    struct buffer unread;
    size_t line_bytes_max;
    int64_t file_bytes, consumed_bytes; /* file size (0 for a pipe), and bytes returned so far */
    uint64_t line_no;                   /* of the last line returned, from 1 */
};

/* Opens a file, or stdin for "-".  Errors: ERR_TRACE if the file does not exist, ERR_READ.
 * Call lines_close() even after an error. */
enum err lines_open(struct lines *self, const char *path, size_t bytes_max, struct err_info *info);
/* Returns the next line, including any newline, valid until the next call.  *bytes is 0 at end of
 * file.  Errors: ERR_TRACE for an overlong line, ERR_READ. */
enum err lines_next(struct lines *self, const char **line, size_t *bytes, struct err_info *info);
/* Appends more of the file to `unread`.  Errors: ERR_READ. */
enum err lines_read_more(struct lines *self, bool *ended, struct err_info *info);
/* Returns true if lines_next() would block on a pipe.  May wait a few milliseconds. */
bool lines_would_block(struct lines *self);

/* Closes the file and frees the buffer.  Safe after a failed lines_open(), and on a zeroed
 * struct. */
void lines_close(struct lines *self);

/* Sets *info to "FILE:LINE:COLUMN: message" and returns ERR_TRACE.  `message` may be info->text. */
enum err lines_error(const struct lines *self, int column, const char *message,
                     struct err_info *info);

/* Shows a progress message about waiting for input from `path` ("-" is stdin).  Does nothing for a
 * regular file.  Pass the result to waiting_end(). */
struct wait_handle lines_begin_waiting(const char *path);

/* Like open() for reading, but shows a progress message while a named pipe has no writer. */
int lines_open_waiting(const char *path);

/* Like read(), but also blocks on a non-blocking descriptor, and shows `description` during a long
 * wait. */
ssize_t lines_read_waiting(int fd, char *buffer, size_t bytes, const char *description);
