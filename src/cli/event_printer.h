/* Prints the events of a live or recorded run, one per line: `Node A: "I am the leader!"` */
#pragma once

#include <stdint.h>
#include <stdio.h>

#include "core/base/node.h"
#include "core/describe/subject_describe.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* In order: nothing, only failures, important events, all events. */
enum print_level { PRINT_SILENT, PRINT_QUIET, PRINT_NORMAL, PRINT_VERBOSE };

struct event_printer {
    struct narration_sink sink; /* must be first: print_line() casts it to the enclosing struct */
    FILE *out;                  /* borrowed */
    enum print_level level;
    const struct trace_header *header; /* borrowed */
    struct state state;                /* cluster state after the events so far */
    /* True if the node was printed as a candidate and has not learned of a leader since. */
    bool is_candidate[NODES_MAX];
    uint8_t reported_leader[NODES_MAX]; /* the leader that each node last reported, or NODE_NONE */
};

/* Initializes the printer and prints the run's setup: engine, nodes, policy, seed and timers. */
void event_printer_begin(struct event_printer *self, FILE *out, enum print_level level,
                         const struct trace_header *header);
/* Prints `event` if self->level includes it, and flushes the stream. */
void event_printer_handle_event(struct event_printer *self, const struct event *event);
