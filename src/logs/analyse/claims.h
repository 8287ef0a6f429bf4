/* Claims: the periods in which a member believed that it led, whether or not it could act. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "logs/analyse/analyzer.h"
#include "logs/analyse/findings.h"
#include "logs/read/list.h"

/* How long others may go on naming a former leader.  Case: etcd, tests/logs/cases/etcd-9668. */
enum { STALE_NAME_US = 60000000 };

struct claim {
    struct tenure tenure; /* who, in which term and from when; of its end only `quit` is set */
    bool ready;           /* the member has logged `ready`: it takes writes */
    bool elected;         /* otherwise it resumed or started as the leader, and replaces no one */
    int64_t unknown_us;   /* no log covers it after this time; or TIME_NEVER */
    int64_t seen_us;      /* when it last said that it leads, or was last heard as a rival */
};

struct claims {
    LIST(struct claim) list; /* in the order in which the logs reveal them */
};

/* Returns all claims, in the order in which the lines reveal them.  The entries must be in order of
 * time.  The caller frees `list.data`.  May set analyzer->no_memory. */
struct claims claims_find(struct analyzer *analyzer);
