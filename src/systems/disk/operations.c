/* The table of intercepted system calls, and the access to their callers. */
#include "systems/disk/operations.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/audit.h>
#include <linux/openat2.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/sys.h"
#include "systems/disk/caller_path.h"

/* The members from `fd` to `new_path` are argument positions, from 1; 0 means absent. */
static const struct disk_syscall {
    int number;
    enum disk_action action;
    uint8_t fd, path, size, offset, flags, address, new_fd, new_path;
    bool is_vector;   /* `size` counts the iovecs in the preceding argument */
    bool is_indirect; /* `offset` or `flags` is the address of the value */
} syscalls[] = {
    { SYS_write, DISK_WRITE, .fd = 1, .size = 3 },
    { SYS_pwrite64, DISK_WRITE, .fd = 1, .size = 3, .offset = 4 },
    { SYS_writev, DISK_WRITE, .fd = 1, .size = 3, .is_vector = true },
    { SYS_pwritev, DISK_WRITE, .fd = 1, .size = 3, .offset = 4, .is_vector = true },
    { SYS_pwritev2, DISK_WRITE, .fd = 1, .size = 3, .offset = 4, .flags = 6, .is_vector = true },
    { SYS_sendfile, DISK_WRITE, .fd = 1, .size = 4 },
    { SYS_copy_file_range, DISK_WRITE, .fd = 3, .size = 5, .offset = 4, .is_indirect = true },
    { SYS_splice, DISK_WRITE, .fd = 3, .size = 5, .offset = 4, .is_indirect = true },
    { SYS_fsync, DISK_SYNC_FILE, .fd = 1 },
    { SYS_fdatasync, DISK_SYNC_FILE, .fd = 1 },
    { SYS_mprotect, DISK_CHANGE_MAPPING, .address = 1, .size = 2, .flags = 3 },
    { SYS_pkey_mprotect, DISK_CHANGE_MAPPING, .address = 1, .size = 2, .flags = 3 },
    { SYS_madvise, DISK_CHANGE_MAPPING, .address = 1, .size = 2, .flags = 3 },
    { SYS_msync, DISK_SYNC_MAPPING, .address = 1, .size = 2 },
    { SYS_syncfs, .action = DISK_SYNC_ALL },
    { SYS_sync, .action = DISK_SYNC_ALL },
    { SYS_io_submit, .action = DISK_NO_ACTION }, /* as a request that reads or polls */
    { SYS_fallocate, DISK_ALLOCATE, .fd = 1, .flags = 2, .offset = 3, .size = 4 },
    { SYS_ftruncate, DISK_TRUNCATE, .fd = 1, .size = 2 },
    { SYS_truncate, DISK_TRUNCATE, .path = 1, .size = 2 },
    { SYS_openat, DISK_OPEN, .fd = 1, .path = 2, .flags = 3 },
    { SYS_openat2, DISK_OPEN, .fd = 1, .path = 2, .flags = 3, .is_indirect = true },
    { SYS_mkdirat, DISK_CREATE, .fd = 1, .path = 2 },
    { SYS_mknodat, DISK_CREATE, .fd = 1, .path = 2 },
    { SYS_symlinkat, DISK_CREATE, .fd = 2, .path = 3 },
    { SYS_renameat2, DISK_RENAME, .fd = 1, .path = 2, .new_fd = 3, .new_path = 4, .flags = 5 },
    { SYS_statfs, DISK_QUERY_SPACE, .path = 1, .address = 2 },
    { SYS_fstatfs, DISK_QUERY_SPACE, .fd = 1, .address = 2 },
    { SYS_io_uring_setup, DISK_CREATE_RING, .address = 2 },
    { SYS_io_uring_enter, DISK_SUBMIT_TO_RING, .fd = 1, .size = 2, .flags = 4 },
/* Not all architectures have the rest. */
#ifdef SYS_mmap
    { SYS_mmap, DISK_MAP, .fd = 5, .flags = 4 },
#endif
#ifdef SYS_sync_file_range
    { SYS_sync_file_range, DISK_START_WRITEBACK, .fd = 1 },
#endif
#ifdef SYS_renameat
    { SYS_renameat, DISK_RENAME, .fd = 1, .path = 2, .new_fd = 3, .new_path = 4 },
#endif
#ifdef SYS_open
    { SYS_open, DISK_OPEN, .path = 1, .flags = 2 },
    { SYS_creat, DISK_OPEN, .path = 1 },
    { SYS_mkdir, DISK_CREATE, .path = 1 },
    { SYS_mknod, DISK_CREATE, .path = 1 },
    { SYS_symlink, DISK_CREATE, .path = 2 },
    { SYS_rename, DISK_RENAME, .path = 1, .new_path = 2 },
#endif
};

