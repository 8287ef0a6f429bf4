/* Plays the past, as real time passes. */
#pragma once

struct dashboard;

/* Moves the playhead by the real time that has passed, if it plays. */
void playback_advance(struct dashboard *d);
