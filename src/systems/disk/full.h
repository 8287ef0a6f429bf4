/* What a full disk does to a system call that seccomp has held up.  Only for Linux.
 *
 * The disk holds one folder.  Whatever needs new space in it is refused: a write beyond the end of
 * a file or into a hole, fallocate(), and a new file, folder or link.  statfs() finds no free
 * block.  All else works, such as overwriting, fsync(), truncating, renaming and deleting. */
#pragma once

#ifdef __linux__
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdbool.h>
#include <stddef.h>

enum full_disk_decision {
    FULL_DISK_CONTINUE,      /* the call is to go on */
    FULL_DISK_ENOSPC,        /* it is to fail with ENOSPC */
    FULL_DISK_EMULATED,      /* its result is in the caller's memory, and it is to return 0 */
    FULL_DISK_ACCESS_DENIED, /* the kernel does not let us look into the caller */
};

enum { FULL_DISK_FILTER_MAX = 64 };

/* Writes a part of a seccomp filter that holds up every call that a full disk may affect, and
 * returns its number of instructions.  The part expects the call's number in the accumulator, and
 * leaves it there for what follows. */
size_t full_disk_filter(struct sock_filter code[static FULL_DISK_FILTER_MAX]);
/* Decides on any call, whose caller must be waiting.  `folder` is from realpath(), and /proc must
 * be that of our namespace of processes.  Only files whose path within the folder has the text
 * `volume` are on the disk; with "" all are. */
enum full_disk_decision full_disk_decide(const char *folder, const char *volume,
                                         const struct seccomp_notif *call);
/* Is the file that this link in /proc leads to the folder, or in it? */
bool full_disk_contains(const char *folder, const char *link);
#endif
