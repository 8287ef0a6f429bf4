/* The judge of the safety properties of the built-in election; safety_checker.c lists them.  The
 * explorer runs it on its own.
 *
 * It does not use struct state, so that a mistake there cannot hide a violation.
 */
#pragma once

#include <stdbool.h>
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
    uint8_t vote;                          /* in `term`, or NODE_NONE */
    uint8_t last_voted_for;                /* by its last vote, or NODE_NONE */
    int64_t vote_until_us;                 /* the end of that vote */
    int64_t lease_us;                      /* the end of its lease; TIME_PAST: it holds none */
    uint32_t lease_term;                   /* the fencing token that its writes must show */
    struct node_set members;               /* the membership that its lease was counted by */
    struct node_set reported_overlaps;     /* S2 (single leader) was reported against these */
    bool is_uncovered_reported;            /* S5 (lease within votes) was reported for it */
    struct term_set led_terms;             /* terms it has led */
    struct term_set heartbeat_terms;       /* terms in which it sent a heartbeat */
    struct term_set write_terms;           /* fencing tokens it has written under */
    struct term_set vote_terms[NODES_MAX]; /* [leader]: terms in which it voted for that node */
};

struct safety_checker {
    uint8_t nodes;
    enum quorum_policy policy;
    struct node_set members; /* the membership */
    uint32_t version;
    uint32_t granted_term;     /* the highest granted so far */
    uint8_t granted_node;      /* to whom; NODE_NONE before the first */
    uint32_t fence_token;      /* the highest fencing token accepted */
    uint8_t fence_node;        /* whose; NODE_NONE: none yet, or no other node can use it again */
    struct node_set rescaling; /* after `drift`: VOTE and LEASE follow at once with new times */
    struct safety_checker_node node[NODES_MAX];
};

/* Prepares for the first event of a run.  It keeps no pointer to the header. */
void safety_checker_init(struct safety_checker *self, const struct trace_header *header);
/* Appends to `out` what the event breaks. */
void safety_checker_event(struct safety_checker *self, const struct event *event,
                          struct violations *out);
/* The bytes in use for a ring of this size; a copy may leave out the rest. */
static inline size_t safety_checker_bytes(uint8_t nodes) {
    return offsetof(struct safety_checker, node) + nodes * sizeof(struct safety_checker_node);
}

/* Serves S1 (election safety) for every subject: records that `node` leads `term`.  Returns the
 * other nodes that have led that term, or the empty set if this was already recorded. */
struct node_set safety_checker_record_leader(struct safety_checker *self, uint8_t node,
                                             uint32_t term);
