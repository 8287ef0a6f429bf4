/* Runs node programs in virtual time.  A program responds to each line with any number of messages
 * and exactly one `state`, while time stands still.  A seed thus gives byte-identical events,
 * provided that programs get time and randomness only from the host. */
#pragma once

#include "core/base/error.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "runtime/program/launcher.h"

enum lockstep_kind {
    LOCKSTEP_PLAIN,
    /* Each program has a shadow process that gets the same input and must give the same output. */
    LOCKSTEP_CHECK_DETERMINISM,
};

/* Starts all programs at time 0.  Borrows the launcher.  For ERR_START_FAILED, see startup_check.h.
 * The caller closes *out with its node kind's close(), then frees it.  *out is NULL on failure. */
enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info);

/* Returns the faults that the programs declared they survive.  `sim` must come from
 * lockstep_open(). */
struct fault_tolerance lockstep_fault_tolerance(const struct sim *sim);

/* Returns true if all programs have reported their `memory`. */
bool lockstep_has_memory(const struct sim *sim);
