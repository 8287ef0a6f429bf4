/* Reads the trace that a command's operand names, event by event.  The first error is
 * kept in self->err, and is reported on closing. */
#include "cli/trace_input.h"

#include <stdio.h>
#include <string.h>

#include "cli/options.h"
#include "core/base/error.h"
#include "runtime/session/history.h"
#include "runtime/session/setup.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"

void trace_input_open(struct trace_input *self, const struct options *options) {
    memset(self, 0, sizeof *self);
    self->err = trace_source_open(&self->source, options->operands[0], &self->info);
}

bool trace_input_next(struct trace_input *self) {
    if (self->err != ERR_NONE || ferror(stdout))
        return false; /* our reader may have gone */
    return trace_source_next(&self->source, &self->event, &self->err, &self->info) == ENGINE_EVENT;
}

bool trace_input_keep_next(struct trace_input *self) {
    struct history *history = &self->history;
    if (self->err == ERR_NONE && history->store == NULL &&
        !history_open(history, &self->source.header))
        self->err = ERR_NO_MEMORY;
    /* Lift its limit on memory, at which it would drop the oldest events. */
    history->bytes_max = SIZE_MAX;
    if (!trace_input_next(self))
        return false;

    history_add(history, &self->event);
    if (history->first > 0)
        self->err = ERR_NO_MEMORY; /* it has dropped events */
    return true;
}

bool trace_input_failed(const struct trace_input *self) {
    return self->err != ERR_NONE && self->err != ERR_CUT_SHORT;
}

int trace_input_close(struct trace_input *self) {
    history_close(&self->history);
    trace_source_close(&self->source);
    return exit_code_report(self->err, &self->info);
}
