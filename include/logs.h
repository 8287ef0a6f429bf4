/* logs.h - from log files to the story of an outage, and to events (assets/manual/logs.md). */
#pragma once

#include "io.h"

/* ==== The reader: takes logs by path or in pieces, and keeps the lines that match a rule.
 * After ERR_NO_MEMORY it can only be closed. */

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

/* ==== The analysis: who led when, how long none did, and how the clocks differ. */

struct analysis;

/* What the user has specified; NULL or 0: it is taken from the logs. */
struct analysis_options {
    const char *system; /* the name of its rules */
    const char *group;  /* a part of its name */
    int64_t timeout_us;
};

/* Of all that was read.  Borrows the reader.  ERR_TRACE: no line is about an election, or the
 * options match nothing.  ERR_NO_MEMORY.  Free *out after an error, too. */
enum err analysis_new(struct analysis **out, struct log_reader *reader,
                      const struct analysis_options *options, struct err_info *info);
void analysis_free(struct analysis *self); /* NULL is allowed */
/* The report of `outage`.  all: every leader, not only ten lines. */
void analysis_write(const struct analysis *analysis, bool all, struct writer *out);

/* ==== An analysis as a recording: a header, events and a verdict, as from a trace file.
 *
 * The events are numbered and in order of time, and include the judges' violations.  Time 0 is
 * `header.logs.began_us` on the common clock.
 */

struct log_recording {
    struct trace_header header;   /* `program` is left to the caller */
    struct trace_verdict verdict; /* of the events so far */
    struct log_player *player;    /* owned */
};

/* The analysis is borrowed until the recording is closed.  With `live` the logs are still being
 * written, so the end of a log means nothing.  ERR_NO_MEMORY; then nothing is left open. */
enum err log_recording_open(struct log_recording *self, const struct analysis *analysis, bool live);
/* False: there are no more events. */
bool log_recording_next(struct log_recording *self, struct event *out);
/* The recording may be all zero, or closed already. */
void log_recording_close(struct log_recording *self);

/* ==== A recording of logs that still grow.  It is rebuilt from the start when lines arrive, so it
 * always equals what the same lines would give as files. */

enum { LOG_SOURCES_MAX = 3 * NODES_MAX };

struct log_source {
    const char *path; /* as given to log_reader_input() */
    const char *name; /* of its member, until its lines show one */
    bool ended;
};

/* Borrows the reader.  NULL: no memory. */
struct growing *growing_open(struct log_reader *reader, const struct analysis_options *options);
void growing_close(struct growing *self); /* NULL is allowed */
/* Begins again with all that was read; the sources keep their order.  ERR_NO_MEMORY. */
enum err growing_rebuild(struct growing *self, const struct log_source *sources, int count,
                         struct trace_header *header);
/* False: there are no more events until it is rebuilt. */
bool growing_next(struct growing *self, struct event *out);
int64_t growing_now_us(const struct growing *self); /* it runs on from the newest line */
bool growing_has_lines(const struct growing *self);
uint8_t growing_member(const struct growing *self, const char *name); /* or NODE_NONE */
/* Says that it still waits for a line about an election.  False: it does not. */
bool growing_say_waiting(const struct growing *self, struct text *out);
