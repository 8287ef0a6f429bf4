/* Injects disk faults (hanging, slow, failing or full) into one node of a real system, by
 * intercepting its system calls.  Runs in the first process of the node's sandbox.  Linux only.
 * Times are real time. */
#pragma once

#include "core/trace/command.h"

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

enum { DISK_QUEUE_MAX = 1024 };

/* To initialize, set `listener_fd` and `dir`, and zero the rest. */
struct disk {
    int listener_fd; /* from disk_intercept(); -1: none */
    /* The delay of each system call.  The special values are TIME_NEVER (the disk hangs),
     * DISK_FAILS and DISK_FULL. */
    int64_t delay_us;
    const char *dir;                /* the node's directory, from realpath(); borrowed */
    char volume[SEARCH_TEXT_BYTES]; /* only for DISK_FULL; see full_disk_decide() */
    int queued_count; /* system calls being delayed; further ones wait in the kernel */
    struct disk_call {
        uint64_t id;
        int64_t since_us;
    } queued[DISK_QUEUE_MAX];
    uint64_t delayed_count, failed_count; /* system calls since the last report */
    int64_t reported_us;                  /* time of the last report */
    /* Each problem is reported once per disk_set_fault().  A denial means that a calling process
     * could not be inspected. */
    bool is_denial_reported;
    bool is_hang_reported;
    int64_t next_bypass_scan_us; /* see bypass.h */
};

/* Installs a seccomp filter, for this process and its children, that intercepts all system calls
 * that a fault may affect.  Returns the seccomp listener descriptor, through which another process
 * receives the calls and replies.  Returns -1 on error. */
int disk_intercept(void);

/* Replies to an intercepted system call, or queues it.  Requires queued_count < DISK_QUEUE_MAX. */
void disk_handle_call(struct disk *self, const struct seccomp_notif *call, int64_t now_us);

/* Reports to the main ringleader process how many system calls were delayed or failed since the
 * last report, if any. */
void disk_report_calls(struct disk *self, int64_t now_us);

/* Replies to the queued system calls whose delay is over.  Returns when the next one is due, or
 * TIME_NEVER. */
int64_t disk_complete_due_calls(struct disk *self, int64_t now_us);

/* Sets the fault.  `arguments` has the form "DELAY_US VOLUME", with the values of `delay_us` and
 * `volume`.  If the sandbox's /proc does not allow this fault, reports that to the main ringleader
 * process. */
void disk_set_fault(struct disk *self, const char *arguments);
#endif
