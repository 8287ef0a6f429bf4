/* Faults that not every correct election survives.  A program names in its `init_ok` those that it
 * does, and only then does `test` draw them. */
#pragma once

/* symbol, its word in `survives`, what it is */
#define SURVIVABLE_FAULTS(X)                                                                       \
    X(WIPE, "wipe", "a lost disk")                                                                 \
    X(CLOCK_STEP, "clock-step", "a wall clock that jumps")                                         \
    X(DISK_FAILURE, "disk-failure", "a disk that fails or is full")

/* A set of them has a bit for each. */
enum survivable_fault {
#define X(symbol, ...) SURVIVES_##symbol,
    SURVIVABLE_FAULTS(X)
#undef X
    SURVIVES_COUNT
};
