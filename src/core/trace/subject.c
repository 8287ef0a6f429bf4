/* The registry of subjects. */
#include "core/trace/subject.h"

#include <stddef.h>

#include "core/base/require.h"
#include "core/base/text.h"

static const struct subject *const *subjects;

void subjects_register(const struct subject *const *list) {
    subjects = list;
}

const struct subject *const *subjects_all(void) {
    REQUIRE(subjects != NULL);
    return subjects;
}

const struct subject *subject_by_name(const char *name) {
    const struct subject *const *each = subjects_all();
    while (*each != NULL && !text_equal((*each)->name, name))
        each++;
    return *each;
}
