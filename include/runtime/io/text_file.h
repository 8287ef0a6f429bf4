/* Reads a user's text file whole.  core/base/text_lines.h splits it into lines. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"

/* Reads a file, a pipe or stdin ("-") into out[0, bytes), and adds a NUL.  A text of more than
 * bytes - 1 bytes is an error, but `out` then has its beginning.  Errors: ERR_USAGE for a wrong
 * path or size, and ERR_READ.  Both also set errno, which is EFBIG for the size. */
enum err text_file_read(const char *path, char *out, size_t bytes, size_t *length,
                        struct err_info *info);
/* The same for a file that the user did not offer as input, or that is read twice.  Anything but a
 * regular file is ERR_USAGE, so this never blocks. */
enum err text_file_read_regular(const char *path, char *out, size_t bytes, size_t *length,
                                struct err_info *info);
