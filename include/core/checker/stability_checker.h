/* The judge of L3 (stability) by what nodes report, with the setting `stable`. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/checker/observed_timers.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"

struct stability_checker {
    uint8_t leader;             /* who is watched, or NODE_NONE */
    uint32_t term;              /* its term, or TERM_NONE */
    bool is_exempt;             /* it was told something, so it may go at any time */
    struct node_set supporters; /* the undisturbed majority, with the leader; empty: it may go */
    int64_t supported_since_us; /* since when it has had backers without a break */
    bool was_checked;           /* some leader has had backers */
    struct node_set
        absent; /* down at supported_since_us, and their terms have not been seen since */
    struct node_set faulty; /* a fault is at work in them, or on their link with the leader */
    struct node_set voters; /* as of the last event */
    struct node_set bad_disks;
    struct node_set unresponsive; /* polled nodes that start, stop, or give no answer */
    int64_t
        tainted_until_us; /* until when a doubtful message that was delivered may have an effect */
    uint8_t replying_to;  /* whose message the leader is answering, or NODE_NONE */
    int64_t lease_us;     /* the end of its lease, as last reported; or TIME_NEVER */
    int64_t last_command_us; /* when a fault last began or ended */
    int64_t elected_us;      /* since when the leader has been watched */
    int64_t wakeups;         /* how often its timer has fired since then */
    uint8_t disruptor;       /* a follower that started a later term without cause, or NODE_NONE */
    struct observed_timers timers;
    struct stability_checker_node {
        bool is_settled;             /* it follows the leader, and its timers have seen no fault */
        bool may_hold_votes;         /* it has got a doubtful message, and has not settled since */
        int64_t fault_free_since_us; /* since when it has followed without a fault; or TIME_PAST */
        int64_t delay_us;            /* of its link with the leader, both ways together */
        uint32_t term;               /* as last reported */
        int64_t term_us;             /* when it entered that */
        bool is_passive_follower; /* it follows the leader, and has sent nothing on a timer since */
        uint8_t sender;           /* of the last message that it received */
        int64_t received_us;      /* when that arrived; TIME_PAST once its timer has fired */
        bool gets_heartbeats;     /* the leader has sent it a heartbeat */
        int heartbeats;           /* how many of those since fault_free_since_us have arrived */
        uint64_t heartbeat_id;    /* the one that is on its way and will count, or 0 */
        int64_t heartbeat_us;     /* when the last one that counts was sent */
        uint32_t in_flight;       /* its messages that are on their way */
        uint32_t tainted;         /* how many of them are doubtful: */
        uint64_t last_tainted_id; /* those up to this one */
        uint64_t last_id;         /* of its last message */
    } node[NODES_MAX];
};

struct monitor;

/* Sets up monitor->stability. */
void stability_checker_init(struct monitor *monitor);
/* Judges an event that the state already includes, and adds a violation to monitor->found.  It does
 * nothing without the setting `stable`. */
void stability_checker_event(struct monitor *monitor, const struct event *event);
/* Returns why L3 (stability) has not been judged so far, or UNCHECKED_NONE. */
enum unchecked_reason stability_checker_unchecked(const struct monitor *monitor);
