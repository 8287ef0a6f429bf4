/* Describes the state of the connections of the user's application (--app) during an outage, and
 * selects the matching advice.  See "Reasons and advice" in assets/manual/applications.md. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/subject/trace/app_connections.h"

/* Appends full sentences about the main symptom (see app_connections_main_symptom()), if there is
 * one.  resumed_us is when the application was served again, or TIME_NEVER if the outage is
 * ongoing. */
void app_advice_append_observation(const struct app_connection_history *history,
                                   const struct trace_header *header, int64_t resumed_us,
                                   struct text *out);

/* Appends the adapter's advice for the main symptom, as lines, the main one first.  Appends
 * nothing unless the run shows that the advice applies. */
void app_advice_append(const struct app_connection_history *history,
                       const struct trace_header *header, struct text *out);
