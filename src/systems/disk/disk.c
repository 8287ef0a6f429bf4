/* Injects disk faults into any program, without root.  The kernel notifies the listener of each
 * fsync(), write() and the like (seccomp_unotify(2), Linux 5.7), which replies immediately, later,
 * or with an error.  Buffered writes are delayed only while the disk hangs, and only for files in
 * the node's directory: on a real file system they would soon block too, and they are what stops
 * MongoDB.  A full disk is handled in full.c. */
#include "systems/disk/disk.h"

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "systems/disk/bypass.h"
#include "systems/disk/full.h"
#include "systems/disk/operations.h"
#include "systems/node/sandbox_io.h"
#include "systems/node/member.h"
#include "systems/node/syscall_filter.h"
#include "systems/subject/trace/impact.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define REPORT_EVERY_US (50 * US_PER_MS)
#define BYPASS_SCAN_EVERY_US US_PER_S

/* Linux 5.19: only a fatal signal ends the wait, as with a real disk. */
enum { WAIT_KILLABLE = 1 << 5 };
/* Linux 6.6: switch directly between the caller and the listener on one CPU. */
#define SET_FLAGS SECCOMP_IOW(4, uint64_t)
enum { SYNC_WAKE_UP = 1 };

enum { WRITE_SYSCALL_COUNT = 5 }; /* the first entries of the table below; syncs follow */
static const int intercepted_syscalls[] = {
    SYS_write,           SYS_writev,    SYS_pwrite64, SYS_pwritev, SYS_pwritev2,
    SYS_fsync,           SYS_fdatasync, SYS_msync,    SYS_syncfs,  SYS_sync,
#ifdef SYS_sync_file_range
    SYS_sync_file_range,
#endif
    SYS_io_submit, /* is either; see operations.h */
};
enum { SYSCALL_COUNT = COUNT_OF(intercepted_syscalls) };

int disk_intercept(void) {
    struct syscall_filter filter = {};
    full_disk_add_rules(&filter);
    for (int i = 0; i < SYSCALL_COUNT; i++)
        syscall_filter_add(&filter, SCMP_ACT_NOTIFY, intercepted_syscalls[i], NULL, 0);

    /* TSYNC_ESRCH has no effect here, but is rejected by kernels that cannot continue a call. */
    const int fd = syscall_filter_install(
        &filter, SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_TSYNC_ESRCH, WAIT_KILLABLE);
    if (fd >= 0)
        (void)ioctl(fd, SET_FLAGS, SYNC_WAKE_UP);

    return fd;
}

enum { CONTINUE_CALL = -1 };

/* Continues the system call `id` if `error` is CONTINUE_CALL, and otherwise completes it with that
 * errno (0: success).  Harmless if the caller has died. */
static void reply(struct disk *self, uint64_t id, int error) {
    const bool continues = error == CONTINUE_CALL;
    struct seccomp_notif_resp response = { .id = id,
                                           .error = continues ? 0 : -error,
                                           .flags =
                                               continues ? SECCOMP_USER_NOTIF_FLAG_CONTINUE : 0 };
    /* While we are traced, even a signal that we ignore can interrupt this. */
    int result;
    do
        result = ioctl(self->listener_fd, SECCOMP_IOCTL_NOTIF_SEND, &response);
    while (result < 0 && errno == EINTR);

    if (result == 0 && error > 0)
        self->failed_count++;
}

/* Returns true if the fault applies to this operation.  All faults apply to fsync() and the like.
 * A write is affected only if its file is in the node's directory, and only if it is synchronous or
 * the disk hangs. */
