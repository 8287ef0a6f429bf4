/* The menu of further faults for the selected node. */
#pragma once

#include <stdint.h>

#include "core/describe/view.h"

struct dashboard;

/* The menu while it is filled. */
struct fault_menu {
    const struct view *view;
    uint8_t node;      /* the selected one */
    uint8_t leader;    /* of several, the selected one is preferred; may be NODE_NONE */
    struct menu *rows; /* not for subjects */
};

/* Opens the menu. */
void fault_menu_open(struct dashboard *d);

/* Adds a statement, unless it does not suit the subject or is in force already.  It is written as
 * fault_template.offer is, and {target} is the selected node. */
void fault_menu_offer(const struct fault_menu *menu, const char *pattern, const char *help);
/* Adds a setting or the beginning of a statement, which the user confirms or completes at the
 * prompt. */
void fault_menu_offer_prompt(const struct fault_menu *menu, const char *line, const char *help);
