/* Starts programs and ensures that none outlives ringleader.
 *
 * A launcher owns a directory with a $NODE_DIR and a stderr file for each program.  It also runs
 * the guard, a small cleanup shell script that reads a pipe from ringleader.  When that pipe
 * closes, even because ringleader got SIGKILL, the guard kills all programs and their descendants
 * and removes the directory.  Any thread may start programs.
 */
#pragma once

#include <stdatomic.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"

enum { PROGRAM_COMMAND_BYTES = 2048 }; /* maximum size of a shell command */

struct launcher {
    char dir[200];        /* "" if the launcher is not open */
    char parent_dir[200]; /* the directory before launcher_disown(), or "" */
    int guard_pipe;       /* write end of the guard's pipe */
    pid_t guard_pid;
    /* Start time of the guard, in clock ticks since boot.  0 unless this process is a subreaper. */
    unsigned long guard_start_ticks;
    /* Use short response timeouts in virtual time, so that the dashboard stays responsive.  A
     * process that is starting still gets RESPONSE_INIT_TIMEOUT_NS. */
    bool is_interactive;
    bool assumes_quiet_machine;   /* never return RESPONSE_CPU_STARVED */
    int64_t response_wait_max_ns; /* real-time limit; for the default (0), see response_read() */
    bool (*is_cancelled)(void);   /* optional; returns true to stop waiting for responses */
    void (*_Atomic on_slow_init)(
        void); /* optional; called once if `init` has no response after 2 s */
    atomic_uint dir_count;
    /* Idle processes that runs in virtual time reuse, unless they check determinism.  Borrowed; may
     * be NULL. */
    struct process_pool *pool;
};

/* Creates the launcher's directory in `parent`, an absolute path, and starts the guard.  *self must
 * be zeroed.  Errors: ERR_NO_FD, ERR_NO_THREAD (cannot start the guard), ERR_WRITE (cannot create
 * the directory). */
enum err launcher_open(struct launcher *self, const char *parent, struct err_info *info);
/* Kills all started processes and removes the directory.  Returns false if that takes longer than
 * PROCESS_EXIT_TIMEOUT_S, in which case the guard continues in the background.  Does nothing if the
 * launcher is not open. */
bool launcher_close(struct launcher *self);
/* Marks the launcher as closed in a forked child, leaving the directory and the guard to the
 * parent. */
void launcher_disown(struct launcher *self);
