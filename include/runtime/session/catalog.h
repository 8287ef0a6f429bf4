/* What a subject has built in beside the gallery: entries that `-- NAME` runs, and scenarios. */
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

/* Each table ends with a row of zeroes. */
struct catalog {
    const struct builtin *entries;
    const struct builtin *scenarios;
    const struct catalog_alias *aliases;
    /* SETTING_BIT()s of what one entry does not take over from a run of another. */
    uint64_t not_inherited;
    /* Our options that are refused after an entry's name, with a blank on both sides of each. */
    const char *reserved_options;
    /* Sets *out, which is never freed, to the text for `ringleader help NAME` if it has one.  May
     * be NULL. */
    enum err (*help)(const char *name, const char **out, struct err_info *info);
};

/* Returns the catalog of the one subject that has any, or an empty one. */
const struct catalog *catalog_in_use(void);

/* Returns its nth entry, or NULL after the last. */
const struct builtin *catalog_entry(int index);
/* Returns the entry that a command's first word names, or NULL. */
const struct builtin *catalog_find(const char *command);
/* Returns the scenario of this name, or NULL. */
const struct builtin *catalog_scenario(const char *name);
/* Returns the alias that is exactly this word, or NULL. */
const struct catalog_alias *catalog_find_alias(const char *word);
