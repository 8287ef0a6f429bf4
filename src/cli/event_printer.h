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
enum narration { NARRATE_SILENT, NARRATE_QUIET, NARRATE_NORMAL, NARRATE_VERBOSE };

struct narrator {
    struct narration_sink sink; /* first, so that its function finds the rest */
    FILE *out;                  /* borrowed */
    enum narration level;
    const struct trace_header *header; /* borrowed */
    struct state state;                /* after the events so far */
    bool is_candidate[NODES_MAX];      /* has said so since it last knew a leader */
    uint8_t named[NODES_MAX];          /* the leader that it has named, or NODE_NONE */
};

/* Prints how the run is set up: engine, nodes, policy, seed, timers. */
void narrator_begin(struct narrator *self, FILE *out, enum narration level,
                    const struct trace_header *header);
/* Prints the event if the level asks for it, and flushes. */
void narrator_event(struct narrator *self, const struct event *event);
