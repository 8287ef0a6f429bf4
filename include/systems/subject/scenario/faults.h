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
enum survey_course {
    COURSE_LASTING,   /* the repair, if there is any, follows the failover */
    COURSE_EACH_LINK, /* likewise, with a row for each link of harness/survey/survey_links.h */
    COURSE_RESTART,   /* the repair follows as soon as the targets have stopped */
    COURSE_NO_FAULT,  /* likewise, after a long baseline */
    COURSE_ROLLING,   /* likewise for each node in turn, with a recovery after each */
    COURSE_UPGRADE,   /* likewise with the action `upgrade`, the leader last */
    COURSE_MIXED,     /* that for all nodes but the leader, and then COURSE_LASTING */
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
    const char *legend; /* a whole sentence */
    enum impact proof;  /* without any of this, the fault has touched nothing */
    enum survey_scope scope;
    enum survey_course course;
    enum survey_priority priority;
    const char *target; /* NULL: the leader */
    const char *step;   /* of a clock */
    bool is_total;      /* nothing can ride it out, so its row has no failover phase */
    bool moves_leader;  /* the same leader must not go on serving */
};

/* Returns whether the row needs the action `upgrade`. */
static inline bool survey_upgrades(const struct fault_survey *self) {
    return self->course == COURSE_UPGRADE || self->course == COURSE_MIXED;
}

extern const struct fault_form sandbox_faults[];
