/* The operating system.  Any thread may call these. */
#pragma once

#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define NS_PER_MS INT64_C(1000000)
#define NS_PER_S INT64_C(1000000000)

/* The monotonic clock of the machine. */
int64_t sys_real_ns(void);

/* The monotonic clock, subject to clock_set_manual() and clock_advance(). */
int64_t sys_now_ns(void);

/* The time of day, in microseconds since 1970 (UTC). */
int64_t sys_wall_clock_us(void);
/* The monotonic clock of sys_now_ns(), in microseconds. */
static inline int64_t clock_now_us(void) {
    return sys_now_ns() / 1000;
}
/* Without a terminal, sys_now_ns() can stay at 0 until clock_advance() moves it.  Then a simulated
 * run shows the same screens on every machine.  Call it before the clock is first read, and not
 * with threads, which wait in real time. */
void clock_set_manual(void);

/* Has clock_set_manual() been called? */
bool clock_is_manual(void);

/* Moves sys_now_ns() forward at once. */
void clock_advance(int64_t us);

/* Both ends are non-blocking and closed on exec; main() sees to it that they are not 0..2.  False:
 * errno; both are -1. */
bool sys_pipe(int fds[2]);

/* Like sys_pipe(), but both ends can read and write. */
bool sys_socket_pair(int fds[2]);
/* Closes *fd unless it is -1, and sets it to -1.  It leaves errno as it is. */
void sys_close(int *fd);

/* Calls poll() with a timeout in nanoseconds; a negative one waits for ever.  Returns false, with
 * no descriptor marked ready, if a signal or a passing shortage interrupted it. */
bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns);
/* Starts a thread that leaves signals to the main thread.  False: errno. */
bool sys_thread(pthread_t *out, void *(*run)(void *), void *argument);

/* Returns NULL if this platform has threads, or else a sentence that tells the user what to do. */
const char *sys_threads_unavailable_reason(void);
/* Can this platform start a program of the user's? */
bool sys_has_processes(void);

/* Reads the beginning of a file as a string.  Returns false if there is nothing to read. */
bool sys_read_file(const char *path, char *out, size_t bytes);
/* Returns zeroes that the processes which we fork share with us, or NULL.  munmap() frees them. */
void *sys_shared_memory(size_t bytes);
