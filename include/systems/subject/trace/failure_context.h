/* Facts about the topology and the roles that help to explain a failed run without any log.
 *
 * They are computed from events.  Only the lack of a majority affects the verdict.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Part of struct system_state.  Zero-initialize before use.  For a service, leaders and voters are
 * those of its lock store. */
struct failure_context {
    /* Nodes that were ever down, paused or cut off from a majority, or had a faulty disk. */
    struct node_set faulty;
    bool had_empty_leader;    /* before any failure, a node led after starting with a wiped disk */
    bool had_restored_leader; /* likewise, from a backup */
    bool was_all_wiped;       /* before any failure, all members ran with wiped disks */
    bool was_rolled_back;     /* likewise, SYSTEM_EVENT_RESTORED */
    bool was_leaderless;      /* at some failed or undecided check */
    bool had_stuck_client;    /* likewise; see health_client_is_stuck() */
    /* The highest term of a sole leader, and that of the latest; 0 if they report none. */
    uint32_t highest_term, latest_term;

    /* At the first such check, if no majority of the voters was running and connected: the voters,
     * and the largest group of them that was.  Otherwise both are empty. */
    struct node_set voters, voters_left;
    bool has_failed;
    int64_t majority_lost_us;           /* since when no majority has been connected, or 0 */
    int64_t previous_us;                /* time of the last event */
    bool had_no_majority, was_all_down; /* at some time */
    bool had_restart;                   /* of a node or its server, at some time */

    struct node_set past_leaders;
    struct node_set successor; /* the last sole leader that was not faulty, if any */
    /* A faulty past leader that has replaced the successor, although that was still not faulty. */
    struct node_set returned_leader;
    int64_t returned_us;
};

/* Applies an event.  `is_failure` is true if it is a failed or undecided check. */
void failure_context_handle_event(struct state *state, const struct event *event, bool is_failure);

/* Returns the group of connected, surviving nodes with the most votes.  Links that lose or block
 * every packet count as cut. */
struct node_set failure_context_main_group(const struct state *state);
/* Returns true if that group is no majority, and the system is not seen to do without one.  It is
 * if all surviving voters are connected and their leader goes on serving: Galera, for example, no
 * longer counts a member that was shut down. */
bool failure_context_lacks_majority(const struct state *state);
