/* Turns the reports from the sandbox of the user's application (--app) into events, and decides
 * when the application has started.  app_processes.h and requests.h describe the reports.
 *
 * All calls need the cluster's lock.  Times are measured from the start of the run.
 */
#pragma once

#include <stdint.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "runtime/program/host.h"
#include "systems/network/app_flows.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/events.h"
#include "systems/workload/job_history.h"
#include "systems/workload/repeats.h"

enum application_stage {
    APPLICATION_NOT_REQUESTED, /* the run has no such sandbox, or the cluster is not serving yet */
    APPLICATION_REQUESTED,     /* system.c must start the sandbox and set the next stage */
    APPLICATION_RUNNING,
};

/* Successes or errors not yet reported in an event. */
struct pending_count {
    uint32_t count;
    int64_t last_us;
    uint8_t matched_works; /* these two are as in struct system_event */
    bool names_error;
};

/* One process of the application, or the runner of the --request command. */
struct application_source {
    struct pending_count served, failed;
    struct repeats errors;

    /* For startup detection. */
    int64_t started_us; /* start of the current incarnation; 0: not running */
    uint32_t exits;
    char last_line[APP_LINE_BYTES];
};

/* Initialize to zero, then set the first three fields. */
struct application {
    struct host *host; /* borrowed, as are the next two */
    struct job_history *jobs;
    const struct app_flows *flows;
    enum application_stage stage;
    uint8_t entry_node; /* the node that {host} and localhost point to */
    /* Times of the start request, the last flush of pending counts, and the last status event. */
    int64_t requested_us, flushed_us, status_us;
    uint64_t reply_count; /* of `flows`, at the last event with successes */
    bool has_had_fault;   /* set by the caller */
    struct app_baseline baseline;
    struct application_source sources[APP_SOURCES];
    bool has_matched[WORK_ENDS + 1]; /* by enum work_kind */
    bool has_complete_job;           /* some job has logged both its begin and its end */

    uint8_t blocked_on; /* the node that a connection is blocked on, or NODE_NONE */
    int64_t blocked_since_us;
    char intermediary[APP_PROCESS_NAME_BYTES]; /* see network/intermediary.h */
};

/* Call repeatedly once the cluster serves requests under `leader`, until EVENT_READY (the end of
 * startup).  The first call requests the application's start.  Returns true once faults may begin.
 * Without an application, that is as soon as its sandbox runs, if the run has one. */
bool application_poll_start(struct application *self, uint8_t leader);
/* Handles a line from the sandbox, emitting at most 2 * APP_SOURCES + 1 events.  `is_ready` means
 * that the cluster has started. */
void application_handle_line(struct application *self, const char *line, bool is_ready);

/* Appends what the application's startup is waiting for. */
void application_describe_startup_delay(const struct application *self, struct text *out);
/* Returns ERR_USAGE if the application has failed to start and waiting longer is pointless.  The
 * message quotes its last output. */
enum err application_check_start(const struct application *self, struct err_info *info);
