/* Summarizes the cluster's state in one sentence, for the status line. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/phrase.h"
#include "core/trace/state.h"

enum { SITUATION_TEXT_BYTES = 200 };

enum situation_severity { SITUATION_OK, SITUATION_WARN, SITUATION_BAD };

/* The action that would restore a leader, or keep the current one. */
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

/* Fills *out with a sentence that says why the cluster is in its state, or what happens next. */
void situation_summarize(const struct state *state, int64_t now_us, struct situation *out);

/* Returns the default sentence, derived from the nodes' roles, for subjects (systems under test)
 * that supply none.  Sets out->severity and out->advice only if something is wrong. */
struct phrase situation_describe_by_roles(const struct state *state, int64_t now_us,
                                          struct situation *out);
/* Returns a sentence such as "A and B both ACTION, and cannot reach each other". */
struct phrase situation_describe_competing_leaders(const struct state *state,
                                                   struct node_set leaders, const char *action);

bool situation_any_node_started(const struct state *state);
/* Returns the running nodes whose votes do not count because they have not joined the membership
 * yet. */
struct node_set situation_joining_nodes(const struct state *state);

/* Returns the nodes to display as leaders.  A paused node program without a lease never stops
 * leading, so it is included only if no running node leads. */
struct node_set situation_leaders(const struct state *state, int64_t now_us);

/* Returns true if all but one of `leaders` are merely stale, which is legal: they have different
 * terms and no leases, like a Raft leader of term 1 that has not heard of term 2 yet.  The subject
 * may still have measured a split brain, so check that first. */
bool situation_has_only_stale_leaders(const struct state *state, struct node_set leaders);
