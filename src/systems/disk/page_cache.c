/* Translates disk operations into entries of the undo log.
 *
 * A sync counts from the moment it is allowed to continue.  It covers the writes that had returned
 * when it was called, and those were all observed before it.
 */
#include "systems/disk/page_cache.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <linux/io_uring.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "systems/disk/bypass.h"
#include "systems/disk/operations.h"

constexpr int64_t EXPIRE_EVERY_US = US_PER_S;

struct observation {
    struct page_cache *cache;
    struct disk_operation operation;
    bool is_server;
    int64_t now_us;
    struct stat status; /* of the file that was last looked up */
};

static dev_t device_of(const char *dir) {
    struct stat status;
    return dir != NULL && stat(dir, &status) == 0 ? status.st_dev : 0;
}

void page_cache_init(struct page_cache *self, struct page_cache_dirs dirs) {
    *self = (struct page_cache){ .dirs = dirs,
                                 .node_device = device_of(dirs.node),
                                 .current_device = device_of(dirs.current) };
    undo_log_init(&self->log);
    if (!bypass_has_own_proc())
        page_cache_give_up(self, UNTESTED_UNSEEN);
}

void page_cache_sync(struct page_cache *self) {
    undo_log_sync_all(&self->log);
}

void page_cache_give_up(struct page_cache *self, enum untested_writes reason) {
    page_cache_sync(self);
    if (self->untested == UNTESTED_NONE)
        self->untested = reason;
}

void page_cache_tick(struct page_cache *self, int64_t now_us) {
    if (now_us < self->next_expiry_us)
        return;

    self->next_expiry_us = now_us + EXPIRE_EVERY_US;
    undo_log_expire(&self->log, now_us);
    running_calls_prune(&self->running);
}

/* ---- finding files ---- */

/* Returns true if `path` leads to a regular file, and then sets `status`. */
static bool look_up(struct observation *self, const char *path) {
    if (stat(path, &self->status) == 0)
        return S_ISREG(self->status.st_mode);

    self->operation.is_access_denied |= errno == EACCES && !self->operation.has_path;
    return false;
}

static bool is_in(const char *dir, const char *path) {
    return dir != NULL && disk_dir_contains(dir, path);
}

/* The sandbox's /tmp and the like are in memory, and the kernel's file systems have no blocks. */
static bool is_on_disk(int fd) {
    struct statfs system;
    return fstatfs(fd, &system) == 0 && system.f_type != TMPFS_MAGIC && system.f_blocks > 0;
}

/* The node's directory and the current one may be in the machine's memory. */
static bool outlives_node(const struct observation *self, int fd, const char *path) {
    const struct page_cache_dirs *dirs = &self->cache->dirs;
    if (is_in(dirs->shared, path))
        return true;
    if (is_in(dirs->run, path) || is_in(dirs->logs, path))
        return false;
    return self->status.st_dev == self->cache->node_device ||
           self->status.st_dev == self->cache->current_device || is_on_disk(fd);
}

/* Adds the file that was just looked up at `path`.  Returns NULL if it is of no concern. */
static struct undo_file *add_file(struct observation *self, const char *path) {
    char real[PATH_MAX];
    const int handle = open(path, O_PATH | O_CLOEXEC);
    if (handle < 0) {
        self->operation.is_access_denied |= errno != ENOENT && errno != ESRCH;
        return NULL;
    }

    const bool is_found = disk_path_of(handle, real) && fstat(handle, &self->status) == 0 &&
                          S_ISREG(self->status.st_mode);
    const bool is_inside = is_found && is_in(self->cache->dirs.node, real);
    const bool is_outside = is_found && self->is_server && outlives_node(self, handle, real);
    const int fd = is_inside || is_outside ? disk_reopen(handle, O_RDONLY | O_NONBLOCK) : -1;
    close(handle);
    self->operation.is_access_denied |= is_inside && fd < 0;
    if (fd < 0)
        return NULL;

    /* The path may lead to another file by now. */
    struct undo_file *file = undo_log_find(&self->cache->log, &self->status);
    if (file != NULL) {
        close(fd);
        return file;
    }

    file = undo_log_add(&self->cache->log, fd, &self->status);
    file->untested = is_inside ? UNTESTED_NONE : UNTESTED_OUTSIDE;
    return file;
}

