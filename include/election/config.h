/* The configuration of the built-in election. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/node.h"
#include "election/quorum.h"
#include "election/rules.h"
#include "election/timers.h"

/* The same for every node of a run, constant while it runs. */
struct elect_config {
    uint8_t nodes;           /* NODES_MIN..NODES_MAX */
    uint8_t next[NODES_MAX]; /* the ring: next[i] comes after i; one cycle over all nodes */
    enum quorum_policy policy;
    struct timers timers;
    struct rule_set broken;
    bool programs; /* the nodes are other people's programs: of all this only nodes, next and the
                      delay of a hop count, and the policy is QUORUM_NONE */
    bool system;   /* … and these are the members of a real system (assets/manual/systems.md) */
    bool clients;  /* … each with a client that writes */
    bool logs;     /* programs known only from their log files; there may be just one */
};
