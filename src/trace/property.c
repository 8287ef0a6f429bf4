/* The table of the properties that runs are judged by, such as S1 (election safety). */
#include "trace/property.h"

#include "base/text.h"
#include "election/quorum.h"
#include "trace/subject.h"

#define X(symbol, ...) { __VA_ARGS__ },
const struct property_info property_info[] = { PROPERTIES(X) };
#undef X

enum property property_by_name(const char *name) {
    enum property property = 0;
    while (property < PROPERTY_COUNT && !text_equal(property_name(property), name))
        property++;
    return property;
}

bool property_applies(enum property property, enum subject subject, enum quorum_policy policy) {
    const unsigned runs = property_info[property].runs;
    const bool lacks_quorum = subject_info[subject].has_known_quorum && policy == QUORUM_NONE;
    if ((runs & NEEDS_QUORUM) != 0 && lacks_quorum)
        return false;
    return (runs >> subject & 1) != 0;
}
