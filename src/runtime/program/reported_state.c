/* Merges `state` messages into the reported state of a node. */
#include "runtime/program/reported_state.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/trace/term.h"
#include "core/trace/voters.h"
#include "runtime/program/node_protocol.h"

struct reported_state reported_state_initial(void) {
    struct reported_state self;
    memset(&self, 0, sizeof self);
    self.term = TERM_NONE;
    self.leader = NODE_NONE;
    return self;
}

struct reported_state reported_state_after_crash(const struct reported_state *self) {
    struct reported_state survivor = reported_state_initial();
    survivor.has_role = self->has_role;
    survivor.term = self->term;
    survivor.voter_status = self->voter_status;
    survivor.view = self->view;
    return survivor;
}

void reported_state_restart(struct reported_state *self) {
    *self = reported_state_after_crash(self);
    text_copy(self->role, sizeof self->role, role_names[ROLE_FOLLOWER]);
}

/* Applies the voter information of a `state` whose role is already in *self, and returns the
 * CHANGED_* bits.  A learner revived as a follower counts as a role change, although every
 * incarnation starts as a follower. */
static unsigned update_voters(struct reported_state *self, const struct parsed_line *state) {
    const enum voter_status status =
        voter_status_from_role((enum voter_status)self->voter_status, self->role);
    const unsigned changes = status != self->voter_status ? CHANGED_ROLE : 0;
    self->voter_status = (uint8_t)status;
    if ((state->fields & STATE_HAS_VOTERS) == 0 || voter_view_equal(state->view, self->view))
        return changes;

    self->view = state->view;
    return changes | CHANGED_VOTERS;
}

unsigned reported_state_update(struct reported_state *self, uint8_t node,
                               const struct parsed_line *state) {
    const bool has_leader = (state->fields & STATE_HAS_LEADER) != 0;
    const bool has_lease = (state->fields & STATE_HAS_LEASE) != 0;
    const bool was_leader = reported_state_is_leader(self);
    const char *role = (state->fields & STATE_HAS_ROLE) != 0 ? state->role : NULL;
    self->has_role |= role != NULL;
    if (!self->has_role && (has_leader || has_lease)) { /* then the role is implied */
        const bool leads = has_leader ? state->leader == node : state->lease_us > 0;
        role = role_names[leads ? ROLE_LEADER : ROLE_FOLLOWER];
    }

    const bool new_term = (state->fields & STATE_HAS_TERM) != 0 && state->term != self->term;
    const bool new_role = role != NULL && !text_equal(role, self->role);
    unsigned changes = new_term || new_role ? CHANGED_ROLE : 0;
    if (new_term)
        self->term = state->term;

    if (new_role) {
        memset(self->role, 0, sizeof self->role);
        text_copy(self->role, sizeof self->role, role);
    }

    changes |= update_voters(self, state);

    /* A leader is its own leader, whichever node its `state` names.  A new term renews its claim
     * only if the line also has or implies the role. */
    if (reported_state_is_leader(self)) {
        if (!was_leader)
            self->leader = node;
        if (!was_leader || has_lease || (new_term && role != NULL))
            changes |= CHANGED_LEADERSHIP;
    } else if (has_leader) {
        if (state->leader != self->leader || (new_term && state->leader != NODE_NONE))
            changes |= CHANGED_LEADER;
        self->leader = state->leader;
    }

    return changes;
}
