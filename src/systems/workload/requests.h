/* Runs the --request command repeatedly in the application's sandbox.  Linux only.
 *
 * The next request starts shortly after the previous one exits, or once that has run for a second.
 * Up to REQUEST_TIMEOUT_S + 1 requests can therefore overlap.  ringleader receives these lines,
 * with times as in instance_output.h:
 *
 *     succeeded TIME    the request exited with status 0
 *     failed REASON     the request failed
 */
#pragma once

#include <stdint.h>
#include <sys/types.h>

enum { REQUEST_TIMEOUT_S = 30 };

/* Initialize to zero, then set `command`. */
struct requests {
    const char *command; /* shell command, borrowed; "": none */
    int64_t next_start_us;
    int64_t last_success_us;
    pid_t newest_pid;
    struct running_request {
        pid_t pid;     /* also its process group; 0: free slot */
        int output_fd; /* a memfd with the request's output */
        int64_t started_us;
    } running[REQUEST_TIMEOUT_S + 1];
};

/* Starts a request if one is due, and kills those that exceed the time or output limit. */
void requests_poll(struct requests *self, int64_t now_us);
/* Handles the exit of any child.  `status` is as a shell reports it. */
void requests_handle_exit(struct requests *self, pid_t pid, int status, int64_t now_us);
