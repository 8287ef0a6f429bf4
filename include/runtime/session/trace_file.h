/* Writing a trace to a file.  session/trace_source.h reads one. */
#pragma once

#include <stdio.h>

#include "core/trace/event.h"
#include "core/trace/header.h"

/* Writes header, events and verdict; each line is flushed. */
struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written */
    int write_errno;                   /* errno of the write that failed, or 0 */
    const struct trace_header *header; /* borrowed */
};

/* Writes the header.  `file` may be NULL; the caller closes it. */
void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
/* Writes one event.  After a write has failed, nothing more is written: see self->failure. */
void trace_file_event(struct trace_file *self, const struct event *event);
/* Writes the verdict, which is the last line. */
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);
