/* When the stretches of a service's work begin and end, for those who note them in hindsight. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "systems/subject/trace/work.h"

/* The copies whose stretch may still go on.  That takes in an old holder after a quick handover. */
struct node_set work_stretches_open(const struct work *work, int64_t now_us);
/* When the stretch of such a copy began. */
int64_t work_stretches_from_us(const struct work *work, uint8_t node, int64_t now_us);
/* When it ended, for a copy that the last event or the time since has taken from them. */
int64_t work_stretches_until_us(const struct work *work, uint8_t node);
