/* The breakpoint stops the clock or the playback when a condition becomes true. */
#include <stdint.h>
#include <sys/stat.h>

#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/condition.h"
#include "core/trace/state.h"

#pragma once

struct dashboard;

struct breakpoint {
    bool is_armed;
    struct condition condition;
    struct condition_watch watch;
    int64_t last_check_us;
    /* If the condition was already true when the breakpoint was set, the time it became true.
     * Otherwise TIME_NEVER. */
    int64_t already_true_since_us;
    int64_t hit_us; /* time at which the condition became true; valid after a hit */
};

/* Handles `:until CONDITION`, `:until off`, and a bare `:until`, which shows the breakpoint.  On a
 * parse error, sets *error and returns false. */
bool breakpoint_handle_command(struct dashboard *d, const char *arguments,
                               struct statement_error *error);
/* Checks the breakpoint against the cluster's current state.  On a hit, pauses the clock and
 * returns true. */
bool breakpoint_check(struct dashboard *d, int64_t now_us);
/* If the condition has become true by now_us, disarms the breakpoint and returns true.  A condition
 * can become true without an event, as time passes. */
bool breakpoint_poll(struct breakpoint *self, const struct state *state, int64_t now_us);
/* Reports a hit in the status message, and returns the message so that the caller can append to
 * it. */
struct text breakpoint_report_hit(struct dashboard *d);
