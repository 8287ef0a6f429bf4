/* Runs the processes of the user's application in its sandbox, and restarts those that exit.
 *
 * ringleader gets these lines, where N is the index of the --app, from 0:
 *   process N started TIME    at each start
 *   process N LINE            a `work`, `said` or `exit` line of instance_output.h
 *   clock TIME                no line that follows has an earlier time
 * The time of a line is that at which it was read.  Only for Linux. */
#pragma once

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "core/base/error.h"
#include "systems/subject/trace/setup.h"
#include "systems/workload/instance_output.h"
#include "systems/workload/patterns.h"

enum { APP_STREAMS_MAX = APP_PROCESSES_MAX * INSTANCE_STREAMS };

struct app_processes {
    int count;
    struct app_child {
        const char *command; /* for a shell; borrowed */
        pid_t pid;           /* and its group; 0: it does not run */
        int64_t start_us;    /* when it is started, if it does not run */
        struct instance_output output;
    } child[APP_PROCESSES_MAX];
    int64_t clock_us;   /* of the last `clock` */
    int64_t matched_us; /* when a pattern has last matched, in any process */
};

/* Prepares a process for each command before the first "".  Several processes log to app-1.log,
 * app-2.log ... in `log_folder`.  A single one logs to our stderr, as all do if the folder is NULL.
 * Returns ERR_WRITE, or an error of instance_output_open().  Nothing is ever closed: it all ends
 * with the sandbox. */
enum err app_processes_open(struct app_processes *self,
                            const char *const commands[APP_PROCESSES_MAX],
                            const char *const patterns[PATTERN_KINDS], const char *log_folder,
                            struct err_info *info);

/* Fills in the descriptors on which their output arrives, and returns how many there are. */
unsigned app_processes_fill_pollfds(const struct app_processes *self,
                                    struct pollfd fds[APP_STREAMS_MAX]);

/* Starts the processes that are due, and handles a limited number of lines of each.  Returns true
 * if there may be more.  now_us is real time. */
bool app_processes_poll(struct app_processes *self, int64_t now_us);

/* Takes the end of any child, with the status that a shell would report. */
void app_processes_handle_exit(struct app_processes *self, pid_t pid, int status, int64_t now_us);
