/* The breakpoint stops the clock or the playback when a condition becomes true. */
#include <stdbool.h>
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
    int64_t checked_us;
    int64_t already_us; /* true since then, from before it was set; or TIME_NEVER */
    int64_t true_us;    /* true since then, once it is hit */
};

/* `:until CONDITION`, `:until off`, or nothing to ask for it.  False: only *error is set. */
bool breakpoint_command(struct dashboard *d, const char *arguments, struct statement_error *error);
/* In the present.  True: it is hit, and the clock is paused. */
bool breakpoint_check(struct dashboard *d, int64_t now_us);
/* Has the condition become true by now_us?  Time alone can do that after the last event.  A hit
 * disarms the breakpoint. */
bool breakpoint_is_hit(struct breakpoint *self, const struct state *state, int64_t now_us);
/* Answers that the breakpoint was hit, and returns the answer for the caller to add to. */
struct text breakpoint_report_hit(struct dashboard *d);
