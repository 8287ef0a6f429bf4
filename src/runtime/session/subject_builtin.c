/* Defines the subject for the built-in election. */
#include "runtime/session/subject_builtin.h"

#include <stdlib.h>

#include "core/base/error.h"
#include "core/checker/election_checker.h"
#include "core/scenario/faults.h"
#include "core/scenario/subject_scenario.h"
#include "core/sim/sim.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/subject.h"
#include "core/trace/survives.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/node_threads.h"

static enum err simulate(const struct trace_header *header, struct event_sink *sink,
                         struct sim **out, struct err_info *) {
    *out = xmalloc(sizeof **out);
    sim_init(*out, &header->cluster, header->seed);
    sim_start(*out, sink);
    return ERR_NONE;
}

static const struct subject_session session = {
    .start = threads_open,
    .simulate = simulate,
};

/* The built-in election's links cannot hold messages back, so these faults use long delays to
 * deliver stale messages. */
static const struct fault_template faults[] = {
    { "pause-before-write", "pause {target} before-write", "resume all", .family = FAMILY_PAUSE,
      .classes = SURVIVES(PAUSE), .stage_weight = { 2, 6 } },
    { "kill-any", "kill {from}", "revive all", .family = FAMILY_RESTART,
      .classes = SURVIVES(RESTART), .traits = TRAIT_FIXED_TARGET | TRAIT_MILD },
    { "pause-any", "pause {from}", "resume all", .family = FAMILY_PAUSE, .classes = SURVIVES(PAUSE),
      .traits = TRAIT_FIXED_TARGET },
    { "late-outbound", "delay 1P {target} > all", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_TARGET_NOT_ALL, .stage_weight = { 6, 6 } },
    { "late-link", "delay 1P {from} > {to}", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_FIXED_TARGET, .companion_weight = { 8, 8 } },
    { "slight-delay", "delay {slack}", "delay 0ms", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DELAY), .traits = TRAIT_FIXED_TARGET | TRAIT_MILD,
      .companion_weight = { 4, 4 } },
    /* Duplicates of duplicates can fill a channel, which then drops messages.  On a ring of ten
     * nodes, 10% duplication returns 1.1^10 = 2.6 messages for each one sent, but 100% returns
     * 2^10. */
    { "few-duplicates", "duplicate 10", "duplicate 0", .family = FAMILY_NETWORK,
      .classes = SURVIVES(DUPLICATE), .traits = TRAIT_FIXED_TARGET | TRAIT_MILD,
      .companion_weight = { 4, 4 } },
    {},
};

static const struct subject_scenario scenario = {
    .faults = faults,
    .features = {
        [FEATURE_BEFORE_WRITE] = { .is_supported = true },
        [FEATURE_WIPE] = { .unsupported_message =
            "the built-in election does not support wiping a disk; programs and real systems do" },
        [FEATURE_CLOCK] = { .unsupported_message =
            "the built-in election reads only a monotonic clock, which never jumps; `drift` "
            "changes its rate" },
        [FEATURE_TELL] = { .unsupported_message =
            "the built-in election accepts no such messages; `resign` asks a leader to step down" },
        [FEATURE_HOLD] = { .unsupported_message =
            "`hold` works only when the nodes run programs; try `delay` or `cut`" },
        [FEATURE_DISK] = { .unsupported_message =
            "the built-in election does not support disk faults; programs do" },
    },
};

const struct subject subject_builtin = {
    .name = "ring",
    .session = &session,
    .scenario = &scenario,
    .checker = &election_checker_ops,
    .exempt_properties = PROPERTY_BIT(NODE_PROTOCOL),
    .has_known_rules = true,
};
