/* The ring election of election/ as a subject. */
#pragma once

#include "core/base/error.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

extern const struct subject subject_builtin;

/* Its `simulate`, for any subject that runs this election.  ERR_NO_MEMORY. */
enum err builtin_simulate(const struct trace_header *header, struct event_sink *sink,
                          struct sim **out, struct err_info *info);
