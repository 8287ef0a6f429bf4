/* The operands of a command are a trace (trace_file.c) or log files (logs/log_operands.c). */
#ifndef RUN_OPERANDS_H
#define RUN_OPERANDS_H

#include "run.h"

enum content {
    CONTENT_TRACE,
    CONTENT_OTHER,   /* a log, if anything */
    CONTENT_NOTHING, /* empty, or unreadable */
};

/* Opens the file and looks at two lines, as the first may be damaged.  The caller closes it. */
enum err operands_peek(struct lines *file, const char *path, enum content *out,
                       struct err_info *info);
/* Finds an operand that is a trace (*trace), or else reads all as logs and opens their analysis.
 *   empty_is_trace  if all are empty or missing, the first is taken for a trace */
enum err operands_read(struct recording *self, const struct options *line, bool empty_is_trace,
                       const char **trace, struct err_info *info);

/* The parts of operands_read(), recording_next() and recording_close() that are for logs. */
enum err operands_read_logs(struct recording *self, const struct options *line, const char **trace,
                            struct err_info *info);
bool operands_next_logged(struct recording *self, struct event *out);
void operands_close_logs(struct recording *self);

#endif
