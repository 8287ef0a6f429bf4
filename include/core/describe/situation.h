/* How the ring is doing, in words for the status line. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/state.h"

enum { SITUATION_TEXT_BYTES = 200 };

enum situation_severity { SITUATION_OK, SITUATION_WARN, SITUATION_BAD };

/* What would bring a leader back, or keep the current one. */
enum advice {
    ADVICE_NONE,
    ADVICE_HEAL,
    ADVICE_FIX_DISK,
    ADVICE_RESUME,
    ADVICE_REVIVE,
    ADVICE_EXPLAIN
};

struct situation {
    enum situation_severity severity;
    enum advice advice;
    char text[SITUATION_TEXT_BYTES];
};

/* One sentence for the status line: why things are as they are, or what comes next. */
void situation_summarize(const struct state *state, int64_t now_us, struct situation *out);

/* Returns that sentence as it follows from the nodes' roles, and sets tone and remedy in *out
 * unless all is calm. */
struct phrase situation_by_roles(const struct state *state, int64_t now_us, struct situation *out);
/* Says what several leaders do: "A and B both DEED, and cannot reach each other". */
struct phrase situation_of_competing_leaders(const struct state *state, struct node_set leaders,
                                             const char *action);

/* Has any node started yet? */
bool situation_has_started(const struct state *state);
/* The nodes that run again, but whose votes do not count yet because they are not members. */
struct node_set situation_joining(const struct state *state);

/* The nodes to show as leaders.  A program without a lease never stops leading while it is paused,
 * so it counts only if no running node leads. */
struct node_set situation_leaders(const struct state *state, int64_t now_us);

/* Are all but one of these leaders merely out of date?  That takes different terms and no leases.
 * The older ones have then just not heard of the newest yet, which is legal.  A subject may have
 * measured a split brain all the same, so ask for that first. */
bool situation_has_only_stale_leaders(const struct state *state, struct node_set leaders);
