/* What the dashboard shows of a service. */
#pragma once

#include "tui/subject_tui.h"

extern const struct subject_tui service_tui;
