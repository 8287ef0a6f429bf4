/* Generates random fault schedules that a correct cluster survives without an operator. */
#pragma once

#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"

enum { GENERATOR_TEMPLATES_MAX = 64 };

/* The faults and options from which schedules are generated. */
struct schedule_generator {
    const struct subject *subject;
    uint8_t nodes;
    int template_count;
    const struct fault_template *templates[GENERATOR_TEMPLATES_MAX];
    uint16_t targets[GENERATOR_TEMPLATES_MAX]; /* per template, a bit per allowed target */
    bool preserves_majority;                   /* at most a minority is affected at a time */
    bool can_fail_over;                        /* enough nodes are left when the leader is lost */

    /* Simulations only.  schedule.h explains stages. */
    bool has_stages;
    bool tests_stability;      /* every third seed leaves the leader and its majority unaffected */
    bool has_permanent_faults; /* a schedule ends with faults that are never repaired */
    bool is_continuation;      /* the schedule follows another in its run */
    bool is_mild;              /* only faults with TRAIT_MILD, and no node is revived */
    unsigned exempt_faults;    /* see fault_tolerance_exemptions() */
    uint16_t message_count;
    int election_steps; /* see program_profile.election_steps */
};

/* Properties of a node program, measured in a run with a single failover. */
struct program_profile {
    int64_t failover_us; /* estimated failover time; positive */
    int election_steps;  /* instants in one election that match TRIGGER_REQUEST */
    bool uses_storage, has_memory;
    struct fault_tolerance tolerance;
};

/* Returns a generator with the fault templates that apply to the nodes in `header`.  The caller
 * removes those that the system under test or the machine does not support. */
struct schedule_generator schedule_generator_for_run(const struct trace_header *header);
/* Like schedule_generator_for_run(), but for a simulation.  message_count is the number of --send
 * messages. */
struct schedule_generator schedule_generator_for_simulation(const struct trace_header *header,
                                                            const struct program_profile *profile,
                                                            int message_count);
/* Generates the schedule for a seed, deterministically.  It is empty if the generator has no
 * faults. */
struct schedule schedule_generate(const struct schedule_generator *generator, uint64_t seed);
