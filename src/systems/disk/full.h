/* Decides how a full disk affects an intercepted system call.  Linux only.
 *
 * The disk consists of one directory.  Anything that needs new space in it fails: a write beyond
 * the end of a file or into a hole, fallocate(), and a new file, directory or link.  statfs()
 * reports no free blocks.  Everything else works, such as overwriting, fsync(), truncating,
 * renaming and deleting.
 */
#pragma once

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

#include "systems/node/syscall_filter.h"

enum full_disk_decision {
    FULL_DISK_CONTINUE,      /* let the kernel execute the call */
    FULL_DISK_ENOSPC,        /* fail the call */
    FULL_DISK_EMULATED,      /* the result was written to the caller's memory; return 0 */
    FULL_DISK_ACCESS_DENIED, /* the caller cannot be inspected */
};

/* Adds rules that notify the listener of every call that a full disk may affect. */
void full_disk_add_rules(struct syscall_filter *filter);
/* Decides the outcome of `call`, in which the calling thread is blocked.  `dir` is the disk's
 * directory, from realpath().  A file is on the disk only if its path within `dir` contains the
 * string `volume`, so "" matches all files.  /proc must belong to this PID namespace. */
enum full_disk_decision full_disk_decide(const char *dir, const char *volume,
                                         const struct seccomp_notif *call);
/* Returns true if the /proc symlink `link` points to `dir` or into it. */
bool full_disk_contains(const char *dir, const char *link);
/* Reads the file position and the flags of open() for a descriptor of a process.  Returns false if
 * it has no such descriptor. */
bool full_disk_read_descriptor(unsigned pid, int fd, uint64_t *position, long *flags);
#endif
