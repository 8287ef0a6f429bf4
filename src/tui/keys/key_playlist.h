/* The keys that move through a lecture or the course. */
#pragma once

#include "tui/model/dashboard.h"

/* Begins the first lesson of the course that is not done, or the very first if all are. */
void key_course(struct dashboard *d);
/* Home goes to the first act or lesson, ] to the next, any other key to the previous one. */
void key_playlist(struct dashboard *d);
/* As on a music player: to the beginning of this act, and from there to the one before. */
void key_act_again(struct dashboard *d);
/* Enter, when no page of a lesson has taken it: begins the next act if that waits. */
void key_read_on(struct dashboard *d);
/* Shows or hides the speaker's notes. */
void key_notes(struct dashboard *d);
