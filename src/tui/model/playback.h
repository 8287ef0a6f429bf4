/* Playback of the run's event history: seeking, playing and returning to the present. */
#pragma once

#include <stdint.h>

struct dashboard;

/* Stops the playback and seeks to t_us, or to the nearest time in the history. */
void playback_seek(struct dashboard *d, int64_t t_us);
/* Returns to the present, or to the end of a recording.  Shows an error if already at the
 * present. */
void playback_go_to_present(struct dashboard *d);

/* If the playback is running, advances the playhead (the displayed position) by the elapsed real
 * time. */
void playback_advance(struct dashboard *d);
