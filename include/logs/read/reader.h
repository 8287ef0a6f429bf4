/* The reader: takes logs by path or in pieces, and keeps the lines that match a rule.
 * After ERR_NO_MEMORY it can only be closed. */
#pragma once

#include <stddef.h>

#include "base/error.h"

struct log_reader;
struct log_input; /* a file or a command whose bytes are fed */

/* Makes a reader with the built-in rules, and reads `count` (maybe 0) paths with it.
 *   out    the caller's to close; NULL after a failure
 *   rules  as --rules: more files of rules, separated by commas; or NULL
 * ERR_USAGE: bad rules, or a file cannot be opened.  ERR_TRACE: none of the paths is a log. */
enum err logs_read(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info);
/* Prints how one line is understood. */
enum err logs_explain(struct log_reader *reader, const char *line, struct err_info *info);
void log_reader_close(struct log_reader *self); /* NULL is allowed; frees its inputs, too */

/* Reads a file (compressed or not), all files below a folder, or standard input ("-").  Files
 * without any time stamp are skipped, as is anything in a folder that is not a log.
 * ERR_USAGE: it cannot be opened.  ERR_TRACE: it is not text.  ERR_READ. */
enum err log_reader_path(struct log_reader *self, const char *path, struct err_info *info);
/* The same for a descriptor, which stays open.  `path` is its name in messages.  `head` holds the
 * bytes that the caller has already read from it, if any. */
enum err log_reader_descriptor(struct log_reader *self, const char *path, int fd, const char *head,
                               size_t head_bytes, struct err_info *info);
/* Call after reading.  ERR_TRACE: none of the inputs was a log. */
enum err log_reader_check(const struct log_reader *self, struct err_info *info);

/* Adds a log that is still growing; the reader owns it.  `path` and `stem` are copied.  If `stem`
 * is NULL, it is derived from the path.  NULL: no memory. */
struct log_input *log_reader_input(struct log_reader *self, const char *path, const char *stem);
/* Its next bytes, uncompressed, in pieces of any size.  A line counts once it is complete. */
enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info);
/* Ends the input.  An unfinished last line counts too. */
enum err log_input_end(struct log_input *self, struct err_info *info);
