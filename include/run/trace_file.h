/* Traces as files.  Log files are read as if they were a trace. */
#pragma once

#include <stdio.h>

#include "trace/event.h"
#include "trace/header.h"

/* Writes header, events and verdict; each line is flushed. */
struct trace_file {
    FILE *file;                        /* borrowed; NULL: nothing is written */
    int failure;                       /* errno of the write that failed, or 0 */
    const struct trace_header *header; /* borrowed */
};

void trace_file_begin(struct trace_file *self, const struct trace_header *header, FILE *file);
void trace_file_event(struct trace_file *self, const struct event *event);
void trace_file_end(struct trace_file *self, const struct trace_verdict *verdict);
