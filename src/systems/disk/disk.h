/* The disk of one node of a real system: its faults (hanging, slow, failing or full), and what a
 * power loss does to it.  Runs in the first process of the node's sandbox, which answers the system
 * calls that listeners.h intercepts.  Linux only.  Times are real time. */
#pragma once

#include "core/trace/command.h"

#ifdef __linux__
#include <linux/seccomp.h>
#include <stdint.h>

#include "systems/disk/listeners.h"
#include "systems/disk/page_cache.h"

enum { DISK_QUEUE_MAX = 1024 };

/* To initialize, set `listener_fd` and `guests.epoll_fd` to -1, and zero the rest. */
struct disk {
    int listener_fd;      /* the server's; -1: none */
    struct guests guests; /* they are not subject to faults */
    struct page_cache cache;

    /* The delay of each system call.  The special values are TIME_NEVER (the disk hangs),
     * DISK_FAILS and DISK_FULL. */
    int64_t delay_us;
    char volume[SEARCH_TEXT_BYTES]; /* only for DISK_FULL; see full_disk_decide() */
    int queued_count; /* system calls being delayed; further ones wait in the kernel */
    struct disk_call {
        struct seccomp_notif call;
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

/* Call in the sandbox, before any process starts there.  The directories may have links.  Exits on
 * failure. */
void disk_open(struct disk *self, struct page_cache_dirs given, bool takes_guests);

/* Takes the listener of a server that has just been started, or -1 if it has none. */
void disk_attach_server(struct disk *self, int listener_fd);

/* Answers or queues the server's next call.  Requires POLLIN on `listener_fd`, and queued_count <
 * DISK_QUEUE_MAX. */
void disk_serve_server(struct disk *self, int64_t now_us);
/* Answers the next call of a guest, if there is one. */
void disk_serve_guests(struct disk *self, int64_t now_us);

/* Reports to the main ringleader process how many system calls were delayed or failed since the
 * last report, if any. */
void disk_report_calls(struct disk *self, int64_t now_us);

/* Replies to the queued system calls whose delay is over.  Returns when the next one is due, or
 * TIME_NEVER.  Call several times a second. */
int64_t disk_complete_due_calls(struct disk *self, int64_t now_us);

/* Sets the fault.  `arguments` has the form "DELAY_US VOLUME", with the values of `delay_us` and
 * `volume`.  If the sandbox's /proc does not allow this fault, reports that to the main ringleader
 * process. */
void disk_set_fault(struct disk *self, const char *arguments);

/* Kills all other processes of the sandbox, and drops their unsynced writes.  Returns 0, or an
 * errno if a file could not be restored. */
int disk_lose_power(struct disk *self, struct power_loss *out);
#endif
