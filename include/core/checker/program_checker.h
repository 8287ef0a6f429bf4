/* Checks the properties of external programs (any subject but the built-in election), based on the
 * roles, terms, leases and leaders that they report. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/checker/busy_checker.h"
#include "core/checker/term_set.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/overlap_sum.h"

/* The default limit for two leaders without terms is max(OVERLAP_HOPS * hop time, OVERLAP_MIN_US).
 * Two leaders overlap for about one hop when the highest-priority node returns, and real machines
 * are slower. */
enum { OVERLAP_HOPS = 3 };
#define OVERLAP_MIN_US (25 * US_PER_MS)

enum { CLAIMS_MAX = 32 }; /* maximum open claims to follow; further ones are not checked */

struct program_checker {
    int64_t max_overlap_us; /* maximum time with two leaders that have no terms */
    bool has_reports;       /* some node has reported its state or stored a value */
    bool reports_term;      /* some node has reported a durable term */
    bool reports_lease, reports_leader;
    struct node_set lost_data;            /* nodes that may have lost their data at some time */
    char misnamed_role[EVENT_WORD_BYTES]; /* a role that probably means `leader` */
    int64_t last_fault_us;                /* the last fault, start or stop */
    int64_t leaderless_from_us;      /* since when no leader has served a majority, or TIME_NEVER */
    int64_t reported_leaderless_us;  /* start of the last reported leaderless period */
    bool could_elect;                /* cached state_can_elect() */
    int64_t can_elect_since_us;      /* when a voter change last made an election possible */
    bool reports_candidate;          /* some node has been a candidate */
    struct node_set past_candidates; /* nodes that have ever been candidate or leader */
    struct node_set suspected_non_voters; /* see hint_non_voters() */
    bool elects_without_majority; /* a node led before it had received messages from a majority */
    bool overlap_was_partitioned; /* two overlapping leaders could not reach each other */
    enum {
        STUCK_NONE,
        STUCK_ONE_WAY,
        STUCK_PARTIAL
    } stuck_partition; /* kind of partition at the last recovery violation */
    /* The periods with two leaders to which max_overlap_us applies. */
    struct overlap_tracker {
        struct overlap_sum sum;
        int64_t fault_us;
        int64_t from_us, until_us; /* the latest overlap */
        bool is_reported;          /* a violation was reported since the last fault (fault_us) */
    } overlap;
    int claim_count;
    /* A follower's report that it follows `leader`, which has not yet reported being leader.  Used
     * for the known leader property. */
    struct follow_claim {
        uint8_t follower, leader;
        uint8_t other_leader; /* another node that has led the term, or NODE_NONE */
        uint32_t term;        /* or TERM_NONE */
        int64_t claimed_us, due_us;
        uint64_t last_id;       /* ID of the last message sent before the claim */
        uint32_t inbound_count; /* messages up to last_id still in flight to the leader */
        bool may_be_lost;       /* the message that would inform the leader may be lost */
    } claim[CLAIMS_MAX];
    uint64_t last_id; /* ID of the last message sent by any node */
    struct program_checker_node {
        uint32_t term;         /* last durable term reported, or TERM_NONE */
        uint32_t min_term;     /* lower bound for the term, or TERM_NONE */
        int64_t confirm_at_us; /* when a polled report is confirmed, or TIME_NEVER */
        bool has_disk_fault;
        bool has_stored;
        bool disk_failed; /* the disk has failed since the node last stored a value */
        bool restarted;   /* restarted, and has not reported a term since */
        /* is_hung: the node is blocked on its disk.  hung_after_send: it blocked after sending a
         * message in the same response (its output for one input). */
        bool is_hung, hung_after_send;
        bool ever_led;       /* has been leader, with or without a term */
        bool maybe_ever_led; /* crashed during a response, perhaps before reporting leadership */
        bool maybe_led_any_term; /* like maybe_ever_led, and the node's last message had no term */
        struct term_set maybe_led_terms; /* terms that it may have led without reporting */
        int64_t sent_us;                 /* when it sent its last message */
        uint32_t sent_term;              /* the term in that message */
        uint32_t inbound_count;          /* messages in flight to it */
        int64_t last_loss_us;            /* when it last crashed or a message to it was lost */
        int64_t leading_since_us;        /* TIME_NEVER unless leading and not paused */
        int64_t lease_until_us;          /* end of its reported lease */
        struct node_set received_from;   /* senders of the messages received in this incarnation */
        struct node_set reported_overlaps; /* leaders already reported as overlapping with it */
    } node[NODES_MAX];
};

struct monitor;
struct subject_checker;

/* The hooks below, combined with hint_for_program(). */
extern const struct subject_checker program_checker_ops;

/* Records that a node may have lost its data, so that its terms may start over. */
void program_checker_handle_data_loss(struct monitor *monitor, uint8_t node_id);

/* Hooks called by the monitor (monitor.h).  They add violations to monitor->found. */

void program_checker_init(struct monitor *monitor);
/* Checks the deadlines up to now_us.  Does nothing while the cluster is starting. */
void program_checker_handle_time(struct monitor *monitor, int64_t now_us);
/* Checks an event already applied to the state.  Also runs the stability checker. */
void program_checker_handle_event(struct monitor *monitor, const struct event *event);
/* Returns the interval in which machine load could have caused the violation. */
struct timed_failure program_checker_timed_failure(const struct monitor *monitor,
                                                   const struct event *violation);
/* Returns the time until which the run must continue to decide the checks pending at
 * planned_end_us, or TIME_DISTANT_PAST if there are none. */
int64_t program_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Returns the properties that could not be checked in a run ending at now_us, with the reasons. */
struct unchecked program_checker_unchecked(const struct monitor *monitor, int64_t now_us);
