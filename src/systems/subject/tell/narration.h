/* What a headless run prints of a real system or a service; see struct subject_tell. */
#pragma once

#include <stdbool.h>

#include "core/base/text.h"
#include "core/tell/subject_tell.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"

void narrate_system_setup(const struct trace_header *header, struct text *headline,
                          struct text *remark);
bool narrate_system_event(struct narration_sink *sink, const struct state *before,
                          const struct event *event);
void narrate_service_setup(const struct trace_header *header, struct text *headline,
                           struct text *remark);
bool narrate_service_event(struct narration_sink *sink, const struct state *before,
                           const struct event *event);
