/* Tells from its first lines whether a file is a trace or a log. */
#pragma once

#include <stdbool.h>

#include "core/base/error.h"
#include "runtime/io/lines.h"

#define BYTE_ORDER_MARK "\xef\xbb\xbf"
/* The longest line of a trace that is read.  Ours are shorter; a later version may write more. */
enum { TRACE_LINE_READ_BYTES = 1 << 20 };

#define TRACE_BEGIN "{\"type\":\"header\""
#define RESULTS_KEY "results_of"
#define RESULTS_BEGIN "{\"" RESULTS_KEY "\":"

enum file_type {
    FILE_TYPE_TRACE,
    FILE_TYPE_RESULTS, /* of --format json, perhaps among lines of progress */
    FILE_TYPE_OTHER,   /* a log, if anything */
    FILE_TYPE_EMPTY,   /* empty, or unreadable */
};

/* Opens the file and looks at two lines, as the first may be damaged.  They stay unread in *file,
 * so this suits a pipe.  The caller closes it in any case.  Errors as lines_open(). */
enum err file_type_peek(struct lines *file, const char *path, enum file_type *out,
                        struct err_info *info);

/* Looks only into a regular file: a pipe can be read only once, and counts as FILE_TYPE_OTHER like
 * a folder.  False: no memory.  Other errors are left to whoever reads the file. */
bool file_type_detect(const char *path, enum file_type *out);
