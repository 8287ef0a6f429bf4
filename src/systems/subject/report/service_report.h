/* What reports and results show of a service and its store. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject_report service_report;
