/* The event table and event helpers. */
#include "core/trace/event.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/macros.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/timers.h"

#define X(symbol, word, bits, text) { .name = word, .traits = bits, .help = text },
const struct event_info event_info[] = { EVENTS(X) };
#undef X

bool role_is_follower(const char *role) {
    static const char *const names[] = { "",      "follower", "replica",  "standby",
                                         "slave", "backup",   "secondary" };
    for (size_t i = 0; i < COUNT_OF(names); i++) {
        if (text_equal(role, names[i]))
            return true;
    }
    return false;
}

enum role role_by_name(const char *name) {
    if (text_equal(name, "leader"))
        return ROLE_LEADER;
    return text_equal(name, "candidate") ? ROLE_CANDIDATE : ROLE_FOLLOWER;
}

void event_append_statement(const char *statement, const struct timers *timers, struct text *out) {
    for (const char *at = statement; *at != '\0';) {
        const size_t length = *at == ' ' ? 1 : strcspn(at, " ");
        struct duration duration;
        struct reader word;
        reader_init(&word, at, length, NODES_MAX);

        const bool is_multiple = *at >= '0' && *at <= '9' &&
                                 reader_symbolic_duration(&word, &duration) &&
                                 duration.unit != DURATION_US;
        const int64_t us = is_multiple ? timers_duration_us(timers, duration) : 0;
        /* A timer that the run does not have is 0; leave it as written. */
        if (us > 0)
            text_append(out, short_time(us).data);
        else
            text_append_n(out, at, length);

        at += length;
    }
}
