/* The menu of additional faults for the selected node. */
#pragma once

#include <stdint.h>

#include "core/describe/view.h"

struct dashboard;

/* Context for filling the menu. */
struct fault_menu {
    const struct view *view;
    uint8_t node;      /* the selected node */
    uint8_t leader;    /* prefers the selected node if several lead; may be NODE_NONE */
    struct menu *rows; /* private; subjects must not use it */
};

void fault_menu_open(struct dashboard *d);

/* Adds a statement unless the subject does not support it or it would have no effect.  `pattern`
 * has the syntax of fault_template.offer; {target} is the selected node. */
void fault_menu_add_statement(const struct fault_menu *menu, const char *pattern, const char *help);
/* Adds a setting or a partial statement, which the user confirms or completes at the prompt. */
void fault_menu_add_prompt(const struct fault_menu *menu, const char *line, const char *help);
