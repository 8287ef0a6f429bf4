/* First makes all mounts read-only.  Then mounts empty directories over some of them, and restores
 * the needed paths underneath through descriptors opened beforehand.
 *
 * Functions that return bool return false on failure, with errno set.
 */
#include "systems/node/mounts.h"

#ifdef __linux__
#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sched.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/buffer.h"
#include "systems/node/sandbox.h"

#ifndef SYS_mount_setattr
#define SYS_mount_setattr 442
#endif
#ifndef AT_RECURSIVE
#define AT_RECURSIVE 0x8000
#endif

enum { PLAIN_FILES = MS_NOSUID | MS_NODEV };

enum { COVER_RUN, COVER_COUNT = 4 };
static const char *const covered_dirs[COVER_COUNT] = { "/run", "/tmp", "/var/tmp", "/dev/shm" };

/* The current directory, as it is on the machine.  The path is "" if it has none. */
static struct {
    char path[PATH_MAX];
    bool is_writable;
} current;

static char hidden_dir[PATH_MAX]; /* see struct mounts_plan */

/* ---- single mounts ---- */

/* The argument of mount_setattr(2), which older C libraries lack. */
struct mount_change {
    uint64_t set, clear, propagation, user_namespace;
};

static bool change_mount(const char *path, unsigned flags, struct mount_change change) {
    return syscall(SYS_mount_setattr, AT_FDCWD, path, flags, &change, sizeof change) == 0;
}

static bool make_read_only(const char *path) {
    return change_mount(path, AT_RECURSIVE, (struct mount_change){ .set = MS_RDONLY });
}

/* Makes a mount writable, but not the mounts below it.  A failure shows up later as a write
 * error. */
static void make_writable(const char *path) {
    (void)change_mount(path, 0, (struct mount_change){ .clear = MS_RDONLY });
}

static bool bind_mount(const char *from, const char *to) {
    return mount(from, to, NULL, MS_BIND | MS_REC, NULL) == 0;
}

static void make_dir_writable(const char *path) {
    if (text_equal(path, "/") || bind_mount(path, path))
        make_writable(path);
}

static void make_parents(const char *path) {
    char parent[PATH_MAX];
    for (const char *end = path; (end = strchr(end + 1, '/')) != NULL;) {
        ENSURE(text_format_exact(parent, sizeof parent, "%.*s", (int)(end - path), path));
        (void)mkdir(parent, 0755);
    }
}

/* Bind-mounts `name` from the open `directory` at `path`, unless `path` exists. */
static bool restore(int dir, const char *name, const char *path) {
    char source[PATH_MAX + 32];
    struct stat status;
    if (access(path, F_OK) == 0)
        return true;

    ENSURE(text_format_exact(source, sizeof source, "/proc/self/fd/%d/%s", dir, name));
    if (lstat(source, &status) != 0)
        return false;

    make_parents(path);
    if (S_ISLNK(status.st_mode)) {
        char target[PATH_MAX] = "";
        return readlink(source, target, sizeof target - 1) > 0 && symlink(target, path) == 0;
    }

    const int result = S_ISDIR(status.st_mode) ? mkdir(path, 0755) : mknod(path, S_IFREG | 0600, 0);
    return result == 0 && bind_mount(source, path);
}

/* ---- the kernel's files ---- */

/* Mounts /proc and /sys.  Containers may forbid this, and most programs work without them.  The
 * machine-wide parts of /proc become separate mounts, so that they can stay read-only. */
static void mount_kernel_files(void) {
    static const char *const global[] = { "/proc/sys", "/proc/sysrq-trigger", "/proc/acpi",
                                          "/proc/bus", "/proc/driver",        "/proc/fs",
                                          "/proc/irq", "/proc/mtrr",          "/proc/scsi" };
    (void)mount("proc", "/proc", "proc", PLAIN_FILES | MS_NOEXEC, NULL);
    (void)mount("sysfs", "/sys", "sysfs", PLAIN_FILES | MS_NOEXEC, NULL);

    for (size_t i = 0; i < COUNT_OF(global); i++) {
        (void)bind_mount(global[i], global[i]);
    }
}

/* Covers /dev with one that has only harmless devices. */
static bool mount_devices(void) {
    static const char *const preserved[] = { "/dev/null",   "/dev/zero",    "/dev/full",
                                             "/dev/random", "/dev/urandom", "/dev/tty",
                                             "/dev/fd",     "/dev/stdin",   "/dev/stdout",
                                             "/dev/stderr", "/dev/shm" };
    const int host_dir = open("/dev", O_PATH | O_CLOEXEC);
    if (host_dir < 0)
        return false;

    const bool is_covered = mount("tmpfs", "/dev", "tmpfs", PLAIN_FILES, "mode=755") == 0;
    for (size_t i = 0; is_covered && i < COUNT_OF(preserved); i++)
        (void)restore(host_dir, preserved[i] + strlen("/dev/"), preserved[i]);
    close(host_dir);

    if (!is_covered || mkdir("/dev/pts", 0755) != 0 || symlink("pts/ptmx", "/dev/ptmx") != 0)
        return false;

    (void)make_read_only("/dev");
    return mount("devpts", "/dev/pts", "devpts", MS_NOSUID, "newinstance,ptmxmode=666") == 0;
}

/* ---- the empty directories ---- */

static bool mentions_path(const char *text, const char *path) {
    for (const char *at = text; (at = strstr(at, path)) != NULL; at++) {
        const unsigned char next = (unsigned char)at[strlen(path)];
        if (!isalnum(next) && next != '.' && next != '-' && next != '_')
            return true;
    }

    return false;
}

