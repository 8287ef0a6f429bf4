/* Registers the same subjects in a test as in the full program. */
#pragma once

#include <stddef.h>

#include "cli/subjects.h"
#include "core/trace/subject.h"

__attribute__((constructor)) static void use_all_subjects(void) {
    static const struct subject *const all[] = { FULL_SUBJECTS };
    subjects_register(all);
}
