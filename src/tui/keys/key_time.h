/* Key handlers that pause, step, change the speed and move through the history. */
#pragma once

#include "tui/model/dashboard.h"

/* Stops or starts the clock; in the past, stops or starts the playback. */
void key_pause(struct dashboard *d);
/* Advances the paused clock by one hop; in the past, by one event. */
void key_step(struct dashboard *d);
/* Jumps to the previous or next event (, and .) or timeline mark (< and >). */
void key_jump(struct dashboard *d);
/* Changes the speed: + is faster, - is slower, and = is automatic. */
void key_change_speed(struct dashboard *d);