/* ---- the filter ---- */

static struct scmp_arg_cmp has_bits(unsigned position, uint64_t mask, uint64_t bits) {
    return (struct scmp_arg_cmp){ position - 1, SCMP_CMP_MASKED_EQ, mask, bits };
}

/* Most calls that open, map or poll change no file, and must stay fast. */
static void add_rules(struct syscall_filter *filter, const struct disk_syscall *entry) {
    /* O_TMPFILE includes O_DIRECTORY, which by itself creates nothing. */
    static const uint64_t changing_flags[] = { O_CREAT, O_TRUNC, O_TMPFILE };
    struct scmp_arg_cmp test = {};

    if (entry->action == DISK_OPEN && entry->flags != 0 && !entry->is_indirect) {
        for (size_t i = 0; i < COUNT_OF(changing_flags); i++) {
            test = has_bits(entry->flags, changing_flags[i], changing_flags[i]);
            syscall_filter_add(filter, SCMP_ACT_NOTIFY, entry->number, &test, 1);
        }
        return;
    }

    if (entry->action == DISK_MAP)
        test = has_bits(entry->flags, MAP_SHARED | MAP_ANONYMOUS, MAP_SHARED);
    else if (entry->number == SYS_madvise)
        test = has_bits(entry->flags, UINT32_MAX, MADV_REMOVE);
    else if (entry->action == DISK_CHANGE_MAPPING)
        test = has_bits(entry->flags, PROT_WRITE, PROT_WRITE);
    else if (entry->action == DISK_SUBMIT_TO_RING)
        test = (struct scmp_arg_cmp){ .arg = entry->size - 1u, .op = SCMP_CMP_NE };

    syscall_filter_add(filter, SCMP_ACT_NOTIFY, entry->number, &test, test.op != 0);
}

void disk_operation_add_rules(struct syscall_filter *filter) {
    for (size_t i = 0; i < COUNT_OF(syscalls); i++)
        add_rules(filter, &syscalls[i]);
}

/* ---- the caller's memory ---- */

/* `number` is SYS_process_vm_readv or _writev.  Returns the bytes copied, which may be fewer at the
 * end of a mapping, or -1. */
static long copy_memory(struct disk_operation *self, long number, struct iovec local,
                        uint64_t address) {
    const uintptr_t remote[2] = { (uintptr_t)address, local.iov_len }; /* as a struct iovec */
    const long copied = syscall(number, (long)self->thread, &local, 1L, remote, 1L, 0L);
    self->is_access_denied |= copied < 0 && (errno == EPERM || errno == ENOSYS);
    return copied;
}

bool disk_operation_read(struct disk_operation *self, uint64_t address, void *out, size_t bytes) {
    const struct iovec local = { out, bytes };
    return copy_memory(self, SYS_process_vm_readv, local, address) == (long)bytes;
}

bool disk_operation_write(struct disk_operation *self, uint64_t address, void *data, size_t bytes) {
    const struct iovec local = { data, bytes };
    return copy_memory(self, SYS_process_vm_writev, local, address) == (long)bytes;
}

/* ---- decoding ---- */

static uint64_t argument_or(const struct disk_operation *self, int position, uint64_t absent) {
    return position != 0 ? self->arguments[position - 1] : absent;
}

