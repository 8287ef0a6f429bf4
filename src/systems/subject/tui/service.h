/* What the dashboard shows of a service. */
#pragma once

#include "core/describe/view.h"
#include "tui/pages/bars.h"
#include "tui/subject_tui.h"

extern const struct subject_tui service_tui;

/* A bar of each node's work, which one's own system has, too. */
void service_describe_bars(const struct view *view, struct bars *out);
