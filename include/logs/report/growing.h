/* The events of logs that still grow.  They are rebuilt from the start when lines arrive, so they
 * always equal what the same lines would give as files. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/error.h"
#include "base/text.h"
#include "logs/analyse/analysis.h"
#include "trace/event.h"
#include "trace/header.h"

struct log_source {
    const char *path; /* as given to log_input_open() */
    const char *name; /* of its member, until its lines show one */
    bool ended;
};

/* Borrows the reader.  Returns NULL if memory runs out. */
struct growing *growing_open(struct log_reader *reader, const struct analysis_options *options);
void growing_close(struct growing *self); /* NULL is allowed */
/* Begins again with all that was read; the sources keep their order.  ERR_NO_MEMORY. */
enum err growing_rebuild(struct growing *self, const struct log_source *sources, int count,
                         struct trace_header *header);
/* False: there are no more events until it is rebuilt. */
bool growing_next(struct growing *self, struct event *out);
int64_t growing_now_us(const struct growing *self); /* it runs on from the newest line */
/* Had any line been read when the events were last rebuilt? */
bool growing_has_lines(const struct growing *self);
uint8_t growing_member(const struct growing *self, const char *name); /* or NODE_NONE */
/* Says that it still waits for a line about an election.  Returns false if it does not. */
bool growing_describe_waiting(const struct growing *self, struct text *out);
