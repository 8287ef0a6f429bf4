/* The data that a report needs about one run: its timeline, its actions (commands, expectations and
 * violations), and all incident steps.
 *
 * A record is built from events alone, so a live run and its trace give the same result.  Its
 * memory is bounded: a long list retains only its beginning and its end.
 */
#pragma once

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

/* A chronological list. */
struct record_list {
    struct buffer items;
    uint64_t dropped_count; /* items dropped from the middle, after the first RECORD_LIST_MAX / 2 */
};

/* The state of the nodes when a command was issued, and which of them it affected. */
struct command_context {
    struct roles roles;
    struct node_set leader;   /* roles.leader, unless its lease had expired */
    struct node_set live;     /* not down */
    struct node_set running;  /* neither down nor paused */
    struct node_set wiped;    /* will start with an empty disk */
    struct node_set restored; /* will start from a backup */
    struct node_set affected; /* e.g. a kill does not affect a node that is down */
    /* For `revive` and `resume`: nodes in which only some processes were down or paused. */
    struct node_set partly_affected;
};

struct run_record {
    struct summary_intervals intervals; /* must be first: its callback casts to the record */
    struct trace_header header;
    struct state state;
    struct incident incident; /* the current incident */
    struct role_tracker tracker;
    struct timeline timeline;
    struct record_list actions;  /* of struct event */
    struct record_list contexts; /* of struct command_context, one for each action */
    struct record_list steps;    /* of struct incident_step */
    int64_t from_us;             /* time of the earliest known event; 0 if no events are missing */
    struct summary summary;      /* after run_record_finish() */

    /* LANE_STARTING or LANE_UNKNOWN if the last poll of the node returned no role; otherwise
     * LANE_NONE. */
    enum lane_state polled_state[NODES_MAX];
};

/* Returns an empty record.  The header is copied. */
struct run_record *run_record_new(const struct trace_header *header);
/* Frees the record, which may be NULL. */
void run_record_free(struct run_record *self);

/* Starts the record from `state`, for a run whose earlier events are no longer available. */
void run_record_start_from(struct run_record *self, const struct state *state);
/* Records the next event.  Does nothing if `self` is NULL. */
void run_record_handle_event(struct run_record *self, const struct event *event);
/* Completes the record at `now_us`, or at the last event if that is later.  Does nothing if `self`
 * is NULL. */
void run_record_finish(struct run_record *self, int64_t now_us);

/* Returns the timeline state for a node's role at `now_us`. */
enum lane_state run_record_lane_state(const struct run_record *self, uint8_t node, int64_t now_us);

/* Return the items of self->actions or self->steps, and their number in *count. */
const struct event *run_record_actions(const struct run_record *self, int *count);
const struct incident_step *run_record_steps(const struct run_record *self, int *count);
/* Returns the context of the action with this index, which is empty unless the action is a
 * command. */
const struct command_context *run_record_context(const struct run_record *self, int action);
