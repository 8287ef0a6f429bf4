/* Claims: the periods in which a member believed that it led. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "logs/analyse/analyzer.h"
#include "logs/analyse/findings.h"
#include "logs/read/list.h"

enum { STALE_US = 60000000 }; /* others may name a former leader for this long */

struct claim {
    struct tenure tenure; /* without its end */
    bool ready;           /* the member has logged `ready` */
    bool elected;         /* otherwise it resumed or started as the leader, and replaces no one */
    int64_t unknown_us;   /* no log covers it after this time; or TIME_NEVER */
};

/* What the lines so far say about one member. */
struct member_state {
    size_t open; /* the index of its current claim, or NO_CLAIM */
    const struct entry *first_role,
        *role;       /* its first and last line on its role since it started */
    bool started;    /* its start is logged */
    uint8_t follows; /* the leader that it or its watcher named last */
    int64_t campaigned_us, voted_us, followed_us; /* when it last did so */
    int64_t closed_us;                            /* when it last lost a connection */
    int64_t ended_us;                             /* when its last claim ended */
    int64_t covered_us; /* until then some log would show the end of its claim */
};

struct claims {
    struct analyzer *analyzer;
    const struct analysis *analysis;
    LIST(struct claim) list; /* in order of their beginning */
    struct member_state state[NODES_MAX];
    uint32_t term; /* the highest that was claimed, or FACT_NO_TERM */
};

/* Fills `self->list`. */
void claims_find(struct claims *self);
