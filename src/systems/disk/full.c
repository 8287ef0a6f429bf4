/* Decides which operations fail on a full disk.  An invalid call, such as one with a bad address or
 * a missing directory, is continued, so that the kernel returns the proper error. */
#include "systems/disk/full.h"

#include "core/base/require.h"
#include "core/base/text.h"

#ifdef __linux__
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

struct full_disk {
    const char *dir, *volume;
    const char *new_name; /* name of the file that the call would create, or "" */
    struct disk_operation *operation;
};

/* Returns true if `path` exists on the disk.  May set is_access_denied. */
static bool locate_on_disk(struct full_disk *self, const char *path) {
    char real[PATH_MAX + NAME_MAX + 2];
    const int fd = open(path, O_PATH | O_CLOEXEC);
    if (fd < 0) {
        self->operation->is_access_denied |= errno == EACCES && !self->operation->has_path;
        return false;
    }

    const bool is_contained = disk_path_of(fd, real) && disk_dir_contains(self->dir, real);
    close(fd);
    if (!is_contained)
        return false;

    const size_t length = strlen(real);
    ENSURE(text_format_exact(real + length, sizeof real - length, "/%s", self->new_name));
    return strstr(real + strlen(self->dir), self->volume) != NULL;
}

/* ---- writing ---- */

/* Returns true if the extent, which lies before the end of the file, includes a hole. */
static bool has_hole(const char *path, const struct stat *file, struct disk_extent extent) {
    /* SEEK_HOLE also stops at blocks that fallocate() has reserved, as for the log of etcd.  The
     * block count distinguishes such a file from a sparse one. */
    enum { STAT_BLOCK_BYTES = 512 };
    if (file->st_blocks * STAT_BLOCK_BYTES >= file->st_size)
        return false;

    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0)
        return false;

    const off_t hole = lseek(fd, (off_t)extent.offset, SEEK_HOLE);
    close(fd);
    return hole >= 0 && (uint64_t)hole < extent.offset + extent.bytes;
}

/* Returns true if a write or allocation in the file at `path` needs a new block. */
static bool write_needs_space(struct full_disk *self, const char *path) {
    const uint64_t frees = FALLOC_FL_PUNCH_HOLE | FALLOC_FL_COLLAPSE_RANGE;
    struct stat file;
    struct disk_extent extent;
    if (!locate_on_disk(self, path) || stat(path, &file) != 0 || !S_ISREG(file.st_mode) ||
        !disk_operation_extent(self->operation, (uint64_t)file.st_size, &extent))
        return false;
    if (self->operation->action == DISK_ALLOCATE && (self->operation->flags & frees) != 0)
        return false;

    const uint64_t size = (uint64_t)file.st_size;
    return extent.offset > size || extent.bytes > size - extent.offset ||
           has_hole(path, &file, extent);
}

/* ---- new files, and free space ---- */

/* Returns true if `path` would be a new entry on the disk.  Strips its last component. */
static bool locate_new_on_disk(struct full_disk *self, char *path) {
    struct stat existing;
    if (lstat(path, &existing) == 0 || errno != ENOENT)
        return false;

    /* The path begins with /proc/, so there is a slash before its last name. */
    char *slash = strrchr(path, '/');
    *slash = '\0';
    self->new_name = slash + 1;
    return locate_on_disk(self, path);
}

static bool open_needs_space(struct full_disk *self, char *path) {
    const uint64_t flags = self->operation->flags;
    if ((flags & O_TMPFILE) == O_TMPFILE)
        return locate_on_disk(self, path);
    return (flags & O_CREAT) != 0 && locate_new_on_disk(self, path);
}

/* Emulates statfs() with no free blocks, if `path` is on the disk. */
static bool emulate_statfs(struct full_disk *self, const char *path) {
    struct statfs space;
    if (!locate_on_disk(self, path) || statfs(path, &space) != 0)
        return false;

    space.f_bfree = 0;
    space.f_bavail = 0;
    return disk_operation_write(self->operation, self->operation->address, &space, sizeof space);
}

static enum full_disk_decision decide(struct full_disk *self, char *path) {
    switch (self->operation->action) {
    case DISK_QUERY_SPACE:
        return emulate_statfs(self, path) ? FULL_DISK_EMULATED : FULL_DISK_CONTINUE;
    case DISK_CREATE:
        return locate_new_on_disk(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    case DISK_OPEN:
        return open_needs_space(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    case DISK_WRITE:
    case DISK_ALLOCATE:
        return write_needs_space(self, path) ? FULL_DISK_ENOSPC : FULL_DISK_CONTINUE;
    default:
        return FULL_DISK_CONTINUE;
    }
}

enum full_disk_decision full_disk_decide(const char *dir, const char *volume,
                                         struct disk_operation *operation) {
    struct full_disk self = { dir, volume, "", operation };
    char path[PATH_MAX];
    const enum full_disk_decision decision =
        disk_operation_locate(operation, path) ? decide(&self, path) : FULL_DISK_CONTINUE;
    return operation->is_access_denied ? FULL_DISK_ACCESS_DENIED : decision;
}
#endif
