/* The cause of the latest failover, and why its winner won. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/incident.h"
#include "core/trace/state.h"

/* What is remembered of an election after its story has been replaced.  Zeroed: there was none. */
struct last_election {
    bool has_happened, has_fault;
    int64_t won_us;
    struct incident_step fault;
    uint8_t winner;
    uint8_t predecessor;      /* or NODE_NONE */
    bool votes_expired;       /* those for the predecessor */
    struct node_set eligible; /* the nodes on the winner's side that could have won */
};

/* Records the election, if the current event has added one to `incident`.  `before` is the state
 * before that event. */
void last_election_update(struct last_election *self, const struct incident *incident,
                          const struct state *before);

struct view;

/* Appends a paragraph on the failover that is under way, or else on the last election.  Appends
 * nothing if neither bears on the role of `node`. */
void explanation_describe_failover(const struct view *view, uint8_t node, struct text *out);
