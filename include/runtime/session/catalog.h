/* What subjects have built in beside the gallery: entries that `-- NAME` runs, and scenarios. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/error.h"
#include "runtime/io/builtin.h"

/* Another word that people know for an entry. */
struct catalog_alias {
    const char *word, *name;
    bool is_server; /* the word is also a program, which alone forms no cluster */
};

/* All members are required.  Each table ends with a row of zeroes. */
struct catalog {
    const struct builtin *entries;
    const struct builtin *scenarios;
    const struct catalog_alias *aliases;
    /* SETTING_BIT()s of what one entry does not take over from a run of another. */
    uint64_t not_inherited;
    /* Our options that are refused after an entry's name, with a blank on both sides of each. */
    const char *reserved_options;
    /* See catalog_help(). */
    enum err (*help)(const char *name, const char **out, struct err_info *info);
};

/* Returns the nth entry of all subjects, or NULL after the last. */
const struct builtin *catalog_entry(int nth);
/* Return the entry that a command's first word names, and the catalog that has it; or NULL. */
const struct builtin *catalog_find(const char *command);
const struct catalog *catalog_with(const char *command);
/* Sets *out, which is never freed, to the text for `ringleader help NAME` if a catalog has one. */
enum err catalog_help(const char *name, const char **out, struct err_info *info);
/* Returns the scenario of this name in any catalog, or NULL. */
const struct builtin *catalog_scenario(const char *name);
/* Returns the alias that is exactly this word, or NULL. */
const struct catalog_alias *catalog_find_alias(const char *word);
