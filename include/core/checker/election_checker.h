/* The struct subject_checker of the built-in election. */
#pragma once

struct subject_checker;

extern const struct subject_checker election_checker_ops;
