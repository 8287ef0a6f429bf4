/* Defines the faults of real systems and services, and how the `survey` command injects them.  A
 * survey runs each fault in a separate run, and reports it as one row of a table. */
#pragma once

#include "core/scenario/faults.h"
#include "systems/subject/trace/impact.h"

#define SURVEY_NO_FAULT "no-fault" /* the first row of a full survey of a service */

/* The subjects to which a fault applies. */
enum survey_scope {
    SCOPE_SYSTEM,
    SCOPE_SERVICE,
    SCOPE_REPLICATED_STORE, /* a service whose lock store has several nodes */
};

/* The order of a row's steps; see harness/survey/survey_row.c. */
enum survey_sequence {
    SEQUENCE_FAILOVER, /* fault, failover, then the repair if there is one */
    /* Like SEQUENCE_FAILOVER, with one row per link of harness/survey/survey_links.h. */
    SEQUENCE_EACH_LINK,
    SEQUENCE_RESTART,  /* repair as soon as the targets have stopped */
    SEQUENCE_NO_FAULT, /* only a long baseline */
    SEQUENCE_REPEATED, /* SEQUENCE_FAILOVER, several times on the same cluster */
    /* Restart one node at a time, and wait for recovery after each.  In a service, only the
     * standbys restart. */
    SEQUENCE_ROLLING,
    /* Like SEQUENCE_ROLLING, with the adapter's action `upgrade`; the leader goes last. */
    SEQUENCE_UPGRADE,
    SEQUENCE_MIXED_VERSIONS, /* upgrade all nodes but the leader, then SEQUENCE_FAILOVER */
    /* A backup, two rounds of the row `kill`, then SEQUENCE_FAILOVER. */
    SEQUENCE_RESTORE,
};

/* Rows with a higher value start first. */
enum survey_priority {
    PRIORITY_NORMAL,
    PRIORITY_LONG, /* a slow row, which would otherwise run alone at the end */
    PRIORITY_COMMON,
    PRIORITY_QUICK, /* a common fault that waits for no timeout, and so gives the first result */
};

/* How the survey runs a fault. */
struct fault_survey {
    const char *legend;          /* describes the fault to the user, in full sentences */
    enum impact expected_impact; /* if this effect is never observed, the fault tested nothing */
    enum survey_scope scope;
    enum survey_sequence sequence;
    enum survey_priority priority;
    const char *target;       /* node selector; NULL means the leader */
    const char *procedure_of; /* the row whose procedure applies if this one has none, or NULL */
    const char *clock_jump;   /* a duration such as "90s" */
    bool is_total_outage;     /* no system can stay available, so the row has no failover phase */
    bool has_delay;           /* between two statements of the injection */
    bool moves_leader;        /* the leader must change */
    bool moves_address;       /* the row needs the setting `movable-addresses` */
};

/* Returns true if the row needs the action `upgrade`. */
static inline bool survey_needs_upgrade(const struct fault_survey *self) {
    return self->sequence == SEQUENCE_UPGRADE || self->sequence == SEQUENCE_MIXED_VERSIONS;
}

extern const struct fault_template sandbox_faults[];
