/* Runs node programs (see host.h) in virtual time.  A program responds to each input line with any
 * number of messages and exactly one `state` line, and virtual time does not advance meanwhile.
 * The same seed therefore gives byte-identical events, provided that the programs get time and
 * randomness only from the host. */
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

/* Starts all programs at time 0.  Borrows `launcher`.  For ERR_START_FAILED, see startup_check.h.
 * On success, the caller must call (*out)->network.kind->close(), and then free *out.  On failure,
 * *out is NULL. */
enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info);

/* Returns the fault tolerance that the programs declared in `init_ok`.  `sim` must come from
 * lockstep_open(). */
struct fault_tolerance lockstep_fault_tolerance(const struct sim *sim);

/* Returns true if every program has included its volatile state (`memory`) in a `state` line. */
bool lockstep_has_memory(const struct sim *sim);
