/* The chronicle of a trace. */
#pragma once

#include <stdbool.h>

#include "trace/event.h"
#include "trace/header.h"

struct chronicle;

/* Returns NULL if memory runs out.  It keeps no pointer to the header. */
struct from_trace *from_trace_begin(const struct trace_header *header);
/* Takes the next event.  Nonsense from a foreign trace does no harm. */
void from_trace_event(struct from_trace *self, const struct event *event);
/* Frees `self` and returns the chronicle, or NULL if memory has run out.  The caller frees that
 * with chronicle_free().  cut_short: the trace ends without its verdict. */
struct chronicle *from_trace_end(struct from_trace *self, bool cut_short);
