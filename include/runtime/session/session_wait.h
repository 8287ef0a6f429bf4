/* What a run in real time waits for, and when it gives up. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/waiting.h"

struct session;

/* Times are cluster time. */
struct session_wait {
    int64_t since_us;
    int64_t until_us;                /* it ends then at the latest; may be TIME_NEVER */
    bool is_scheduled;               /* it is for the time of the scenario's next line */
    bool is_urgent;                  /* something is broken, which the user should hear at once */
    char description[WAITING_BYTES]; /* completes "waiting for ..." */
};

/* Fills *out with what the session waits for.  Returns false if that is nothing, or only a person,
 * or if its nodes do not run in real time. */
bool session_wait(const struct session *self, struct session_wait *out);

/* Asks the subject what the run has to wait for. */
struct pending_work session_pending_work(const struct session *self);

/* Returns since when the cluster has had no leader, or several, and no new fault.  TIME_NEVER if
 * it has one leader or has not started, and for a subject without a start-up. */
int64_t session_unstable_since_us(const struct session *self);
/* Returns when the run stops waiting for the nodes to finish a command of the scenario, or
 * TIME_NEVER if it waits for none. */
int64_t session_command_deadline_us(const struct session *self);
/* Writes which wait has timed out: "no leader within 120 s".  Requires that session_deadline_us()
 * has been reached. */
void session_describe_timeout(const struct session *self, struct text *out);
