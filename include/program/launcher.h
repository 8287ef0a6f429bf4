/* program/launcher.h - starts nodes' programs, and sees to it that none outlives us.
 *
 * A launcher has a folder in which every program finds one of its own ($NODE_DIR) and where what
 * they write to stderr is kept.  Beside us runs a guard, a few lines of shell: when our end of its
 * pipe closes, however that comes (also by SIGKILL), it kills what was started and is still there,
 * with all that this has started in turn, and removes the folder.
 *
 * Any thread may start programs.
 */
#ifndef PROGRAM_LAUNCHER_H
#define PROGRAM_LAUNCHER_H

#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <sys/types.h>

#include "base/err.h"

enum { PROGRAM_COMMAND_BYTES = 1024 }; /* for a shell */

struct launcher {
    char folder[200]; /* "": not open */
    int guard_in;     /* its pipe */
    pid_t guard;
    unsigned long begun_ticks; /* the guard has, since the system began */
    bool watched;              /* who begins in virtual time now does so at a screen, which waits */
    bool (*gives_up)(void);    /* true: no answer is waited for any more; NULL: never */
    atomic_bool timed_out;     /* in virtual time an answer was waited for in vain */
    atomic_bool unrepeatable;  /* a program and its twin have answered differently */
    atomic_uint started;       /* how many folders there are */
    pthread_mutex_t lock;      /* of what follows */
    struct parked *parked;     /* owned; see process_park() */
    struct rehearsal *rehearsal; /* owned; see program/rehearsal.h */
};

/* Zeroed memory in.  place: an absolute path, where its folder is made.  Errors: ERR_NO_FD,
 * ERR_NO_THREAD (no process), ERR_WRITE (no folder). */
enum err launcher_open(struct launcher *self, const char *place, struct err_info *info);
/* Everything that was started is gone when this returns, also what has left its group.  No-op when
 * it is not open. */
void launcher_close(struct launcher *self);

#endif
