/* What the space-time diagram of logs offers to others. */
#pragma once

#include <stddef.h>

#include "tui/model/dashboard.h"

/* The number of the event that the page on top points at; the history's count if there is none. */
size_t logs_pointed_at(const struct dashboard *d);
