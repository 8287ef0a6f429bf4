/* Reads logs from files, directories, archives and standard input. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"

struct log_reader;

/* Reads a file (optionally compressed), all files under a directory or in a tar or zip archive, or
 * standard input ("-").  Skips files that have neither a timestamp nor a known line, and files in a
 * directory or archive that are not logs.  What may hold logs and cannot be read becomes a `struct
 * unread_file`.  Returns ERR_USAGE if `path` or an entry under it cannot
 * be opened, and ERR_TRACE if `path` is not text, is encrypted or needs too much memory to
 * decompress.  May also return ERR_READ, or ERR_BUDGET if the logs exceed a limit. */
enum err log_files_read(struct log_reader *self, const char *path, struct err_info *info);

/* Like log_files_read(), for `fd`, which stays open.  `path` is the name used in
 * messages.  `head` holds any bytes that the caller has already read.  A damaged archive is read as
 * far as possible. */
enum err log_files_read_descriptor(struct log_reader *self, const char *path, int fd,
                                   const char *head, size_t head_bytes, struct err_info *info);
