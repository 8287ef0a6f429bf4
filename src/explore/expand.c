#include "explore/expand.h"
#include "explore/normalize.h"

#include <string.h>

static uint8_t flags_of(const struct explore_state *state) {
    switch (explore_agreement(state)) {
    case AGREEMENT_NOT_OWED: return 0;
    case AGREEMENT_MISSING: return STATE_OWED;
    case AGREEMENT_REACHED: return STATE_AGREED;
    case LEADER_MISSING: return STATE_OWED | STATE_WEAK;
    case LEADER_PRESENT: return STATE_AGREED | STATE_WEAK;
    }
    UNREACHABLE();
}

/* Pack self->after as what `move` leads to. */
static void add_successor(struct expander *self, uint32_t *offset, uint8_t at, struct move move) {
    struct successor *next = &self->next[self->count++];
    explore_normalize(&self->after);
    *next = (struct successor){ .offset = *offset,
                                .move = at,
                                .fault = move_is_fault(move),
                                .ticks = move.kind == MOVE_TICK ? move.a : 0 };
    if (!pack_state(&self->after, &self->pack)) {
        next->overflow = self->after.overflow;
        return;
    }
    REQUIRE(*offset + self->pack.bytes <= EXPAND_ROOM_BYTES);
    memcpy(self->room + *offset, self->pack.at, self->pack.bytes);
    next->bytes = (uint16_t)self->pack.bytes;
    next->fingerprint = pack_fingerprint(self->pack.at, self->pack.bytes);
    *offset += (uint32_t)self->pack.bytes;
    if (!self->liveness) return;
    const int bound = explore_bound_ticks(&self->after);
    next->flags = flags_of(&self->after);
    next->bound_ticks = (uint8_t)(bound > UINT8_MAX ? UINT8_MAX : bound);
}

/* Judge what the log says has happened; false after a violation. */
static bool judge(struct expander *self, uint8_t move) {
    struct violation found[VIOLATIONS_MAX];
    if (judge_move(&self->moved, &self->after, &self->log, found) == 0) return true;
    self->violated = true;
    self->guilty = move;
    self->violation = found[0];
    return false;
}

void expand_packed(struct expander *self, const uint8_t *at, size_t bytes) {
    bool resumed = false;
    uint32_t offset = 0;
    unpack_state(at, bytes, self->config, &self->state);
    const int moves = explore_moves(&self->state, self->moves);
    self->count = 0;
    self->violated = false;
    self->log.complete = false;
    for (int i = 0; i < moves; i++) {
        explore_copy(&self->after, &self->state);
        explore_apply(&self->after, self->moves[i], &self->log);
        if (self->log.count > 0 || self->log.forged) {
            if (!resumed) judge_resume(&self->judge, &self->state);
            resumed = true;
            memcpy(&self->moved, &self->judge, judge_safety_bytes(self->judge.nodes));
            if (!judge(self, (uint8_t)i)) return;
        }
        add_successor(self, &offset, (uint8_t)i, self->moves[i]);
    }
}

void expand_start(struct expander *self, uint64_t index) {
    uint32_t offset = 0;
    self->count = 0;
    self->violated = false;
    self->log.complete = false;
    start_make(self->config, index, &self->after, &self->log);
    judge_resume(&self->moved, &self->after);
    if (judge(self, 0)) add_successor(self, &offset, 0, (struct move){ .kind = MOVE_TICK });
}
