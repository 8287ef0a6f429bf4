/* Faults specific to real systems and services, and how `survey` injects them. */
#pragma once

#include "core/scenario/faults.h"
#include "systems/subject/trace/impact.h"

#define SURVEY_NO_FAULT "no-fault" /* the first row of a full survey of a service */

/* The subjects to which a fault applies. */
enum survey_scope {
    SCOPE_SYSTEM,
    SCOPE_SERVICE,
    SCOPE_REPLICATED_STORE, /* a service whose store has several nodes */
};

/* The order of a row's steps; see harness/survey/survey_row.c. */
enum survey_sequence {
    SEQUENCE_FAILOVER,       /* fault, failover, then the repair if there is one */
    SEQUENCE_EACH_LINK,      /* the same, with one row per link of harness/survey/survey_links.h */
    SEQUENCE_RESTART,        /* repair as soon as the targets have stopped */
    SEQUENCE_NO_FAULT,       /* a restart after a long baseline */
    SEQUENCE_ROLLING,        /* restart one node at a time, and wait for recovery after each */
    SEQUENCE_UPGRADE,        /* rolling, with the action `upgrade`; the leader goes last */
    SEQUENCE_MIXED_VERSIONS, /* upgrade all nodes but the leader, then SEQUENCE_FAILOVER */
};

/* Rows with a higher value start first. */
enum survey_priority {
    PRIORITY_NORMAL,
    PRIORITY_LONG, /* a long row, which would otherwise run alone at the end */
    PRIORITY_COMMON,
    PRIORITY_QUICK, /* a common fault that waits for no timeout, and so gives the first result */
};

/* How the survey runs a fault. */
struct fault_survey {
    const char *legend;          /* a full sentence */
    enum impact expected_impact; /* if this is never counted, the fault had no effect */
    enum survey_scope scope;
    enum survey_sequence sequence;
    enum survey_priority priority;
    const char *target;     /* NULL: the leader */
    const char *clock_jump; /* size of a clock jump */
    bool is_total_outage;   /* no system can stay available, so the row has no failover phase */
    bool moves_leader;      /* the leader must change */
};

/* Returns true if the row needs the action `upgrade`. */
static inline bool survey_needs_upgrade(const struct fault_survey *self) {
    return self->sequence == SEQUENCE_UPGRADE || self->sequence == SEQUENCE_MIXED_VERSIONS;
}

extern const struct fault_template sandbox_faults[];
