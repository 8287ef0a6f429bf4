/* The table of the built-in election. */
#include "runtime/session/subject_builtin.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/judge/judge_election.h"
#include "core/scenario/subject_scenario.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/node_threads.h"

static enum err simulate(const struct trace_header *header, struct event_sink *sink,
                         struct sim **out, struct err_info *info) {
    *out = calloc(1, sizeof **out);
    if (*out == NULL)
        return err_describe(info, ERR_NO_MEMORY, "out of memory for the simulator");

    sim_init(*out, &header->elect, header->seed);
    sim_start(*out, sink);
    return ERR_NONE;
}

const struct subject_session builtin_session = {
    .start = threads_open,
    .simulate = simulate,
};

const struct subject_scenario builtin_scenario = {
    .features = {
        [FEATURE_BEFORE_WRITE] = { .is_supported = true },
        [FEATURE_WIPE] = { .refusal = "the built-in election never loses its disk; programs and "
                                      "real systems can" },
        [FEATURE_CLOCK] = { .refusal = "the built-in election reads only a monotonic clock, which "
                                       "never jumps; `drift` changes its rate" },
        [FEATURE_TELL] = { .refusal = "the built-in election takes no such messages; `resign` "
                                      "asks a leader to step down" },
        [FEATURE_HOLD] = { .refusal = "only the links of programs hold messages; try `delay` or "
                                      "`cut`" },
        [FEATURE_DISK] = { .refusal = "the disks of the built-in election always work; those of "
                                      "programs can fail" },
    },
};

const struct subject subject_builtin = {
    .name = "ring",
    RUNS_BUILTIN_ELECTION,
};
