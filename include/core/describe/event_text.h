/* What an event is, in words.  The narrator, counterexamples, reports and the dashboard choose
 * which events they tell, and take the sentences from here.  A subject's own events are worded by
 * the `describe` of their rows.  For a whole incident see incident.h, and for reasons
 * explanation_event.h. */
#pragma once

#include <stdbool.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/config.h"
#include "core/trace/event.h"
#include "core/trace/state.h"

/* Adds "B votes for A in term 1 (valid for 270 ms)".  `elect` is the run's: an expectation is told
 * with its timers, and no check is claimed that its broken rules skip. */
void event_describe(const struct event *event, const struct elect_config *elect, struct text *out);

/* Adds what the event's node would say, such as "I am the leader!", or nothing if it has no news.
 * Returns false if this is no event of which a node speaks. */
bool event_quote(const struct event *event, const struct state *before, struct text *out);

/* Adds the first short fields of a program's message that event_describe() leaves out, such as
 * ", granted false"; nothing for a body that was too long to be kept whole. */
void event_add_body(const struct event *send, struct text *out);
/* Adds how a node of the built-in election grants a pre-vote, or refuses a heartbeat its vote. */
void event_describe_reply(const struct event *send, struct text *out);
/* Adds a message once for all its receivers.  One of the built-in election must be direct. */
void event_describe_broadcast(const struct event *send, struct node_set receivers,
                              const struct state *state, struct text *out);

/* What comes before a program's word for a role in a sentence.  Only words that are known to be
 * nouns get an article: "is a follower" and "is an observer", but "is starting". */
const char *role_article(const char *role);
