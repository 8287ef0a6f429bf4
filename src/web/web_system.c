/* The browser's replacement for threads/sys.h.  Only the clocks are supported. */
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <time.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "runtime/session/control_socket.h"
#include "runtime/threads/sys.h"
#include "web/web_imports.h"

#pragma clang diagnostic ignored "-Wunused-parameter"

/* ---- the clock ---- */

/* Nothing can arrive during a wait, so waits return immediately and only advance the clock. */
static int64_t waited_ns;

int64_t sys_now_ns(void) {
    struct timespec now;
    ENSURE(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    return now.tv_sec * NS_PER_S + now.tv_nsec;
}

int64_t sys_real_ns(void) {
    return sys_now_ns() + waited_ns;
}

int64_t sys_wall_clock_us(void) {
    return time(NULL) * US_PER_S;
}

bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns) {
    for (unsigned i = 0; i < count; i++)
        fds[i].revents = 0;
    if (timeout_ns > 0)
        waited_ns += timeout_ns;
    return true;
}

void clock_set_manual(void) {
    /* Only --no-terminal needs a manual clock. */
}

/* ---- files, which have neither links nor permissions here ---- */

char *realpath(const char *restrict path, char *restrict out) {
    return text_copy_exact(out, PATH_MAX, path) ? out : NULL;
}

int fchown(int fd, unsigned owner, unsigned group) {
    return 0;
}

int fchmod(int fd, unsigned mode) {
    return 0;
}

/* ---- unsupported features ---- */

const char *sys_threads_unavailable_reason(void) {
    return "the browser version has no threads; " NATIVE_BUILD_ADVICE;
}

bool sys_has_processes(void) {
    return false;
}

bool sys_start_thread(pthread_t *out, void *(*run)(void *), void *argument) {
    errno = ENOSYS;
    return false;
}

bool sys_pipe(int fds[2]) {
    fds[0] = -1;
    fds[1] = -1;
    errno = ENOSYS;
    return false;
}

void sys_close(int *fd) {
    *fd = -1;
}

bool sys_read_file(const char *path, char *out, size_t bytes) {
    /* Callers only read files in /proc and /sys. */
    out[0] = '\0';
    return false;
}

enum err control_socket_listen(struct control_listener *self, long first_id,
                               struct err_info *info) {
    return err_describe(info, ERR_UNSUPPORTED, "the browser version has no sockets");
}

int control_socket_accept(const struct control_listener *self) {
    return -1;
}

void control_socket_close(struct control_listener *self) {}

/* ---- Asyncify ---- */

/* Where Asyncify saves the call stack during page_wait(). */
__attribute__((export_name("unwound"))) void *sys_asyncify_stack(void);
/* Returns the free space as Asyncify expects it: a pointer to its start, and one to its end. */
void *sys_asyncify_stack(void) {
    static char calls[1 << 14];
    static struct {
        char *at, *end;
    } stack = { calls, calls + sizeof calls };
    return &stack;
}
