/* The fault menu, which lists the faults for the selected node that have no key of their own.  Each
 * row is a scenario statement. */
#pragma once

#include <stdint.h>

#include "core/describe/view.h"

struct dashboard;

/* Passed to the functions that fill the menu, including the hook of the subject (the system under
 * test). */
struct fault_menu {
    const struct view *view;
    uint8_t node; /* the selected node */
    /* If there are several leaders, the selected node is preferred.  May be NODE_NONE. */
    uint8_t leader;
    struct menu *rows; /* private to menu_faults.c */
};

void fault_menu_open(struct dashboard *d);

/* Adds a statement, unless the subject does not support it or it would have no effect.  `pattern`
 * has the syntax of fault_template.menu_command, where {target} is the selected node. */
void fault_menu_add_statement(const struct fault_menu *menu, const char *pattern, const char *help);
/* Adds a setting or a partial statement, which the user confirms or completes at the prompt. */
void fault_menu_add_prompt(const struct fault_menu *menu, const char *line, const char *help);
