/* The subject_describe hooks of real systems and services, which produce the event log of a
 * headless run, the incident summary and the status line. */
#pragma once

#include "core/describe/subject_describe.h"

extern const struct subject_describe system_describe, service_describe;
