/* Building an answer line by line. */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/node.h"
#include "election/message.h"
#include "election/protocol.h"
#include "election/rules.h"
#include "trace/event.h"
#include "trace/state.h"
#include "why/why.h"
#include "why/why_event.h"

/* Adds a line, formatted as by text_addf().  label: NULL for that of its kind. */
void why_add(struct why *out, enum why_kind kind, const char *label, const char *format, ...)
    __attribute__((format(printf, 4, 5)));
#define why_say(out, kind, ...) why_add(out, kind, NULL, __VA_ARGS__)
#define why_answer(out, ...) why_say(out, WHY_IS_SAYS, __VA_ARGS__)
#define why_so(out, ...) why_say(out, WHY_IS_SO, __VA_ARGS__)
#define why_if(out, ...) why_say(out, WHY_IS_WHAT_IF, __VA_ARGS__)
#define why_see(out, ...) why_say(out, WHY_IS_SOURCE, __VA_ARGS__)
#define why_fact(out, label, ...) why_add(out, WHY_IS_NOTE, label, __VA_ARGS__)
/* A guard is the condition, worded as if it held, then a colon and the facts. */
#define why_guard(out, held, ...) why_say(out, (held) ? WHY_IS_HELD : WHY_IS_FAILED, __VA_ARGS__)

/* Names the rule of the protocol that fired, and where to read it. */
void why_rule(enum protocol_rule rule, struct why *out);
/* Call where `rule` makes a difference.  If the run breaks it, says so and returns true. */
bool why_broken(const struct state *state, enum rule rule, struct why *out);
/* Sorts the lines by kind. */
void why_sort(struct why *out);

/* Like why_names(). */
const char *why_words(const char *format, ...) __attribute__((format(printf, 1, 2)));
const char *why_time(int64_t us); /* "120 ms" */
const char *why_ago(int64_t us);  /* "120 ms ago", "just now" */
/* "2 of 5": how many of the voters are in the set. */
const char *why_votes(const struct state *state, struct node_set set);

/* An event that follows from a decision of the built-in election. */
void why_decision(const struct state *before, const struct why_case *about, struct why *out);
/* Two of its guards in words, which also explain a node's status. */
const char *why_free(const struct state *state, uint8_t node, int64_t now_us, bool held);
const char *why_quorum(const struct state *state, enum message_kind kind, struct node_set votes);

/* What an event of a real system means, or how it is known; NULL: nothing special. */
const char *why_in_system(const struct event *event);
