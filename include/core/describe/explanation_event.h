/* Explains why an event happened. */
#pragma once

#include "core/describe/explanation.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* An event, and related events of the same step, which are NULL if absent or unknown. */
struct explanation_query {
    const struct event *event;
    const struct event *cause; /* the DELIVER, SKIP, PRE_VOTE or ALARM that it responds to */
    const struct event *sent;  /* the SEND of the message concerned */
    /* For a DELIVER, or a ROLE caused by a vote: the later event that carries the reason. */
    const struct event *response;
};

/* Fills *out with the explanation of an event.  Not for polled nodes.  `before` is the state before
 * the cause, if there is one, or else before the event. */
void explanation_for_event(const struct state *before, const struct explanation_query *query,
                           struct explanation *out);
