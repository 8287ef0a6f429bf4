/* Plays the plans of a sweep on programs, in an ordinary session. */
#pragma once

#include "bench/faults/trial.h"
#include "core/trace/header.h"

/* Runs the trial's plan, and stores the outcome in the trial.  It is the trial's `play`. */
void injector_play(struct plan_trial *trial, const struct trace_header *header);
