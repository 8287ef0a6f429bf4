/* Scans the descriptors and mappings of processes in /proc. */
#include "systems/disk/bypass.h"

#ifdef __linux__
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/procfs.h"
#include "runtime/threads/sys.h"

#define IO_URING "anon_inode:[io_uring]"

struct proc_path {
    char data[40];
};

static struct proc_path path_of(pid_t pid, const char *name) {
    struct proc_path path;
    ENSURE(text_format_exact(path.data, sizeof path.data, "/proc/%d/%s", (int)pid, name));
    return path;
}

/* Returns the number of seccomp filters of a process, or -1 before Linux 5.9. */
static long count_filters(pid_t pid) {
    static const char key[] = "\nSeccomp_filters:";
    char status[4096];
    const char *at = sys_read_file(path_of(pid, "status").data, status, sizeof status)
                         ? strstr(status, key)
                         : NULL;
    return at != NULL ? strtol(at + strlen(key), NULL, 10) : -1;
}

static bool has_io_uring(pid_t pid) {
    DIR *fds = opendir(path_of(pid, "fd").data);
    if (fds == NULL)
        return false;

    bool found = false;
    for (const struct dirent *entry; !found && (entry = readdir(fds)) != NULL;) {
        char target[sizeof IO_URING] = "";
        found = readlinkat(dirfd(fds), entry->d_name, target, sizeof target - 1) > 0 &&
                text_equal(target, IO_URING);
    }

    closedir(fds);
    return found;
}

/* A line of the file `maps` is "RANGE rw-s OFFSET DEVICE INODE PATH".  A deleted file stores
 * nothing. */
static bool has_shared_mapping(pid_t pid, const char *dir) {
    FILE *maps = fopen(path_of(pid, "maps").data, "re");
    if (maps == NULL)
        return false;

    bool found = false;
    for (char line[PATH_MAX + 128], mode[5]; !found && fgets(line, sizeof line, maps) != NULL;) {
        const char *path = strchr(line, '/');
        found = path != NULL && sscanf(line, "%*s %4s", mode) == 1 && mode[1] == 'w' &&
                mode[3] == 's' && text_starts_with(path, dir) && path[strlen(dir)] == '/' &&
                strstr(path, " (deleted)\n") == NULL;
    }

    (void)fclose(maps);
    return found;
}

struct disk_bypasses disk_find_bypasses(const char *dir) {
    struct disk_bypasses found = {};
    /* Our ID has one digit in the sandbox's /proc, and more in the machine's, which would list
     * processes that are not the node's. */
    char own_pid[2];
    DIR *proc = readlink("/proc/self", own_pid, sizeof own_pid) == 1 ? opendir("/proc") : NULL;
    if (proc == NULL)
        return found;

    /* The clients and the state command lack the filter of disk_intercept(), as we do. */
    const long own_filters = count_filters(getpid());
    for (struct procfs_process seen; procfs_read_next(proc, &seen);) {
        if (own_filters >= 0 && count_filters(seen.pid) <= own_filters)
            continue;

        found.io_urings += has_io_uring(seen.pid);
        found.mappings += has_shared_mapping(seen.pid, dir);
    }

    closedir(proc);
    return found;
}
#endif
