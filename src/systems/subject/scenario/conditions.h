/* The scenario conditions (the operands of `expect` and `wait`) that are specific to real systems
 * and services. */
#pragma once

#include "core/scenario/condition.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

enum system_condition_kind {
    SYSTEM_CONDITION_WRITES,
    SYSTEM_CONDITION_FENCED,
    SYSTEM_CONDITION_LOGGED,
    SYSTEM_CONDITION_NO_LOG,
    SYSTEM_CONDITION_ACTION_SUCCEEDS,
    SYSTEM_CONDITION_NOTHING_LOST,
    SYSTEM_CONDITION_NO_STALE_READS,
    SYSTEM_CONDITION_APP_SETTLED,
    SYSTEM_CONDITION_JOB,
    SYSTEM_CONDITION_SERVED,
    SYSTEM_CONDITION_STEADY,
    SYSTEM_CONDITION_COUNT
};
extern const struct condition_info system_conditions[SYSTEM_CONDITION_COUNT + 1];

static inline bool system_condition_is(const struct condition *condition,
                                       enum system_condition_kind kind) {
    return condition->custom_info == &system_conditions[kind];
}

/* Returns true if the condition is about the clients' writes or reads. */
bool system_condition_needs_clients(const struct condition *condition);
/* Returns why the run's setup does not support the condition, or NULL.  The caller must check
 * separately that the run has clients; see system_condition_needs_clients(). */
const char *system_condition_unsupported_reason(const struct condition *condition,
                                                const struct trace_header *run);

/* Implements begin_watch() of struct subject_scenario. */
void system_begin_watch(struct condition_watch *watch, const struct state *state);
