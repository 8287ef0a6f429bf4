/* Makes a traced process read a wall clock that is off by an offset.
 *
 * Programs read the time without a system call, through functions in the vDSO, a small library that
 * the kernel maps into each of them.  That goes for static programs, too, which no preloaded
 * library would reach. */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"

#if CAN_TRACE
/* A bit for each clock that tells the time of day: CLOCK_REALTIME, CLOCK_REALTIME_COARSE,
 * CLOCK_REALTIME_ALARM and CLOCK_TAI, which is the last. */
enum { WALL_CLOCKS = 1 << 0 | 1 << 5 | 1 << 8 | 1 << 11, WALL_CLOCK_LAST = 11 };

enum { VDSO_CHANGES_MAX = 64 };

/* What is to be changed in the vDSO, which is the same for all 64-bit programs. */
struct clock_vdso {
    uint64_t stubs_offset; /* from its beginning; the kernel's own code ends before */
    int count;
    struct vdso_change {
        uint64_t offset, word;
    } change[VDSO_CHANGES_MAX];
};

/* Addresses in a process.  Its threads and children have the same, until they call execve(). */
struct clock_addresses {
    uint64_t vdso_address;
    uint64_t offset_address; /* an int64_t of nanoseconds; 0: the process reads the true time */
};

/* Works out the changes from our own vDSO.  False: there is none, or it has no room for them. */
bool clock_vdso_init(struct clock_vdso *self);

/* Changes the vDSO of a task that is stopped at the end of execve(), and gives it the offset 0.
 * False: errno, and *out is all zero. */
bool clock_vdso_install(const struct clock_vdso *self, pid_t task, struct clock_addresses *out);

/* Is this address in the kernel's own code in the vDSO? */
static inline bool clock_vdso_contains(const struct clock_vdso *self,
                                       struct clock_addresses addresses, uint64_t address) {
    return address - addresses.vdso_address < self->stubs_offset;
}
#endif
