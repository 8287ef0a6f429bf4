/* How a real system and a service are told. */
#pragma once

#include "core/describe/subject_describe.h"

extern const struct subject_describe system_describe, service_describe;
