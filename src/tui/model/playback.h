/* Moves the screen to a moment of the past, plays on from there, and returns to the present. */
#pragma once

#include <stdint.h>

struct dashboard;

/* Holds the past at this time, or as near to it as the history reaches. */
void playback_seek(struct dashboard *d, int64_t t_us);
/* Returns to the present; in a recording, goes to its end.  In the present it refuses. */
void playback_go_to_present(struct dashboard *d);

/* Moves the playhead by the real time that has passed, if it plays. */
void playback_advance(struct dashboard *d);
