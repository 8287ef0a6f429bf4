/* The dashboard hooks of a service, the user's program whose instances compete for a lock. */
#pragma once

#include "core/describe/view.h"
#include "tui/pages/bars.h"
#include "tui/subject_tui.h"

extern const struct subject_tui service_tui;

/* Describes the dashboard's activity bar of each instance.  Also used for a custom system whose
 * nodes print their work. */
void service_describe_bars(const struct view *view, struct bars *out);