/* Returns the file at `path`, which is about to change, or NULL if it is of no concern. */
static struct undo_file *file_at(struct observation *self, const char *path) {
    if (!look_up(self, path))
        return NULL;

    struct undo_file *file = undo_log_find(&self->cache->log, &self->status);
    if (file == NULL)
        file = add_file(self, path);
    if (file != NULL)
        file->used_us = self->now_us;
    return file;
}

static struct undo_file *file_of_operation(struct observation *self) {
    char path[PATH_MAX];
    return disk_operation_locate(&self->operation, path) ? file_at(self, path) : NULL;
}

/* ---- syncs ---- */

/* Returns false if there is no regular file at `path`. */
static bool sync_file_at(struct observation *self, const char *path) {
    if (!look_up(self, path))
        return false;

    struct undo_file *file = undo_log_find(&self->cache->log, &self->status);
    if (file != NULL)
        undo_log_sync(&self->cache->log, file);
    return true;
}

static void on_sync(struct observation *self) {
    char path[PATH_MAX];
    if (self->cache->log.bytes > 0 && disk_operation_locate(&self->operation, path))
        (void)sync_file_at(self, path);
}

static bool covers(const struct disk_operation *operation, const struct shared_mapping *mapping) {
    return mapping->end > operation->address &&
           mapping->begin < operation->address + operation->size;
}

static void sync_if_covered(void *context, const struct shared_mapping *mapping) {
    struct observation *self = context;
    struct undo_log *log = &self->cache->log;
    if (!covers(&self->operation, mapping) || sync_file_at(self, mapping->path))
        return;

    /* The file may have another name.  On Btrfs, its mapping shows another device than stat(). */
    for (int i = 0; i < log->file_count; i++) {
        if (log->files[i]->inode == mapping->inode)
            undo_log_sync(log, log->files[i]);
    }
}

static void on_sync_mapping(struct observation *self) {
    struct page_cache *cache = self->cache;
    if (cache->log.bytes > 0 &&
        !bypass_visit_mappings(self->operation.thread, cache->dirs.node, sync_if_covered, self))
        page_cache_sync(cache);
}

/* ext4 and Btrfs write a file back when it replaces another, since many programs rely on that. */
static void on_rename(struct observation *self) {
    struct disk_operation *operation = &self->operation;
    char source[PATH_MAX], target[PATH_MAX];
    struct stat replaced;
    if (self->cache->log.bytes == 0 || (operation->flags & RENAME_NOREPLACE) != 0)
        return;
    if (!disk_operation_locate(operation, source) ||
        !disk_operation_locate_target(operation, target)) {
        page_cache_sync(self->cache);
        return;
    }

    if (lstat(target, &replaced) == 0 || errno == EACCES)
        (void)sync_file_at(self, source);
    if ((operation->flags & RENAME_EXCHANGE) != 0)
        (void)sync_file_at(self, target);
}

/* ---- changes ---- */

static void add_running(struct observation *self, int kind, uint64_t bytes) {
    running_calls_add(&self->cache->running,
                      (struct running_call){ self->operation.thread, self->operation.number,
                                             self->status.st_dev, self->status.st_ino, kind,
                                             bytes });
}

static void record(struct observation *self, struct undo_file *file, struct undo_change change) {
    struct page_cache *cache = self->cache;
    const uint64_t size = (uint64_t)self->status.st_size;
    /* The size that decides this must be read after the other calls are known to have ended. */
    const size_t running_count = cache->running.count;
    const bool is_unsettled = running_calls_unsettle(&cache->running, &self->status);
    if (cache->running.count != running_count)
        (void)fstat(file->fd, &self->status);

    if (is_unsettled || size < file->synced_bytes) {
        undo_log_sync(&cache->log, file);
        file->least_bytes = 0;
    } else {
        undo_log_record(&cache->log, file, &self->status, change, self->now_us);
    }

    if (change.truncates) {
        file->synced_bytes = 0;
        add_running(self, RUNNING_TRUNCATION, change.offset);
    }
}

