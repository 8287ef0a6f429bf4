/* How the ring is doing, in words for the status line. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/explanation_lines.h"
#include "core/trace/state.h"

enum { SYNOPSIS_BYTES = 200 };

enum situation_tone { SITUATION_CALM, SITUATION_WARN, SITUATION_BAD };

/* What would bring a leader back, or keep the current one. */
enum remedy { REMEDY_NONE, REMEDY_HEAL, REMEDY_FREE, REMEDY_RESUME, REMEDY_REVIVE, REMEDY_ASK_WHY };

struct synopsis {
    enum situation_tone tone;
    enum remedy remedy;
    char says[SYNOPSIS_BYTES];
};

/* One sentence for the status line: why things are as they are, or what comes next. */
void situation_summarize(const struct state *state, int64_t now_us, struct synopsis *out);

/* Returns that sentence as it follows from the nodes' roles, and sets tone and remedy in *out
 * unless all is calm. */
struct phrase situation_by_roles(const struct state *state, int64_t now_us, struct synopsis *out);
/* Says what several leaders do: "A and B both DEED, and cannot reach each other". */
struct phrase situation_of_rivals(const struct state *state, struct node_set leaders,
                                  const char *deed);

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
bool situation_old_leaders_linger(const struct state *state, struct node_set leaders);
