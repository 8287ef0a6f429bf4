/* threads/sys.c where there is one thread, and what WASI's C library lacks (libc/missing.h). */
#include "threads.h"

#include <stdlib.h>
#include <time.h>
#include <unistd.h>

/* Time that was waited for: here nothing can come meanwhile, so waiting takes none. */
static int64_t waited_ns;

int64_t sys_now_ns(void) {
    struct timespec now;
    ENSURE(clock_gettime(CLOCK_MONOTONIC, &now) == 0);
    return now.tv_sec * INT64_C(1000000000) + now.tv_nsec;
}

int64_t sys_real_ns(void) {
    return sys_now_ns() + waited_ns;
}

bool sys_poll(struct pollfd *fds, unsigned count, int64_t timeout_ns) {
    for (unsigned i = 0; i < count; i++) fds[i].revents = 0;
    if (timeout_ns > 0) waited_ns += timeout_ns;
    return true;
}

void sys_close(int *fd) {
    *fd = -1;
}

/* For --no-terminal, and a page is one. */
void sys_still(void) {}

pid_t getpid(void) {
    return 1;
}

int tcgetpgrp(int fd) {
    (void)fd;
    return -1;
}

/* There are no links to follow. */
char *realpath(const char *path, char *out) {
    (void)path, (void)out;
    return NULL;
}

/* Where the calls that lead to page_wait() are kept meanwhile, in the form that Asyncify wants. */
__attribute__((export_name("unwound"))) void *sys_unwound(void);
void *sys_unwound(void) {
    static char calls[1 << 14];
    static struct { char *at, *end; } room = { calls, calls + sizeof calls };
    return &room;
}