/* A synchronous write makes only its own range durable, and the size.  The rest is kept with it. */
static void on_synchronous_write(struct observation *self, struct undo_file *file,
                                 struct disk_extent extent) {
    undo_log_sync(&self->cache->log, file);
    if (self->operation.number != SYS_io_submit) {
        add_running(self, RUNNING_SYNCHRONOUS_WRITE, 0);
        return;
    }

    /* An asynchronous request outlives its call. */
    if (extent.appends && file->synced_bytes > extent.offset)
        extent.offset = file->synced_bytes;
    if (extent.offset + extent.bytes > file->synced_bytes)
        file->synced_bytes = extent.offset + extent.bytes;
}

static void on_write(struct observation *self) {
    struct undo_file *file = file_of_operation(self);
    struct disk_extent extent;
    if (file == NULL || file->is_pinned ||
        !disk_operation_extent(&self->operation, (uint64_t)self->status.st_size, &extent))
        return;
    if (extent.is_synchronous) {
        on_synchronous_write(self, file, extent);
        return;
    }

    /* The most that one call writes.  It also keeps the sums from overflowing. */
    const uint64_t bytes = extent.bytes < INT32_MAX ? extent.bytes : INT32_MAX;
    const bool may_be_displaced =
        extent.uses_position && extent.offset < (uint64_t)self->status.st_size;
    const uint64_t slack =
        may_be_displaced ? running_calls_position_slack(&self->cache->running, &self->status) : 0;
    record(self, file,
           (struct undo_change){ extent.offset, .bytes = extent.appends ? 0 : bytes + slack });
    if (may_be_displaced)
        add_running(self, RUNNING_OVERWRITE, bytes);
}

static void on_allocate(struct observation *self) {
    const uint64_t moves = FALLOC_FL_COLLAPSE_RANGE | FALLOC_FL_INSERT_RANGE;
    const uint64_t harmless = FALLOC_FL_KEEP_SIZE | FALLOC_FL_UNSHARE_RANGE;
    const uint64_t mode = self->operation.flags;
    struct undo_file *file = file_of_operation(self);
    struct disk_extent extent;
    if (file == NULL ||
        !disk_operation_extent(&self->operation, (uint64_t)self->status.st_size, &extent))
        return;

    if ((mode & moves) != 0)
        record(self, file, (struct undo_change){ extent.offset, UINT64_MAX, .truncates = true });
    else if ((mode & ~harmless) != 0)
        record(self, file, (struct undo_change){ extent.offset, .bytes = extent.bytes });
    else
        record(self, file, (struct undo_change){ .offset = UINT64_MAX });
}

static void on_truncate(struct observation *self, uint64_t size) {
    struct undo_file *file = file_of_operation(self);
    if (file != NULL && (size != (uint64_t)self->status.st_size || !TAILQ_EMPTY(&file->records)))
        record(self, file, (struct undo_change){ size, UINT64_MAX, .truncates = true });
}

/* ---- writes without a system call ---- */

static void pin(struct observation *self, struct undo_file *file, enum untested_writes reason) {
    if (file != NULL && !undo_log_pin(&self->cache->log, file, reason))
        page_cache_give_up(self->cache, reason);
}

/* MAP_SYNC probes for persistent memory, and fails elsewhere. */
static bool is_failing_probe(const struct observation *self, const struct undo_file *file) {
    const uint64_t probe = MAP_SHARED_VALIDATE | MAP_SYNC;
    struct statx status;
    return (self->operation.flags & probe) == probe &&
           statx(file->fd, "", AT_EMPTY_PATH, 0, &status) == 0 &&
           (status.stx_attributes & STATX_ATTR_DAX) == 0;
}

static void on_map(struct observation *self) {
    struct undo_file *file = file_of_operation(self);
    if (file != NULL && !is_failing_probe(self, file))
        pin(self, file, UNTESTED_MAPPING);
}

/* Only through a descriptor that can write does a mapping become writable later. */
static void on_read_only_map(struct observation *self) {
    self->cache->has_changeable_mapping |=
        disk_operation_can_write(&self->operation) && file_of_operation(self) != NULL;
}

static void pin_if_covered(void *context, const struct shared_mapping *mapping) {
    struct observation *self = context;
    if (covers(&self->operation, mapping))
        pin(self, file_at(self, mapping->path), UNTESTED_MAPPING);
}

static void on_change_mapping(struct observation *self) {
    struct disk_operation *operation = &self->operation;
    if (self->cache->has_changeable_mapping &&
        !bypass_visit_mappings(operation->thread, "/", pin_if_covered, self))
        operation->is_access_denied |= errno == EACCES;
}

