#include "threads.h"

#include <errno.h>
#include <stdint.h>
#include <unistd.h>

bool wake_open(struct wake *self) {
    return sys_wake_pair(self->fds);
}

void wake_close(struct wake *self) {
    sys_close_pair(self->fds);
}

/* Not by sys_write(), on purpose: a descriptor that is full has been rung, and that is no failure.
 */
void wake_ring(struct wake *self) {
    const uint64_t one = 1;
    while (write(self->fds[1], &one, sizeof one) < 0 && errno == EINTR) {
    }
}

void wake_clear(struct wake *self) {
    uint64_t rung[16];
    while (sys_read(self->fds[0], rung, sizeof rung) == sizeof rung) {
    }
}

bool task_start(struct task *self, void *(*run)(void *), void *argument) {
    REQUIRE(!self->joinable);
    self->joinable = sys_thread(&self->thread, run, argument);
    return self->joinable;
}

void task_join(struct task *self) {
    if (!self->joinable) return;
    wake_ring(&self->wake);
    ENSURE(pthread_join(self->thread, NULL) == 0);
    self->joinable = false;
}
