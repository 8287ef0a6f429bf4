/* The chronicle of a trace that was made from logs. */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "trace/event.h"
#include "trace/header.h"

struct chronicle;

/* What has to be remembered from one event to the next. */
struct from_logged {
    struct chronicle *chronicle; /* borrowed */
    int64_t began_us;            /* the trace's time 0, since 1970 */
    struct node_set have_led;
    size_t lead[NODES_MAX]; /* the index of the latest lead of each of those */
    size_t settled;         /* the vacancies before this one know their next leader */
    int64_t over_us;        /* when the last vacancy ended, until its leader is confirmed */
};

/* Begins to fill an empty chronicle. */
void from_logged_begin(struct from_logged *self, struct chronicle *chronicle,
                       const struct trace_header *header);
/* Takes the next event.  Nonsense from a foreign trace does no harm. */
void from_logged_event(struct from_logged *self, const struct event *event);
