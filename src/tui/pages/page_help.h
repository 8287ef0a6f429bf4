/* The help of the dashboard. */
#pragma once

#include <stdbool.h>

#include "runtime/io/builtin.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"

extern const struct builtin dashboard_help[]; /* one row: assets/dashboard-help.txt */

/* A line of assets/dashboard-help.txt. */
enum { HELP_TEXT_BYTES = 128 };
struct help_line {
    enum style style;
    char label[HELP_TEXT_BYTES], text[HELP_TEXT_BYTES];
};

/* Where the section of this name begins, for d's kind of run; "" if there is none. */
const char *help_section(const struct dashboard *d, const char *name);
/* Reads the line at *at and moves on.  False: the section ends there. */
bool help_next_line(const char **at, struct help_line *out);
