/* Looks up names in the catalog. */
#include "runtime/session/catalog.h"

#include <string.h>

#include "core/base/text.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/session/subject_session.h"

const struct catalog *catalog_in_use(void) {
    static const struct builtin no_entries[1];
    static const struct catalog_alias no_aliases[1];
    static const struct catalog empty = { no_entries, no_entries, no_aliases,
                                          .reserved_options = "" };

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        if (subject_session_of(*each)->catalog != NULL)
            return subject_session_of(*each)->catalog;
    }

    return &empty;
}

const struct builtin *catalog_entry_at(int index) {
    const struct builtin *entry = catalog_in_use()->entries;
    while (entry->name != NULL && index-- > 0)
        entry++;
    return entry->name != NULL ? entry : NULL;
}

const struct builtin *catalog_find(const char *command) {
    return builtin_lookup(catalog_in_use()->entries, command, strcspn(command, " "));
}

const struct builtin *catalog_find_scenario(const char *name) {
    return builtin_lookup(catalog_in_use()->scenarios, name, strlen(name));
}

const struct catalog_alias *catalog_find_alias(const char *word) {
    const struct catalog_alias *alias = catalog_in_use()->aliases;
    while (alias->alias != NULL && !text_equal(alias->alias, word))
        alias++;
    return alias->alias != NULL ? alias : NULL;
}
