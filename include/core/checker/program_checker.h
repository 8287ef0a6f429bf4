/* The judge of other people's programs, by what they report. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/time.h"
#include "core/checker/busy_checker.h"
#include "core/checker/term_set.h"
#include "core/checker/unchecked.h"
#include "core/trace/event.h"
#include "core/trace/overlap_sum.h"

/* Two nodes lead for about one hop when the best one returns; real machines are slower. */
enum { OVERLAP_HOPS = 3 };
#define OVERLAP_MIN_US (25 * US_PER_MS)

enum { CLAIMS_MAX = 32 }; /* open at once; further ones are not judged */

struct program_checker {
    int64_t overlap_us; /* how long two nodes without terms may both lead */
    bool has_reports;   /* some node has reported its state, or stored a value */
    bool reports_term;  /* a durable one */
    bool reports_lease, reports_leader;
    struct node_set lost_data;            /* the nodes that may have lost their data at some time */
    char misnamed_role[EVENT_WORD_BYTES]; /* a role that probably should be `leader` */
    int64_t last_fault_us;                /* the last fault, start or stop */
    int64_t leaderless_from_us; /* since when no leader serves a majority; TIME_NEVER: one does */
    int64_t reported_leaderless_us; /* the start of the leaderless time that has been reported */
    bool could_elect;               /* state_can_elect(), as of the last event that can change it */
    int64_t can_elect_since_us;     /* when a change of the voters last made that true */
    bool reports_candidate;         /* some node has been one */
    struct node_set past_candidates; /* the nodes that have ever been a candidate or the leader */
    struct node_set suspected_non_voters; /* they may have no vote; see hint_non_voters() */
    bool elects_without_majority; /* some node has led before it had heard from a majority */
    bool overlap_was_partitioned; /* two leaders that cannot reach each other have broken S2 */
    enum {
        STUCK_NONE,
        STUCK_ONE_WAY,
        STUCK_PARTIAL
    } stuck_partition; /* the cuts when L1 was last broken */
    /* The times in which some two nodes lead that overlap_us applies to. */
    struct overlap_tracker {
        struct overlap_sum sum;
        int64_t fault_us;
        int64_t from_us, until_us; /* of the latest; it goes on until a lease ends, or an event */
        bool is_reported;          /* since that fault */
    } overlap;
    int claim_count;
    /* For S6 (known leader): a node says it follows a leader that has not yet said it leads. */
    struct follow_claim {
        uint8_t follower, leader;
        uint8_t other_leader; /* another node that has led the term, or NODE_NONE */
        uint32_t term;        /* or TERM_NONE */
        int64_t claimed_us, due_us;
        uint64_t last_id; /* the last message sent before the claim */
        uint32_t inbound; /* how many of those are still on their way to the leader */
        bool may_be_lost; /* the message that would have told the leader may be lost */
    } claim[CLAIMS_MAX];
    uint64_t last_id; /* of all messages sent so far */
    struct program_checker_node {
        uint32_t term;       /* the last durable one it reported, or TERM_NONE */
        uint32_t min_term;   /* the one that it must not fall below, or TERM_NONE */
        int64_t confirm_us;  /* when the report of a poll will count, or TIME_NEVER */
        bool has_disk_fault; /* now */
        bool has_stored;     /* ever */
        bool disk_failed;    /* since it last stored something */
        bool restarted;      /* and has reported no term since */
        bool is_hung,
            hung_after_send;        /* waits for its disk; in an answer that has sent a message */
        bool ever_led;              /* with or without a term */
        bool maybe_ever_led;        /* it died while answering, perhaps before it could say so */
        bool maybe_led_any;         /* and its last message had no term */
        struct term_set maybe_led;  /* terms it may have led without saying so */
        int64_t sent_us;            /* when it sent its last message */
        uint32_t sent_term;         /* the term in that message */
        uint32_t inbound;           /* messages on their way to it */
        int64_t last_loss_us;       /* when it last died, or a message to it was lost */
        int64_t leading_since_us;   /* since when it leads and is awake, or TIME_NEVER */
        int64_t lease_us;           /* until when, unless it reports again */
        struct node_set heard_from; /* the senders of the messages that it has read in this life */
        struct node_set reported_overlaps; /* it was reported for leading together with these */
    } node[NODES_MAX];
};

struct monitor;
struct subject_checker;

/* The table of the functions below, with the hints of checker/hints.h. */
extern const struct subject_checker program_checker_ops;

/* Takes note that a node may have lost its data, so that its terms may begin anew. */
void program_checker_on_data_loss(struct monitor *monitor, uint8_t node_id);

/* The monitor calls the following.  They add the violations that they find to monitor->found. */

/* Sets up monitor->programs from monitor->header. */
void program_checker_init(struct monitor *monitor);
/* Checks the deadlines up to now_us, against the state as it has been since the last event.
 * Nothing is judged while the cluster is still starting. */
void program_checker_time(struct monitor *monitor, int64_t now_us);
/* Judges an event that the state already includes, also by L3 (stability). */
void program_checker_event(struct monitor *monitor, const struct event *event);
/* Returns the span of time on which a violation hangs. */
struct timed_failure program_checker_span(const struct monitor *monitor,
                                          const struct event *violation);
/* Returns until when the run must go on to decide what was open at planned_end_us, or TIME_PAST. */
int64_t program_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Tells which properties could not be judged in a run that ends at now_us, and why. */
struct unchecked program_checker_unchecked(const struct monitor *monitor, int64_t now_us);
