/* The judge of traces that are made from log files. */
#pragma once

#include <stdbool.h>

#include "judge/unjudged.h"
#include "trace/event.h"

struct judge_logs {
    bool any_won;           /* some member has logged that it won a term */
    bool proven, suspected; /* that two leaders could act at once */
};

struct monitor;

/* Adds the violations that an EVENT_LOG proves to monitor->found.  Other events are ignored. */
void judge_logs_event(struct monitor *monitor, const struct event *event);
/* Tells which properties the logs did not allow to judge, and why. */
struct unjudged judge_logs_unjudged(const struct monitor *monitor);
