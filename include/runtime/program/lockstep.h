/* Programs in virtual time.  A program answers each line with any number of messages and then
 * exactly one `state`; meanwhile time stands still.  So a seed gives the same events, to the
 * byte, if programs take time and random numbers only from us. */
#pragma once

#include "core/base/error.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"
#include "runtime/program/launcher.h"

enum lockstep_kind {
    LOCKSTEP_PLAIN,
    LOCKSTEP_CHECK_DETERMINISM, /* each program has a twin that gets the same lines and must answer
                                   the same */
};

/* Starts all programs at time 0.  Borrows the launcher.  ERR_START_FAILED: see startup_check.h.
 *   out  to be closed by (*out)->ring.kind->close(), then freed; NULL on failure */
enum err lockstep_open(const struct trace_header *header, const char *command,
                       struct launcher *launcher, enum lockstep_kind kind, struct event_sink *sink,
                       struct sim **out, struct err_info *info);

/* Returns the faults that the programs have said they survive: a bit for each enum
 * survivable_fault.  `sim` comes from lockstep_open(). */
struct fault_tolerance lockstep_survives(const struct sim *sim);

/* Have all its programs handed over their `memory`? */
bool lockstep_has_memory(const struct sim *sim);
