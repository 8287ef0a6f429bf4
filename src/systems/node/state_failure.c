/* Counts the failures of a `state` command, which the node's init process restarts five times a
 * second. */
#include "systems/node/state_failure.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/event.h"

enum { REPEATED_FAILURES = 2, PERMANENT_FAILURES = 8 };

bool state_failure_handle_line(struct state_failure *self, const char *line) {
    static const char prefix[] = "state-fails ", starting[] = "state-starting ";
    if (text_starts_with(line, starting)) {
        text_copy(self->starting_reason, sizeof self->starting_reason, line + strlen(starting));
        return true;
    }

    /* The init process itself reports `unknown` after each failure. */
    if (text_starts_with(line, "state ") && !text_equal(line, "state " ROLE_NAME_UNKNOWN))
        self->count = 0;
    if (!text_starts_with(line, prefix))
        return false;

    self->count += self->count < PERMANENT_FAILURES;
    char *error;
    self->status = (int)strtol(line + strlen(prefix), &error, 10);
    text_copy(self->error, sizeof self->error, error + (*error == ' '));
    return true;
}

bool state_failure_is_repeated(const struct state_failure *self) {
    return self->count >= REPEATED_FAILURES;
}

/* Returns true if `error` looks like a client's message for a server that is down or not ready. */
static bool is_connection_error(const char *error) {
    static const char *const keywords[] = { "connect",     "refused",  "timeout",
                                            "timed out",   "deadline", "starting",
                                            "unavailable", "loading",  "socket" };
    for (size_t i = 0; i < COUNT_OF(keywords); i++) {
        if (text_find(error, strlen(error), keywords[i]) >= 0)
            return true;
    }

    return false;
}

bool state_failure_is_permanent(const struct state_failure *self) {
    if (self->count < PERMANENT_FAILURES || self->error[0] == '\0')
        return false;

    /* Statuses 126 and 127 mean that the shell cannot run the command, whatever words its name
     * contains. */
    return self->status == 126 || self->status == 127 || !is_connection_error(self->error);
}
