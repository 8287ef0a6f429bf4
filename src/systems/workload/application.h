/* Makes events of what the sandbox of the user's application reports, and decides when it has
 * started.  That sandbox runs it as it would a copy of a service (node/member.c).
 *
 * All calls need the cluster's lock; times are cluster time. */
#pragma once

#include <stdbool.h>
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
    APPLICATION_NOT_REQUESTED, /* there is none, or the cluster does not serve yet */
    APPLICATION_REQUESTED,     /* the owner is to start its sandbox, and to set the next stage */
    APPLICATION_RUNNING,
};

/* Successes or errors that have no event yet. */
struct pending_count {
    uint32_t count;
    int64_t last_us;
};

/* One of its processes, or its requests. */
struct application_source {
    struct pending_count served, failed;
    struct repeats errors;

    /* For its start. */
    int64_t started_us; /* of its present incarnation; 0: it has none */
    uint32_t exits;
    char last_line[APP_LINE_BYTES];
};

/* It begins all zero, but for the first three. */
struct application {
    struct host *host; /* borrowed, as are the next two */
    struct job_history *jobs;
    const struct app_flows *flows;
    enum application_stage stage;
    uint8_t entry_node;                          /* the node to which {host} and localhost lead */
    int64_t requested_us, flushed_us, status_us; /* the last two as of the last such events */
    struct app_baseline baseline;
    struct application_source source[APP_SOURCES];
    bool has_matched[WORK_ENDS + 1]; /* by enum work_kind */
    bool has_paired;                 /* some job has had both of its lines */

    uint8_t blocked_on; /* the node on which a connection waits, or NODE_NONE */
    int64_t blocked_since_us;
    char intermediary[APP_PROCESS_NAME_BYTES]; /* see network/intermediary.h */
};

/* Call it while the cluster serves with this leader, but has not started.  The first call asks for
 * the application's start.  Returns true if faults may begin, as they may without one. */
bool application_await(struct application *self, uint8_t leader);
/* Takes a line of its sandbox, and emits at most 2 * APP_SOURCES + 1 events.  `is_ready`: the
 * cluster has started. */
void application_handle_line(struct application *self, const char *line, bool is_ready);

/* Adds what its start waits for. */
void application_describe_start(const struct application *self, struct text *out);
/* Returns ERR_USAGE, with its last output, if it is pointless to wait for its start any longer. */
enum err application_check_start(const struct application *self, struct err_info *info);
