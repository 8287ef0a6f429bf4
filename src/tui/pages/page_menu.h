/* A list to choose from. */
#pragma once

#include "tui/model/dashboard.h"

enum { MENU_ROWS_MAX = 96 };
struct menu {
    int count, cursor; /* at: the row under the cursor */
    struct menu_row {
        char name[40], help[116];
        enum { MENU_CHOICE, MENU_NOTE, MENU_HEADING } kind; /* the cursor stops at choices only */
    } row[MENU_ROWS_MAX];
};

/* Called when the row menu->at was chosen; the menu is closed by then. */
typedef void menu_callback(struct dashboard *d, const struct menu *menu);

/* Opens an empty menu.  With `fill`, it can be searched, and that adds the rows which match. */
struct menu *menu_open(struct dashboard *d, const char *title, menu_callback *on_choice,
                       void (*fill)(struct menu *menu, const char *search));
/* Appends a choice with copies of both texts, and returns it.  The menu must not be full. */
struct menu_row *menu_add(struct menu *self, const char *name, const char *help);
