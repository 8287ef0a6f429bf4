/* Finds, pauses and kills the processes of a member's manager or server.
 *
 * The manager is the processes whose command line has its text.  The server also has their
 * descendants, such as the backends of PostgreSQL, which would go on serving without their parent.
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

#include "core/base/text.h"
#include "runtime/program/process.h"
#include "runtime/threads/sys.h"
#include "systems/subject/trace/component.h"

enum { HELD_MAX = 4096, COMMAND_LINE_BYTES = 8192 };
#define DYING_NS NS_PER_S

/* The processes of a component that have been sent SIGSTOP.  The supervisor may be frozen at any
 * point, so a process is listed before it is counted, and counted before it is stopped. */
struct held {
    atomic_int count;
    pid_t pid[HELD_MAX];
};

struct components {
    const char *text[COMPONENT_COUNT];
    struct held held[COMPONENT_COUNT];
    struct held leaving[COMPONENT_COUNT]; /* those of the last graceful shutdown */
};

struct components *components_open(const char *manager, const char *server) {
    struct components *self = sys_shared_memory(sizeof *self);
    if (self == NULL)
        return NULL;

    self->text[COMPONENT_MANAGER] = manager;
    self->text[COMPONENT_SERVER] = server;
    return self;
}

/* ---- which processes they are ----------------------------------------------------------- */

/* Reads the command line of a process, with blanks between its words.  Returns false if it has
 * none, which is so once it has ended. */
static bool read_command_line(pid_t pid, char line[static COMMAND_LINE_BYTES]) {
    const int fd = open(text_temp("/proc/%ld/cmdline", (long)pid), O_RDONLY | O_CLOEXEC);
    const ssize_t length = fd >= 0 ? read(fd, line, COMMAND_LINE_BYTES - 1) : -1;
    if (fd >= 0)
        close(fd);
    if (length <= 0)
        return false;

    line[length] = '\0';
    for (ssize_t i = 0; i < length; i++)
        line[i] = (char)(line[i] == '\0' ? ' ' : line[i]);
    return true;
}

static bool is_alive(pid_t pid) {
    char line[COMMAND_LINE_BYTES];
    return read_command_line(pid, line);
}

/* Returns the first component whose text a process has in its command line, or COMPONENT_COUNT. */
static enum component named_by(const struct components *self, pid_t pid) {
    char line[COMMAND_LINE_BYTES];
    if (!read_command_line(pid, line))
        return COMPONENT_COUNT;

    enum component which = 0;
    while (which < COMPONENT_COUNT &&
           (self->text[which][0] == '\0' || strstr(line, self->text[which]) == NULL))
        which++;
    return which;
}

/* Does the process belong to the component, and descend from us other than through `spared`? */
static bool belongs(const struct components *self, enum component which, pid_t spared,
                    struct process_seen process) {
    enum component nearest = named_by(self, process.pid);
    if (which == COMPONENT_MANAGER ? nearest != which : !is_alive(process.pid))
        return false;

    while (process.pid != spared) {
        if (process.parent == getpid())
            return nearest == which;
        if (!process_inspect(process.parent, &process))
            return false;
        if (nearest == COMPONENT_COUNT)
            nearest = named_by(self, process.pid);
    }

    return false;
}

/* Opens /proc.  Returns NULL if it is not the sandbox's own. */
static DIR *open_proc(void) {
    char own[24] = "";
    (void)!readlink("/proc/self", own, sizeof own - 1);
    return strtol(own, NULL, 10) == getpid() ? opendir("/proc") : NULL;
}

bool components_exist(const struct components *self, enum component which, pid_t spared) {
    DIR *proc = open_proc();
    if (proc == NULL)
        return false;

    bool found = false;
    for (struct process_seen seen; !found && process_next(proc, &seen);)
        found = belongs(self, which, spared, seen);
    closedir(proc);
    return found;
}

/* ---- signals ---------------------------------------------------------------------------- */

static bool is_held(const struct held *held, pid_t pid) {
    for (int i = 0; i < held->count; i++) {
        if (held->pid[i] == pid)
            return true;
    }
    return false;
}

/* Signals the processes, and forgets them. */
static void release(struct held *held, int number) {
    const int count = atomic_exchange(&held->count, 0);
    for (int i = 0; i < count; i++)
        (void)kill(held->pid[i], number);
}

int components_pause(struct components *self, enum component which, pid_t spared) {
    struct held *held = &self->held[which];
    DIR *proc = open_proc();
    if (proc == NULL)
        return -1;

    /* A process may have forked just before its signal, so this looks until it finds no more. */
    for (int before = -1; before != held->count; rewinddir(proc)) {
        before = held->count;
        for (struct process_seen seen; held->count < HELD_MAX && process_next(proc, &seen);) {
            if (is_held(held, seen.pid) || !belongs(self, which, spared, seen))
                continue;

            held->pid[held->count] = seen.pid;
            held->count++;
            (void)kill(seen.pid, SIGSTOP);
        }
    }

    closedir(proc);
    return held->count;
}

int components_kill(struct components *self, enum component which, pid_t spared) {
    /* All are stopped before the first dies, or the others might react to that. */
    const int count = components_pause(self, which, spared);
    struct held *held = &self->held[which];
    release(held, SIGKILL);

    const int64_t until_ns = sys_real_ns() + DYING_NS;
    for (int i = 0; i < count; i++) {
        while (is_alive(held->pid[i]) && sys_real_ns() < until_ns)
            (void)sys_poll(NULL, 0, NS_PER_MS);
    }

    return count;
}

int components_stop(struct components *self, enum component which, pid_t spared, int number) {
    const int count = components_pause(self, which, spared);
    struct held *held = &self->held[which], *leaving = &self->leaving[which];
    leaving->count = 0;

    for (int i = 0; i < count; i++) {
        struct process_seen seen;
        leaving->pid[leaving->count++] = held->pid[i];
        if (process_inspect(held->pid[i], &seen) && !is_held(held, seen.parent))
            (void)kill(seen.pid, number);
    }

    release(held, SIGCONT);
    return count;
}

static bool is_any_alive(const struct held *held) {
    for (int i = 0; i < held->count; i++) {
        if (is_alive(held->pid[i]))
            return true;
    }
    return false;
}

bool components_are_leaving(const struct components *self, enum component which) {
    return is_any_alive(&self->leaving[which]);
}

bool components_are_held(const struct components *self, enum component which) {
    return is_any_alive(&self->held[which]);
}

void components_resume(struct components *self, enum component which) {
    release(&self->held[which], SIGCONT);
}

void components_thaw(const struct components *self) {
    const struct held *manager = &self->held[COMPONENT_MANAGER];
    const struct held *server = &self->held[COMPONENT_SERVER];
    DIR *proc = manager->count + server->count > 0 ? open_proc() : NULL;
    if (proc == NULL) {
        (void)kill(-1, SIGCONT);
        return;
    }

    for (struct process_seen seen; process_next(proc, &seen);) {
        if (seen.pid != getpid() && !is_held(manager, seen.pid) && !is_held(server, seen.pid))
            (void)kill(seen.pid, SIGCONT);
    }
    closedir(proc);
}
#endif
