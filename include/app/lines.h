/* app/lines.h - a file read line by line: none longer than a limit, so that no file, and no end of
 * memory, is taken for a shorter one. */
#ifndef APP_LINES_H
#define APP_LINES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/err.h"

struct lines {
    int fd;                          /* owned; of stdin a copy */
    const char *path;                /* borrowed; "stdin" for - */
    char *buffer;                    /* owned */
    size_t room;                     /* its size */
    size_t bytes_max;                /* of a line */
    size_t begin, end;               /* what of the buffer is still to be taken */
    int64_t file_bytes, taken_bytes; /* how large the file was, 0 if it is none; how far we are */
    uint64_t line_no;                /* 1-based, of the last line */
};

/* ERR_TRACE: there is no such file; ERR_READ, ERR_NO_MEMORY.  lines_close() is needed all the same.
 */
enum err lines_open(struct lines *self, const char *path, size_t bytes_max, struct err_info *info);
/* The next line, its newline included if it has one; *bytes is 0 at the end of the file.  It is
 * valid until the next call.  Errors: ERR_TRACE when it is too long, ERR_READ, ERR_NO_MEMORY. */
enum err lines_next(struct lines *self, const char **line, size_t *bytes, struct err_info *info);
/* Before the first line is taken: buffer[0..end) is the beginning of the file, with at least its
 * first line that is not empty, unless that is too long or the file has none. */
enum err lines_peek(struct lines *self, struct err_info *info);
/* Would that have to wait now, because whoever writes into a pipe is slow?  Gives it some
 * milliseconds. */
bool lines_wait(struct lines *self);
void lines_close(struct lines *self);

/* Puts FILE:LINE:COLUMN: before the message, which may be info->text itself.  ERR_TRACE. */
enum err lines_refuse(const struct lines *self, int column, const char *message,
                      struct err_info *info);

#endif
