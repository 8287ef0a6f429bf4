/* The faults that a node program is designed to survive.  The program declares deviations from the
 * default in its `init_ok` reply, and `ringleader test` injects no other faults. */
#pragma once

#include <stdint.h>

/* Columns: symbol, name in `survives`, description. */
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

/* A name with this prefix declares that the program does not survive the fault. */
#define SURVIVES_WAIVER_PREFIX "no-"

enum survivable_fault {
#define X(symbol, ...) SURVIVES_##symbol,
    SURVIVABLE_FAULTS(X)
#undef X
    SURVIVES_COUNT
};

extern const struct survivable_info {
    const char *name, *description;
} survivable_info[SURVIVES_COUNT];

/* The bit of a fault in a fault set. */
#define SURVIVES(symbol) (1u << SURVIVES_##symbol)
#define SURVIVES_OPT_IN (SURVIVES(WIPE) | SURVIVES(CLOCK_STEP) | SURVIVES(DISK_FAILURE))

/* The fault sets that a program has declared that it survives (claimed) or does not (waived).
 * Faults in SURVIVES_OPT_IN are injected only if claimed, and the others unless waived. */
struct fault_tolerance {
    uint16_t claimed, waived;
};

/* Returns the faults that must not be injected. */
static inline unsigned fault_tolerance_exemptions(struct fault_tolerance self) {
    return self.waived | (SURVIVES_OPT_IN & ~(unsigned)self.claimed);
}
