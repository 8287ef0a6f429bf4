/* How a real system and a service are told. */
#pragma once

#include "core/describe/subject_describe.h"

extern const struct subject_tell system_tell, service_tell;
