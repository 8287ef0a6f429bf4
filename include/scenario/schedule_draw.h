/* Draws schedules that a correct cluster survives without an operator. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "scenario/schedule.h"
#include "trace/header.h"

/* What is drawn from. */
struct fault_menu {
    uint8_t nodes;
    uint16_t targets[FAULT_FORM_COUNT]; /* for each form, a bit for each target that it can have */
    bool spares_majority;               /* only a minority is ever struck at a time */
    bool can_fail_over;                 /* enough nodes are left when the leader is lost */
    uint64_t avoided[2];                /* the causes of brief, and of long faults */
};

/* Returns the faults that make sense for the nodes of this run.  The caller removes those whose
 * statements the subject or the machine lacks. */
struct fault_menu fault_menu_of(const struct trace_header *header);
/* Draws no more faults like this one, which is known to fail by itself and would hide others. */
void fault_menu_avoid(struct fault_menu *self, const struct aimed_fault *fault);

/* The same menu and seed always give the same schedule.  It is empty if the menu is. */
struct schedule schedule_draw(const struct fault_menu *menu, uint64_t seed);
