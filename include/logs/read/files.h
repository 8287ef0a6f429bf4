/* Reads logs from files, folders and standard input. */
#pragma once

#include <stddef.h>

#include "core/base/error.h"

struct log_reader;

/* Reads a file (compressed or not), all files below a folder, or standard input ("-").  Files
 * with neither a timestamp nor a known line are skipped, as is anything in a folder that is no log.
 * ERR_USAGE: it cannot be opened.  ERR_TRACE: it is not text, or is too large to unpack.
 * ERR_READ, and the errors of log_input_feed(). */
enum err log_files_read(struct log_reader *self, const char *path, struct err_info *info);

/* Reads a log (compressed or not) from a descriptor, which stays open.  `path` is its name in
 * messages.  `head` holds the bytes that the caller has already read from it, if any.  Of a damaged
 * archive, what could be unpacked is kept. */
enum err log_files_read_descriptor(struct log_reader *self, const char *path, int fd,
                                   const char *head, size_t head_bytes, struct err_info *info);
