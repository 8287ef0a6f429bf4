/* app/trace_file.h - a trace as a file: written while things happen, read back line by line.
 * Log files are read as though they were one; here it is decided which of the two a file is. */
#ifndef APP_TRACE_FILE_H
#define APP_TRACE_FILE_H

#include <stdio.h>

#include "app/history.h"
#include "app/lines.h"
#include "app/options.h"
#include "base/err.h"
#include "trace/header.h"

/* ---- out: header, events, verdict; each record is flushed when it is complete ---- */

struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written, or not any more */
    int failure;                       /* errno of the write that failed, 0: none has */
    const struct trace_header *header; /* borrowed */
};

/* Writes the header.  file may be NULL. */
void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
void trace_file_event(struct trace_file *self, const struct event *event);
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);

/* ---- in ---- */

struct recording {
    struct lines lines;
    struct trace_header header;
    bool has_verdict; /* the last line was seen */
    struct trace_verdict verdict;
    bool torn;    /* the file ends in the middle of its last line */
    int64_t t_us; /* of the last event */
    uint64_t seq;
    bool hurried; /* set it, and nothing waits for a slow writer: IDLE is the answer instead */
    bool idle;
    bool of_trace; /* it was opened as a trace, or that was tried */
    /* ---- of logs; then `lines` only has a path, their name, and counts events as lines */
    struct log_reader *reader;  /* owned; NULL: it is a trace */
    struct account *account;    /* owned */
    struct log_recording *told; /* owned */
    char name[NAME_BYTES];
};

enum recording_answer { RECORDING_EVENT, RECORDING_IDLE, RECORDING_END, RECORDING_FAILED };

/* Opens what a command's operands name: a trace, or logs, which are read at once, as --rules,
 * --system, --group and --timeout say.  Of several traces, which only `verify` takes, it opens the
 * first.  Errors as below, and ERR_USAGE.  *self must stay where it is. */
enum err recording_take(struct recording *self, const struct options *line, struct err_info *info);
/* The same for who wants logs, and only their account.  A trace is ERR_USAGE. */
enum err recording_take_logs(struct recording *self, const struct options *line,
                             struct err_info *info);
/* After that: its header and events are made, too.  ERR_NO_MEMORY. */
enum err recording_tell(struct recording *self);
/* What the line says about logs. */
struct account_options recording_options(const struct options *line);
/* What operand `number` (from 1) is called: its path, "stdin", or "pipe2" in *out where a shell has
 * called it /dev/fd/63.  Where its lines name no host, this names the member. */
const char *recording_name_pipe(const char *path, int number, struct text *out);
/* Is this a regular file with a trace? */
bool recording_is_trace(const char *path);

/* Opens a trace and reads its header.  Errors: ERR_READ, ERR_TRACE, ERR_NO_MEMORY with
 * the whole message in *info.  On failure nothing is left open. */
enum err recording_open(struct recording *self, const char *path, struct err_info *info);
/* The next event.  Checks that times never fall, that seq rises and that nothing
 * follows the verdict.  END leaves ERR_NONE, or ERR_CUT_SHORT when there was no verdict: *info
 * says in which line the trace ended. */
enum recording_answer recording_next(struct recording *self, struct event *out, enum err *err,
                                     struct err_info *info);
void recording_close(struct recording *self);
/* The whole of what recording_take() opens; *history is opened.  On failure it is closed again.
 * That the trace was cut short is said on stderr. */
enum err recording_load(const struct options *line, struct trace_header *header,
                        struct history *history, struct err_info *info);

/* A time of the recording for people: "12.345 s"; of logs "2026-12-23 22:03:11.4 UTC". */
void recording_add_time(const struct trace_header *header, int64_t t_us, struct text *out);
/* The time that can be shown when at_us is asked for: a trace that ends at last_us says
 * nothing of what came after it, which is then said on `talk`. */
int64_t recording_until(const struct trace_header *header, int64_t last_us, int64_t at_us,
                        const char *command, FILE *talk);

#endif
