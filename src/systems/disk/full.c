/* Decides which system calls fail on a full disk.  The caller is the thread that is blocked in the
 * call.  Its files are accessed through /proc, and its memory with process_vm_readv(2).
 *
 * An invalid call, such as one with a bad address or a missing directory, is continued, so that the
 * kernel returns the proper error.
 */
#include "systems/disk/full.h"

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/sys.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <sys/vfs.h>
#include <unistd.h>

enum action {
    WRITES,        /* `size` bytes, at the offset `detail` or else at the file's position */
    WRITES_VECTOR, /* like WRITES, from `size` iovecs in the preceding argument */
    COPIES,        /* as WRITES, but `detail` is the address of the offset, or NULL */
    ALLOCATES,     /* `size` bytes at the offset `detail`; the preceding argument is the mode */
    OPENS,         /* `path`, with the flags `detail` */
    OPENS_HOW,     /* the same, but `detail` is the address of the flags */
    CREATES,       /* `path` */
    QUERIES_SPACE, /* of `path` or else of `fd`, into the buffer `detail` */
};

/* The members after `action` are argument positions, from 1; 0 means absent. */
static const struct disk_syscall {
    int number;
    enum action action;
    uint8_t fd; /* the file, or the directory in which a relative path begins */
    uint8_t path, size, detail;
} syscalls[] = {
    { SYS_write, WRITES, .fd = 1, .size = 3 },
    { SYS_pwrite64, WRITES, .fd = 1, .size = 3, .detail = 4 },
    { SYS_sendfile, WRITES, .fd = 1, .size = 4 },
    { SYS_writev, WRITES_VECTOR, .fd = 1, .size = 3 },
    { SYS_pwritev, WRITES_VECTOR, .fd = 1, .size = 3, .detail = 4 },
    { SYS_pwritev2, WRITES_VECTOR, .fd = 1, .size = 3, .detail = 4 },
    { SYS_copy_file_range, COPIES, .fd = 3, .size = 5, .detail = 4 },
    { SYS_splice, COPIES, .fd = 3, .size = 5, .detail = 4 },
    { SYS_fallocate, ALLOCATES, .fd = 1, .size = 4, .detail = 3 },
    { SYS_openat, OPENS, .fd = 1, .path = 2, .detail = 3 },
    { SYS_mkdirat, CREATES, .fd = 1, .path = 2 },
    { SYS_mknodat, CREATES, .fd = 1, .path = 2 },
    { SYS_symlinkat, CREATES, .fd = 2, .path = 3 },
    { SYS_statfs, QUERIES_SPACE, .path = 1, .detail = 2 },
    { SYS_fstatfs, QUERIES_SPACE, .fd = 1, .detail = 2 },
#ifdef SYS_openat2
    { SYS_openat2, OPENS_HOW, .fd = 1, .path = 2, .detail = 3 },
#endif
#ifdef SYS_open /* newer architectures have only the calls above */
    { SYS_open, OPENS, .path = 1, .detail = 2 },
    { SYS_creat, CREATES, .path = 1 },
    { SYS_mkdir, CREATES, .path = 1 },
    { SYS_mknod, CREATES, .path = 1 },
    { SYS_symlink, CREATES, .path = 2 },
#endif
};

/* O_TMPFILE includes O_DIRECTORY, which by itself creates nothing. */
enum { OPEN_UNNAMED = O_TMPFILE & ~O_DIRECTORY };

struct intercepted_call {
    const char *dir, *volume;
    const char *new_name; /* name of the file that the call would create, or "" */
    const struct seccomp_notif *call;
    const struct disk_syscall *syscall;
    bool is_access_denied; /* access to the caller's memory or files was denied */
};

/* ---- the filter ---- */

void full_disk_add_rules(struct syscall_filter *filter) {
    for (const struct disk_syscall *entry = syscalls; entry < syscalls + COUNT_OF(syscalls);
         entry++) {
        /* Most files are opened only to be read, and that must stay fast. */
        static const uint64_t creating_flags[] = { O_CREAT, OPEN_UNNAMED };
        for (size_t i = 0; entry->action == OPENS && i < COUNT_OF(creating_flags); i++) {
            const struct scmp_arg_cmp has_flag = { entry->detail - 1u, SCMP_CMP_MASKED_EQ,
                                                   creating_flags[i], creating_flags[i] };
            syscall_filter_add(filter, SCMP_ACT_NOTIFY, entry->number, &has_flag, 1);
        }
        if (entry->action != OPENS)
            syscall_filter_add(filter, SCMP_ACT_NOTIFY, entry->number, NULL, 0);
    }
}

/* ---- inspecting the caller ---- */

/* Returns the argument at `position`, from 1. */
static uint64_t argument(const struct intercepted_call *self, int position) {
    return self->call->data.args[position - 1];
}

