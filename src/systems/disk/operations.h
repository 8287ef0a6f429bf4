/* Decodes an intercepted system call into disk operations.  Linux only.
 *
 * Most calls are one operation.  io_submit(2), of Linux AIO, has one for each request, which is
 * given as the ordinary call with the same effect.  The caller is the thread that is blocked in the
 * call.  Its files are accessed through /proc, which must belong to this PID namespace.
 */
#pragma once

#ifdef __linux__
#include <limits.h>
#include <linux/seccomp.h>
#include <stdint.h>
#include <sys/types.h>

#include "systems/node/syscall_filter.h"

enum disk_action : uint8_t {
    DISK_NO_ACTION,
    DISK_WRITE,
    DISK_ALLOCATE, /* `flags` is the mode of fallocate() */
    DISK_TRUNCATE, /* to `size` */
    DISK_OPEN,     /* with `flags` that may create or truncate */
    DISK_CREATE,   /* a directory, link or special file */
    DISK_RENAME,
    DISK_MAP,            /* shared, and writable from the start */
    DISK_MAP_READ_ONLY,  /* shared */
    DISK_CHANGE_MAPPING, /* makes `size` bytes at `address` writable, or a hole */
    DISK_SYNC_FILE,
    DISK_SYNC_MAPPING, /* `size` bytes at `address` */
    DISK_SYNC_ALL,
    DISK_START_WRITEBACK, /* which guarantees nothing */
    DISK_QUERY_SPACE,     /* into the buffer at `address` */
    DISK_CREATE_RING,     /* of io_uring, with the parameters at `address` */
    DISK_SUBMIT_TO_RING,  /* `size` requests */
};

struct disk_operation {
    enum disk_action action;
    pid_t thread;
    int number; /* of the system call */
    int fd;     /* the file, or the directory in which a relative path begins */
    uint64_t flags, size, address;
    bool has_path;
    bool is_access_denied; /* an attempt to inspect the caller was denied */

    const struct disk_syscall *syscall; /* private */
    bool is_fd_root;                    /* private */
    uint64_t arguments[6];              /* private */
};

/* The part of a file that a DISK_WRITE or DISK_ALLOCATE affects. */
struct disk_extent {
    uint64_t offset, bytes;
    bool appends;        /* `offset` is the end of the file */
    bool uses_position;  /* `offset` is that of the descriptor, which threads may share */
    bool is_synchronous; /* O_SYNC, O_DSYNC, RWF_SYNC or RWF_DSYNC */
};

/* Adds rules that notify the listener of every call that is a disk operation. */
void disk_operation_add_rules(struct syscall_filter *filter);

/* Returns true for a call of a 32-bit program, whose offsets are not decoded. */
bool disk_call_is_32_bit(const struct seccomp_notif *call);

/* Sets *out to the operation of `call` with this index, from 0.  Returns false if there is none, or
 * if the caller's memory cannot be read; out->is_access_denied is valid even then. */
bool disk_operation_at(const struct seccomp_notif *call, uint64_t index,
                       struct disk_operation *out);

/* Writes a path in /proc that leads to the operation's file.  The second function does so for the
 * new name of a DISK_RENAME.  They return false if the call has no valid path. */
bool disk_operation_locate(struct disk_operation *self, char out[static PATH_MAX]);
bool disk_operation_locate_target(struct disk_operation *self, char out[static PATH_MAX]);

/* Returns false if the call cannot write, or cannot be inspected. */
bool disk_operation_extent(struct disk_operation *self, uint64_t file_bytes,
                           struct disk_extent *out);

/* Returns true if the operation's descriptor is open for writing. */
bool disk_operation_can_write(struct disk_operation *self);

/* Copy from or to the caller's memory. */
bool disk_operation_read(struct disk_operation *self, uint64_t address, void *out, size_t bytes);
bool disk_operation_write(struct disk_operation *self, uint64_t address, void *data, size_t bytes);

/* Returns true if `path` is `dir` or lies in it.  Neither may have links. */
bool disk_dir_contains(const char *dir, const char *path);
/* Writes the path that `fd` of this process has now.  Returns false if it has none. */
bool disk_path_of(int fd, char out[static PATH_MAX]);
/* Opens the file of `fd` again, even if it has no name any more.  Returns -1 on error. */
int disk_reopen(int fd, int flags);
#endif
