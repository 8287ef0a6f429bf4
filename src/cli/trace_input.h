/* Input: the events of the trace that a command's operand names. */
#pragma once

#include <stdbool.h>

#include "cli/options.h"
#include "core/base/error.h"
#include "core/trace/event.h"
#include "runtime/session/history.h"
#include "runtime/session/trace_source.h"

struct trace_input {
    struct trace_source source; /* its `header` describes the run */
    struct event event;         /* the current one; its `kind` is from 0 to EVENT_COUNT - 1 */
    struct history history;     /* what trace_input_keep_next() has read */
    enum err err;               /* the first error; a command may set one, too */
    struct err_info info;
};

/* Opens the operands.  Close it in any case.  After an error it has no more events. */
void trace_input_open(struct trace_input *self, const struct options *options);
/* Reads the next event into self->event.  Returns false at the end, after an error, or if stdout
 * can no longer be written. */
bool trace_input_next(struct trace_input *self);
/* Reads the next event as trace_input_next() does, and also adds it to self->history.  The history
 * has to be complete, so it is an error if it drops events. */
bool trace_input_keep_next(struct trace_input *self);
/* Was there an error so far?  A trace that is only cut short does not count. */
bool trace_input_failed(const struct trace_input *self);
/* Frees the input, prints its error if there was one, and returns the exit code for that. */
int trace_input_close(struct trace_input *self);
