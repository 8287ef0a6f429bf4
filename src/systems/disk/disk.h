/* Injects disk faults (hanging, slow, failing or full) from the first process of a member.  Linux
 * only; times are real time. */
#pragma once

#include "core/trace/command.h"

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdbool.h>
#include <stdint.h>

enum { DISK_QUEUE_MAX = 1024 };

/* Set `listener_fd` and `directory`, and zero the rest. */
struct disk {
    int listener_fd;                /* -1: none */
    int64_t delay_us;               /* per call, or TIME_NEVER (hangs), DISK_FAILS or DISK_FULL */
    const char *dir;                /* the node's directory, from realpath(); borrowed */
    char volume[SEARCH_TEXT_BYTES]; /* DISK_FULL: as for full_disk_decide() */
    int queued_count;               /* calls being delayed; further ones wait in the kernel */
    struct disk_call {
        uint64_t id;
        int64_t since_us;
    } queued[DISK_QUEUE_MAX];
    uint64_t delayed_count, failed_count; /* calls affected since the last report */
    int64_t reported_us;                  /* time of the last report */
    bool is_denial_reported; /* a caller could not be inspected since the last `disk` request */
    bool is_hang_reported;   /* since the last `disk` request */
};

/* Installs a seccomp filter that intercepts all system calls that a fault may affect, for this
 * process and its children.  Returns the listener, on which another process receives them and
 * replies, or -1. */
int disk_intercept(void);

/* Replies to an intercepted system call, or queues it.  Fewer than DISK_QUEUE_MAX must be
 * queued. */
void disk_handle_call(struct disk *self, const struct seccomp_notif *call, int64_t now_us);

/* Reports to ringleader how many calls were affected since the last report, if any. */
void disk_report_calls(struct disk *self, int64_t now_us);

/* Replies to the queued system calls whose delay is over.  Returns when the next one is due, or
 * TIME_NEVER. */
int64_t disk_complete_due_calls(struct disk *self, int64_t now_us);

/* Applies the arguments of a `disk` request: a value for delay_us, and a volume.  Reports to
 * ringleader if /proc does not allow that fault. */
void disk_set_fault(struct disk *self, const char *arguments);
#endif
