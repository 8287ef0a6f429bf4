/* Setup, startup and completion of runs of real systems and services. */
#pragma once

#include "runtime/session/subject_session.h"

extern const struct subject_session system_session, service_session;
