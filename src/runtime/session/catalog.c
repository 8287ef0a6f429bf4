/* Looks up names in the catalogs of all subjects. */
#include "runtime/session/catalog.h"

#include <string.h>

#include "core/base/text.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "core/base/error.h"
#include "runtime/session/subject_session.h"

/* Returns NULL after the last. */
static const struct catalog *nth_catalog(int nth) {
    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        const struct catalog *catalog = subject_session_of(*each)->catalog;
        if (catalog != NULL && nth-- == 0)
            return catalog;
    }

    return NULL;
}

static const struct builtin *find_in(const struct catalog *catalog, const char *command) {
    return builtin_row(catalog->entries, command, strcspn(command, " "));
}

const struct builtin *catalog_entry(int nth) {
    const struct catalog *catalog;
    for (int i = 0; (catalog = nth_catalog(i)) != NULL; i++) {
        for (const struct builtin *entry = catalog->entries; entry->name != NULL; entry++) {
            if (nth-- == 0)
                return entry;
        }
    }

    return NULL;
}

const struct catalog *catalog_with(const char *command) {
    const struct catalog *catalog;
    for (int i = 0; (catalog = nth_catalog(i)) != NULL; i++) {
        if (find_in(catalog, command) != NULL)
            return catalog;
    }

    return NULL;
}

const struct builtin *catalog_find(const char *command) {
    const struct catalog *catalog = catalog_with(command);
    return catalog != NULL ? find_in(catalog, command) : NULL;
}

enum err catalog_help(const char *name, const char **out, struct err_info *info) {
    enum err err = ERR_NONE;
    for (int i = 0; err == ERR_NONE && nth_catalog(i) != NULL; i++)
        err = nth_catalog(i)->help(name, out, info);
    return err;
}

const struct builtin *catalog_scenario(const char *name) {
    const struct catalog *catalog;
    for (int i = 0; (catalog = nth_catalog(i)) != NULL; i++) {
        const struct builtin *scenario = builtin_row(catalog->scenarios, name, strlen(name));
        if (scenario != NULL)
            return scenario;
    }

    return NULL;
}

const struct catalog_alias *catalog_find_alias(const char *word) {
    const struct catalog *catalog;
    for (int i = 0; (catalog = nth_catalog(i)) != NULL; i++) {
        for (const struct catalog_alias *alias = catalog->aliases; alias->word != NULL; alias++) {
            if (text_equal(alias->word, word))
                return alias;
        }
    }

    return NULL;
}
