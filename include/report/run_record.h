/* What a report keeps of one run: its timeline, what was done, and its whole story.
 *
 * It is made from events alone, so a live run and its trace give the same.  Its memory
 * is bounded: of a long list it keeps the beginning and the end.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/scenario/roles.h"
#include "core/describe/incident.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "report/timeline.h"
#include "runtime/threads/buffer.h"

enum { RECORD_LIST_MAX = 2000 }; /* fewer than the lines of a scenario */

/* A list in the order of time. */
struct record_list {
    struct buffer items;
    uint64_t dropped_count; /* these came after the first RECORD_LIST_MAX / 2 */
};

/* What the nodes of a command were when it was given, and what it did to them. */
struct command_context {
    struct roles roles;
    struct node_set leader;          /* roles.leader, unless its lease was over */
    struct node_set live;            /* not down */
    struct node_set running;         /* neither down nor paused */
    struct node_set wiped;           /* their next start finds an empty disk */
    struct node_set affected;        /* a kill does nothing to a node that is down, and so on */
    struct node_set partly_affected; /* `revive`, `resume`: where only a part was down, or paused */
};

struct run_record {
    struct summary_intervals intervals; /* first, so that its callback finds the rest */
    struct trace_header header;
    struct state state;
    struct incident incident; /* of the current incident */
    struct role_tracker tracker;
    struct timeline timeline;
    struct record_list actions;  /* of struct event: commands, expectations and violations */
    struct record_list contexts; /* of struct command_context, one for each action */
    struct record_list steps;    /* of struct incident_step */
    int64_t from_us;             /* 0, unless the earliest events are unknown */
    struct summary summary;      /* after run_record_end() */

    enum lane_state
        polled_state[NODES_MAX]; /* a polled node's "starting" or "unknown"; else LANE_NONE */
};

/* Returns an empty record, or NULL without memory.  The header is copied. */
struct run_record *run_record_new(const struct trace_header *header);
/* Frees it.  NULL is allowed. */
void run_record_free(struct run_record *self);

/* Begins with this state, because the events before it are no longer known. */
void run_record_start_from(struct run_record *self, const struct state *state);
/* Takes the next event.  With NULL it does nothing, for callers that may write no report. */
void run_record_on_event(struct run_record *self, const struct event *event);
/* Completes the record of a run that has ended at now_us, or with its last event if that is later.
 * With NULL it does nothing. */
void run_record_end(struct run_record *self, int64_t now_us);

/* Returns what the lane of a node shows at now_us, by its role. */
enum lane_state run_record_lane_state(const struct run_record *self, uint8_t node, int64_t now_us);

/* Return the items of the two lists, and their number in *count. */
const struct event *run_record_actions(const struct run_record *self, int *count);
const struct incident_step *run_record_steps(const struct run_record *self, int *count);
/* Returns the scene of the action with this index, which is empty unless that is a command. */
const struct command_context *run_record_context(const struct run_record *self, int action);
