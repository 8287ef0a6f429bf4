/* What the application's connections showed during an outage, and the advice that follows from it.
 * The section "Reasons and advice" of assets/manual/applications.md has the rules. */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/subject/trace/app_connections.h"

/* Adds whole sentences on the main symptom, or nothing if there is none.  resumed_us is when the
 * application was served again, or TIME_NEVER if the outage goes on. */
void app_advice_add_observation(const struct app_connection_history *history,
                                const struct trace_header *header, int64_t resumed_us,
                                struct text *out);

/* Adds the system's advice for that symptom, with a blank before each sentence.  Adds nothing
 * unless the run shows the reason for it. */
void app_advice_add(const struct app_connection_history *history, const struct trace_header *header,
                    struct text *out);
