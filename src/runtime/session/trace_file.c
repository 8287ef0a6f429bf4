/* Writes a trace: one line of JSON for the header, one for each event, and one for the verdict.
 * Without a file, or after a write has failed, these functions write nothing. */
#include "runtime/session/trace_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "runtime/io/output.h"
#include "runtime/threads/memory.h"

/* Writes and flushes a line, so that the reader of a pipe sees it immediately.  On failure, stores
 * errno and stops writing. */
static void write_line(struct trace_file *self, const struct text *line) {
    ENSURE(!line->truncated);
    if (fwrite(line->data, 1, line->length, self->file) == line->length &&
        fputc('\n', self->file) != EOF && fflush(self->file) == 0)
        return;
    self->write_errno = errno;
    output_record_error(stdout);
    self->file = NULL;
}

void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file) {
    *self = (struct trace_file){ .file = file, .header = header };
    if (file == NULL)
        return;

    /* The header contains the user's commands, each byte of which may be escaped as \u0009. */
    const size_t bytes = TRACE_LINE_BYTES + 6 * sizeof *header;
    char *buffer = xmalloc(bytes);

    struct text line = text_init(buffer, bytes);
    jsonl_write_header(header, &line);
    write_line(self, &line);
    free(buffer);
}

void trace_file_write_event(struct trace_file *self, const struct event *event) {
    char buffer[TRACE_LINE_BYTES]; /* not text_local(), which would zero it for each event */
    if (self->file == NULL)
        return;
    struct text line = text_init(buffer, sizeof buffer);
    jsonl_write_event(event, self->header, &line);
    write_line(self, &line);
}

void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict) {
    if (self->file == NULL)
        return;

    struct text line = text_local(TRACE_LINE_BYTES);
    jsonl_write_verdict(verdict, self->header, &line);
    write_line(self, &line);
}
