/* What reports and results show of a real system and its clients. */
#pragma once

#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/subject.h"

extern const struct subject_report system_report;

/* Adds a blank and a sentence on what the clients did, if there were any. */
void system_describe_load(const struct trace_header *header, struct text *out);
