/* The replication lag of a real system's node, as measured by workload/lag_meter.h. */
#pragma once

#include <stdint.h>

#include "core/base/time.h"

/* Positions are polled a few times a second, so a shorter lag cannot be measured. */
#define LAG_RESOLUTION_US US_PER_S

enum lag_status {
    LAG_UNKNOWN,
    LAG_SMALL, /* below LAG_RESOLUTION_US */
    LAG_BEHIND,
    LAG_STATUS_COUNT
};

struct lag {
    enum lag_status status;
    int64_t since_us; /* LAG_BEHIND: since when the leader has had data that the node lacks; or 0 */
};
