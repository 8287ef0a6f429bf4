/* Patches the vDSO of a traced process, so that it reads a wall clock with an offset.
 *
 * Programs read the time without a system call, through the vDSO, a small library that the kernel
 * maps into every process.  This includes static programs, which a preloaded library would not
 * reach.
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

#include "systems/clock/tracee.h"

#if CAN_TRACE
/* A bit set of the IDs of the wall clocks: CLOCK_REALTIME, CLOCK_REALTIME_COARSE,
 * CLOCK_REALTIME_ALARM and CLOCK_TAI.  CLOCK_TAI has the highest ID. */
enum { WALL_CLOCKS = 1 << 0 | 1 << 5 | 1 << 8 | 1 << 11, WALL_CLOCK_LAST = 11 };

enum { VDSO_CHANGES_MAX = 64 };

/* The patch for the vDSO, which is the same for all 64-bit programs.  It redirects the vDSO's time
 * functions to stubs, which add the clock offset. */
struct clock_vdso {
    uint64_t stubs_offset; /* from the start of the vDSO; follows the kernel's code */
    int change_count;
    struct vdso_change {
        uint64_t offset, word;
    } changes[VDSO_CHANGES_MAX];
};

/* Addresses in a process, shared by its threads and children until they call execve(). */
struct clock_addresses {
    uint64_t vdso_address;
    /* Of the clock offset (int64_t, ns); 0: the process reads the true time. */
    uint64_t offset_address;
};

/* Computes the patch from this process's vDSO.  Returns false if there is no vDSO, or no space for
 * the stubs. */
bool clock_vdso_init(struct clock_vdso *self);

/* Patches the vDSO of a task (thread) that is stopped at the end of execve().  The clock offset
 * starts at 0.  On error, returns false, sets errno and zeroes *out. */
bool clock_vdso_install(const struct clock_vdso *self, pid_t task, struct clock_addresses *out);

/* Returns true if `address` is in the kernel's own code in the vDSO. */
static inline bool clock_vdso_contains(const struct clock_vdso *self,
                                       struct clock_addresses addresses, uint64_t address) {
    return address - addresses.vdso_address < self->stubs_offset;
}
#endif
