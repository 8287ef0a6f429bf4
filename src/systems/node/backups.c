/* Runs one `cp` for each node.  It preserves modes and links, and shares blocks or leaves holes
 * where it can, since databases preallocate large files. */
#include "systems/node/backups.h"

#include <dirent.h>
#include <errno.h>
#include <ftw.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/program/launcher.h"
#include "runtime/program/procfs.h"
#include "runtime/threads/sys.h"
#include "systems/node/environment.h"

/* The user's PATH may not include the standard tools. */
#define COPY(from, to)                                                                             \
    "PATH=/usr/bin:/bin:$PATH; exec cp -a --reflink=auto --sparse=always \"" from "/.\" \"" to "\""
#define COPY_TIMEOUT_NS (600 * NS_PER_S)
#define STOP_TIMEOUT_NS (30 * NS_PER_S)
/* A thread may stay in the kernel until another one runs, as in vfork() or on a hung disk.  It
 * stops when it leaves the kernel, so it is awaited only this long. */
#define BLOCKED_TIMEOUT_NS (200 * NS_PER_MS)
enum { MIB = 1 << 20, RESERVE_MIB = 64 }; /* left free for the nodes' next writes */

void backups_close(struct backups *self) {
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        process_remove_node_dir(&self->copier[node]);
        process_close(&self->copier[node]);
    }
}

/* ---- free space ---- */

static thread_local uint64_t walked_bytes; /* nftw() passes no context */

static int add_blocks(const char *path, const struct stat *status, int type, struct FTW *walk) {
    enum { BLOCK_BYTES = 512 };
    (void)path;
    (void)walk;
    walked_bytes += type != FTW_NS ? (uint64_t)status->st_blocks * BLOCK_BYTES : 0;
    return 0;
}

/* Returns the disk space that the process's directory occupies. */
static uint64_t used_bytes(const struct process *process) {
    enum { OPEN_DIRS = 16 };
    walked_bytes = 0;
    (void)nftw(process_node_dir(process).data, add_blocks, OPEN_DIRS, FTW_PHYS);
    return walked_bytes;
}

static enum err check_space(const struct backups *self, const char *statement,
                            struct node_set nodes, uint64_t bytes, struct err_info *info) {
    const char *dir = self->host->launcher->dir;
    struct statvfs disk;
    if (statvfs(dir, &disk) != 0)
        return err_describe(info, ERR_WRITE, "%s: cannot find the free space in %s: %s", statement,
                            dir, strerror(errno));

    const uint64_t needed_mib = (bytes + MIB - 1) / MIB + RESERVE_MIB;
    const uint64_t free_mib = (uint64_t)disk.f_bavail * disk.f_frsize / MIB;
    if (needed_mib <= free_mib)
        return ERR_NONE;

    return err_describe(info, ERR_WRITE,
                        "%s of %s needs %s MiB, but only %s MiB are free in %s: set TMPDIR to a "
                        "larger disk",
                        statement, short_names(nodes).data, short_count(needed_mib).data,
                        short_count(free_mib).data, dir);
}

enum err backups_make_space(struct backups *self, struct node_set nodes, struct err_info *info) {
    uint64_t bytes = 0;
    for (struct node_set rest = nodes; !set_is_empty(rest);) {
        const uint8_t node = set_pop(&rest);
        process_remove_node_dir(&self->copier[node]);
        bytes += used_bytes(&self->host->node[node].process);
    }

    return check_space(self, "the backup", nodes, bytes, info);
}

/* ---- waiting for the pause ---- */

/* Returns true if the process runs inside one of the sandboxes, and is not its init process, which
 * is the member's child and never pauses. */
static bool is_in_sandbox(struct procfs_process process, const pid_t sandboxes[NODES_MAX]) {
    while (procfs_read(process.parent, &process)) {
        for (uint8_t node = 0; node < NODES_MAX; node++) {
            if (sandboxes[node] != 0 && process.parent == sandboxes[node])
                return true;
        }
    }

    return false;
}

