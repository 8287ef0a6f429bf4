/* Describes what a real-time run is waiting for, and computes the timeouts of those waits. */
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
    int64_t until_us;                /* deadline, or TIME_NEVER */
    bool is_scheduled;               /* waiting for the time of the scenario's next line */
    bool is_urgent;                  /* something is broken, so show the wait immediately */
    char description[WAITING_BYTES]; /* completes "waiting for ..." */
};

/* Fills *out with the session's current wait.  Returns false if there is none, if it only waits for
 * the user, or if the nodes do not run in real time. */
bool session_current_wait(const struct session *self, struct session_wait *out);

/* Returns the subject's pending work, which the run must wait for. */
struct pending_work session_pending_work(const struct session *self);

/* Returns the time since which the cluster has had no single leader and no new fault.  Returns
 * TIME_NEVER if it has one leader or has not started, or if the subject has no startup phase. */
int64_t session_unstable_since_us(const struct session *self);
/* Returns when the run stops waiting for the nodes to finish a command of the scenario, or
 * TIME_NEVER if it waits for none. */
int64_t session_command_deadline_us(const struct session *self);
/* Appends which wait timed out: "no leader within 120 s".  Requires that session_deadline_us() has
 * been reached. */
void session_describe_timeout(const struct session *self, struct text *out);
