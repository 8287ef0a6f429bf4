/* The dashboard's help page, and access to its text. */
#pragma once

#include "runtime/io/builtin.h"
#include "tui/draw/style.h"
#include "tui/model/dashboard.h"

/* One element: the embedded assets/dashboard-help.txt. */
extern const struct builtin dashboard_help[];

/* A line of assets/dashboard-help.txt. */
enum { HELP_TEXT_BYTES = 128 };
struct help_line {
    enum style style;
    char label[HELP_TEXT_BYTES], text[HELP_TEXT_BYTES];
};

/* Returns the first line of the help section `name`, or "" if there is none.  A section written for
 * the current subject (the kind of system under test) is preferred. */
const char *help_find_section(const struct dashboard *d, const char *name);
/* Parses the line at *at and advances *at.  Returns false at the end of the section. */
bool help_next_line(const char **at, struct help_line *out);