/* Copies between `local` and the caller's memory; `number` is SYS_process_vm_readv or _writev.
 * Returns the bytes copied, which may be fewer at the end of a mapping, or -1. */
static long copy_memory(struct intercepted_call *self, long number, struct iovec local,
                        uint64_t address) {
    const uintptr_t remote[2] = { (uintptr_t)address, local.iov_len }; /* as a struct iovec */
    const long copied = syscall(number, (long)self->call->pid, &local, 1L, remote, 1L, 0L);
    self->is_access_denied |= copied < 0 && (errno == EPERM || errno == ENOSYS);
    return copied;
}

static bool read_memory(struct intercepted_call *self, uint64_t address, void *out, size_t bytes) {
    const struct iovec local = { out, bytes };
    return copy_memory(self, SYS_process_vm_readv, local, address) == (long)bytes;
}

/* Writes the path in /proc of the file that the call names, by a descriptor, a path or both. */
static bool locate(struct intercepted_call *self, char out[static PATH_MAX]) {
    const struct disk_syscall *entry = self->syscall;
    const int fd = entry->fd != 0 ? (int)argument(self, entry->fd) : AT_FDCWD;
    const unsigned pid = self->call->pid;
    char path[PATH_MAX] = "";
    if (entry->path == 0)
        return text_format_exact(out, PATH_MAX, "/proc/%u/fd/%d", pid, fd);

    const struct iovec local = { path, sizeof path - 1 };
    if (copy_memory(self, SYS_process_vm_readv, local, argument(self, entry->path)) <= 0 ||
        path[0] == '\0')
        return false;

    if (path[0] == '/' || fd == AT_FDCWD)
        return text_format_exact(out, PATH_MAX, "/proc/%u/%s/%s", pid,
                                 path[0] == '/' ? "root" : "cwd", path);
    return text_format_exact(out, PATH_MAX, "/proc/%u/fd/%d/%s", pid, fd, path);
}

bool full_disk_contains(const char *dir, const char *link) {
    const size_t length = strlen(dir);
    char path[PATH_MAX];
    const ssize_t found = readlink(link, path, sizeof path);
    return found >= (ssize_t)length && memcmp(path, dir, length) == 0 &&
           (found == (ssize_t)length || path[length] == '/');
}

/* Returns true if the link's target, relative to the directory, contains the volume string. */
static bool is_on_volume(const struct intercepted_call *self, const char *link) {
    char path[PATH_MAX + NAME_MAX + 2];
    const ssize_t length = readlink(link, path, PATH_MAX);
    if (length < (ssize_t)strlen(self->dir))
        return false;

    ENSURE(text_format_exact(path + length, sizeof path - (size_t)length, "/%s", self->new_name));
    return strstr(path + strlen(self->dir), self->volume) != NULL;
}

/* Returns true if `path` exists on the disk.  May set is_access_denied. */
static bool locate_on_disk(struct intercepted_call *self, const char *path) {
    char link[64];
    const int fd = open(path, O_PATH | O_CLOEXEC);
    if (fd < 0) {
        self->is_access_denied |= errno == EACCES && self->syscall->path == 0;
        return false;
    }

    ENSURE(text_format_exact(link, sizeof link, "/proc/self/fd/%d", fd));
    const bool is_contained = full_disk_contains(self->dir, link) && is_on_volume(self, link);
    close(fd);
    return is_contained;
}

bool full_disk_read_descriptor(unsigned pid, int fd, uint64_t *position, long *flags) {
    char path[64], text[128];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%u/fdinfo/%d", pid, fd));
    if (!sys_read_file(path, text, sizeof text))
        return false;

    const char *at_position = strstr(text, "pos:"), *at_flags = strstr(text, "flags:");
    if (at_position == NULL || at_flags == NULL)
        return false;

    *position = strtoull(at_position + strlen("pos:"), NULL, 10);
    *flags = strtol(at_flags + strlen("flags:"), NULL, 8);
    return true;
}

/* ---- writing ---- */

static uint64_t requested_bytes(struct intercepted_call *self) {
    const struct disk_syscall *entry = self->syscall;
    const uint64_t size = argument(self, entry->size);
    if (entry->action != WRITES_VECTOR)
        return size;

    struct iovec buffers[IOV_MAX];
    uint64_t sum = 0;
    if (size > IOV_MAX ||
        !read_memory(self, argument(self, entry->size - 1), buffers, size * sizeof buffers[0]))
        return 0;

    for (uint64_t i = 0; i < size; i++)
        sum += buffers[i].iov_len;
    return sum;
}

