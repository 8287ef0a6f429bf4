/* Which faults a program is meant to survive.  It says in its `init_ok` how it differs from most
 * elections, and `test` gives it no others. */
#pragma once

#include <stdint.h>

/* symbol, its word in `survives`, what it is */
#define SURVIVABLE_FAULTS(X)                                                                       \
    X(WIPE, "wipe", "a lost disk")                                                                 \
    X(CLOCK_STEP, "clock-step", "a wall clock that jumps")                                         \
    X(DISK_FAILURE, "disk-failure", "a disk that fails or is full")                                \
    X(DUPLICATE, "duplicate", "duplicated messages")                                               \
    X(REORDER, "reorder", "reordered messages")                                                    \
    X(LOSS, "loss", "lossy links")                                                                 \
    X(DELAY, "delay", "slow links")                                                                \
    X(PARTITION, "partition", "partitions")                                                        \
    X(PAUSE, "pause", "pauses")                                                                    \
    X(RESTART, "restart", "crashes")                                                               \
    X(DRIFT, "drift", "clock drift")                                                               \
    X(SLOW_DISK, "slow-disk", "a slow disk")

/* Before a word, this waives its fault. */
#define SURVIVES_NO "no-"

enum survivable_fault {
#define X(symbol, ...) SURVIVES_##symbol,
    SURVIVABLE_FAULTS(X)
#undef X
    SURVIVES_COUNT
};

extern const struct survivable_info {
    const char *name, *description;
} survivable_info[SURVIVES_COUNT];

/* A set of them has a bit for each. */
#define SURVIVES(symbol) (1u << SURVIVES_##symbol)
#define SURVIVES_IF_CLAIMED (SURVIVES(WIPE) | SURVIVES(CLOCK_STEP) | SURVIVES(DISK_FAILURE))

/* The two sets that a program has named.  All zero: it has said nothing. */
struct fault_tolerance {
    uint16_t claimed, waived;
};

/* Returns the set of faults that it is not to get. */
static inline unsigned fault_tolerance_exemptions(struct fault_tolerance self) {
    return self.waived | (SURVIVES_IF_CLAIMED & ~(unsigned)self.claimed);
}
