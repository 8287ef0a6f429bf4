/* Finds the processes of a component by scanning /proc.
 *
 * The manager consists of the processes whose command line contains its substring.  The server also
 * includes their descendants, such as PostgreSQL's backends, which would keep serving without their
 * parent.
 */
#include "systems/node/components.h"

#ifdef __linux__
#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/program/procfs.h"
#include "runtime/threads/buffer.h"
#include "runtime/threads/sys.h"
#include "systems/subject/trace/component.h"

enum { PIDS_MAX = 4096 };
#define KILL_WAIT_NS NS_PER_S

/* The processes of a component that were sent SIGSTOP.  The supervisor may be frozen at any point,
 * so a pid is stored before it is counted, and counted before it is stopped. */
struct pid_list {
    atomic_int count;
    pid_t pid[PIDS_MAX];
};

struct components {
    const char *command_substring[COMPONENT_COUNT];
    struct pid_list paused[COMPONENT_COUNT];
    struct pid_list stopping[COMPONENT_COUNT]; /* the processes of the last graceful shutdown */
};

struct components *components_open(const char *manager, const char *server) {
    struct components *self = sys_shared_memory(sizeof *self);
    self->command_substring[COMPONENT_MANAGER] = manager;
    self->command_substring[COMPONENT_SERVER] = server;
    return self;
}

/* ---- finding processes ---- */

/* Reads the command line of a process into an empty buffer, as a string with blanks between the
 * arguments.  Returns false if it is empty, as it is after the process has exited. */
static bool read_command_line(pid_t pid, struct buffer *line) {
    enum { READ_BYTES = 8192 };
    char path[64];
    ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/cmdline", (long)pid));
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    for (ssize_t count = 1; fd >= 0 && count > 0;) {
        buffer_reserve(line, READ_BYTES + 1);
        count = read(fd, line->data + line->end, READ_BYTES);
        line->end += count > 0 ? (size_t)count : 0;
    }

    sys_close(&fd);
    if (line->end == 0)
        return false;

    line->data[line->end] = '\0';
    for (size_t i = 0; i < line->end; i++)
        line->data[i] = (char)(line->data[i] == '\0' ? ' ' : line->data[i]);
    return true;
}

static bool is_alive(pid_t pid) {
    struct buffer line = {};
    const bool has_line = read_command_line(pid, &line);
    free(line.data);
    return has_line;
}

/* Returns the first component whose text a process has in its command line, or COMPONENT_COUNT. */
static enum component component_of(const struct components *self, pid_t pid) {
    struct buffer line = {};
    enum component component = read_command_line(pid, &line) ? 0 : COMPONENT_COUNT;
    while (component < COMPONENT_COUNT &&
           (self->command_substring[component][0] == '\0' ||
            strstr(line.data, self->command_substring[component]) == NULL))
        component++;
    free(line.data);
    return component;
}

/* Returns true if the process belongs to the component and descends from us, other than through
 * exempt_pid. */
static bool belongs_to_component(const struct components *self, enum component component,
                                 pid_t exempt_pid, struct procfs_process process) {
    enum component nearest = component_of(self, process.pid);
    if (component == COMPONENT_MANAGER ? nearest != component : !is_alive(process.pid))
        return false;

    while (process.pid != exempt_pid) {
        if (process.parent == getpid())
            return nearest == component;
        if (!procfs_read(process.parent, &process))
            return false;
        if (nearest == COMPONENT_COUNT)
            nearest = component_of(self, process.pid);
    }

    return false;
}

/* Opens /proc.  Returns NULL if it is not the sandbox's own. */
static DIR *open_proc(void) {
    char self_pid[24] = "";
    (void)!readlink("/proc/self", self_pid, sizeof self_pid - 1);
    return strtol(self_pid, NULL, 10) == getpid() ? opendir("/proc") : NULL;
}

bool components_have_processes(const struct components *self, enum component component,
                               pid_t exempt_pid) {
    DIR *proc = open_proc();
    if (proc == NULL)
        return false;

    bool found = false;
    for (struct procfs_process seen; !found && procfs_read_next(proc, &seen);)
        found = belongs_to_component(self, component, exempt_pid, seen);
    closedir(proc);
    return found;
}

