/* The disk operations that have been allowed to continue, and may not have taken effect yet.  Linux
 * only.
 *
 * seccomp does not report the end of a system call.  It has ended once its thread makes another, or
 * is seen to wait for something else.
 */
#pragma once

#ifdef __linux__
#include <stdint.h>
#include <sys/stat.h>
#include <sys/types.h>

struct running_call {
    pid_t thread;
    int number; /* of the system call */
    dev_t device;
    ino_t inode;
    enum : uint8_t {
        RUNNING_SYNCHRONOUS_WRITE,
        RUNNING_TRUNCATION, /* to `bytes` */
        RUNNING_OVERWRITE,  /* of `bytes`, at the position of a descriptor */
    } kind;
    uint64_t bytes;
};

/* Initialize to zero. */
struct running_calls {
    struct running_call *calls; /* owned; at most one for each thread */
    size_t count, capacity;
};

void running_calls_add(struct running_calls *self, struct running_call call);
/* Call whenever `thread` makes an intercepted system call. */
void running_calls_end(struct running_calls *self, pid_t thread);
/* Removes those that are seen to have ended. */
void running_calls_prune(struct running_calls *self);

/* Returns true if the file, which has `status` now, may still be changed by a synchronous write or
 * a truncation.  Its size and its content are then no state to which it could return. */
bool running_calls_unsettle(struct running_calls *self, const struct stat *status);
/* Returns how far other threads may still move a position in the file. */
uint64_t running_calls_position_slack(const struct running_calls *self, const struct stat *status);
#endif
