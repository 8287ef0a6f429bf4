/* Checks recovery in the model of node programs: finds states from which no leader is reachable
 * after the faults have ended.
 *
 * Every message eventually arrives, so only states without messages need checking.  Most of them
 * elect a leader as soon as the timers fire one by one.  The others get a full fault-free search,
 * in which nodes may restart.
 *
 * A cycle with an exit is not a violation: badly timed timeouts can keep any election from
 * terminating (Fischer, Lynch and Paterson, 1985).
 */
#pragma once

#include <stdint.h>

#include "harness/program_model/model.h"
#include "harness/model_checker/search.h"

/* Saves a state if it is quiescent: without a leader or messages.  With message sets, messages are
 * ignored, since they may all be lost.  This is the `visit` callback of a search, called from any
 * thread with the struct move_scope as `context`. */
void recovery_check_visit(void *context, const uint8_t *bytes, uint32_t number, uint32_t depth);

/* Returns true if a few wakes elect a leader from the quiescent `state`, or overflow a link.  The
 * number of wakes is not critical, because a state that fails is searched in full. */
bool recovery_check_elects_soon(struct explorer *self, const uint16_t *state);

/* Like recovery_check_elects_soon(), with many more wakes. */
bool recovery_check_elects_eventually(struct explorer *self, const uint16_t *state);

/* Returns the number of the shallowest quiescent state from which no leader is reachable, or
 * STATE_NONE.  Skips states after a link overflow, which may be an artifact of the bound. */
uint32_t recovery_check_find_stuck_state(struct explorer *self, const struct search_limits *limits);

/* Extends the path beyond a stuck state by firing the timers round-robin, until a state repeats or
 * no move is enabled.  If neither happens, terms rise forever, and only the first round is kept.
 * Sets stuck_step, loop_length and has_unbounded_terms. */
void recovery_check_extend_path(struct explorer *self);
