/* What the files of this room share: the parts of the state that have their own fold. */
#ifndef TRACE_PARTS_H
#define TRACE_PARTS_H

#include "trace.h"

void logs_state_event(struct state *state, const struct event *event); /* an EVENT_LOG */
void writes_event(struct writes *self, const struct event *event);
void writes_say_event(const struct event *event, struct text *out); /* a CONFIRM or LOST */

#endif
