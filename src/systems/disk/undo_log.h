/* Remembers what the unsynced changes of some files have replaced, so that they can be undone.
 * Linux only.
 *
 * A change is recorded just before it is made.  Records are dropped oldest first, or all those of a
 * file at once, so undoing the rest gives each file a content that it once had.
 */
#pragma once

#ifdef __linux__
#include <stdint.h>
#include <sys/queue.h>
#include <sys/stat.h>

#include "core/base/time.h"
#include "systems/subject/trace/power_loss.h"

/* Older data counts as written back, as with the default of vm.dirty_expire_centisecs. */
enum { WRITEBACK_AGE_S = 30 };
/* Beyond these bounds, the oldest data counts as written back too.  Appending saves no bytes. */
enum { UNDO_LOG_MIB = 64, UNDO_LOG_FILES = 512 };

TAILQ_HEAD(undo_records, undo_record);

struct undo_file {
    dev_t device;
    ino_t inode;
    /* Owned.  It is read-only, since a file cannot be executed while it is open for writing. */
    int fd;
    /* Unless this is UNTESTED_NONE, the file's changes are reported instead of undone. */
    enum untested_writes untested;
    bool is_pinned;        /* it changes unobserved, so it stays here until it is deleted */
    uint64_t least_bytes;  /* if the file is smaller, it was truncated unobserved */
    uint64_t synced_bytes; /* its size once its synchronous AIO writes have completed */
    int64_t used_us;
    struct undo_records records; /* oldest first */
};

/* Initialize with undo_log_init().  Must not be moved. */
struct undo_log {
    struct undo_records records; /* of all files, oldest first */
    size_t bytes;                /* of the records */
    int file_count, pinned_count;
    int searches_to_skip;                    /* for deleted files */
    struct undo_file *files[UNDO_LOG_FILES]; /* owned */
};

void undo_log_init(struct undo_log *self);

/* Returns NULL if the file has not been added, or has been dropped since.  The result is valid
 * until the next undo_log_add(), undo_log_expire(), or undo_log_record() of another file. */
struct undo_file *undo_log_find(struct undo_log *self, const struct stat *status);
/* Adds the file that `fd` reads, and takes over `fd`. */
struct undo_file *undo_log_add(struct undo_log *self, int fd, const struct stat *status);
/* Stops recording a file for the rest of its life.  Returns false if too many are pinned. */
bool undo_log_pin(struct undo_log *self, struct undo_file *file, enum untested_writes untested);

struct undo_change {
    uint64_t offset, bytes; /* may reach beyond the end of the file */
    bool truncates;         /* the file may then end at `offset` */
};

/* Records a change that is about to be made to a file, which has `status` now. */
void undo_log_record(struct undo_log *self, struct undo_file *file, const struct stat *status,
                     struct undo_change change, int64_t now_us);

/* Make all changes so far permanent: those of one file, or of all. */
void undo_log_sync(struct undo_log *self, struct undo_file *file);
void undo_log_sync_all(struct undo_log *self);
/* Drops the records and the unused files that are older than WRITEBACK_AGE_S. */
void undo_log_expire(struct undo_log *self, int64_t now_us);

/* Undoes all recorded changes, empties the log, and adds the outcome to *out, with paths relative
 * to `dir`.  Nothing may write to the files any more.  Returns 0, or the errno of a failure, after
 * which a file may be damaged. */
int undo_log_roll_back(struct undo_log *self, const char *dir, struct power_loss *out);
#endif
