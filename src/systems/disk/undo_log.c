/* Each record has a file's old size and the bytes that one change overwrote or cut off. */
#include "systems/disk/undo_log.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/memory.h"
#include "systems/disk/operations.h"

constexpr size_t LOG_BYTES = (size_t)UNDO_LOG_MIB << 20;
/* Appends within this time share a record, and so count as written back a little early. */
constexpr int64_t MERGE_US = 100 * US_PER_MS;

struct undo_record {
    TAILQ_ENTRY(undo_record) in_log, in_file;
    struct undo_file *file;
    int64_t t_us;
    struct timespec old_mtime;
    uint64_t old_size, offset, bytes;
    char old[]; /* `bytes` from `offset` on */
};

void undo_log_init(struct undo_log *self) {
    *self = (struct undo_log){};
    TAILQ_INIT(&self->records);
}

/* ---- dropping ---- */

static void drop_record(struct undo_log *self, struct undo_record *record) {
    TAILQ_REMOVE(&self->records, record, in_log);
    TAILQ_REMOVE(&record->file->records, record, in_file);
    self->bytes -= sizeof *record + record->bytes;
    free(record);
}

/* Drops the oldest records, until the rest is from since_us on and has at most `bytes`. */
static void drop_oldest(struct undo_log *self, int64_t since_us, size_t bytes) {
    for (struct undo_record *record = TAILQ_FIRST(&self->records), *next;
         record != NULL && (record->t_us < since_us || self->bytes > bytes); record = next) {
        next = TAILQ_NEXT(record, in_log);
        drop_record(self, record);
    }
}

void undo_log_sync(struct undo_log *self, struct undo_file *file) {
    for (struct undo_record *record = TAILQ_FIRST(&file->records), *next; record != NULL;
         record = next) {
        next = TAILQ_NEXT(record, in_file);
        drop_record(self, record);
    }
}

void undo_log_sync_all(struct undo_log *self) {
    drop_oldest(self, TIME_NEVER, 0);
}

static void drop_file(struct undo_log *self, int index) {
    struct undo_file *file = self->files[index];
    undo_log_sync(self, file);
    self->pinned_count -= file->is_pinned;
    self->files[index] = self->files[--self->file_count];
    close(file->fd);
    free(file);
}

static bool is_deleted(const struct undo_file *file) {
    struct stat status;
    return fstat(file->fd, &status) == 0 && status.st_nlink == 0;
}

/* Makes room at a bound by dropping the files that nobody can read after a power loss.  A search
 * that finds none is not repeated for a while, which keeps the cost of each change small. */
static void drop_deleted(struct undo_log *self, const struct undo_file *spared) {
    const int old_count = self->file_count;
    if (self->searches_to_skip > 0) {
        self->searches_to_skip--;
        return;
    }

    for (int i = self->file_count - 1; i >= 0; i--) {
        if (self->files[i] != spared && !self->files[i]->is_pinned && is_deleted(self->files[i]))
            drop_file(self, i);
    }
    self->searches_to_skip = self->file_count == old_count ? self->file_count / 8 : 0;
}

void undo_log_expire(struct undo_log *self, int64_t now_us) {
    const int64_t since_us = now_us - WRITEBACK_AGE_S * US_PER_S;
    drop_oldest(self, since_us, LOG_BYTES);

    for (int i = self->file_count - 1; i >= 0; i--) {
        const struct undo_file *file = self->files[i];
        if (file->used_us < since_us && (!file->is_pinned || is_deleted(file)))
            drop_file(self, i);
    }
}

/* ---- files ---- */

struct undo_file *undo_log_find(struct undo_log *self, const struct stat *status) {
    for (int i = 0; i < self->file_count; i++) {
        if (self->files[i]->inode == status->st_ino && self->files[i]->device == status->st_dev)
            return self->files[i];
    }

    return NULL;
}

/* Prefers a file without records, since dropping it keeps nothing that could be lost. */
static int least_needed_file(const struct undo_log *self) {
    int found = -1;
    int64_t least_us = TIME_NEVER;
    for (int i = 0; i < self->file_count; i++) {
        const struct undo_file *file = self->files[i];
        const int64_t used_us =
            file->used_us - (TAILQ_EMPTY(&file->records) ? WRITEBACK_AGE_S * US_PER_S : 0);
        if (!file->is_pinned && used_us < least_us) {
            found = i;
            least_us = used_us;
        }
    }

    ENSURE(found >= 0);
    return found;
}

