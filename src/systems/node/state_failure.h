/* Tracks a node's `state` command (which prints the node's role) while it keeps failing without
 * printing anything.
 *
 * Many such commands fail while their server starts, because they cannot connect.  Others are
 * broken, and waiting does not help.  Only the error text distinguishes the two.
 */
#pragma once

/* Initialize to zero. */
struct state_failure {
    int count;                 /* failures since the command last printed a state */
    int status;                /* the exit status of the last failure */
    char error[144];           /* its last error line, or "" */
    char starting_reason[160]; /* of the last state "starting: REASON", or "" */
};

/* Inspects a line that the node sent to ringleader.  Returns true if the line reports a failure of
 * the `state` command ("state-fails STATUS ERROR") or a reason for `starting` ("state-starting
 * REASON"), and is thus consumed. */
bool state_failure_handle_line(struct state_failure *self, const char *line);
bool state_failure_is_repeated(const struct state_failure *self);
/* Returns true if the command has been failing for seconds with an error that does not suggest that
 * the server is still starting. */
bool state_failure_is_permanent(const struct state_failure *self);
