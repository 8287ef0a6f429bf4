/* A menu: a list of choices in a box over the current page. */
#pragma once

#include "tui/model/dashboard.h"

enum { MENU_ROWS_MAX = 96 };
struct menu {
    int count, cursor;
    struct menu_row {
        char name[40], help[116];
        enum { MENU_CHOICE, MENU_NOTE, MENU_HEADING } kind; /* only choices are selectable */
    } rows[MENU_ROWS_MAX];
};

/* Called after the menu has closed.  menu->cursor is the index of the chosen row. */
typedef void menu_callback(struct dashboard *d, const struct menu *menu);

/* Opens an empty menu.  If `fill` is not NULL, the menu is searchable, and `fill` adds the rows
 * that match the search. */
struct menu *menu_open(struct dashboard *d, const char *title, menu_callback *on_choice,
                       void (*fill)(struct menu *menu, const char *search));
/* Appends a MENU_CHOICE row with copies of `name` and `help`, and returns it.  The menu must not be
 * full. */
struct menu_row *menu_add(struct menu *self, const char *name, const char *help);
