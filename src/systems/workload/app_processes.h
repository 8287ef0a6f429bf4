/* Runs the processes of the user's application in its sandbox, and restarts those that exit.  Linux
 * only.
 *
 * ringleader receives these lines, where N is the index of the --app, from 0:
 *
 *     process N started TIME    at each start
 *     process N LINE            a `work`, `output` or `exit` line (instance_output.h)
 *     clock TIME                no later line has an earlier time
 *
 * The time of an output line is when it was read.
 */
#pragma once

#include <poll.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/patterns.h"

enum { APP_STREAMS_MAX = APP_PROCESSES_MAX * INSTANCE_STREAMS };

struct app_processes {
    int count;
    struct app_child {
        const char *command;  /* shell command; borrowed */
        pid_t pid;            /* also its process group; 0: not running */
        int64_t start_due_us; /* when to start it, if it is not running */
        struct instance_output output;
    } children[APP_PROCESSES_MAX];
    int64_t clock_us;
    int64_t matched_us; /* time of the last pattern match in any process */
};

/* Prepares a process for each element of `commands` before the first "".  If there are several
 * processes and log_dir is not NULL, they log to app-1.log, app-2.log ... in log_dir.  Otherwise
 * they log to our stderr.  Returns ERR_WRITE or an error of instance_output_open().  Nothing needs
 * closing, since everything ends with the sandbox. */
enum err app_processes_open(struct app_processes *self,
                            const char *const commands[APP_PROCESSES_MAX],
                            const char *const patterns[PATTERN_KINDS], const char *log_dir,
                            struct err_info *info);

/* Fills `fds` with the output streams of all processes, and returns their count. */
unsigned app_processes_fill_pollfds(const struct app_processes *self,
                                    struct pollfd fds[APP_STREAMS_MAX]);

/* Starts the processes that are due, and handles a limited number of lines of each.  Returns true
 * if there may be more.  now_us is real time. */
bool app_processes_poll(struct app_processes *self, int64_t now_us);

/* Handles the exit of any child.  `status` is as a shell reports it. */
void app_processes_handle_exit(struct app_processes *self, pid_t pid, int status, int64_t now_us);
