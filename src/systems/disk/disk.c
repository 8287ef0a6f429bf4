/* Answers each fsync(), write() and the like immediately, later, or with an error.  Buffered writes
 * are delayed only while the disk hangs, and only for files in the node's directory: on a real file
 * system they would soon block too, and they are what stops MongoDB.  A full disk is handled in
 * full.c. */
#include "systems/disk/disk.h"

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/threads/sys.h"
#include "systems/disk/bypass.h"
#include "systems/disk/full.h"
#include "systems/disk/operations.h"
#include "systems/node/member.h"
#include "systems/node/sandbox_io.h"
#include "systems/subject/trace/impact.h"

#ifdef __linux__
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#define REPORT_EVERY_US (50 * US_PER_MS)
#define BYPASS_SCAN_EVERY_US US_PER_S

static const char *real_dir(const char *path) {
    return path != NULL ? realpath(path, NULL) : NULL;
}

void disk_open(struct disk *self, struct page_cache_dirs given, bool takes_guests) {
    const struct page_cache_dirs dirs = { real_dir(given.node), real_dir(given.shared),
                                          real_dir(given.current), real_dir(given.run),
                                          real_dir(given.logs) };
    if (dirs.node == NULL || (takes_guests && !guests_open(&self->guests)))
        sandbox_io_fail("cannot set up the node's disk: ", strerror(errno));
    page_cache_init(&self->cache, dirs);
}

void disk_attach_server(struct disk *self, int listener_fd) {
    self->listener_fd = listener_fd;
    if (listener_fd < 0)
        page_cache_give_up(&self->cache, UNTESTED_UNSEEN);
}

/* ---- answering calls ---- */

/* sync() is not passed on, because it would write back the files of the whole machine. */
static void allow(struct disk *self, int listener_fd, const struct seccomp_notif *call,
                  int64_t now_us) {
    page_cache_observe(&self->cache, call, listener_fd == self->listener_fd, now_us);
    const bool is_sync = call->data.nr == SYS_sync && call->data.arch == seccomp_arch_native();
    (void)listener_reply(listener_fd, call->id, is_sync ? 0 : LISTENER_CONTINUE);
}

static void fail(struct disk *self, const struct seccomp_notif *call, int error) {
    self->failed_count += listener_reply(self->listener_fd, call->id, error);
}

static bool writes_to_disk(const struct disk *self, struct disk_operation *operation) {
    char link[PATH_MAX], path[PATH_MAX] = "";
    return disk_operation_locate(operation, link) && readlink(link, path, sizeof path - 1) > 0 &&
           disk_dir_contains(self->cache.dirs.node, path);
}

/* Returns true if the fault applies to this operation.  All faults apply to fsync() and the like,
 * but not to sync(), with which an adapter saves its set-up.  A write is affected only if its file
 * is in the node's directory, and only if it is synchronous or the disk hangs. */
static bool is_affected(const struct disk *self, struct disk_operation *operation) {
    struct disk_extent extent;
    switch (operation->action) {
    case DISK_SYNC_FILE:
    case DISK_SYNC_MAPPING:
    case DISK_START_WRITEBACK:
        return true;
    case DISK_SYNC_ALL:
        return operation->number != SYS_sync;
    case DISK_WRITE:
        return writes_to_disk(self, operation) &&
               (self->delay_us == TIME_NEVER ||
                (disk_operation_extent(operation, 0, &extent) && extent.is_synchronous));
    default:
        return false;
    }
}

/* Returns true if the fault applies to any operation of the call. */
static bool is_any_affected(const struct disk *self, const struct seccomp_notif *call) {
    struct disk_operation operation;
    for (uint64_t i = 0; self->delay_us != 0 && disk_operation_at(call, i, &operation); i++) {
        if (is_affected(self, &operation))
            return true;
    }

    return false;
}

static void reply_when_full(struct disk *self, const struct seccomp_notif *call, int64_t now_us) {
    enum full_disk_decision decision = FULL_DISK_CONTINUE;
    struct disk_operation operation;
    for (uint64_t i = 0; decision == FULL_DISK_CONTINUE && disk_operation_at(call, i, &operation);
         i++)
        decision = full_disk_decide(self->cache.dirs.node, self->volume, &operation);

    if (decision == FULL_DISK_ACCESS_DENIED && !self->is_denial_reported)
        sandbox_io_report("error ",
                          "cannot simulate a full disk: this machine does not allow inspecting its "
                          "processes (CAP_SYS_PTRACE, kernel.yama.ptrace_scope)");

    self->is_denial_reported |= decision == FULL_DISK_ACCESS_DENIED;
    if (decision == FULL_DISK_ENOSPC)
        fail(self, call, ENOSPC);
    else if (decision == FULL_DISK_EMULATED)
        (void)listener_reply(self->listener_fd, call->id, 0);
    else
        allow(self, self->listener_fd, call, now_us);
}