static bool has_stopped(pid_t pid, bool awaits_blocked) {
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/task", (long)pid));
    DIR *threads = opendir(path);
    if (threads == NULL)
        return true;

    bool all = true;
    for (struct procfs_process thread; all && procfs_read_next(threads, &thread);)
        all = thread.is_stopped || (thread.is_blocked && !awaits_blocked);
    closedir(threads);
    return all;
}

static enum err await_pause(const pid_t sandboxes[NODES_MAX], struct err_info *info) {
    const int64_t start_ns = sys_real_ns();
    DIR *proc = opendir("/proc");
    if (proc == NULL)
        return err_describe(info, ERR_READ, "the backup cannot read /proc: %s", strerror(errno));

    /* A process that was still running may have forked, so the scan begins again. */
    enum err err = ERR_NONE;
    for (struct procfs_process process; err == ERR_NONE && procfs_read_next(proc, &process);) {
        const int64_t waited_ns = sys_real_ns() - start_ns;
        if (!is_in_sandbox(process, sandboxes) ||
            has_stopped(process.pid, waited_ns < BLOCKED_TIMEOUT_NS))
            continue;

        if (waited_ns > STOP_TIMEOUT_NS)
            err = err_describe(info, ERR_BUSY, "the nodes did not pause for the backup within %s",
                               short_seconds(STOP_TIMEOUT_NS / 1000).data);
        (void)sys_poll(NULL, 0, NS_PER_MS);
        rewinddir(proc);
    }

    closedir(proc);
    return err;
}

/* ---- copying ---- */

/* In `command`, $DISK is the directory of the node, and $NODE_DIR that of its backup. */
static enum err begin_copy(struct backups *self, uint8_t node, const char *command,
                           struct err_info *info) {
    struct text variables = text_local_exact(2 * sizeof(struct process_path));
    environment_append(&variables, "DISK", process_node_dir(&self->host->node[node].process).data);
    ENSURE(!variables.truncated);
    return process_start_with_env(&self->copier[node], self->host->launcher, command,
                                  variables.data, info);
}

static enum err finish_copy(struct backups *self, const char *statement, uint8_t node,
                            struct err_info *info) {
    struct process *copier = &self->copier[node];
    process_shut_down(copier, COPY_TIMEOUT_NS);
    if (copier->wait_status == 0)
        return ERR_NONE;

    struct text text = err_info_begin(info);
    text_appendf(&text, "%s of %s failed: cp ended with ", statement, node_name(node));
    process_describe_exit(copier, &text);
    return ERR_WRITE;
}

enum err backups_take(struct backups *self, struct node_set nodes, const pid_t sandboxes[NODES_MAX],
                      struct err_info *info) {
    enum err err = await_pause(sandboxes, info);
    for (struct node_set rest = nodes; err == ERR_NONE && !set_is_empty(rest);)
        err = begin_copy(self, set_pop(&rest), COPY("$DISK", "$NODE_DIR"), info);
    for (struct node_set rest = nodes; err == ERR_NONE && !set_is_empty(rest);)
        err = finish_copy(self, "the backup", set_pop(&rest), info);
    return err;
}

enum err backups_restore(struct backups *self, uint8_t node, struct err_info *info) {
    const struct process *member = &self->host->node[node].process;
    if (self->copier[node].launcher == NULL)
        return err_describe(info, ERR_USAGE, "%s has no backup to restore", node_name(node));

    process_remove_node_dir(member);
    if (process_has_files(member))
        return err_describe(info, ERR_WRITE, "restore: cannot remove all files in %s's $NODE_DIR",
                            node_name(node));

    enum err err =
        check_space(self, "the restore", set_of(node), used_bytes(&self->copier[node]), info);
    if (err == ERR_NONE)
        err = begin_copy(self, node, COPY("$NODE_DIR", "$DISK"), info);
    return err == ERR_NONE ? finish_copy(self, "the restore", node, info) : err;
}
