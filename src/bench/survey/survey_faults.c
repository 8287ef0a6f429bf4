/* Chooses from the table of faults by what is surveyed. */
#include "bench/survey/survey_faults.h"

#include <stddef.h>

#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/setup.h"

#define ROW(...) { __VA_ARGS__ },
const struct survey_fault survey_faults[SURVEY_FAULT_COUNT] = { SURVEY_FAULTS(ROW, ROW) };

#define NAME(name, ...) name,
#define NOTHING(...)
const char *const survey_fault_names[] = { SURVEY_FAULTS(NAME, NOTHING) NULL };

static bool applies(enum survey_scope scope, const struct trace_header *header) {
    const bool is_service = header->subject == &subject_service;
    switch (scope) {
    case FOR_SYSTEM:
        return !is_service;
    case FOR_SERVICE:
        return is_service;
    case FOR_NO_STORE:
        return is_service && system_setup(header)->store_nodes == 0;
    case FOR_STORE:
        return is_service && system_setup(header)->store_nodes > 0;
    case FOR_REPLICAS:
        return is_service && system_setup(header)->store_nodes > 1;
    }

    UNREACHABLE();
}

const struct survey_fault *survey_fault_find(const char *name, const struct trace_header *header) {
    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        if (text_equal(survey_faults[i].name, name) && applies(survey_faults[i].scope, header))
            return &survey_faults[i];
    }

    return NULL;
}

const char *survey_fault_why_not(const char *name, const struct trace_header *header) {
    if (header->subject != &subject_service)
        return "is a fault of a service with a lock (--store), and not of a real system";

    for (int i = 0; i < SURVEY_FAULT_COUNT; i++) {
        if (!text_equal(survey_faults[i].name, name) || survey_faults[i].scope == FOR_SYSTEM)
            continue;

        return system_setup(header)->store_nodes == 0
                   ? "needs a store, and --store none has no nodes"
                   : "needs a store of several nodes: give --store-nodes 3";
    }

    return "is a fault of a real system, and not of a service with a lock";
}
