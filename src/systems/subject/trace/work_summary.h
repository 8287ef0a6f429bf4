/* The numbers of a service, as the work of its copies shows them. */
#pragma once

#include "core/trace/state.h"

/* Returns the source that measures by work, which every service has. */
const struct summary_source *work_summary_source(const struct state *state);
