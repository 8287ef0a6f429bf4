/* Counts the failures of a `state` command, which its member starts anew five times a second. */
#include "systems/node/state_failure.h"

#include <string.h>

#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/trace/event.h"

enum { REPEATED_FAILURES = 2, CRASH_FAILURES = 8 };

bool state_failure_take_line(struct state_failure *self, const char *line) {
    static const char prefix[] = "state-fails ";
    /* The member itself says `unknown` after each failure. */
    if (text_starts(line, "state ") && !text_equal(line, "state " ROLE_NAME_UNKNOWN))
        self->count = 0;
    if (!text_starts(line, prefix))
        return false;

    self->count += self->count < CRASH_FAILURES;
    text_copy(self->how, sizeof self->how, line + strlen(prefix));
    return true;
}

bool state_failure_repeats(const struct state_failure *self) {
    return self->count >= REPEATED_FAILURES;
}

/* Is this how a client complains that its server is not there, or not ready? */
static bool speaks_of_server(const char *error) {
    static const char *const signs[] = { "connect",     "refused",  "timeout",
                                         "timed out",   "deadline", "starting",
                                         "unavailable", "loading",  "socket" };
    for (size_t i = 0; i < COUNT_OF(signs); i++) {
        if (text_find(error, strlen(error), signs[i]) >= 0)
            return true;
    }

    return false;
}

bool state_failure_is_crash(const struct state_failure *self) {
    const char *error = strchr(self->how, ':');
    if (self->count < CRASH_FAILURES || error == NULL)
        return false;

    /* These are the shell's: it cannot run the command, whatever its name is. */
    const bool is_missing =
        text_starts(self->how, "exits with 126:") || text_starts(self->how, "exits with 127:");
    return is_missing || !speaks_of_server(error);
}
