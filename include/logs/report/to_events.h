/* An analysis as a recording: a header, events and a verdict, as from a trace file.
 *
 * The events are numbered and in order of time, and include the judges' violations.  Time 0 is
 * `header.logs.began_us` on the common clock.
 */
#pragma once

#include <stdbool.h>

#include "base/error.h"
#include "trace/event.h"
#include "trace/header.h"

struct analysis;

struct log_events {
    struct trace_header header;   /* `program` is left to the caller */
    struct trace_verdict verdict; /* of the events so far */
    struct log_player *player;    /* owned */
};

/* The analysis is borrowed until the recording is closed.  With `live` the logs are still being
 * written, so the end of a log means nothing.  ERR_NO_MEMORY; then nothing is left open. */
enum err to_events_open(struct log_events *self, const struct analysis *analysis, bool live);
/* False: there are no more events. */
bool to_events_next(struct log_events *self, struct event *out);
/* The recording may be all zero, or closed already. */
void to_events_close(struct log_events *self);
