/* Judges a run by the rules and the timers of the built-in election. */
#pragma once

struct subject_checker;

extern const struct subject_checker election_checker_ops;
