/* Formats events as sentences, for the narrator, counterexamples, reports and the dashboard.  An
 * EVENT_CUSTOM is formatted by event->custom_info->describe().  See incident.h for whole incidents,
 * and explanation_event.h for explanations. */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/cluster_config.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Appends a sentence such as "B votes for A in term 1 (valid for 270 ms)".  cluster->timers is used
 * to format expectations.  cluster->broken_rules is used to omit checks that --break has
 * disabled. */
void event_describe(const struct event *event, const struct cluster_config *cluster,
                    struct text *out);

/* Appends the node's first-person announcement of the event, such as "I am the leader!".  Appends
 * nothing if the node's status is unchanged.  Returns false for events that nodes do not
 * announce. */
bool event_describe_announcement(const struct event *event, const struct state *before,
                                 struct text *out);

/* Appends up to three short JSON fields of a node program's message, such as ", granted false".
 * Skips `type` and `term`.  Appends nothing if the body was truncated. */
void event_append_body(const struct event *send, struct text *out);
/* Appends a node's reply in the built-in election: it grants a pre-vote, or forwards a heartbeat
 * without voting. */
void event_describe_reply(const struct event *send, struct text *out);
/* Appends one sentence for a message sent to all `receivers`.  In the built-in election, the
 * message must be a direct one. */
void event_describe_broadcast(const struct event *send, struct node_set receivers,
                              const struct state *state, struct text *out);
