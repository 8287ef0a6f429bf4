/* Splits an intercepted system call into disk operations.  Linux only.
 *
 * Most calls are one operation.  io_submit(2), of Linux AIO, has one for each request, which is
 * given as the ordinary call with the same effect.  A fault applies to a call as a whole.
 */
#pragma once

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

struct disk_operation {
    struct seccomp_notif call; /* its number is SYS_io_submit for a read or a poll */
    bool is_synchronous;       /* a write with RWF_DSYNC or RWF_SYNC */
};

/* Sets *out to the operation of `call` with this index, from 0.  Returns false if there is none, or
 * if the caller's memory cannot be read. */
bool disk_operation_at(const struct seccomp_notif *call, uint64_t index,
                       struct disk_operation *out);
#endif
