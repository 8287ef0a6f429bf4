/* Explains the cause of the latest failover, and why the new leader won. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/trace/state.h"

/* The latest election.  It is saved here because `struct incident` is reset by the next incident.
 * All zero if there was no election. */
struct last_election {
    bool has_happened, has_fault;
    int64_t won_us;
    struct incident_step fault;
    uint8_t winner;
    uint8_t predecessor; /* the previous winner, or NODE_NONE */
    bool votes_expired; /* the votes for `predecessor` expired between the fault and the election */
    struct node_set eligible; /* the nodes in the winner's partition that could have won */
};

/* Records the election if the current event has added one to `incident`.  `before` is the state
 * that precedes the event. */
void last_election_update(struct last_election *self, const struct incident *incident,
                          const struct state *before);

struct view;

/* Appends a paragraph on the ongoing failover, or else on the last election.  Appends nothing if
 * neither is relevant to `node`. */
void explanation_describe_failover(const struct view *view, uint8_t node, struct text *out);