/* Fills in the operation from its `arguments`, as those of the system call `number`. */
static bool decode(struct disk_operation *self, int number) {
    const struct disk_syscall *entry = syscalls;
    while (entry < syscalls + COUNT_OF(syscalls) && entry->number != number)
        entry++;
    if (entry == syscalls + COUNT_OF(syscalls))
        return false;

    const bool opens = entry->action == DISK_OPEN;
    self->syscall = entry;
    self->action = entry->action;
    self->fd = (int)argument_or(self, entry->fd, (uint64_t)AT_FDCWD);
    self->flags = argument_or(self, entry->flags, opens ? O_CREAT | O_TRUNC : 0);
    self->size = argument_or(self, entry->size, 0);
    self->address = argument_or(self, entry->address, 0);
    self->has_path = entry->path != 0;
    if (entry->action == DISK_MAP && (argument_or(self, entry->flags - 1, 0) & PROT_WRITE) == 0)
        self->action = DISK_MAP_READ_ONLY;
    if (!opens || !entry->is_indirect)
        return true;

    struct open_how how = {};
    const bool is_read = disk_operation_read(self, self->flags, &how, sizeof how);
    self->flags = how.flags;
    self->is_fd_root = (how.resolve & RESOLVE_IN_ROOT) != 0;
    return is_read;
}

static int equivalent_syscall(uint16_t opcode) {
    switch (opcode) {
    case IOCB_CMD_PWRITE:
        return SYS_pwrite64;
    case IOCB_CMD_PWRITEV:
        return SYS_pwritev;
    case IOCB_CMD_FSYNC:
    case IOCB_CMD_FDSYNC:
        return SYS_fsync;
    default:
        return SYS_io_submit;
    }
}

bool disk_call_is_32_bit(const struct seccomp_notif *call) {
    return (call->data.arch & __AUDIT_ARCH_64BIT) == 0;
}

bool disk_operation_at(const struct seccomp_notif *call, uint64_t index,
                       struct disk_operation *out) {
    const __u64 *args = call->data.args;
    *out = (struct disk_operation){ .thread = (pid_t)call->pid, .number = call->data.nr };
    if (call->data.arch != seccomp_arch_native())
        return false;
    if (call->data.nr != SYS_io_submit) {
        memcpy(out->arguments, args, sizeof out->arguments);
        return index == 0 && decode(out, call->data.nr);
    }

    uintptr_t address;
    struct iocb request;
    if ((int64_t)index >= (int64_t)args[1] ||
        !disk_operation_read(out, args[2] + index * sizeof address, &address, sizeof address) ||
        !disk_operation_read(out, address, &request, sizeof request))
        return false;

    const uint64_t arguments[] = { request.aio_fildes, request.aio_buf, request.aio_nbytes,
                                   (uint64_t)request.aio_offset };
    memcpy(out->arguments, arguments, sizeof arguments);
    ENSURE(decode(out, equivalent_syscall(request.aio_lio_opcode)));
    out->flags = (uint32_t)request.aio_rw_flags;
    return true;
}

/* ---- files ---- */

static bool locate_path(struct disk_operation *self, int fd, uint64_t address,
                        char out[static PATH_MAX]) {
    char path[PATH_MAX] = "";
    const struct iovec local = { path, sizeof path - 1 };
    if (copy_memory(self, SYS_process_vm_readv, local, address) <= 0 || path[0] == '\0')
        return false;

    const struct caller_path named = { self->thread, fd, path, self->is_fd_root,
                                       .follows_last = self->action != DISK_RENAME &&
                                                       self->action != DISK_CREATE };
    return caller_path_resolve(&named, out);
}

bool disk_operation_locate(struct disk_operation *self, char out[static PATH_MAX]) {
    if (!self->has_path)
        return text_format_exact(out, PATH_MAX, "/proc/%d/fd/%d", self->thread, self->fd);
    return locate_path(self, self->fd, argument_or(self, self->syscall->path, 0), out);
}

