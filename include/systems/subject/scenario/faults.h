/* The rows that real systems and services add to the table of faults. */
#pragma once

#include "core/scenario/faults.h"
#include "systems/subject/trace/impact.h"

#define SURVEY_NO_FAULT "no-fault" /* the first row of a full survey of a service */

/* To whom a fault applies. */
enum survey_scope {
    FOR_SYSTEM,
    FOR_SERVICE,
    FOR_REPLICAS, /* a service whose store has several nodes */
};

/* The order of a row's steps; see harness/survey/survey_row.c. */
enum survey_sequence {
    SEQUENCE_FAILOVER,  /* the repair, if there is any, follows the failover */
    SEQUENCE_EACH_LINK, /* likewise, with a row for each link of harness/survey/survey_links.h */
    SEQUENCE_RESTART,   /* the repair follows as soon as the targets have stopped */
    SEQUENCE_NO_FAULT,  /* likewise, after a long baseline */
    SEQUENCE_ROLLING,   /* likewise for each node in turn, with a recovery after each */
    SEQUENCE_UPGRADE,   /* likewise with the action `upgrade`, the leader last */
    SEQUENCE_MIXED_VERSIONS, /* that for all nodes but the leader, and then SEQUENCE_FAILOVER */
};

/* Rows with a higher value start first. */
enum survey_priority {
    PRIORITY_NORMAL,
    PRIORITY_LONG, /* a long row, which would otherwise run alone at the end */
    PRIORITY_COMMON,
    PRIORITY_QUICK, /* a common fault that waits for no timeout, and so gives the first result */
};

/* How the survey plays a fault. */
struct fault_survey {
    const char *legend;          /* a whole sentence */
    enum impact expected_impact; /* without any of this, the fault has touched nothing */
    enum survey_scope scope;
    enum survey_sequence sequence;
    enum survey_priority priority;
    const char *target;   /* NULL: the leader */
    const char *step;     /* of a clock */
    bool is_total_outage; /* nothing can ride it out, so its row has no failover phase */
    bool moves_leader;    /* the same leader must not go on serving */
};

/* Returns whether the row needs the action `upgrade`. */
static inline bool survey_upgrades(const struct fault_survey *self) {
    return self->sequence == SEQUENCE_UPGRADE || self->sequence == SEQUENCE_MIXED_VERSIONS;
}

extern const struct fault_template sandbox_faults[];
