/* The subject_session hooks, which configure, start and finish a run.  system_session is for a real
 * system, a cluster that elects its own leader.  service_session is for the user's program whose
 * instances compete for a lock in a lock store. */
#pragma once

#include "runtime/session/subject_session.h"

extern const struct subject_session system_session, service_session;
