/* Key handlers that pause, step, change the speed and move through the history. */
#pragma once

#include "tui/model/dashboard.h"

/* Stops or starts the cluster's clock.  If the past is shown, stops or starts the playback
 * instead. */
void key_pause(struct dashboard *d);
/* Advances the paused clock by one hop (message delay).  If the past is shown, moves forward by one
 * event instead. */
void key_step(struct dashboard *d);
/* Jumps to the previous or next event (, and .) or timeline mark (< and >). */
void key_jump(struct dashboard *d);
/* Changes the speed: + is faster, - is slower, and = is automatic. */
void key_change_speed(struct dashboard *d);
