/* The files from src/adapters that are embedded in ringleader.  An adapter is a Python class that
 * runs a real system (a database or server cluster) or a lock store. */
#pragma once

#include "runtime/io/builtin.h"

/* The Python package and run.py, named by their paths under src/adapters. */
extern const struct builtin python_files[];

/* template.sh and template.py of assets/adapters, which `ringleader new adapter` copies. */
extern const struct builtin adapter_templates[];

/* The names and titles of the adapter classes.  These entries have no content. */
extern const struct builtin systems[]; /* real systems */
extern const struct builtin stores[];  /* servers that are only used as a lock store */
extern const int system_count;

/* Scenarios for a specific real system.  The second line of each is a comment with the command to
 * run. */
extern const struct builtin system_scenarios[];

/* Returns the entry of `systems` that the first word of `command` names, or NULL. */
const struct builtin *system_find(const char *command);

/* Returns the entry of `stores` that the first word of `command` names, or NULL. */
const struct builtin *store_find(const char *command);
