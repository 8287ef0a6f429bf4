/* The catalog of built-in systems under test, which `ringleader -- NAME` runs, and their scenarios.
 * Each entry is the embedded adapter of one system. */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "runtime/io/builtin.h"

/* An alternative name for an entry. */
struct catalog_alias {
    const char *alias, *name;
    bool is_server; /* the alias is also a server binary, which cannot form a cluster by itself */
};

/* Each table ends with a zeroed element. */
struct catalog {
    const struct builtin *entries;
    const struct builtin *scenarios;
    const struct catalog_alias *aliases;
    /* SETTING_BIT()s of the settings that are not carried over from one entry to another. */
    uint64_t uninherited_settings;
    /* Options of ringleader that are rejected after an entry's name, each surrounded by spaces. */
    const char *reserved_options;
    /* Optional: sets *out to the text for `ringleader help NAME`, if any.  The text is never
     * freed. */
    enum err (*help)(const char *name, const char **out, struct err_info *info);
};

/* Returns the catalog.  At most one subject (see subject.h) provides one.  If none does, the result
 * is an empty catalog. */
const struct catalog *catalog_in_use(void);

/* Returns the entry at `index`, or NULL if `index` is past the end. */
const struct builtin *catalog_entry_at(int index);
/* Returns the entry that a command's first word names, or NULL. */
const struct builtin *catalog_find(const char *command);
const struct builtin *catalog_find_scenario(const char *name);
const struct catalog_alias *catalog_find_alias(const char *word);
