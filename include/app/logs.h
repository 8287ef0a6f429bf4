/* app/logs.h - log files as the commands read them: by the built-in rules and one's own. */
#ifndef APP_LOGS_H
#define APP_LOGS_H

#include "logs/reader.h"

/* Makes a reader and reads files, folders or "-" with it.
 *   out    NULL after a failure; else the caller's, for log_reader_close()
 *   rules  what --rules says: files with a comma between them; NULL or "": none
 *   count  may be 0: then it only has its rules, and the caller reads or feeds
 * ERR_USAGE: bad rules, or a file cannot be opened.  ERR_TRACE: none of the paths is a log. */
enum err logs_read(struct log_reader **out, const char *rules, const char *const *paths, int count,
                   struct err_info *info);

/* Prints what `outage --explain LINE` says. */
enum err logs_explain(struct log_reader *reader, const char *line, struct err_info *info);

#endif
