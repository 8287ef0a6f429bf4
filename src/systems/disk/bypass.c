/* Reads the mappings and io_uring queues of processes in /proc. */
#include "systems/disk/bypass.h"

#ifdef __linux__
#include <dirent.h>
#include <linux/io_uring.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/procfs.h"
#include "systems/disk/operations.h"

static FILE *open_of(pid_t pid, const char *name) {
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%d/%s", (int)pid, name));
    return fopen(path, "re");
}

bool bypass_has_own_proc(void) {
    char link[16] = "";
    return readlink("/proc/self", link, sizeof link - 1) > 0 && strtol(link, NULL, 10) == getpid();
}

/* ---- mappings ---- */

/* A line of the file `maps` is "BEGIN-END rw-s OFFSET MAJOR:MINOR INODE PATH". */
static bool parse_mapping(char *line, const char *dir, struct shared_mapping *out) {
    char *rest;
    line[strcspn(line, "\n")] = '\0';
    out->begin = strtoull(line, &rest, 16);
    out->end = strtoull(rest + (*rest == '-'), &rest, 16);
    out->path = strchr(rest, '/');
    if (out->path == NULL || out->path < rest + strlen(" rw-s"))
        return false;

    const char *at_device = strchr(rest, ':');
    out->inode = at_device != NULL ? strtoull(at_device + strcspn(at_device, " "), NULL, 10) : 0;
    out->is_writable = rest[2] == 'w';
    return rest[4] == 's' && disk_dir_contains(dir, out->path);
}

static bool visit_mappings_of(pid_t pid, const char *dir,
                              void (*visit)(void *context, const struct shared_mapping *mapping),
                              void *context) {
    FILE *maps = open_of(pid, "maps");
    if (maps == NULL)
        return false;

    struct shared_mapping mapping;
    for (char line[PATH_MAX + 128]; fgets(line, sizeof line, maps) != NULL;) {
        if (parse_mapping(line, dir, &mapping))
            visit(context, &mapping);
    }

    (void)fclose(maps);
    return true;
}

bool bypass_visit_mappings(pid_t pid, const char *dir,
                           void (*visit)(void *context, const struct shared_mapping *mapping),
                           void *context) {
    if (pid != 0)
        return visit_mappings_of(pid, dir, visit, context);

    DIR *proc = opendir("/proc");
    if (proc == NULL)
        return false;

    for (struct procfs_process seen; procfs_read_next(proc, &seen);)
        (void)visit_mappings_of(seen.pid, dir, visit, context);
    closedir(proc);
    return true;
}

/* ---- io_uring ---- */

/* Since Linux 6.0, a ring's `fdinfo` has a line "3: opcode:FSYNC, fd:7, flags:0, ..." for each
 * waiting request.  Returns false unless it is one of these, on an ordinary descriptor. */
static bool parse_request(const char *at_opcode, enum ring_request_kind *kind, int *fd) {
    static const struct {
        const char *opcode;
        enum ring_request_kind kind;
    } known[] = {
        { "EPOLL,", RING_POLLS }, /* libuv, and so Node.js, batches epoll_ctl() in a ring */
        { "READ,", RING_READS },    { "READV,", RING_READS }, { "WRITE,", RING_WRITES },
        { "WRITEV,", RING_WRITES }, { "FSYNC,", RING_SYNCS },
    };
    const char *at_fd = strstr(at_opcode, " fd:"), *at_flags = strstr(at_opcode, " flags:");
    if (at_fd == NULL || at_flags == NULL ||
        (strtoul(at_flags + strlen(" flags:"), NULL, 16) & IOSQE_FIXED_FILE) != 0)
        return false;

    *fd = (int)strtol(at_fd + strlen(" fd:"), NULL, 10);
    for (size_t i = 0; i < COUNT_OF(known); i++) {
        *kind = known[i].kind;
        if (text_starts_with(at_opcode + strlen("opcode:"), known[i].opcode))
            return true;
    }

    return false;
}

long bypass_visit_ring_requests(pid_t thread, int ring_fd,
                                void (*visit)(void *context, enum ring_request_kind kind, int fd),
                                void *context) {
    char name[32];
    ENSURE(text_format_exact(name, sizeof name, "fdinfo/%d", ring_fd));
    FILE *info = open_of(thread, name);
    if (info == NULL)
        return -1;

    long count = 0;
    for (char line[512]; count >= 0 && fgets(line, sizeof line, info) != NULL;) {
        const char *at_opcode = strstr(line, "opcode:");
        enum ring_request_kind kind;
        int fd;
        if (at_opcode == NULL)
            continue;

        count = parse_request(at_opcode, &kind, &fd) ? count + 1 : -1;
        if (count > 0)
            visit(context, kind, fd);
    }

    (void)fclose(info);
    return count;
}
#endif
