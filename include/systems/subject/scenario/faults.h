/* The rows that real systems and services add to the table of faults. */
#pragma once

#include "core/scenario/faults.h"
#include "systems/subject/trace/impact.h"

#define SURVEY_NO_FAULT "no-fault" /* the first row of each survey of a service */

/* To whom a fault applies. */
enum survey_scope {
    FOR_SYSTEM,
    FOR_SERVICE,
    FOR_REPLICAS, /* a service whose store has several nodes */
};

/* What decides how long a fault lasts, unless the user does. */
enum survey_course {
    COURSE_FIXED,          /* the system's failover time; without a repair it is watched so long */
    COURSE_EACH_LINK,      /* likewise, with a row for each link of bench/survey/survey_links.h */
    COURSE_ROLLING,        /* as long as the built-in scenario of its name */
    COURSE_NO_FAULT,       /* after a long wait, until the copy that is restarted has stopped */
    COURSE_HOLDER_DOWN,    /* until another copy has taken over, which one must */
    COURSE_HOLDER_AWAY,    /* likewise, but the holder is alive and may keep its lock */
    COURSE_STANDBY_AWAY,   /* for longer than a lease */
    COURSE_OVER_LEASE,     /* likewise, and a lease can still run out after the repair */
    COURSE_BRIEF,          /* it ends once it has struck; what follows is watched for a lease */
    COURSE_STORE_FAILOVER, /* for longer than a lease, and until the store has a new leader */
    COURSE_STORE_SPLIT,    /* until the store's other nodes have let another copy take over */
};

/* How the survey plays a fault. */
struct fault_survey {
    const char *legend; /* a whole sentence */
    enum impact proof;  /* without any of this, the fault has touched nothing */
    enum survey_scope scope;
    enum survey_course course;
    const char *target; /* NULL: the leader */
    const char *step;   /* of a clock */
};

extern const struct fault_form sandbox_faults[];
