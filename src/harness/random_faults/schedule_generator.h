/* Draws schedules that a correct cluster survives without an operator. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "harness/random_faults/schedule.h"
#include "core/trace/header.h"
#include "core/trace/survives.h"

enum { DRAWN_FORMS_MAX = 64 };

/* What is drawn from. */
struct draw_menu {
    const struct subject *subject;
    uint8_t nodes;
    int count;
    const struct fault_form *form[DRAWN_FORMS_MAX];
    uint16_t targets[DRAWN_FORMS_MAX]; /* for each form, a bit for each target that it can have */
    bool spares_majority;              /* only a minority is ever struck at a time */
    bool can_fail_over;                /* enough nodes are left when the leader is lost */

    /* Only in virtual time. */
    bool has_turns;
    bool tests_stability; /* every third seed leaves the leader and its majority alone */
    bool leaves_faults;   /* a schedule ends with faults that are never repaired */
    bool is_sequel;       /* the schedule follows another in its run */
    bool is_mild;         /* only TRAIT_MILD is drawn, and no node is revived */
    unsigned spared;      /* see survival_spared() */
    uint16_t message_count;
    int election_steps; /* as in the profile */
};

/* What a program has shown of itself in a run with a single failover. */
struct program_profile {
    int64_t failover_us; /* P; an estimate, and above 0 */
    int election_steps;  /* how many instants of an election are MOMENT_REQUEST */
    bool stores, has_memory;
    struct survival survives;
};

/* Returns the faults that make sense for the nodes of this run.  The caller removes those whose
 * statements the subject or the machine lacks. */
struct draw_menu draw_menu_of(const struct trace_header *header);
/* The same in virtual time, where the nodes may be told so many different messages. */
struct draw_menu draw_menu_of_simulation(const struct trace_header *header,
                                         const struct program_profile *profile, int message_count);
/* The same menu and seed always give the same schedule.  It is empty if the menu is. */
struct schedule schedule_draw(const struct draw_menu *menu, uint64_t seed);
