/* Writes a trace to a file.  See session/trace_source.h for reading. */
#pragma once

#include <stdio.h>

#include "core/trace/event.h"
#include "core/trace/header.h"

/* A trace is a header line, the events and a verdict line.  Each line is flushed. */
struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written */
    int write_errno;                   /* of the failed write, or 0 */
    const struct trace_header *header; /* borrowed */
};

/* Writes the header.  `file` may be NULL; the caller closes it. */
void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
/* Writes one event.  Does nothing once self->write_errno is set. */
void trace_file_write_event(struct trace_file *self, const struct event *event);
/* Writes the verdict, which is the last line. */
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);
