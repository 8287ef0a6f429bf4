/* Evaluates the `ready` condition. */
#include "core/scenario/recovery.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/agreement.h"
#include "core/trace/kinds.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/voters.h"

/* Returns why a follower is not ready, or NULL.  A follower that never reports its leader is ready
 * once there is a leader and the follower has had time to find it. */
static const char *follower_unready_reason(const struct state *state, uint8_t node,
                                           int64_t now_us) {
    const bool is_silent = set_has(state_non_reporting(state, now_us), node);
    const uint8_t leader =
        is_silent ? state_leader(state, now_us) : state_accepted_leader(state, node, now_us);

    if (!set_has(state_running_leaders(state, now_us), leader))
        return "without a leader";
    if (!set_has(agreement_reachable_from(state, leader), node))
        return "unreachable from the leader";
    if (is_silent && now_us < agreement_rejoined_us(state, node))
        return "only just revived, and names no leader";
    return NULL;
}

const char *recovery_unready_reason(const struct state *state, uint8_t node, int64_t now_us) {
    const enum node_status status = state_status(state, node, now_us);
    const char *role = state->node[node].role_name;
    if (status != STATUS_LEADER && status != STATUS_FOLLOWER)
        return status_name(status);
    if (state->node[node].stop_cause == STOP_SHUTDOWN)
        return "shutting down";

    /* A returning old leader often keeps leading for a while, concurrently with its successor. */
    if (status == STATUS_LEADER)
        return state_leaders_conflict(state, state_running_leaders(state, now_us))
                   ? "not the only leader"
                   : NULL;
    if (role_is_follower(role))
        return follower_unready_reason(state, node, now_us);

    /* Witnesses and similar nodes need not follow a leader.  Any other role counts as
     * transitional. */
    const bool never_leads = voter_status_from_role(VOTER_STATUS_FULL, role) != VOTER_STATUS_FULL ||
                             text_equal(role, kind_names[KIND_PROXY]);
    return never_leads && !text_equal(role, "removed") ? NULL : role;
}

bool recovery_is_ready(const struct state *state, struct node_set nodes, int64_t now_us,
                       int64_t *recheck_us) {
    bool is_ready = !set_is_empty(nodes);
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (!set_has(nodes, node) || recovery_unready_reason(state, node, now_us) == NULL)
            continue;

        is_ready = false;
        if (agreement_rejoined_us(state, node) > now_us)
            *recheck_us = time_min(*recheck_us, agreement_rejoined_us(state, node));
    }

    return is_ready;
}

void recovery_append_unready(const struct state *state, struct node_set nodes, int64_t now_us,
                             struct text *out) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        const char *reason =
            set_has(nodes, node) ? recovery_unready_reason(state, node, now_us) : NULL;
        if (reason != NULL)
            text_appendf(out, "; %s is %s", node_name(node), reason);
    }
}
