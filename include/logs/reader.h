/* logs/reader.h - from the bytes of log files to `struct facts`.
 *
 * First all rules are added, then logs are read: by their paths, or piece by piece as they come.
 * Every function that fails says why in *info, in one sentence; any of them may answer
 * ERR_NO_MEMORY, after which the reader is only good for log_reader_close().
 */
#ifndef LOGS_READER_H
#define LOGS_READER_H

#include "logs/facts.h"

struct log_reader;
struct log_input; /* a file or a command whose bytes are fed */

struct log_reader *log_reader_open(void);       /* NULL: no memory */
void log_reader_close(struct log_reader *self); /* NULL is allowed; frees inputs and facts, too */

/* Adds the rules of one system, in the place of earlier ones of the same name.  Only before the
 * first log is read or line explained.
 *   path  of their file; the system is called as that is, without folder and `.logs`
 *   text  copied
 * ERR_USAGE: "PATH:LINE:COLUMN: what is wrong". */
enum err log_reader_rules(struct log_reader *self, const char *path, const char *text,
                          size_t length, struct err_info *info);

/* Reads a file, compressed or not, all files below a folder, or standard input ("-").  A file that
 * is empty or has no line with a time is skipped (see log_reader_check()), as is all in a folder
 * that is no log.  ERR_USAGE: it cannot be opened.  ERR_TRACE: it is not text.  ERR_READ. */
enum err log_reader_path(struct log_reader *self, const char *path, struct err_info *info);
/* The same of an open descriptor, to its end; it is left open.
 *   path  what it is called: "stdin"
 *   head  the bytes that the caller has taken from it already; NULL if head_bytes is 0 */
enum err log_reader_descriptor(struct log_reader *self, const char *path, int fd, const char *head,
                               size_t head_bytes, struct err_info *info);
/* When all is read.  ERR_TRACE, with the name of the first that was skipped: none was a log. */
enum err log_reader_check(const struct log_reader *self, struct err_info *info);

/* A log that is still written; any number may be open.  It is the reader's.  NULL: no memory.
 *   path, stem  for `struct log`, copied; stem NULL: it follows from the path */
struct log_input *log_reader_input(struct log_reader *self, const char *path, const char *stem);
/* Its next bytes, not compressed, in pieces of any size.  A line counts once it is whole. */
enum err log_input_feed(struct log_input *self, const char *bytes, size_t length,
                        struct err_info *info);
/* No more will come: a last line without an end counts, too. */
enum err log_input_end(struct log_input *self, struct err_info *info);

/* All that was read so far; there may be no log in it.  NULL: no memory.  It may be asked for again
 * and again.  The lists are valid until it is asked for the next time, whatever is fed meanwhile,
 * and so is the `text` of a fact; other strings, rules and systems as long as the reader. */
const struct facts *log_reader_facts(struct log_reader *self);

enum { LOG_FITS_MAX = 16 };

/* What one line is taken for. */
struct log_explanation {
    bool stamped;      /* it has a time; else `at`, `zoned`, `dated` and `zone_s` say nothing */
    struct span at;    /* as in `struct fact` */
    bool zoned, dated; /* as in `struct log` */
    bool has_day;      /* else it is a time of day alone */
    int32_t zone_s;
    const char *source; /* as in `struct log` */
    const char *text;   /* what the patterns are looked for in; valid until the next line */
    struct fact facts[LOG_FITS_MAX]; /* one for each rule that counts */
    int fact_count;
};
/* It leaves the facts as they are. */
enum err log_reader_explain(struct log_reader *self, const char *line, struct log_explanation *out,
                            struct err_info *info);

#endif
