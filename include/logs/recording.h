/* logs/recording.h - the account of an outage as a recording: a header, events and a verdict, just
 * as a trace file gives them.
 *
 * The events are numbered and in the order of time, with the judges' violations among them.  Time 0
 * is `header.logs.began_us` on the clock of the logs.
 */
#ifndef LOGS_RECORDING_H
#define LOGS_RECORDING_H

#include "logs/account.h"
#include "trace/header.h"

struct log_recording {
    struct trace_header header;   /* `program` is left to the caller */
    struct trace_verdict verdict; /* of the events so far: whole behind the last one */
    struct log_telling *telling;  /* owned */
};

/* account: borrowed until the recording is closed.  ERR_NO_MEMORY; then nothing is left open. */
enum err log_recording_open(struct log_recording *self, const struct account *account);
/* The same of logs that are still written: a member whose log has no later line stays as it is. */
enum err log_recording_open_live(struct log_recording *self, const struct account *account);
/* False: there are no more.  Never fails. */
bool log_recording_next(struct log_recording *self, struct event *out);
/* Also of one that is all zero, or closed. */
void log_recording_close(struct log_recording *self);

#endif
