/* Draws schedules that a correct cluster survives without an operator. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/faults/schedule.h"
#include "core/trace/header.h"

/* What is drawn from. */
struct fault_menu {
    uint8_t nodes;
    uint16_t targets[FAULT_FORM_COUNT]; /* for each form, a bit for each target that it can have */
    bool spares_majority;               /* only a minority is ever struck at a time */
    bool can_fail_over;                 /* enough nodes are left when the leader is lost */
    uint64_t avoided[2];                /* the causes of brief, and of long faults */

    /* Only for programs. */
    bool has_turns;
    bool tests_stability; /* every third seed leaves the leader and its majority alone */
    bool leaves_faults;   /* a schedule ends with faults that are never repaired */
    uint16_t message_count;
    int election_steps; /* as in the profile */
};

/* What a program has shown of itself in a run with a single failover. */
struct program_profile {
    int64_t failover_us; /* P; an estimate, and above 0 */
    int election_steps;  /* how many instants of an election are MOMENT_REQUEST */
    bool stores, has_memory;
    unsigned survives; /* a bit for each enum survivable_fault */
};

/* Returns the faults that make sense for the nodes of this run.  The caller removes those whose
 * statements the subject or the machine lacks. */
struct fault_menu fault_menu_of(const struct trace_header *header);
/* The same for programs, which may be told so many different messages. */
struct fault_menu fault_menu_of_program(const struct trace_header *header,
                                        const struct program_profile *profile, int message_count);
/* Draws no more faults like this one, which is known to fail by itself and would hide others. */
void fault_menu_avoid(struct fault_menu *self, const struct aimed_fault *fault);

/* The same menu and seed always give the same schedule.  It is empty if the menu is. */
struct schedule schedule_draw(const struct fault_menu *menu, uint64_t seed);
