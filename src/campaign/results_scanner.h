/* Finds the JSON objects of saved results in a file.  They may be on one line or pretty-printed,
 * and other text may lie between them, such as progress lines. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/error.h"
#include "runtime/io/lines.h"
#include "runtime/threads/buffer.h"

/* Zero-initialize, except for `file` and `unread`. */
struct results_scanner {
    struct lines *file;    /* borrowed */
    struct buffer *unread; /* borrowed; gets a line for each place where results may be lost */
    bool has_nul;

    struct buffer object; /* the text of the current object so far */
    int64_t depth;        /* its brackets that are still open */
    uint64_t line_no;     /* where it begins */
    size_t line_offset;   /* likewise, in bytes */
};

/* Sets *object to the next results, without blanks, or to NULL at the end of the file.  They are
 * valid until the next call.  Truncated results, as a killed shard leaves them, are noted in
 * `unread`.  Returns the errors of lines_next(), or ERR_TRACE for a syntax error. */
enum err results_scanner_next(struct results_scanner *self, const char **object,
                              struct err_info *info);

/* Like lines_error(), for the first line of the last results. */
enum err results_scanner_error(const struct results_scanner *self, const char *message,
                               struct err_info *info);

void results_scanner_free(struct results_scanner *self);
