/* Reads the available resources from kernel files.  Supports cgroup v1 and v2, and applies the
 * tightest limit of this process's cgroup and its ancestors. */
#include "harness/worker_pool/machine.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "core/base/text.h"
#include "runtime/threads/cgroup.h"
#include "runtime/threads/cpu_meter.h"
#include "runtime/threads/sys.h"

#define USABLE_FRACTION 0.75
enum { FILE_BYTES = 16384 };

/* Returns the number that follows `key` in a file, or -1 if there is none, as for "max". */
static int64_t read_number(const char *dir, const char *name, const char *key) {
    char path[PATH_MAX], text[FILE_BYTES], *end;
    const bool is_read = text_format_exact(path, sizeof path, "%s/%s", dir, name) &&
                         sys_read_file(path, text, sizeof text);
    const char *at = is_read ? strstr(text, key) : NULL;
    if (at == NULL)
        return -1;

    const int64_t number = strtoll(at + strlen(key), &end, 10);
    return end > at + strlen(key) ? number : -1;
}

static void limit_cores(struct machine *self, int64_t quota_us, int64_t period_us) {
    if (quota_us > 0 && period_us > 0 && (double)quota_us / (double)period_us < self->quota_cores)
        self->quota_cores = (double)quota_us / (double)period_us;
}

/* The file names and the key prefix in memory.stat, which differ between cgroup versions. */
struct memory_files {
    const char *limit, *usage, *kills, *stat_prefix;
};

/* The page cache counts as used, but is reclaimable. */
static void limit_memory(struct machine *self, const char *group, struct memory_files files) {
    const int64_t limit_bytes = read_number(group, files.limit, "");
    if (limit_bytes < 0 || limit_bytes > MACHINE_UNLIMITED / 2)
        return;

    const int64_t cached_bytes =
        read_number(group, "memory.stat", text_temp("\n%sinactive_file ", files.stat_prefix)) +
        read_number(group, "memory.stat", text_temp("\n%sactive_file ", files.stat_prefix));
    const int64_t free_bytes = limit_bytes - read_number(group, files.usage, "") + cached_bytes;
    if (free_bytes < self->free_memory_bytes)
        self->free_memory_bytes = free_bytes > 0 ? free_bytes : 0;

    /* Ancestor groups also count the kills of other jobs. */
    if (self->oom_kills < 0)
        self->oom_kills = read_number(group, files.kills, "oom_kill ");
}

static void read_cgroup(void *context, const char *group) {
    struct machine *self = context;
    limit_cores(self, read_number(group, "cpu.max", ""), read_number(group, "cpu.max", " "));
    limit_cores(self, read_number(group, "cpu.cfs_quota_us", ""),
                read_number(group, "cpu.cfs_period_us", ""));

    limit_memory(self, group,
                 (struct memory_files){ "memory.max", "memory.current", "memory.events", "" });
    limit_memory(self, group,
                 (struct memory_files){ "memory.limit_in_bytes", "memory.usage_in_bytes",
                                        "memory.oom_control", "total_" });
}

int64_t machine_free_disk_bytes(const char *dir) {
    struct statvfs disk;
    return statvfs(dir, &disk) == 0 && disk.f_blocks > 0 ? (int64_t)(disk.f_bavail * disk.f_frsize)
                                                         : MACHINE_UNLIMITED;
}

struct machine machine_read(const char *dir) {
    const struct cpu_totals cores = cpu_meter_read_cores();
    const int64_t available_kib = read_number("/proc", "meminfo", "MemAvailable:");
    struct machine self = {
        .cores = cores.cores > 0 ? cores.cores : 1,
        .free_memory_bytes = available_kib >= 0 ? available_kib * 1024 : MACHINE_UNLIMITED,
        .free_disk_bytes = machine_free_disk_bytes(dir),
        .oom_kills = -1,
    };
    self.quota_cores = self.cores;
    cgroup_walk(read_cgroup, &self);
    return self;
}

bool machine_has_capacity(const struct machine *self, struct resources total) {
    return (double)total.millicores / 1000 <= USABLE_FRACTION * self->quota_cores &&
           (double)(total.memory_mib * MIB_BYTES) <=
               USABLE_FRACTION * (double)self->free_memory_bytes &&
           (double)(total.disk_mib * MIB_BYTES) <= USABLE_FRACTION * (double)self->free_disk_bytes;
}
