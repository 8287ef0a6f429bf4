/* The files from src/adapters that are embedded in the program, and the scenarios for real
 * systems. */
#pragma once

#include "runtime/io/builtin.h"

/* The Python package and run.py, named by their paths under src/adapters. */
extern const struct builtin python_files[];

/* The names and titles of the adapter classes.  These entries have no content. */
extern const struct builtin systems[]; /* the real systems */
extern const struct builtin stores[];  /* servers that are only used as a lock store */
extern const int system_count;

/* Scenarios for a specific real system.  The second line of each is a comment with the command to
 * run. */
extern const struct builtin system_scenarios[];

/* Returns the real system named by the first word of `command`, or NULL. */
const struct builtin *system_find(const char *command);

/* Returns the store named by the first word of `command`, or NULL. */
const struct builtin *store_find(const char *command);
