#include "commands/trace_input.h"

#include <stdio.h>
#include <string.h>

#include "base/error.h"
#include "commands/options.h"
#include "run/history.h"
#include "run/setup.h"
#include "run/trace_source.h"
#include "run/trace_source_options.h"
#include "threads/cluster.h"

struct trace_input *trace_input_open(const struct options *options) {
    static struct trace_input self; /* large */
    memset(&self, 0, sizeof self);
    const struct trace_source_options source = options_recording_source(options);
    self.err = trace_source_take(&self.recording, &source, &self.info);
    return &self;
}

bool trace_input_next(struct trace_input *self) {
    if (self->err != ERR_NONE || ferror(stdout))
        return false; /* our reader may have gone */
    return trace_source_next(&self->recording, &self->event, &self->err, &self->info) ==
           ENGINE_EVENT;
}

bool trace_input_keep_next(struct trace_input *self) {
    struct history *history = &self->history;
    if (self->err == ERR_NONE && history->store == NULL &&
        !history_open(history, &self->recording.header))
        self->err = ERR_NO_MEMORY;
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
    trace_source_close(&self->recording);
    return setup_fail(self->err, &self->info);
}
