/* Checks the safety properties of the built-in election, listed in safety_checker.c.  The model
 * checker also uses it, without a monitor.
 *
 * It does not use struct state, so that a bug there cannot hide a violation.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/election/quorum.h"
#include "core/checker/term_set.h"
#include "core/checker/violations.h"
#include "core/trace/event.h"
#include "core/trace/header.h"

struct safety_checker_node {
    uint32_t term;
    uint8_t vote;                      /* the node's vote in `term`, or NODE_NONE */
    uint8_t last_voted_for;            /* the node's latest vote in any term, or NODE_NONE */
    int64_t vote_until_us;             /* expiry of the vote for last_voted_for */
    int64_t lease_until_us;            /* TIME_DISTANT_PAST if the node has no lease */
    uint32_t lease_term;               /* the fencing token that its writes must carry */
    struct node_set members;           /* the membership when its lease was granted */
    struct node_set reported_overlaps; /* leaders already reported as overlapping with it */
    bool is_uncovered_reported;        /* this lease was reported as outlasting its votes */
    struct term_set led_terms;
    struct term_set heartbeat_terms;
    struct term_set write_terms;           /* fencing tokens of its writes */
    struct term_set vote_terms[NODES_MAX]; /* [leader]: terms in which it voted for that node */
};

struct safety_checker {
    uint8_t node_count;
    enum quorum_policy policy;
    struct node_set members;
    uint32_t membership_version;
    uint32_t granted_term; /* highest term in which a lease was granted */
    uint8_t granted_node;  /* holder of that lease; NODE_NONE before the first grant */
    uint32_t fence_token;  /* the highest fencing token accepted */
    /* The node that wrote with fence_token.  NODE_NONE if there is none, or if no other node can
     * reuse the token. */
    uint8_t fence_node;
    /* Nodes whose clock rate a `drift` command has just changed.  Their next EVENT_VOTE and
     * EVENT_LEASE only restate the expiry times. */
    struct node_set rescaling;
    struct safety_checker_node node[NODES_MAX];
};

/* Initializes the checker.  Keeps no pointer to the header. */
void safety_checker_init(struct safety_checker *self, const struct trace_header *header);
/* Checks an event and appends any violations to `out`. */
void safety_checker_handle_event(struct safety_checker *self, const struct event *event,
                                 struct violations *out);
/* Returns the size of the struct's used prefix for this node count; a copy may omit the rest. */
static inline size_t safety_checker_bytes(uint8_t nodes) {
    return offsetof(struct safety_checker, node) + nodes * sizeof(struct safety_checker_node);
}

/* Records that `node` leads `term`, for any subject.  Returns the other nodes that have led that
 * term, or the empty set if it was already recorded. */
struct node_set safety_checker_record_leader(struct safety_checker *self, uint8_t node,
                                             uint32_t term);