/* ---- signals ---------------------------------------------------------------------------- */

static bool is_listed(const struct pid_list *pid_list, pid_t pid) {
    for (int i = 0; i < pid_list->count; i++) {
        if (pid_list->pid[i] == pid)
            return true;
    }
    return false;
}

/* Signals the processes, and forgets them. */
static void signal_and_clear(struct pid_list *pid_list, int signal_number) {
    const int count = atomic_exchange(&pid_list->count, 0);
    for (int i = 0; i < count; i++)
        (void)kill(pid_list->pid[i], signal_number);
}

int components_pause(struct components *self, enum component component, pid_t exempt_pid) {
    struct pid_list *pid_list = &self->paused[component];
    DIR *proc = open_proc();
    if (proc == NULL)
        return -1;

    /* A process may have forked just before its signal, so rescan until no more are found. */
    for (int before = -1; before != pid_list->count; rewinddir(proc)) {
        before = pid_list->count;
        for (struct procfs_process seen;
             pid_list->count < PIDS_MAX && procfs_read_next(proc, &seen);) {
            if (is_listed(pid_list, seen.pid) ||
                !belongs_to_component(self, component, exempt_pid, seen))
                continue;

            pid_list->pid[pid_list->count] = seen.pid;
            pid_list->count++;
            (void)kill(seen.pid, SIGSTOP);
        }
    }

    closedir(proc);
    return pid_list->count;
}

int components_kill(struct components *self, enum component component, pid_t exempt_pid) {
    /* Stop all processes before killing any, so that none can react. */
    const int count = components_pause(self, component, exempt_pid);
    struct pid_list *pid_list = &self->paused[component];
    signal_and_clear(pid_list, SIGKILL);

    const int64_t until_ns = sys_real_ns() + KILL_WAIT_NS;
    for (int i = 0; i < count; i++) {
        while (is_alive(pid_list->pid[i]) && sys_real_ns() < until_ns)
            (void)sys_poll(NULL, 0, NS_PER_MS);
    }

    return count;
}

int components_stop(struct components *self, enum component component, pid_t exempt_pid,
                    int signal_number) {
    const int count = components_pause(self, component, exempt_pid);
    struct pid_list *pid_list = &self->paused[component], *stopping = &self->stopping[component];
    stopping->count = 0;

    for (int i = 0; i < count; i++) {
        struct procfs_process seen;
        stopping->pid[stopping->count++] = pid_list->pid[i];
        if (procfs_read(pid_list->pid[i], &seen) && !is_listed(pid_list, seen.parent))
            (void)kill(seen.pid, signal_number);
    }

    signal_and_clear(pid_list, SIGCONT);
    return count;
}

static bool is_any_alive(const struct pid_list *pid_list) {
    for (int i = 0; i < pid_list->count; i++) {
        if (is_alive(pid_list->pid[i]))
            return true;
    }
    return false;
}

bool components_are_stopping(const struct components *self, enum component component) {
    return is_any_alive(&self->stopping[component]);
}

bool components_are_paused(const struct components *self, enum component component) {
    return is_any_alive(&self->paused[component]);
}

void components_resume(struct components *self, enum component component) {
    signal_and_clear(&self->paused[component], SIGCONT);
}

void components_thaw(const struct components *self) {
    const struct pid_list *manager = &self->paused[COMPONENT_MANAGER];
    const struct pid_list *server = &self->paused[COMPONENT_SERVER];
    DIR *proc = manager->count + server->count > 0 ? open_proc() : NULL;
    if (proc == NULL) {
        (void)kill(-1, SIGCONT);
        return;
    }

    for (struct procfs_process seen; procfs_read_next(proc, &seen);) {
        if (seen.pid != getpid() && !is_listed(manager, seen.pid) && !is_listed(server, seen.pid))
            (void)kill(seen.pid, SIGCONT);
    }
    closedir(proc);
}
#endif
