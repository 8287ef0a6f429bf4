/* Reads a thread's /proc files, which the kernel regenerates on each read from offset 0. */
#include "runtime/threads/thread_files.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "runtime/threads/sys.h"

enum { RESERVED_FDS = 512 }; /* left free for other uses */

struct thread_files thread_files_init(long process, long thread, bool caches_fds) {
    struct thread_files files = { .process = process, .thread = thread, .caches_fds = caches_fds };
    for (int i = 0; i < THREAD_FILE_COUNT; i++)
        files.fd[i] = -1;
    return files;
}

void thread_files_close(struct thread_files *self) {
    for (int i = 0; i < THREAD_FILE_COUNT; i++)
        sys_close(&self->fd[i]);
}

static int open_file(const struct thread_files *self, enum thread_file which) {
    static const char *const names[] = { "schedstat", "stat", "children" };
    char path[80];
    if (which == THREAD_PROCESS_STAT)
        ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/stat", self->process));
    else
        ENSURE(text_format_exact(path, sizeof path, "/proc/%ld/task/%ld/%s", self->process,
                                 self->thread, names[which]));

    return open(path, O_RDONLY | O_CLOEXEC);
}

/* A new descriptor has the lowest free number, which indicates how many are in use. */
static bool can_cache(int fd) {
    struct rlimit limit;
    return getrlimit(RLIMIT_NOFILE, &limit) == 0 && (rlim_t)fd + RESERVED_FDS < limit.rlim_cur;
}

bool thread_files_read(struct thread_files *self, enum thread_file which, char *out, size_t bytes) {
    int *fd = &self->fd[which];
    const bool is_new = *fd < 0;
    if (is_new)
        *fd = open_file(self, which);

    const ssize_t length = *fd >= 0 ? pread(*fd, out, bytes - 1, 0) : -1;
    if (length < 0 || (is_new && !(self->caches_fds && can_cache(*fd))))
        sys_close(fd);

    out[length > 0 ? length : 0] = '\0';
    return length > 0;
}
