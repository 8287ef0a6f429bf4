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
#include "systems/subject/trace/app.h"
#include "systems/workload/repeats.h"

enum application_stage {
    APPLICATION_UNWANTED, /* there is none, or the cluster does not serve yet */
    APPLICATION_WANTED,   /* the owner is to start its sandbox, and to set the next stage */
    APPLICATION_RUNS,
};

/* It begins all zero, but for `host`. */
struct application {
    struct host *host; /* borrowed */
    enum application_stage stage;
    uint8_t entry;                             /* the node to which {host} and localhost lead */
    int64_t wanted_us, served_us, unserved_us; /* the last two as of the last such event */
    struct app_rhythm rhythm;

    uint8_t awaited; /* the node on which a connection waits, or NODE_NONE */
    int64_t awaited_since_us;
    struct repeats printed, refused; /* by itself, and by --request */

    /* For the message if it is never served. */
    uint32_t exits;
    char last_printed[APP_LINE_BYTES], last_refused[APP_LINE_BYTES];
};

/* Call it while the cluster serves with this leader, but has not started.  The first call asks for
 * the application's start.  Returns true if faults may begin, as they may without one. */
bool application_await(struct application *self, uint8_t leader);
/* Takes a line of its sandbox, and emits at most one event.  `is_ready`: the cluster has started.
 */
void application_take_line(struct application *self, const char *line, bool is_ready);

/* Adds what its start waits for. */
void application_describe_start(const struct application *self, struct text *out);
/* Returns ERR_USAGE, with its last words, if it is pointless to wait for its start any longer. */
enum err application_check_start(const struct application *self, struct err_info *info);
