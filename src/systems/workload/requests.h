/* Runs the command of --request again and again, in the sandbox of the application.
 *
 * One runs at a time, but one that hangs holds up the next only for a second.  ringleader gets
 * these lines:
 *   served TIME     it has ended with status 0
 *   refused WORDS   it has failed, and this is how
 * Times are as in instance_output.h.  Only for Linux. */
#pragma once

#include <stdint.h>
#include <sys/types.h>

enum { REQUEST_TIMEOUT_S = 30 }; /* then a request is killed */

/* It begins all zero, but for `command`. */
struct requests {
    const char *command; /* for a shell, borrowed; "": none */
    int64_t next_us;     /* when the next is started */
    int64_t served_us;   /* when the last has succeeded */
    pid_t newest;
    struct running_request {
        pid_t pid;  /* and its group; 0: this place is free */
        int output; /* a file in memory with all that it prints */
        int64_t started_us;
    } running[REQUEST_TIMEOUT_S + 1];
};

/* Starts a request if one is due, and kills those that are over the limit. */
void requests_poll(struct requests *self, int64_t now_us);
/* Takes the end of any child, with the status that a shell would report. */
void requests_handle_exit(struct requests *self, pid_t pid, int status, int64_t now_us);
