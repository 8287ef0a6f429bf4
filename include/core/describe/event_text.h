/* Formats events as sentences, for the narrator, counterexamples, reports and the dashboard.
 * Subject-specific events are formatted by the describe() callback of their row.  See incident.h
 * for whole incidents, and explanation_event.h for explanations. */
#pragma once

#include <stdbool.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Appends a sentence such as "B votes for A in term 1 (valid for 270 ms)".  `elect` supplies the
 * run's timers for expectations, and its broken rules, so that no skipped check is mentioned. */
void event_describe(const struct event *event, const struct elect_config *elect, struct text *out);

/* Appends the node's announcement of the event, such as "I am the leader!", or nothing if nothing
 * has changed.  Returns false for events that nodes do not announce. */
bool event_describe_announcement(const struct event *event, const struct state *before,
                                 struct text *out);

/* Appends the first few short fields of a program's message that event_describe() omits, such as ",
 * granted false".  Appends nothing if the body was truncated. */
void event_append_body(const struct event *send, struct text *out);
/* Appends that a node of the built-in election grants a pre-vote, or denies its vote to a
 * heartbeat. */
void event_describe_reply(const struct event *send, struct text *out);
/* Appends one sentence for a message sent to all `receivers`.  In the built-in election, the
 * message must be a direct one. */
void event_describe_broadcast(const struct event *send, struct node_set receivers,
                              const struct state *state, struct text *out);

/* Returns the article for a role that a program reports.  Only known nouns get one: "is a follower"
 * and "is an observer", but "is starting". */
const char *role_article(const char *role);