bool disk_operation_locate_target(struct disk_operation *self, char out[static PATH_MAX]) {
    REQUIRE(self->action == DISK_RENAME);
    return locate_path(self, (int)argument_or(self, self->syscall->new_fd, (uint64_t)AT_FDCWD),
                       argument_or(self, self->syscall->new_path, 0), out);
}

bool disk_dir_contains(const char *dir, const char *path) {
    const size_t length = text_equal(dir, "/") ? 0 : strlen(dir);
    return strncmp(path, dir, length) == 0 && (path[length] == '\0' || path[length] == '/');
}

bool disk_path_of(int fd, char out[static PATH_MAX]) {
    char link[32];
    ENSURE(text_format_exact(link, sizeof link, "/proc/self/fd/%d", fd));
    const ssize_t length = readlink(link, out, PATH_MAX - 1);
    out[length > 0 ? length : 0] = '\0';
    return length > 0;
}

int disk_reopen(int fd, int flags) {
    char link[32];
    ENSURE(text_format_exact(link, sizeof link, "/proc/self/fd/%d", fd));
    return open(link, flags | O_CLOEXEC);
}

/* ---- extents ---- */

/* Reads the file position and the flags of open(). */
static bool read_descriptor(struct disk_operation *self, uint64_t *position, long *flags) {
    char path[64], text[128];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%d/fdinfo/%d", self->thread, self->fd));
    if (!sys_read_file(path, text, sizeof text)) {
        self->is_access_denied |= errno == EACCES;
        return false;
    }

    const char *at_position = strstr(text, "pos:"), *at_flags = strstr(text, "flags:");
    if (at_position == NULL || at_flags == NULL)
        return false;

    *position = strtoull(at_position + strlen("pos:"), NULL, 10);
    *flags = strtol(at_flags + strlen("flags:"), NULL, 8);
    return true;
}

bool disk_operation_can_write(struct disk_operation *self) {
    uint64_t position;
    long flags;
    return read_descriptor(self, &position, &flags) && (flags & O_ACCMODE) != O_RDONLY;
}

static uint64_t requested_bytes(struct disk_operation *self) {
    if (!self->syscall->is_vector)
        return self->size;

    struct iovec buffers[IOV_MAX];
    uint64_t sum = 0;
    if (self->size > IOV_MAX ||
        !disk_operation_read(self, argument_or(self, self->syscall->size - 1, 0), buffers,
                             self->size * sizeof buffers[0]))
        return 0;

    for (uint64_t i = 0; i < self->size; i++)
        sum += buffers[i].iov_len;
    return sum;
}

enum : uint64_t { AT_POSITION = UINT64_MAX }; /* as for pwritev2() */

static uint64_t requested_offset(struct disk_operation *self) {
    uint64_t offset = argument_or(self, self->syscall->offset, AT_POSITION);
    if (self->syscall->is_indirect &&
        (offset == 0 || !disk_operation_read(self, offset, &offset, sizeof offset)))
        return AT_POSITION;
    return offset;
}

bool disk_operation_extent(struct disk_operation *self, uint64_t file_bytes,
                           struct disk_extent *out) {
    enum { RWF_NO_APPEND = 0x20 }; /* Linux 6.9 */
    uint64_t position;
    long open_flags;
    if (!read_descriptor(self, &position, &open_flags) || (open_flags & O_ACCMODE) == O_RDONLY)
        return false;

    const bool writes = self->action == DISK_WRITE;
    const uint64_t offset = requested_offset(self);
    out->bytes = requested_bytes(self);
    out->appends = writes && ((self->flags & RWF_APPEND) != 0 ||
                              ((open_flags & O_APPEND) != 0 && (self->flags & RWF_NO_APPEND) == 0));
    out->uses_position = !out->appends && offset == AT_POSITION;
    out->offset = out->appends ? file_bytes : out->uses_position ? position : offset;
    /* O_SYNC includes O_DSYNC. */
    out->is_synchronous =
        writes && ((open_flags & O_DSYNC) != 0 || (self->flags & (RWF_DSYNC | RWF_SYNC)) != 0);
    return out->bytes > 0;
}
#endif
