/* The report and result sections of a real system and its clients. */
#pragma once

#include "core/trace/subject.h"

extern const struct subject_report system_report;
