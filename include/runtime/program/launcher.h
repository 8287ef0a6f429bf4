/* Starting programs, so that none outlives us.
 *
 * A launcher has a folder, with a $NODE_DIR and a file of stderr for each program.  It also runs a
 * guard, a few lines of shell.  When our end of the guard's pipe closes, even by SIGKILL, it kills
 * all programs and their descendants and removes the folder.  Any thread may start programs.
 */
#pragma once

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"

enum { PROGRAM_COMMAND_BYTES = 2048 }; /* for a shell */

struct launcher {
    char folder[200];        /* "": not open */
    char parent_folder[200]; /* the one that launcher_disown() gave up, or "" */
    int guard_in;            /* our end of the guard's pipe */
    pid_t guard;
    /* when the guard started, in ticks since boot; 0 unless we are a subreaper */
    unsigned long guard_start_ticks;
    bool is_interactive;       /* new runs in virtual time are on a screen, which must not freeze */
    bool assumes_idle_machine; /* no answer ends as RESPONSE_CPU_STARVED */
    int64_t wait_max_ns; /* for one answer, however busy the machine is; 0: see response_read() */
    bool (*is_cancelled)(void); /* true: stop waiting for answers; may be NULL */
    void (*_Atomic on_slow_init)(
        void);                /* called once, if `init` has no answer after 2 s; may be NULL */
    atomic_uint folder_count; /* counts the programs' folders */
    /* New runs in virtual time reuse its processes, unless they have twins.  Borrowed, or NULL. */
    struct process_pool *pool;
};

/* Makes the launcher's folder in `parent`, and starts the guard.  *self is zeroed, and `parent` is
 * an absolute path.  Errors: ERR_NO_FD, ERR_NO_THREAD (no process), ERR_WRITE (no folder). */
enum err launcher_open(struct launcher *self, const char *parent, struct err_info *info);
/* Kills all started processes and removes the folder.  Returns false if the wait for that timed out
 * (PROCESS_EXIT_TIMEOUT_S); the guard then continues in the background.  No-op if not open. */
bool launcher_close(struct launcher *self);
/* In a forked process: leaves the folder and the guard to the parent, so that it is not open. */
void launcher_disown(struct launcher *self);
