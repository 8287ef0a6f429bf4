/* The property table and lookups, including subject-defined properties. */
#include "core/trace/property.h"

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/trace/subject.h"

#define X(symbol, ...) { __VA_ARGS__, NULL },
static const struct property_info common[] = { PROPERTIES(X) };
#undef X

static const struct property_info unused = { "", "", "", "", "", 0, NULL };

/* Returns the row of a subject-defined property and sets *table to its table.  A table shared by
 * adjacent subjects counts once. */
static const struct property_info *find_custom(enum property property,
                                               const struct property_info **table) {
    enum property number = PROPERTY_FIRST_CUSTOM;
    *table = NULL;

    for (const struct subject *const *each = subjects_all(); *each != NULL; each++) {
        for (int i = 0; i < CUSTOM_PROPERTY_TABLES; i++) {
            const struct property_info *row = (*each)->custom_properties[i];
            if (row == NULL || row == *table)
                continue;

            for (*table = row; row->name != NULL; row++) {
                if (number++ == property)
                    return row;
            }
        }
    }

    return &unused;
}

const struct property_info *property_info(enum property property) {
    const struct property_info *table;
    return property < PROPERTY_FIRST_CUSTOM ? &common[property] : find_custom(property, &table);
}

enum property property_count_in_use(void) {
    enum property end = PROPERTY_FIRST_CUSTOM;
    while (property_info(end) != &unused)
        end++;

    REQUIRE(end <= PROPERTY_COUNT);
    return end;
}

enum property property_by_name(const char *name) {
    const enum property end = property_count_in_use();
    for (enum property property = 0; property < end; property++) {
        if (text_equal(property_name(property), name))
            return property;
    }

    return PROPERTY_COUNT;
}

bool property_is_defined_by(enum property property, const struct subject *subject) {
    const struct property_info *table;
    if (find_custom(property, &table) == &unused)
        return false;

    for (int i = 0; i < CUSTOM_PROPERTY_TABLES; i++) {
        if (table == subject->custom_properties[i])
            return true;
    }

    return false;
}

bool property_applies(enum property property, const struct subject *subject,
                      enum quorum_policy policy) {
    const bool needs_quorum = (property_info(property)->traits & NEEDS_QUORUM) != 0;
    const bool has_no_quorum = subject->has_known_rules && policy == QUORUM_NONE;
    if ((needs_quorum && has_no_quorum) || property_is_on_request(property))
        return false;
    if (property < PROPERTY_FIRST_CUSTOM)
        return (subject->exempt_properties >> property & 1) == 0;

    return property_is_defined_by(property, subject);
}
