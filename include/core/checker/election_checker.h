/* Judges a run by the rules and the timers of the built-in election. */
#pragma once

struct subject_judge;

extern const struct subject_judge election_judge;
