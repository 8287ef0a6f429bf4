/* The files of src/adapters that are built into the program, and the scenarios for real systems. */
#pragma once

#include <stdbool.h>

#include "io/builtin.h"

extern const struct builtin systems[];         /* the real systems */
extern const struct builtin stores[];          /* the servers that are only the store of a lock */
extern const struct builtin system_module[];   /* one row: the Python module that both import */
extern const struct builtin system_compiler[]; /* one row: the script that compiles them */
extern const int system_count;

/* Scenarios for one real system.  The second line of each is a comment with the command to run. */
extern const struct builtin system_scenarios[];

/* The one of this name among `system_scenarios`, or NULL. */
const struct builtin *system_scenario_find(const char *name);

/* The real system that a command's first word names, or NULL. */
const struct builtin *system_find(const char *command);

/* The same among `stores`. */
const struct builtin *store_find(const char *command);

/* Another name that people know for a real system. */
struct system_alias {
    const char *word;   /* "postgres" */
    const char *system; /* "patroni", a name in `systems` */
    bool is_server;     /* the word is the command of the system's own server */
};

/* The alias that is exactly this word, or NULL. */
const struct system_alias *system_alias_find(const char *word);
