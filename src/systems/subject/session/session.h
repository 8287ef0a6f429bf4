/* How runs of a real system and of a service are set up, started and ended. */
#pragma once

#include "runtime/session/subject_session.h"

extern const struct subject_session system_session, service_session;
