/* Scenario support for real systems and services. */
#pragma once

#include "core/scenario/subject_scenario.h"

extern const struct subject_scenario system_scenario, service_scenario;
