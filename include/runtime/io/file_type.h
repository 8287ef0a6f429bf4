/* Detects from its first lines whether a file is a trace, JSON results or a log. */
#pragma once

#include "core/base/error.h"
#include "runtime/io/lines.h"

/* Maximum length of a trace line when reading; generous, to allow for future versions. */
enum { TRACE_LINE_READ_BYTES = 1 << 20 };

#define TRACE_BEGIN "{\"type\":\"header\""
#define RESULTS_KEY "results_of"
#define RESULTS_BEGIN "{\"" RESULTS_KEY "\":"

enum file_type {
    FILE_TYPE_TRACE,
    FILE_TYPE_RESULTS, /* from --format json, possibly mixed with progress lines */
    FILE_TYPE_OTHER,   /* possibly a log */
    FILE_TYPE_EMPTY,   /* empty, or unreadable */
};

/* Opens the file and detects its type.  Two lines are examined, since the first may be damaged.
 * The lines stay unread in *file, so this works on pipes.  The caller closes *file even after an
 * error.  Errors: as lines_open(). */
enum err file_type_peek(struct lines *file, const char *path, enum file_type *out,
                        struct err_info *info);

/* Detects the type of a regular file.  Pipes, which can be read only once, and directories count as
 * FILE_TYPE_OTHER.  Errors surface when the file is read. */
enum file_type file_type_detect(const char *path);
