/* Reads /proc/self/cgroup, whose lines are "ID:CONTROLLERS:PATH". */
#include "runtime/threads/cgroup.h"

#include <limits.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "runtime/threads/sys.h"

static const struct {
    const char *key; /* what precedes the path */
    const char *mount_point;
} hierarchies[] = {
    { ":cpu,cpuacct:", "/sys/fs/cgroup/cpu" },
    { ":cpu:", "/sys/fs/cgroup/cpu" },
    { ":memory:", "/sys/fs/cgroup/memory" },
    { "0::", "/sys/fs/cgroup" },
};

void cgroup_walk(void (*visit)(void *context, const char *dir), void *context) {
    char list[16384], dir[PATH_MAX];
    if (!sys_read_file("/proc/self/cgroup", list, sizeof list))
        return;

    for (size_t i = 0; i < COUNT_OF(hierarchies); i++) {
        const char *group = strstr(list, hierarchies[i].key);
        if (group == NULL)
            continue;

        group += strlen(hierarchies[i].key);
        for (int length = (int)strcspn(group, "\n"); length >= 0; length--) {
            if ((group[length] == '/' || (group[length] == '\n' && length > 1)) &&
                text_format_exact(dir, sizeof dir, "%s%.*s", hierarchies[i].mount_point, length,
                                  group))
                visit(context, dir);
        }
    }
}
