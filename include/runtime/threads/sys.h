/* Thread-safe wrappers of the operating system: clocks, pipes, poll() and threads. */
#pragma once

#include <poll.h>
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

#define NS_PER_MS INT64_C(1000000)
#define NS_PER_S INT64_C(1000000000)

/* Returns the machine's monotonic clock. */
int64_t sys_real_ns(void);

/* Returns the monotonic clock, as modified by clock_set_manual() and clock_advance(). */
int64_t sys_now_ns(void);

/* Returns the microseconds since 1970 (UTC). */
int64_t sys_wall_clock_us(void);
/* Returns sys_now_ns() in microseconds. */
static inline int64_t clock_now_us(void) {
    return sys_now_ns() / 1000;
}
/* Freezes sys_now_ns() at 0, so that only clock_advance() moves it.  A simulated run without a
 * terminal then shows the same screens on every machine.  Call before the clock is first read.  Do
 * not use with the threads engine, which waits in real time. */
void clock_set_manual(void);

bool clock_is_manual(void);

/* Moves sys_now_ns() forward. */
void clock_advance(int64_t us);

/* Creates a pipe whose ends are non-blocking and closed on exec.  They are never descriptors 0 to
 * 2, which main() ensures are open.  On error, returns false, sets errno, and sets both ends to
 * -1. */
bool sys_pipe(int fds[2]);

/* Like sys_pipe(), but both ends can read and write. */
bool sys_socket_pair(int fds[2]);
/* Closes *fd unless it is -1, and sets it to -1.  Preserves errno. */
void sys_close(int *fd);

/* Calls poll() with a timeout in nanoseconds (negative: none).  Returns false, with no descriptor
 * marked ready, after a signal or a transient error. */
bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns);

/* Descriptors that also end a wait when they become readable. */
enum { WAKE_FDS_MAX = 8 };
struct wake_fds {
    unsigned count;
    struct pollfd fds[WAKE_FDS_MAX];
};

/* Starts a thread with signals blocked.  On error, returns false and sets errno. */
bool sys_start_thread(pthread_t *out, void *(*run)(void *), void *argument);

/* Returns NULL if this platform has threads.  Otherwise returns a message for the user. */
const char *sys_threads_unavailable_reason(void);
/* Returns true if this platform can start user programs. */
bool sys_has_processes(void);

/* Reads the beginning of a file as a string.  Returns false if there is nothing to read. */
bool sys_read_file(const char *path, char *out, size_t bytes);
/* Returns zeroed memory that is shared with forked children.  Free it with munmap(). */
void *sys_shared_memory(size_t bytes);
