/* The kinds of step that a real system or a service adds to a story. */
#pragma once

#include "core/describe/incident.h"

enum {
    SYSTEM_STEP_EXEC = INCIDENT_CUSTOM, /* `text` is the command */
    SYSTEM_STEP_ACTION, /* from here to SERVER_RESUMED, `text` is the whole sentence */
    SYSTEM_STEP_ACTION_DONE,
    SYSTEM_STEP_ACTION_FAILED,
    SYSTEM_STEP_FENCE,
    SYSTEM_STEP_POWER_ON,
    SYSTEM_STEP_FAULT_MISSED,
    SYSTEM_STEP_MANAGER_DOWN,
    SYSTEM_STEP_MANAGER_BACK,
    SYSTEM_STEP_MANAGER_PAUSED,
    SYSTEM_STEP_MANAGER_RESUMED,
    SYSTEM_STEP_SERVER_DOWN,
    SYSTEM_STEP_SERVER_BACK,
    SYSTEM_STEP_SERVER_PAUSED,
    SYSTEM_STEP_SERVER_RESUMED,
    SYSTEM_STEP_RESET, /* it has `link` */
    SYSTEM_STEP_BLOCK, /* here and in the next, `text` names the packets */
    SYSTEM_STEP_UNBLOCK,
    SYSTEM_STEP_LOST,           /* `amount` counts the writes */
    SYSTEM_STEP_MISSING_WRITES, /* likewise, for one of several leaders that was read on its own */
    SYSTEM_STEP_STALE,   /* `amount` is the longest stretch of its `times` reads, in microseconds */
    SYSTEM_STEP_NO_WORK, /* from here on of a service; `text` is the lock */
    SYSTEM_STEP_EXITED,  /* `amount` is the status, `text` its last words */
    SYSTEM_STEP_STORE_WAIT, /* `amount` is the wait in microseconds, once it is over */
    SYSTEM_STEP_STORE_LEAD,
    SYSTEM_STEP_LATE_TOKEN, /* here and in the next, `text` is that of token_conflict_describe() */
    SYSTEM_STEP_WRONG_TOKEN,
    SYSTEM_STEP_REPEATED, /* `text` is the first such job, which `who` has finished */
    SYSTEM_STEP_SKIPPED,  /* `text` is the first job that is missing, or "" */
};
extern const struct incident_step_info system_steps[];

/* These rows give other words to a step of a common kind. */
extern const struct incident_step_info
    step_both_acknowledge;                               /* SPLIT_BRAIN that clients have seen */
extern const struct incident_step_info step_begins_work; /* LEAD; `text` is the lock */
extern const struct incident_step_info step_works_alone; /* STILL_LEAD */
extern const struct incident_step_info step_stops_work;  /* STEP_DOWN; `text` is its line */

/* SPLIT_BRAIN of a service.  `term` is the overlap's number, `amount` its length in microseconds,
 * `text` the lock, and `custom_flags` are these. */
extern const struct incident_step_info step_overlap;
enum { OVERLAP_AFTER_PAUSE = 1, OVERLAP_FROM_BEGIN_END = 2 };
enum { OVERLAP_KIND_UNIT = 4 }; /* the enum overlap_kind lies above these */
