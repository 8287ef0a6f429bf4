/* The subject_scenario hooks of real systems and services, which validate and complete scenario
 * statements. */
#pragma once

#include "core/scenario/subject_scenario.h"

extern const struct subject_scenario system_scenario, service_scenario;
