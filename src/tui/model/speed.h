/* The speed of the cluster's clock and, in the past, of the playback.  Speeds are permille of real
 * time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Sets the speed of the clock, or in the past that of the playback; 0: automatic.  A refusal goes
 * into the answer. */
void speed_set(struct dashboard *d, uint32_t permille);
/* The speed at which the time on the screen passes while it is not stopped. */
uint32_t speed_now(const struct dashboard *d);
/* Appends the current speed, such as "slow 0.1×", rounded down to hundredths if it has any. */
void speed_describe(const struct dashboard *d, struct text *out);
/* Gives the engine the speed that is wanted now. */
void speed_apply(struct dashboard *d);
/* Gives the engine the speed that is wanted now, but only if that has changed. */
void speed_update(struct dashboard *d);
/* Stops or starts the clocks of both worlds. */
void speed_set_paused(struct dashboard *d, bool paused);
/* The cluster time that one step of the paused clock lets pass.  That is one hop, unless nothing
 * would be seen in it: without a leader a step ends shortly before the next pre-vote, and in a
 * lesson that holds the clock it ends half a hop after the next heartbeat. */
int64_t speed_step_us(const struct dashboard *d);
