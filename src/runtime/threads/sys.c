/* Thin wrappers of the operating system: clocks, pipes, poll() and threads. */
#include "runtime/threads/sys.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/require.h"
#include "core/base/time.h"
#include "runtime/threads/memory.h"

/* A run can need over 128 KiB.  ThreadSanitizer keeps some 800 KiB of its own on each stack. */
enum { STACK_BYTES = 2 * 1024 * 1024 };

/* The total added by clock_advance(), and whether the clock is otherwise stopped. */
static _Atomic int64_t advanced_ns;
static _Atomic bool is_manual;

int64_t sys_real_ns(void) {
    struct timespec now;
    ENSURE(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    return now.tv_sec * NS_PER_S + now.tv_nsec;
}

int64_t sys_now_ns(void) {
    return is_manual ? advanced_ns : sys_real_ns() + advanced_ns;
}

int64_t sys_wall_clock_us(void) {
    struct timespec now = {};
    (void)clock_gettime(CLOCK_REALTIME, &now);
    return now.tv_sec * US_PER_S + now.tv_nsec / 1000;
}

void clock_set_manual(void) {
    is_manual = true;
}

bool clock_is_manual(void) {
    return is_manual;
}

void clock_advance(int64_t us) {
    advanced_ns += us * 1000;
}

void sys_close(int *fd) {
    const int error = errno;
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
    errno = error;
}

/* Makes both descriptors non-blocking and closed on exec.  Always true, so that it can be
 * chained. */
static bool prepare_pair(const int fds[2]) {
    for (int i = 0; i < 2; i++) {
        (void)fcntl(fds[i], F_SETFD, FD_CLOEXEC);
        (void)fcntl(fds[i], F_SETFL, O_NONBLOCK);
    }
    return true;
}

bool sys_pipe(int fds[2]) {
    fds[0] = -1;
    fds[1] = -1;
#ifdef __linux__ /* another thread may start a process at any moment */
    return pipe2(fds, O_CLOEXEC) == 0 && prepare_pair(fds);
#else
    return pipe(fds) == 0 && prepare_pair(fds);
#endif
}

bool sys_socket_pair(int fds[2]) {
    fds[0] = -1;
    fds[1] = -1;
    return socketpair(AF_UNIX, SOCK_STREAM, 0, fds) == 0 && prepare_pair(fds);
}

bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns) {
#ifdef __linux__
    const struct timespec timeout = { timeout_ns / NS_PER_S, timeout_ns % NS_PER_S };
    if (ppoll(fds, count, timeout_ns < 0 ? NULL : &timeout, NULL) >= 0)
        return true;
#else /* round up, or an early wakeup would cause a busy loop */
    const int64_t ms = time_min((timeout_ns + NS_PER_MS - 1) / NS_PER_MS, INT32_MAX);
    if (poll(fds, count, timeout_ns < 0 ? -1 : (int)ms) >= 0)
        return true;
#endif
    ENSURE(errno == EINTR || errno == EAGAIN || errno == ENOMEM);
    for (unsigned i = 0; i < count; i++)
        fds[i].revents = 0;
    return false;
}

bool sys_start_thread(pthread_t *out, void *(*run)(void *), void *argument) {
    /* A crash of the thread must still reach the handler that restores the terminal. */
    static const int crashes[] = { SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP };
    pthread_attr_t attributes;
    sigset_t blocked, before;
    sigfillset(&blocked);
    for (size_t i = 0; i < COUNT_OF(crashes); i++)
        sigdelset(&blocked, crashes[i]);

    int error = pthread_attr_init(&attributes);
    if (error == 0) {
        (void)pthread_attr_setstacksize(&attributes, STACK_BYTES);
        (void)pthread_sigmask(SIG_SETMASK, &blocked, &before); /* the new thread inherits it */
        error = pthread_create(out, &attributes, run, argument);
        (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
        (void)pthread_attr_destroy(&attributes);
    }

    errno = error;
    return error == 0;
}

const char *sys_threads_unavailable_reason(void) {
    return NULL;
}

bool sys_has_processes(void) {
    return true;
}

bool sys_read_file(const char *path, char *out, size_t bytes) {
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    const ssize_t length = fd >= 0 ? read(fd, out, bytes - 1) : 0;
    if (fd >= 0)
        close(fd);

    out[length > 0 ? length : 0] = '\0';
    return length > 0;
}

void *sys_shared_memory(size_t bytes) {
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    return memory_check(memory != MAP_FAILED ? memory : NULL);
}
