/* commands/talk.h - a run in words, one line an event: the text output of `run`.
 *
 * Every node says what it knows: `Node A: "I am the leader!"`.  A fold of
 * events, so a recorded trace reads the same as a live run.
 */
#ifndef COMMANDS_TALK_H
#define COMMANDS_TALK_H

#include <stdio.h>

#include "trace.h"

/* Nothing at all (the report has the failures), failures, what matters, every event. */
enum talk_level { TALK_SILENT, TALK_QUIET, TALK_NORMAL, TALK_VERBOSE };

struct talk {
    FILE *out; /* borrowed */
    enum talk_level level;
    struct rule_set broken;          /* rules of the run */
    bool leads[NODES_MAX];           /* has said that it leads */
    uint8_t follows[NODES_MAX];      /* whom it said it follows, or NODE_NONE */
    bool stands[NODES_MAX];          /* has said so since it last knew a leader */
    bool programs, system;           /* the nodes are other people's */
    const struct trace_header *logs; /* borrowed, if the recording is made of logs; else NULL */
    int64_t dated_us;                /* of logs: a time of the day that was named last */
};

void talk_init(struct talk *self, FILE *out, enum talk_level level);
/* How the run is set up: engine, nodes, policy, seed, timers. */
void talk_header(struct talk *self, const struct trace_header *header);
/* The rules that are broken, a line each. */
void talk_broken(FILE *out, struct rule_set broken);
/* Print the lines the event is worth at this level; each is flushed. */
void talk_event(struct talk *self, const struct event *event);

/* A line that a scenario says to its reader. */
void talk_say(struct talk *self, const char *text);

#endif
