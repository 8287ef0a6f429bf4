/* The files of src/adapters that are built into the program, and the scenarios for real systems. */
#pragma once

#include "runtime/io/builtin.h"

/* The Python package, and run.py beside it.  Their names are their paths below src/adapters. */
extern const struct builtin python_files[];

/* The names and titles of its classes.  These rows have no text. */
extern const struct builtin systems[]; /* the real systems */
extern const struct builtin stores[];  /* the servers that are only the store of a lock */
extern const int system_count;

/* Scenarios for one real system.  The second line of each is a comment with the command to run. */
extern const struct builtin system_scenarios[];

/* The real system that a command's first word names, or NULL. */
const struct builtin *system_find(const char *command);

/* The same among `stores`. */
const struct builtin *store_find(const char *command);
