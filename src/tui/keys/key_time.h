/* The keys that pause, step, change the speed and move through the past. */
#pragma once

#include "tui/model/dashboard.h"

/* Stops the clock or lets it run; in the past, holds or plays. */
void key_pause(struct dashboard *d);
/* Lets the paused clock run for one hop; in the past, goes one event forward. */
void key_step(struct dashboard *d);
/* , and . go by events; < and > by marks. */
void key_jump(struct dashboard *d);
/* + is faster, - is slower, and = is automatic. */
void key_speed(struct dashboard *d);
