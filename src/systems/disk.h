/* systems/disk.h - a disk that hangs, is slow or fails, for any program and without root.
 *
 * The kernel asks us before each fsync(), write() and their kin (seccomp_unotify(2), Linux 5.7),
 * and we answer at once, later, or with an error.  Writes wait only while it hangs, and only those
 * to files in the node's folder: below a real file system they soon do, too, and it is they that
 * stop MongoDB.  Times are monotonic.
 */
#ifndef SYSTEMS_DISK_H
#define SYSTEMS_DISK_H

#include "base.h"

enum { DISK_CALLS_MAX = 1024, DISK_FAILS = -1 };

struct disk {
    int listener;       /* -1: none */
    int64_t delay_us;   /* of each call; TIME_NEVER: it hangs; DISK_FAILS */
    const char *folder; /* the node's, as realpath() tells it; borrowed */
    int count;          /* of waiting calls; more wait in the kernel */
    struct disk_call {
        uint64_t id;
        int64_t since_us;
    } call[DISK_CALLS_MAX];
};

/* For this process and all that it starts.  Returns the listener, for another process; -1: errno.
 */
int disk_intercept(void);
/* The listener is readable.  Requires: count < DISK_CALLS_MAX. */
void disk_receive(struct disk *self, int64_t now_us);
/* Answers the calls that are due.  Returns when the next one is; TIME_NEVER. */
int64_t disk_answer(struct disk *self, int64_t now_us);

#endif
