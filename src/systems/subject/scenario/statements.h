/* What scenarios can ask of a real system and of a service. */
#pragma once

#include "core/scenario/subject_scenario.h"

extern const struct subject_scenario system_scenario, service_scenario;