static void on_new_ring(struct observation *self) {
    struct page_cache *cache = self->cache;
    struct io_uring_params parameters;
    cache->has_ring = true;
    cache->has_server_ring |= self->is_server;

    /* A kernel thread takes the requests from such a ring. */
    if (disk_operation_read(&self->operation, self->operation.address, &parameters,
                            sizeof parameters) &&
        (parameters.flags & IORING_SETUP_SQPOLL) != 0)
        page_cache_give_up(cache, UNTESTED_IO_URING);
}

/* The order and the completion of requests are unknown, so their files are kept. */
static void on_ring_request(void *context, enum ring_request_kind kind, int fd) {
    struct observation *self = context;
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%d/fd/%d", self->operation.thread, fd));
    self->cache->has_file_ring |= kind != RING_POLLS;
    if (kind == RING_WRITES || kind == RING_SYNCS)
        pin(self, file_at(self, path), UNTESTED_IO_URING);
}

static void on_ring_submission(struct observation *self) {
    const struct disk_operation *operation = &self->operation;
    const bool is_visible =
        (operation->flags & IORING_ENTER_REGISTERED_RING) == 0 &&
        bypass_visit_ring_requests(operation->thread, operation->fd, on_ring_request, self) >=
            (uint32_t)operation->size;
    self->cache->has_read_ring |= is_visible;
    if (!is_visible)
        page_cache_give_up(self->cache, UNTESTED_IO_URING);
}

bool page_cache_suspects_io_uring(const struct page_cache *self) {
    return self->has_server_ring &&
           (self->untested != UNTESTED_NONE || !self->has_read_ring || self->has_file_ring);
}

/* ---- entry points ---- */

static void on_operation(struct observation *self) {
    const struct disk_operation *operation = &self->operation;
    if (operation->action == DISK_CREATE_RING)
        on_new_ring(self);
    if (self->cache->untested != UNTESTED_NONE)
        return;

    switch (operation->action) {
    case DISK_WRITE:
        on_write(self);
        break;
    case DISK_ALLOCATE:
        on_allocate(self);
        break;
    case DISK_TRUNCATE:
        on_truncate(self, operation->size);
        break;
    case DISK_OPEN:
        if ((operation->flags & O_TRUNC) != 0)
            on_truncate(self, 0);
        break;
    case DISK_RENAME:
        on_rename(self);
        break;
    case DISK_SYNC_FILE:
        on_sync(self);
        break;
    case DISK_SYNC_MAPPING:
        on_sync_mapping(self);
        break;
    case DISK_SYNC_ALL:
        page_cache_sync(self->cache);
        break;
    case DISK_MAP:
        on_map(self);
        break;
    case DISK_MAP_READ_ONLY:
        on_read_only_map(self);
        break;
    case DISK_CHANGE_MAPPING:
        on_change_mapping(self);
        break;
    case DISK_SUBMIT_TO_RING:
        on_ring_submission(self);
        break;
    default:
        break;
    }
}

void page_cache_observe(struct page_cache *self, const struct seccomp_notif *call, bool is_server,
                        int64_t now_us) {
    struct observation observation = { .cache = self, .is_server = is_server, .now_us = now_us };
    running_calls_end(&self->running, (pid_t)call->pid);
    if (disk_call_is_32_bit(call))
        page_cache_give_up(self, UNTESTED_32_BIT);

    bool has_more = true;
    for (uint64_t i = 0; has_more; i++) {
        has_more = disk_operation_at(call, i, &observation.operation);
        if (has_more)
            on_operation(&observation);
        if (observation.operation.is_access_denied)
            page_cache_give_up(self, UNTESTED_UNSEEN);
    }
}

int page_cache_drop(struct page_cache *self, int64_t now_us, struct power_loss *out) {
    undo_log_expire(&self->log, now_us);
    if (self->has_ring && !self->has_read_ring)
        page_cache_give_up(self, UNTESTED_IO_URING);

    *out = (struct power_loss){};
    const int error = undo_log_roll_back(&self->log, self->dirs.node, out);
    if (self->untested != UNTESTED_NONE)
        *out = (struct power_loss){ .untested = self->untested };

    free(self->running.calls);
    self->running = (struct running_calls){};
    return error;
}
#endif
