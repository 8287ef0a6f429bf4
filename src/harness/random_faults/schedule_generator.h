/* Draws schedules that a correct cluster survives without an operator. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"

enum { GENERATOR_TEMPLATES_MAX = 64 };

/* What is drawn from. */
struct schedule_generator {
    const struct subject *subject;
    uint8_t nodes;
    int count;
    const struct fault_template *templates[GENERATOR_TEMPLATES_MAX];
    uint16_t targets[GENERATOR_TEMPLATES_MAX]; /* for each form, a bit for each target that it can
                                                  have */
    bool preserves_majority;                   /* only a minority is ever struck at a time */
    bool can_fail_over;                        /* enough nodes are left when the leader is lost */

    /* Only in virtual time. */
    bool has_stages;
    bool tests_stability;      /* every third seed leaves the leader and its majority alone */
    bool has_permanent_faults; /* a schedule ends with faults that are never repaired */
    bool is_continuation;      /* the schedule follows another in its run */
    bool is_mild;              /* only TRAIT_MILD is drawn, and no node is revived */
    unsigned exempt_faults;    /* see fault_tolerance_exemptions() */
    uint16_t message_count;
    int election_steps; /* as in the profile */
};

/* What a program has shown of itself in a run with a single failover. */
struct program_profile {
    int64_t failover_us; /* P; an estimate, and above 0 */
    int election_steps;  /* how many instants of an election are TRIGGER_REQUEST */
    bool uses_storage, has_memory;
    struct fault_tolerance survives;
};

/* Returns the faults that make sense for the nodes of this run.  The caller removes those whose
 * statements the subject or the machine lacks. */
struct schedule_generator schedule_generator_for(const struct trace_header *header);
/* The same in virtual time, where the nodes may be told so many different messages. */
struct schedule_generator schedule_generator_for_simulation(const struct trace_header *header,
                                                            const struct program_profile *profile,
                                                            int message_count);
/* The same menu and seed always give the same schedule.  It is empty if the menu is. */
struct schedule schedule_generate(const struct schedule_generator *generator, uint64_t seed);
