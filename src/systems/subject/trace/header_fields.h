/* Serializes struct system_setup, the configuration of a real system or service, in the trace
 * header. */
#pragma once

#include "core/trace/fields.h"
#include "core/trace/header.h"

extern const struct json_field system_setup_fields[];

/* These implement matches_header() and check_header() of struct subject_trace. */
bool system_matches_header(const struct trace_header *header);
bool service_matches_header(const struct trace_header *header);
const char *system_check_header(const struct trace_header *header);
