/* The list of subjects, the kinds of system under test.  Each main() registers the subjects of its
 * build. */
#pragma once

#include <stddef.h>

#include "core/trace/subject.h"

/* ALWAYS(NAME) refers to `const struct subject subject_NAME`.  Add new subjects at the end. */
#define SUBJECTS(ALWAYS, IN_FULL_BUILD, IN_MINIMAL_BUILD)                                          \
    ALWAYS(builtin)                                                                                \
    ALWAYS(program)                                                                                \
    IN_FULL_BUILD(system)                                                                          \
    IN_FULL_BUILD(service)                                                                         \
    IN_MINIMAL_BUILD(unavailable)                                                                  \
    /* the end of the list */

#define X(name) extern const struct subject subject_##name;
SUBJECTS(X, X, X)
#undef X

#define WITH_SUBJECT(name) &subject_##name,
#define WITHOUT_SUBJECT(name)

/* NULL-terminated initializers for subjects_register(). */
#define FULL_SUBJECTS SUBJECTS(WITH_SUBJECT, WITH_SUBJECT, WITHOUT_SUBJECT) NULL
#define MINIMAL_SUBJECTS SUBJECTS(WITH_SUBJECT, WITHOUT_SUBJECT, WITH_SUBJECT) NULL
#define COMMON_SUBJECTS SUBJECTS(WITH_SUBJECT, WITHOUT_SUBJECT, WITHOUT_SUBJECT) NULL
