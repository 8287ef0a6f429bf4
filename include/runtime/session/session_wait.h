/* Describes what a real-time run is waiting for, and computes the timeouts of those waits. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/waiting.h"

struct session;

/* Times are cluster time. */
struct session_wait {
    int64_t since_us;
    int64_t until_us;                /* deadline, or TIME_NEVER */
    bool is_scheduled;               /* waiting until the scenario's next line is due */
    bool is_urgent;                  /* something failed, so show the wait immediately */
    char description[WAITING_BYTES]; /* completes "waiting for ..." */
};

/* Fills *out with the session's current wait.  Returns false if the session is not waiting, waits
 * only for the user, or does not run in real time. */
bool session_current_wait(const struct session *self, struct session_wait *out);

/* Returns the work that the system under test must finish before the run can end; see struct
 * pending_work. */
struct pending_work session_pending_work(const struct session *self);

/* Returns the time since which the cluster has had no single leader, or the time of the last fault
 * if that is later.  Returns TIME_NEVER if the cluster has a single leader, has not finished
 * starting, or has no startup phase. */
int64_t session_unstable_since_us(const struct session *self);
/* Returns how long a command may take to have its effect. */
int64_t session_command_timeout_us(const struct state *state);
/* Returns when the run stops waiting for the nodes to finish a command of the scenario, or
 * TIME_NEVER if it waits for none. */
int64_t session_command_deadline_us(const struct session *self);
/* Appends a description of the wait that timed out, such as "no leader within 120 s".  Requires
 * that session_deadline_us() has been reached. */
void session_describe_timeout(const struct session *self, struct text *out);
