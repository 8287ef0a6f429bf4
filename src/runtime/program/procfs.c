/* Parses /proc/PID/stat; see proc(5). */
#include "runtime/program/procfs.h"

#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/sys.h"

bool procfs_read(long pid, struct procfs_process *out) {
    /* fields of /proc/PID/stat, counted after the name */
    enum { PARENT = 1, GROUP = 2, FIRST_TIME = 11, LAST_TIME = 14, START_TIME = 19 };
    char path[64], line[400];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/stat", pid));
    if (pid <= 0 || !sys_read_file(path, line, sizeof line))
        return false;

    const char *at = strrchr(line, ')'); /* the name may contain one, too */
    if (at == NULL || at[1] != ' ')
        return false;

    const char *name = line + strcspn(line, "(") + 1;
    /* The state letter follows the name. */
    *out = (struct procfs_process){ .pid = (pid_t)pid,
                                    .is_active = at[2] == 'R' || at[2] == 'D',
                                    .is_blocked = at[2] == 'D',
                                    .is_stopped = strchr("TtZX", at[2]) != NULL };
    /* Only a kernel thread's name may not fit. */
    struct text text = text_init(out->name, sizeof out->name);
    text_append_n(&text, name, (size_t)(at - name));

    for (int i = 0; i <= START_TIME && (at = strchr(at, ' ')) != NULL; i++) {
        const unsigned long value = strtoul(++at, NULL, 10);
        if (i == PARENT)
            out->parent = (pid_t)value;
        if (i == GROUP)
            out->group = (pid_t)value;
        /* Sum utime, stime, cutime and cstime. */
        if (i >= FIRST_TIME && i <= LAST_TIME)
            out->cpu_ticks += value;
        if (i == START_TIME)
            out->start_ticks = value;
    }

    return true;
}

bool procfs_read_next(DIR *proc, struct procfs_process *out) {
    for (const struct dirent *entry; (entry = readdir(proc)) != NULL;) {
        if (procfs_read(strtol(entry->d_name, NULL, 10), out))
            return true;
    }
    return false;
}
