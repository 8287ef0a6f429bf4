/* The speed of the cluster's clock, and of the playback while the past is shown.  Speeds are
 * permille of real time. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Sets the playback speed if the past is shown, and otherwise the clock speed.  0 means automatic.
 * Shows an error if the speed cannot be changed. */
void speed_set(struct dashboard *d, uint32_t permille);
/* Returns the speed at which the displayed time advances when it is not stopped. */
uint32_t speed_current_permille(const struct dashboard *d);
/* Appends the current speed, such as "slow 0.1×", rounded down to hundredths if it is at least
 * 0.01. */
void speed_describe(const struct dashboard *d, struct text *out);
/* Sends the desired clock speed (the user's, or the automatic one) to the engine. */
void speed_apply(struct dashboard *d);
/* Like speed_apply(), but only if the desired speed has changed. */
void speed_update(struct dashboard *d);
/* Stops or starts the cluster's clock, and that of the second cluster of --compare. */
void speed_set_paused(struct dashboard *d, bool paused);
/* Returns the cluster time by which one step advances the paused clock.  A step is normally one hop
 * (message delay), but skips idle time.  Without a leader, it ends just before the next pre-vote.
 * In a lesson that paused the clock, it ends half a hop after the next heartbeat. */
int64_t speed_step_us(const struct dashboard *d);
