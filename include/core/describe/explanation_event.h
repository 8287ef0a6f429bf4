/* Explains why an event happened. */
#pragma once

#include "core/describe/explanation.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* An event to explain, and related events.  A related event is NULL if absent or unknown. */
struct explanation_query {
    const struct event *event;
    const struct event *cause; /* the DELIVER, SKIP, PRE_VOTE or ALARM that triggered `event` */
    const struct event *sent;  /* the SEND of the message concerned */
    /* If `event` is a DELIVER, or a ROLE caused by a vote: the later event that carries the
     * reason. */
    const struct event *response;
};

/* Fills *out with the explanation of query->event.  `before` is the state before query->cause, or
 * before the event if there is no cause.  Do not call this for nodes whose state is polled. */
void explanation_for_event(const struct state *before, const struct explanation_query *query,
                           struct explanation *out);
