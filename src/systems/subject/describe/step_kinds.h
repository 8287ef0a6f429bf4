/* The kinds of incident step specific to real systems and services.  The comments name the members
 * of struct incident_step that each kind uses. */
#pragma once

#include "core/describe/incident.h"

enum {
    SYSTEM_STEP_EXEC = INCIDENT_CUSTOM, /* `text` is the command */
    /* In this and all kinds up to SERVER_RESUMED, `text` is the full sentence. */
    SYSTEM_STEP_ACTION,
    SYSTEM_STEP_ACTION_DONE,
    SYSTEM_STEP_ACTION_FAILED,
    SYSTEM_STEP_FENCE,
    SYSTEM_STEP_POWER_ON,
    SYSTEM_STEP_FAULT_MISSED,
    SYSTEM_STEP_MANAGER_DOWN,
    SYSTEM_STEP_MANAGER_STARTED,
    SYSTEM_STEP_MANAGER_PAUSED,
    SYSTEM_STEP_MANAGER_RESUMED,
    SYSTEM_STEP_SERVER_DOWN,
    SYSTEM_STEP_SERVER_STARTED,
    SYSTEM_STEP_SERVER_PAUSED,
    SYSTEM_STEP_SERVER_RESUMED,
    SYSTEM_STEP_RESET, /* uses `link` */
    SYSTEM_STEP_BLOCK, /* BLOCK and UNBLOCK: `text` describes the packets */
    SYSTEM_STEP_UNBLOCK,
    /* These two have a struct power_loss: `amount` is lost_bytes, `repeat_count` file_count,
     * `custom_flags` untested, and `text` the file. */
    SYSTEM_STEP_UNSYNCED_LOST,
    SYSTEM_STEP_UNSYNCED_KEPT,
    SYSTEM_STEP_WRITES_LOST, /* `amount` is the number of writes */
    /* Like WRITES_LOST, but for one of several leaders, each read back separately. */
    SYSTEM_STEP_MISSING_WRITES,
    /* `repeat_count` is the number of reads, `amount` the longest stale interval in
     * microseconds. */
    SYSTEM_STEP_STALE_READS,
    /* This and the following kinds are for services.  `text` is the name of the lock. */
    SYSTEM_STEP_NO_WORK,
    SYSTEM_STEP_EXITED,     /* `amount` is the exit status, `text` the stderr tail */
    SYSTEM_STEP_STORE_WAIT, /* `amount` is the wait in microseconds, once it has ended */
    SYSTEM_STEP_STORE_LEADER,
    SYSTEM_STEP_LATE_TOKEN, /* In both token kinds, `text` comes from token_conflict_describe(). */
    SYSTEM_STEP_WRONG_TOKEN,
    SYSTEM_STEP_JOB_REPEATED, /* `text` is the first repeated job; the step's nodes finished it */
    SYSTEM_STEP_JOB_SKIPPED,  /* `text` is the first missing job, or "" */
};
extern const struct incident_step_info system_steps[];

/* These override the text of the generic step kind named in each comment. */
extern const struct incident_step_info step_both_acknowledge; /* SPLIT_BRAIN observed by clients */
extern const struct incident_step_info step_begins_work;      /* LEAD; `text` is the lock */
extern const struct incident_step_info step_works_alone;      /* STILL_LEAD */
extern const struct incident_step_info step_stops_work; /* STEP_DOWN; `text` is the output line */

/* SPLIT_BRAIN of a service.  `term` is work_overlap.number, `amount` is the overlap's length in
 * microseconds, and `text` is the name of the lock.  custom_flags holds the flags below. */
extern const struct incident_step_info step_overlap;
enum { OVERLAP_AFTER_PAUSE = 1, OVERLAP_FROM_BEGIN_END = 2, OVERLAP_AFTER_STOP = 4 };
enum { OVERLAP_KIND_UNIT = 8 }; /* enum overlap_kind is stored in the bits above the flags */
