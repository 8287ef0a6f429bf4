/* A member's `state` command that keeps exiting with an error and without a line.
 *
 * Many do so while their server starts, because they cannot connect.  Others are broken, and no
 * amount of waiting helps.  Only what they print tells the two apart. */
#pragma once

#include <stdbool.h>

/* It begins as zeroes. */
struct state_failure {
    int count;             /* of failures since the command last printed a state */
    char description[160]; /* of the last: "exits with 1: NameError: ..." */
};

/* Takes note of a line from the member.  Returns true if it tells of such a failure, and so needs
 * no further handling. */
bool state_failure_handle_line(struct state_failure *self, const char *line);
/* Has it failed several times in a row? */
bool state_failure_is_repeated(const struct state_failure *self);
/* Has it failed for seconds, with an error that does not speak of a server that is not up yet? */
bool state_failure_is_crash(const struct state_failure *self);
