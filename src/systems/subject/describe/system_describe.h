/* The text descriptions of real systems and services: narration, incidents and the status line. */
#pragma once

#include "core/describe/subject_describe.h"

extern const struct subject_describe system_describe, service_describe;
