/* Remarks on the events of a real system. */
#pragma once

#include "trace/event.h"

/* What the event means, or how it is known, in static storage; NULL: nothing special. */
const char *why_in_system(const struct event *event);
