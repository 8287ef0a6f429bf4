/* Formats the overlaps that work.h detects, and the events of a service. */
#pragma once

#include "core/base/text.h"
#include "core/trace/event.h"
#include "systems/subject/trace/work.h"

/* Appends a text such as "A continued to work for 2.1 s after B began to work". */
void work_describe_overlap(const struct work *self, const struct work_overlap *overlap,
                           struct text *out);
/* Like work_describe_overlap(), for callers that have no struct work. */
void work_describe_overlap_by_lock_name(const struct work_overlap *self, const char *lock_name,
                                        bool uses_begin_end, struct text *out);
/* Appends " under the lock `NAME`", unless `name` is "". */
void work_describe_lock(const char *name, struct text *out);
/* Appends a sentence on how the work was measured. */
void work_describe_method(const struct work *self, struct text *out);
/* Describes a SYSTEM_EVENT_WORK, SYSTEM_EVENT_EXIT or SYSTEM_EVENT_STORE_WAIT. */
void work_describe_event(const struct event *event, struct text *out);