void disk_serve_server(struct disk *self, int64_t now_us) {
    struct seccomp_notif call;
    if (!listener_receive(self->listener_fd, &call))
        return;

    if (self->delay_us == DISK_FULL) {
        reply_when_full(self, &call, now_us);
    } else if (is_any_affected(self, &call)) {
        self->queued[self->queued_count++] = (struct disk_call){ call, now_us };
        self->delayed_count += self->delay_us > 0;
    } else {
        allow(self, self->listener_fd, &call, now_us);
    }
}

void disk_serve_guests(struct disk *self, int64_t now_us) {
    struct seccomp_notif call;
    const int listener_fd = guests_next(&self->guests);
    if (listener_fd == GUESTS_UNOBSERVED)
        page_cache_give_up(&self->cache, UNTESTED_UNSEEN);
    if (listener_fd >= 0 && listener_receive(listener_fd, &call))
        allow(self, listener_fd, &call, now_us);
}

/* ---- faults ---- */

void disk_report_calls(struct disk *self, int64_t now_us) {
    sandbox_io_report_impact(IMPACT_DISK_OPS_DELAYED, self->delayed_count);
    sandbox_io_report_impact(IMPACT_DISK_OPS_FAILED, self->failed_count);

    self->delayed_count = 0;
    self->failed_count = 0;
    self->reported_us = now_us;
}

/* A deleted file stores nothing. */
static void find_writable(void *is_found, const struct shared_mapping *mapping) {
    *(bool *)is_found |= mapping->is_writable && access(mapping->path, F_OK) == 0;
}

/* Reports, once per fault, that a server can write without the intercepted calls. */
static void report_bypasses(struct disk *self, int64_t now_us) {
    if (self->delay_us == 0 || now_us < self->next_bypass_scan_us)
        return;

    const bool has_ring = page_cache_suspects_io_uring(&self->cache);
    bool has_mapping = false;
    if (bypass_has_own_proc())
        (void)bypass_visit_mappings(0, self->cache.dirs.node, find_writable, &has_mapping);

    sandbox_io_report_impact(IMPACT_IO_URINGS_MISSED, has_ring);
    sandbox_io_report_impact(IMPACT_MAPPINGS_MISSED, has_mapping);
    self->next_bypass_scan_us =
        has_ring || has_mapping ? TIME_NEVER : now_us + BYPASS_SCAN_EVERY_US;
}

int64_t disk_complete_due_calls(struct disk *self, int64_t now_us) {
    int waiting = 0;
    page_cache_tick(&self->cache, now_us);
    report_bypasses(self, now_us);

    /* Report, once per hang, that the service is blocked. */
    if (self->delay_us == TIME_NEVER && self->queued_count > 0 && !self->is_hang_reported) {
        self->is_hang_reported = true;
        sandbox_io_report("note ", "is waiting for its disk");
    }

    for (int i = 0; i < self->queued_count; i++) {
        const struct disk_call queued = self->queued[i];
        if (now_us < time_plus(queued.since_us, self->delay_us))
            self->queued[waiting++] = queued;
        else if (self->delay_us == DISK_FAILS)
            fail(self, &queued.call, EIO);
        else if (listener_is_waiting(self->listener_fd, queued.call.id))
            allow(self, self->listener_fd, &queued.call, now_us);
    }

    if (now_us >= self->reported_us + REPORT_EVERY_US)
        disk_report_calls(self, now_us);

    self->queued_count = waiting;
    return waiting > 0 ? time_plus(self->queued[0].since_us, self->delay_us) : TIME_NEVER;
}

void disk_set_fault(struct disk *self, const char *arguments) {
    char *volume;
    self->delay_us = strtoll(arguments, &volume, 10);
    text_copy(self->volume, sizeof self->volume, volume + (*volume == ' '));
    self->is_denial_reported = false;
    self->is_hang_reported = false;
    self->next_bypass_scan_us = 0;

    if (self->delay_us == TIME_NEVER && !bypass_has_own_proc())
        sandbox_io_report("warning ",
                          "has no private /proc, so only fsync hangs and writes continue");
    if (self->delay_us == DISK_FULL && !bypass_has_own_proc())
        sandbox_io_report("error ", "cannot simulate a full disk: that requires a private /proc");
}

/* ---- power loss ---- */

static void end_all_processes(void) {
    REQUIRE(getpid() == 1); /* so that kill(-1) reaches only the sandbox */
    (void)kill(-1, SIGKILL);
    while (waitpid(-1, NULL, __WALL) > 0 || errno == EINTR)
        continue;

    /* The commands of `exec` have their parents outside, which may be too slow to reap them. */
    const int64_t until_ns = sys_real_ns() + NS_PER_S;
    while (kill(-1, SIGKILL) == 0 && sys_real_ns() < until_ns) {
        (void)waitpid(-1, NULL, WNOHANG | __WALL);
        (void)sys_poll(NULL, 0, NS_PER_MS);
    }
}

int disk_lose_power(struct disk *self, struct power_loss *out) {
    const int64_t now_us = sys_real_ns() / 1000;
    end_all_processes();
    return page_cache_drop(&self->cache, now_us, out);
}
#endif
