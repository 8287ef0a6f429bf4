/* The dashboard hooks of a service. */
#pragma once

#include "core/describe/view.h"
#include "tui/pages/bars.h"
#include "tui/subject_tui.h"

extern const struct subject_tui service_tui;

/* Describes a bar of work for each node.  Also used for custom systems. */
void service_describe_bars(const struct view *view, struct bars *out);