static bool is_affected(const struct disk *self, const struct disk_operation *operation) {
    const struct seccomp_notif *call = &operation->call;
    const int fd = (int)call->data.args[0];
    char link[64];
    int index = 0;
    while (index < SYSCALL_COUNT && call->data.nr != intercepted_syscalls[index])
        index++;
    if (index >= WRITE_SYSCALL_COUNT)
        return index < SYSCALL_COUNT && call->data.nr != SYS_io_submit;

    ENSURE(text_format_exact(link, sizeof link, "/proc/%u/fd/%d", call->pid, fd));
    if (!full_disk_contains(self->dir, link))
        return false;

    uint64_t position;
    long flags;
    return self->delay_us == TIME_NEVER || operation->is_synchronous ||
           (full_disk_read_descriptor(call->pid, fd, &position, &flags) && (flags & O_DSYNC) != 0);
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

static void reply_when_full(struct disk *self, const struct seccomp_notif *call) {
    enum full_disk_decision decision = FULL_DISK_CONTINUE;
    struct disk_operation operation;
    for (uint64_t i = 0; decision == FULL_DISK_CONTINUE && disk_operation_at(call, i, &operation);
         i++)
        decision = full_disk_decide(self->dir, self->volume, &operation.call);

    if (decision == FULL_DISK_ACCESS_DENIED && !self->is_denial_reported)
        sandbox_io_report("error ",
                          "cannot simulate a full disk: this machine does not allow inspecting its "
                          "processes (CAP_SYS_PTRACE, kernel.yama.ptrace_scope)");

    self->is_denial_reported |= decision == FULL_DISK_ACCESS_DENIED;
    reply(self, call->id,
          decision == FULL_DISK_ENOSPC     ? ENOSPC
          : decision == FULL_DISK_EMULATED ? 0
                                           : CONTINUE_CALL);
}

void disk_handle_call(struct disk *self, const struct seccomp_notif *call, int64_t now_us) {
    if (self->delay_us == DISK_FULL) {
        reply_when_full(self, call);
    } else if (is_any_affected(self, call)) {
        self->queued[self->queued_count++] = (struct disk_call){ call->id, now_us };
        self->delayed_count += self->delay_us > 0;
    } else {
        reply(self, call->id, CONTINUE_CALL);
    }
}

void disk_report_calls(struct disk *self, int64_t now_us) {
    sandbox_io_report_impact(IMPACT_DISK_OPS_DELAYED, self->delayed_count);
    sandbox_io_report_impact(IMPACT_DISK_OPS_FAILED, self->failed_count);

    self->delayed_count = 0;
    self->failed_count = 0;
    self->reported_us = now_us;
}

/* Reports, once per fault, that a server can write without the intercepted calls. */
static void report_bypasses(struct disk *self, int64_t now_us) {
    if (self->delay_us == 0 || now_us < self->next_bypass_scan_us)
        return;

    const struct disk_bypasses found = disk_find_bypasses(self->dir);
    sandbox_io_report_impact(IMPACT_IO_URINGS_MISSED, found.io_urings);
    sandbox_io_report_impact(IMPACT_MAPPINGS_MISSED, found.mappings);
    self->next_bypass_scan_us =
        found.io_urings + found.mappings > 0 ? TIME_NEVER : now_us + BYPASS_SCAN_EVERY_US;
}

int64_t disk_complete_due_calls(struct disk *self, int64_t now_us) {
    int waiting = 0;
    report_bypasses(self, now_us);

    /* Report, once per hang, that the service is blocked. */
    if (self->delay_us == TIME_NEVER && self->queued_count > 0 && !self->is_hang_reported) {
        self->is_hang_reported = true;
        sandbox_io_report("note ", "is waiting for its disk");
    }

    for (int i = 0; i < self->queued_count; i++) {
        const struct disk_call call = self->queued[i];
        if (now_us < time_plus(call.since_us, self->delay_us))
            self->queued[waiting++] = call;
        else
            reply(self, call.id, self->delay_us == DISK_FAILS ? EIO : CONTINUE_CALL);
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

    char pid[2];
    /* In the sandbox's own /proc, this is process 1, so the link is one character long.
     * is_affected() needs that /proc. */
    if (self->delay_us == TIME_NEVER && readlink("/proc/self", pid, sizeof pid) != 1)
        sandbox_io_report("warning ",
                          "has no private /proc, so only fsync hangs and writes continue");
    if (self->delay_us == DISK_FULL && readlink("/proc/self", pid, sizeof pid) != 1)
        sandbox_io_report("error ", "cannot simulate a full disk: that requires a private /proc");
}
#endif