/* Appends the environment with which we were started, which still has the commands of the verbs. */
static void read_environment(struct buffer *out) {
    FILE *file = fopen("/proc/self/environ", "re");
    if (file == NULL)
        return;

    for (int byte; (byte = getc(file)) != EOF;)
        buffer_add(out, &(char){ (char)(byte == '\0' ? '\n' : byte) }, 1);
    fclose(file);
}

/* Restores the entries of a covered directory that are needed: all, if it is the current directory.
 */
static void restore_needed(DIR *host_dir, const char *dir) {
    struct buffer needed = {};
    buffer_add_line(&needed, current.path, strlen(current.path));
    read_environment(&needed);
    buffer_add(&needed, "", 1);

    for (const struct dirent *entry; (entry = readdir(host_dir)) != NULL;) {
        char path[PATH_MAX], relative[PATH_MAX];
        ENSURE(text_format_exact(path, sizeof path, "%s/%s", dir, entry->d_name));
        ENSURE(text_format_exact(relative, sizeof relative, "../%s", entry->d_name));
        if (entry->d_type != DT_SOCK &&
            (text_equal(current.path, dir) || mentions_path(needed.data, path) ||
             mentions_path(needed.data, relative)))
            (void)restore(dirfd(host_dir), entry->d_name, path);
    }

    free(needed.data);
}

static bool cover_dir(int index, const struct mounts_plan *plan) {
    const char *dir = covered_dirs[index];
    /* The log directory may be inside the parent directory, so restore the parent first. */
    const char *const preserved[] = { current.path, plan->parent_dir, plan->run_dir,
                                      plan->log_dir };

    /* A link is left alone: /var/tmp may lead to /tmp, which must not be covered twice. */
    struct stat status;
    DIR *host_dir = lstat(dir, &status) == 0 && S_ISDIR(status.st_mode) ? opendir(dir) : NULL;
    if (host_dir == NULL)
        return index != COVER_RUN;

    /* Paths in /run always refer to the node's own.  The machine's /run holds its resolver, for
     * example. */
    const bool is_covered = mount("tmpfs", dir, "tmpfs", PLAIN_FILES, NULL) == 0;
    if (is_covered && index != COVER_RUN)
        restore_needed(host_dir, dir);

    const size_t length = strlen(dir);
    for (size_t i = 0; is_covered && i < COUNT_OF(preserved); i++) {
        if (text_starts_with(preserved[i], dir) && preserved[i][length] == '/')
            (void)restore(dirfd(host_dir), preserved[i] + length + 1, preserved[i]);
    }

    closedir(host_dir);
    return is_covered;
}

static bool cover_dirs(const struct mounts_plan *plan) {
    bool ok = mount_devices();
    for (int i = 0; ok && i < COVER_COUNT; i++)
        ok = cover_dir(i, plan);
    return ok;
}

/* ---- sockets ---- */

FILE *mounts_open_socket_list(void) {
    return fopen("/proc/net/unix", "re");
}

/* Covers each listed socket that is still visible, because a read-only socket still accepts
 * connections. */
static void hide_sockets(FILE *list) {
    char line[512];
    if (list == NULL)
        return;

    while (fgets(line, sizeof line, list) != NULL) {
        struct stat status;
        line[strcspn(line, "\n")] = '\0';
        const char *blank = strstr(line, " /");
        if (blank != NULL && stat(blank + 1, &status) == 0 && S_ISSOCK(status.st_mode))
            (void)bind_mount("/dev/null", blank + 1);
    }

    fclose(list);
}

/* Covers the whole directory, since hide_sockets() misses sockets that are created later. */
static bool hide_dir(void) {
    return access(hidden_dir, F_OK) != 0 ||
           mount("tmpfs", hidden_dir, "tmpfs", PLAIN_FILES | MS_RDONLY, NULL) == 0;
}

/* ---- entry points ---- */

bool mounts_setup(const struct mounts_plan *plan, struct err_info *info) {
    if (getcwd(current.path, sizeof current.path) == NULL)
        current.path[0] = '\0';
    current.is_writable = access(current.path, W_OK) == 0;

    mount_kernel_files();
    if (!make_read_only("/") && plan->has_config) {
        err_info_set(info,
                     "cannot make the host's files read-only for a node (%s): --config requires "
                     "mount_setattr (Linux 5.12 or later)",
                     strerror(errno));
        return false;
    }

    make_writable("/proc");
    make_dir_writable("/proc/sys/net");
    ENSURE(text_copy_exact(hidden_dir, sizeof hidden_dir, plan->hidden_dir));
    if (!cover_dirs(plan) || !hide_dir()) {
        err_info_set(info, "cannot mount a private /dev, /run and /tmp for a node (%s): %s",
                     strerror(errno), sandbox_permission_advice());
        return false;
    }

    make_dir_writable(plan->run_dir);
    make_dir_writable(plan->log_dir);
    hide_sockets(plan->sockets);
    (void)!chdir(current.path);
    return true;
}

void mounts_make_cwd_writable(void) {
    if (!current.is_writable)
        return;

    for (int i = 0; i < COVER_COUNT; i++) {
        if (i != COVER_RUN && text_equal(current.path, covered_dirs[i]) &&
            umount2(current.path, MNT_DETACH) == 0)
            ENSURE(hide_dir());
    }

    make_dir_writable(current.path);
    (void)!chdir(current.path);
}

void mounts_make_cwd_writable_for_process(void) {
    if (unshare(CLONE_NEWNS) == 0)
        mounts_make_cwd_writable();
}
#endif