struct undo_file *undo_log_add(struct undo_log *self, int fd, const struct stat *status) {
    if (self->file_count == UNDO_LOG_FILES)
        drop_deleted(self, NULL);
    if (self->file_count == UNDO_LOG_FILES)
        drop_file(self, least_needed_file(self));

    struct undo_file *file = xmalloc(sizeof *file);
    *file = (struct undo_file){ .device = status->st_dev, .inode = status->st_ino, .fd = fd };
    TAILQ_INIT(&file->records);
    /* Reading ahead would fill the page cache of a file that is written with O_DIRECT. */
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_RANDOM);
    return self->files[self->file_count++] = file;
}

bool undo_log_pin(struct undo_log *self, struct undo_file *file, enum untested_writes untested) {
    undo_log_sync(self, file);
    if (!file->is_pinned && self->pinned_count == UNDO_LOG_FILES / 2)
        return false;

    self->pinned_count += !file->is_pinned;
    file->is_pinned = true;
    file->untested = untested;
    return true;
}

/* ---- recording ---- */

static uint64_t least(uint64_t one, uint64_t other) {
    return one < other ? one : other;
}

void undo_log_record(struct undo_log *self, struct undo_file *file, const struct stat *status,
                     struct undo_change change, int64_t now_us) {
    const uint64_t size = (uint64_t)status->st_size, offset = least(change.offset, size);
    const uint64_t bytes = file->untested == UNTESTED_NONE ? least(change.bytes, size - offset) : 0;
    if (size < file->least_bytes)
        undo_log_sync(self, file);
    file->least_bytes = change.truncates ? offset : size;

    /* Undoing the newest record cuts off all that lies beyond its old size. */
    const struct undo_record *newest = TAILQ_LAST(&file->records, undo_records);
    if (file->is_pinned ||
        (newest != NULL && offset >= newest->old_size && now_us < newest->t_us + MERGE_US))
        return;
    if (bytes > LOG_BYTES - sizeof *newest) {
        undo_log_sync(self, file);
        return;
    }

    const size_t others_bytes = LOG_BYTES - sizeof *newest - bytes;
    if (self->bytes > others_bytes)
        drop_deleted(self, file);
    drop_oldest(self, TIME_DISTANT_PAST, others_bytes);

    struct undo_record *record = xmalloc(sizeof *record + bytes);
    *record = (struct undo_record){ .file = file,
                                    .t_us = now_us,
                                    .old_mtime = status->st_mtim,
                                    .old_size = size,
                                    .offset = offset,
                                    .bytes = bytes };
    TAILQ_INSERT_TAIL(&self->records, record, in_log);
    TAILQ_INSERT_TAIL(&file->records, record, in_file);
    self->bytes += sizeof *record + bytes;

    if (bytes > 0 && pread(file->fd, record->old, bytes, (off_t)offset) != (ssize_t)bytes)
        undo_log_sync(self, file);
}

/* ---- rolling back ---- */

struct range {
    uint64_t begin, end;
};

static int compare_ranges(const void *one, const void *other) {
    const struct range *a = one, *b = other;
    return (a->begin > b->begin) - (a->begin < b->begin);
}

static uint64_t covered_bytes(struct buffer *ranges) {
    const size_t count = buffer_bytes(ranges) / sizeof(struct range);
    struct range *range = (void *)ranges->data;
    uint64_t sum = 0, end = 0;
    if (count > 0)
        qsort(range, count, sizeof *range, compare_ranges);

    for (size_t i = 0; i < count; i++) {
        if (range[i].end > end) {
            sum += range[i].end - (range[i].begin > end ? range[i].begin : end);
            end = range[i].end;
        }
    }

    return sum;
}

/* A call that has failed, or has written the same bytes again, loses nothing. */
static bool is_unchanged(int fd, const struct undo_record *record) {
    char now[65536];
    for (uint64_t at = 0; at < record->bytes; at += sizeof now) {
        const size_t bytes = least(record->bytes - at, sizeof now);
        if (pread(fd, now, bytes, (off_t)(record->offset + at)) != (ssize_t)bytes ||
            memcmp(now, record->old + at, bytes) != 0)
            return false;
    }

    return true;
}

/* Adds the parts from `begin` on that are no holes. */
static void add_data_ranges(int fd, off_t begin, struct buffer *ranges) {
    for (off_t end;
         (begin = lseek(fd, begin, SEEK_DATA)) >= 0 && (end = lseek(fd, begin, SEEK_HOLE)) > begin;
         begin = end)
        buffer_add(ranges, &(struct range){ (uint64_t)begin, (uint64_t)end }, sizeof(struct range));
}

