/* Checks the stability property from what nodes report, if the setting `stable` is on: a leader
 * with supporters must stay leader.
 *
 * A follower is *settled* once past faults can no longer affect its timers.  A message from an
 * unsettled node is *tainted*, because it may legitimately depose the leader later.  The
 * *supporters* are a settled majority that includes the leader.  stability_checker.c has the exact
 * rules.
 */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/checker/observed_timers.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"

struct stability_checker {
    uint8_t leader;             /* the tracked leader, or NODE_NONE */
    uint32_t term;              /* its term, or TERM_NONE */
    bool is_exempt;             /* a `tell` or `resign` command allows the leader to step down */
    struct node_set supporters; /* if empty, the leader may step down */
    int64_t supported_since_us;
    bool was_checked; /* some leader has had supporters */
    /* Nodes that were down at supported_since_us and have not reported a term since. */
    struct node_set absent;
    struct node_set faulty; /* nodes with a fault, locally or on the link to the leader */
    struct node_set voters; /* as of the last event */
    struct node_set bad_disks;
    struct node_set unresponsive; /* polled nodes that are starting, stopping or not responding */
    int64_t tainted_until_us;     /* until then, a delivered tainted message may have an effect */
    uint8_t replying_to;     /* sender of the message that the leader is handling, or NODE_NONE */
    int64_t lease_until_us;  /* the leader's last reported lease expiry, or TIME_NEVER */
    int64_t last_command_us; /* when a fault last began or ended */
    int64_t elected_us;      /* since when the leader has been tracked */
    int64_t timer_expiries;  /* timer expiries of the leader since elected_us */
    uint8_t disruptor;       /* a follower that started a later term without cause, or NODE_NONE */
    struct observed_timers timers;
    struct stability_checker_node {
        bool is_settled;             /* follows the leader, with timers unaffected by faults */
        bool may_hold_votes;         /* received a tainted message and has not settled since */
        int64_t fault_free_since_us; /* or TIME_DISTANT_PAST */
        int64_t delay_us;            /* injected round-trip delay to the leader */
        uint32_t term;               /* as last reported */
        int64_t term_since_us;
        bool is_passive_follower; /* follows the leader and has sent nothing on a timer since */
        uint8_t last_sender;      /* sender of the last message that the node received */
        /* Arrival time of the last message; TIME_DISTANT_PAST once a timer of the node has
         * fired. */
        int64_t received_us;
        bool gets_heartbeats;     /* the leader has sent it a heartbeat */
        int heartbeat_count;      /* heartbeats received since it became fault-free */
        uint64_t heartbeat_id;    /* ID of the in-flight heartbeat to count next, or 0 */
        int64_t heartbeat_us;     /* send time of the last counted heartbeat */
        uint32_t in_flight_count; /* messages from this node */
        uint32_t tainted_count;   /* tainted messages among in_flight_count */
        uint64_t last_tainted_id; /* the node's messages up to this ID are tainted */
        uint64_t last_id;         /* ID of the node's last message */
    } node[NODES_MAX];
};

struct monitor;

void stability_checker_init(struct monitor *monitor);
/* Checks an event already applied to the state, and adds any violation to monitor->found. */
void stability_checker_handle_event(struct monitor *monitor, const struct event *event);
/* Returns why stability has not been checked so far, or UNCHECKED_NONE. */
enum unchecked_reason stability_checker_unchecked(const struct monitor *monitor);
