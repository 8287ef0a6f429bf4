/* The speed of the cluster's clock and, in the past, of the playback.  Speeds are permille of real
 * time. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"

struct dashboard;

/* Sets the clock speed, or the playback speed in the past; 0 means automatic.  Shows an error if
 * that is not allowed. */
void speed_set(struct dashboard *d, uint32_t permille);
/* Returns the speed at which the displayed time advances when it is not stopped. */
uint32_t speed_current_permille(const struct dashboard *d);
/* Appends the current speed, such as "slow 0.1×", rounded down to hundredths if it is at least
 * 0.01. */
void speed_describe(const struct dashboard *d, struct text *out);
/* Sends the desired speed to the engine. */
void speed_apply(struct dashboard *d);
/* Sends the desired speed to the engine if it has changed. */
void speed_update(struct dashboard *d);
/* Stops or starts the clocks of both clusters. */
void speed_set_paused(struct dashboard *d, bool paused);
/* Returns the cluster time that one step advances the paused clock.  That is normally one hop.
 * Idle time is skipped: without a leader, to just before the next pre-vote; in a lesson that paused
 * the clock, to half a hop after the next heartbeat. */
int64_t speed_step_us(const struct dashboard *d);