/* Undoes a file's records through `fd`, and adds a struct range to *lost for each part that
 * changes.  Returns false with errno set on failure. */
static bool undo_records(const struct undo_file *file, int fd, struct buffer *lost) {
    const struct undo_record *oldest = TAILQ_FIRST(&file->records), *record;
    const uint64_t old_size = oldest->old_size;
    add_data_ranges(fd, (off_t)old_size, lost);

    /* Each byte below old_size gets the value in the oldest record that has it, or was never
     * changed.  So the sizes in between do not matter. */
    TAILQ_FOREACH_REVERSE(record, &file->records, undo_records, in_file) {
        if (record->offset >= old_size || is_unchanged(fd, record))
            continue;

        errno = ENOSPC; /* the cause of a short write */
        if (pwrite(fd, record->old, record->bytes, (off_t)record->offset) != (ssize_t)record->bytes)
            return false;

        const struct range range = { record->offset,
                                     least(record->offset + record->bytes, old_size) };
        buffer_add(lost, &range, sizeof range);
    }

    if (ftruncate(fd, (off_t)old_size) != 0)
        return false;

    (void)futimens(fd, (struct timespec[]){ { .tv_nsec = UTIME_OMIT }, oldest->old_mtime });
    return true;
}

/* Copies the file's path within `dir`, or else its last name.  Of a long one, the end is kept. */
static void copy_name(const struct undo_file *file, const char *dir,
                      char out[static POWER_LOSS_NAME_BYTES]) {
    char path[PATH_MAX];
    const bool is_inside = disk_path_of(file->fd, path) && disk_dir_contains(dir, path);
    char *mark = strstr(path, " (deleted)"); /* it lives on under another name */
    if (mark != NULL && mark[strlen(" (deleted)")] == '\0')
        *mark = '\0';

    const char *slash = strrchr(path, '/');
    const char *name = is_inside ? path + strlen(dir) + 1 : slash != NULL ? slash + 1 : path;
    const bool is_long = strlen(name) >= POWER_LOSS_NAME_BYTES;
    if (is_long) {
        name += strlen(name) + sizeof "..." - POWER_LOSS_NAME_BYTES;
        name = name <= slash ? strchr(name, '/') : name;
        while ((*name & 0xC0) == 0x80) /* the middle of a UTF-8 character */
            name++;
    }

    ENSURE(text_format_exact(out, POWER_LOSS_NAME_BYTES, "%s%s", is_long ? "..." : "", name));
}

/* `chattr +S` makes each write synchronous. */
static bool has_sync_attribute(const struct undo_file *file) {
    int attributes;
    return ioctl(file->fd, FS_IOC_GETFLAGS, &attributes) == 0 && (attributes & FS_SYNC_FL) != 0;
}

/* Returns the bytes that the file loses, and sets *error on failure. */
static uint64_t roll_back_file(const struct undo_file *file, const char *dir,
                               struct power_loss *out, int *error) {
    struct stat status;
    if ((TAILQ_EMPTY(&file->records) && !file->is_pinned) || fstat(file->fd, &status) != 0 ||
        status.st_nlink == 0 || has_sync_attribute(file))
        return 0;

    const bool is_known = (uint64_t)status.st_size >= file->least_bytes;
    const int fd = file->untested == UNTESTED_NONE && is_known ? disk_reopen(file->fd, O_RDWR) : -1;
    if (fd < 0) {
        const enum untested_writes untested =
            file->untested != UNTESTED_NONE ? file->untested : UNTESTED_UNSEEN;
        if (untested > out->untested) {
            out->untested = untested;
            copy_name(file, dir, out->kept_file);
        }
        return 0;
    }

    struct buffer lost = {};
    if (!undo_records(file, fd, &lost))
        *error = errno;
    (void)fchmod(fd, status.st_mode); /* a write clears the set-user-ID bit */
    const uint64_t bytes = covered_bytes(&lost);
    free(lost.data);
    close(fd);
    return bytes;
}

int undo_log_roll_back(struct undo_log *self, const char *dir, struct power_loss *out) {
    uint64_t most_bytes = 0;
    int error = 0;
    while (self->file_count > 0) {
        const struct undo_file *file = self->files[self->file_count - 1];
        const uint64_t bytes = roll_back_file(file, dir, out, &error);
        out->lost_bytes += bytes;
        out->file_count += bytes > 0;
        if (bytes > most_bytes) {
            most_bytes = bytes;
            copy_name(file, dir, out->file);
        }

        drop_file(self, self->file_count - 1);
    }

    return error;
}
#endif
