/* Narrator: one line for each event, live or recorded: `Node A: "I am the leader!"` */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "core/base/node.h"
#include "core/describe/subject_describe.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

/* Nothing, only failures, what matters, every event. */
enum print_level { PRINT_SILENT, PRINT_QUIET, PRINT_NORMAL, PRINT_VERBOSE };

struct event_printer {
    struct narration_sink sink; /* first, so that its function finds the rest */
    FILE *out;                  /* borrowed */
    enum print_level level;
    const struct trace_header *header;  /* borrowed */
    struct state state;                 /* after the events so far */
    bool is_candidate[NODES_MAX];       /* has said so since it last knew a leader */
    uint8_t reported_leader[NODES_MAX]; /* the leader that it has named, or NODE_NONE */
};

/* Prints how the run is set up: engine, nodes, policy, seed, timers. */
void event_printer_begin(struct event_printer *self, FILE *out, enum print_level level,
                         const struct trace_header *header);
/* Prints the event if the level asks for it, and flushes. */
void event_printer_event(struct event_printer *self, const struct event *event);
