/* A disk that hangs, is slow, fails or is full, as the first process of a member makes it.  Only
 * for Linux; times are real time. */
#pragma once

#include "core/trace/command.h"

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdbool.h>
#include <stdint.h>

enum { DISK_CALLS_MAX = 1024 };

/* Set `listener` and `folder`, and the rest to zero. */
struct disk {
    int listener;                   /* -1: none */
    int64_t delay_us;               /* of each call; TIME_NEVER: it hangs; DISK_FAILS; DISK_FULL */
    const char *folder;             /* the node's, from realpath(); borrowed */
    char volume[SEARCH_TEXT_BYTES]; /* DISK_FULL: as for full_disk_decide() */
    int count;                      /* of waiting calls; more wait in the kernel */
    struct disk_call {
        uint64_t id;
        int64_t since_us;
    } call[DISK_CALLS_MAX];
    uint64_t held, failed;   /* calls that ringleader has not been told of … */
    int64_t reported_us;     /* … since this time */
    bool is_denial_reported; /* since the last `disk`, a call could not be looked into */
    bool is_hang_reported;   /* since the last `disk`, the user has been told of a hang */
};

/* Installs a seccomp filter that holds up all system calls that a fault may affect, for this
 * process and all its children.  Returns the listener, on which another process hears of them and
 * replies, or -1. */
int disk_intercept(void);

/* Replies to a system call that has just come, or adds it to those that wait.  Fewer than
 * DISK_CALLS_MAX must be waiting. */
void disk_handle_call(struct disk *self, const struct seccomp_notif *call, int64_t now_us);

/* Tells ringleader how many more calls the disk's faults have touched, if any. */
void disk_report_calls(struct disk *self, int64_t now_us);

/* Replies to the waiting system calls whose delay is over.  Returns when the next one is due, or
 * TIME_NEVER. */
int64_t disk_serve(struct disk *self, int64_t now_us);

/* Takes the words of the request `disk`: a value for delay_us, and a volume.  Tells ringleader if
 * /proc does not allow that fault. */
void disk_set_fault(struct disk *self, const char *arguments);
#endif
