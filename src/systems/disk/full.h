/* Decides how a full disk affects a disk operation.  Linux only.
 *
 * The disk consists of one directory.  Anything that needs new space in it fails: a write beyond
 * the end of a file or into a hole, fallocate(), and a new file, directory or link.  statfs()
 * reports no free blocks.  Everything else works, such as overwriting, fsync(), truncating,
 * renaming and deleting.
 */
#pragma once

#ifdef __linux__
#include "systems/disk/operations.h"

enum full_disk_decision {
    FULL_DISK_CONTINUE,      /* let the kernel execute the call */
    FULL_DISK_ENOSPC,        /* fail the call */
    FULL_DISK_EMULATED,      /* the result was written to the caller's memory; return 0 */
    FULL_DISK_ACCESS_DENIED, /* the caller cannot be inspected */
};

/* `dir` is the disk's directory, from realpath().  A file is on the disk only if its path within
 * `dir` contains the string `volume`, so "" matches all files. */
enum full_disk_decision full_disk_decide(const char *dir, const char *volume,
                                         struct disk_operation *operation);
#endif