/* Returns the offset at which the call writes, unless it appends. */
static uint64_t requested_offset(struct intercepted_call *self, uint64_t position) {
    const struct disk_syscall *entry = self->syscall;
    uint64_t offset = position;
    if (entry->detail == 0)
        return position;

    const uint64_t detail = argument(self, entry->detail);
    if (entry->action != COPIES)
        return detail == UINT64_MAX ? position : detail; /* -1 is for pwritev2() */
    return detail != 0 && read_memory(self, detail, &offset, sizeof offset) ? offset : position;
}

/* Returns true if the byte range, which lies before the end of the file, includes a hole. */
static bool has_hole(const char *path, const struct stat *file, uint64_t offset, uint64_t bytes) {
    /* SEEK_HOLE also stops at blocks that fallocate() has reserved, as for the log of etcd.  The
     * block count distinguishes such a file from a sparse one. */
    enum { STAT_BLOCK_BYTES = 512 };
    if (file->st_blocks * STAT_BLOCK_BYTES >= file->st_size)
        return false;

    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return false;

    const off_t hole = lseek(fd, (off_t)offset, SEEK_HOLE);
    close(fd);
    return hole >= 0 && (uint64_t)hole < offset + bytes;
}

/* Returns true if a write or allocation in the file at `path` needs a new block. */
static bool write_needs_space(struct intercepted_call *self, const char *path) {
    const struct disk_syscall *entry = self->syscall;
    const uint64_t frees = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_COLLAPSE_RANGE;
    struct stat file;
    uint64_t position;
    long flags;
    if (!locate_on_disk(self, path) || stat(path, &file) != 0 || !S_ISREG(file.st_mode) ||
        !full_disk_read_descriptor(self->call->pid, (int)argument(self, entry->fd), &position,
                                   &flags) ||
        (flags & O_ACCMODE) == O_RDONLY)
        return false;
    if (entry->action == ALLOCATES && (argument(self, entry->detail - 1) & frees) != 0)
        return false;

    const uint64_t bytes = requested_bytes(self), offset = requested_offset(self, position);
    const uint64_t size = (uint64_t)file.st_size;
    const bool appends = entry->action != ALLOCATES && (flags & O_APPEND) != 0;
    if (bytes == 0)
        return false;

    return appends || offset > size || bytes > size - offset ||
           has_hole(path, &file, offset, bytes);
}

/* ---- new files, and free space ---- */

/* Returns true if `path` would be a new entry on the disk.  Strips its last component. */
static bool locate_new_on_disk(struct intercepted_call *self, char *path) {
    struct stat existing;
    size_t length = strlen(path);
    if (lstat(path, &existing) == 0 || errno != ENOENT)
        return false;

    /* The path begins with /proc/, so there is a slash before its last name. */
    while (path[length - 1] == '/')
        path[--length] = '\0';
    char *slash = strrchr(path, '/');
    *slash = '\0';
    self->new_name = slash + 1;
    return locate_on_disk(self, path);
}

static bool open_needs_space(struct intercepted_call *self, char *path) {
    uint64_t flags = argument(self, self->syscall->detail);
    if (self->syscall->action == OPENS_HOW && !read_memory(self, flags, &flags, sizeof flags))
        return false;

    if ((flags & OPEN_UNNAMED) != 0)
        return locate_on_disk(self, path);
    return (flags & O_CREAT) != 0 && locate_new_on_disk(self, path);
}

/* Emulates statfs() with no free blocks, if `path` is on the disk. */
static bool emulate_statfs(struct intercepted_call *self, const char *path) {
    struct statfs space;
    if (!locate_on_disk(self, path) || statfs(path, &space) != 0)
        return false;

    space.f_bfree = 0;
    space.f_bavail = 0;
    return copy_memory(self, SYS_process_vm_writev, (struct iovec){ &space, sizeof space },
                       argument(self, self->syscall->detail)) == (long)sizeof space;
}

static enum full_disk_decision decide(struct intercepted_call *self, char *path) {
    switch (self->syscall->action) {
    case QUERIES_SPACE:
        return emulate_statfs(self, path) ? FULL_DISK_EMULATED : FULL_DISK_CONTINUE;
    case CREATES:
        return locate_new_on_disk(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    case OPENS:
    case OPENS_HOW:
        return open_needs_space(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    default:
        return write_needs_space(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    }
}

enum full_disk_decision full_disk_decide(const char *dir, const char *volume,
                                         const struct seccomp_notif *call) {
    struct intercepted_call self = { .dir = dir, .volume = volume, .new_name = "", .call = call };
    char path[PATH_MAX];
    for (size_t i = 0; i < COUNT_OF(syscalls); i++) {
        if (syscalls[i].number == call->data.nr)
            self.syscall = &syscalls[i];
    }

    const enum full_disk_decision decision =
        self.syscall != NULL && locate(&self, path) ? decide(&self, path) : FULL_DISK_CONTINUE;
    return self.is_access_denied ? FULL_DISK_ACCESS_DENIED : decision;
}
#endif
