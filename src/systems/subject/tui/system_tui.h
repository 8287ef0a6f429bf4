/* The dashboard hooks of a real system. */
#pragma once

#include "tui/subject_tui.h"

extern const struct subject_tui system_tui;
