/* The latest search for a text in the logs of a real system or a service, as its events tell it.
 *
 * Logs are no part of a trace.  So for `expect log` and `expect no log` the player gives the
 * command `search-log`, and the cluster answers with at most one SYSTEM_EVENT_SEARCHED
 * (systems/node/log_scanner.h). There is one search at a time: a new one ends the last. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

enum search_result {
    SEARCH_PENDING,    /* there is no answer yet; no event has this */
    SEARCH_FOUND,      /* the event has the node and the line */
    SEARCH_ABSENT,     /* not with SEARCH_ONWARD: no line has the text */
    SEARCH_INCOMPLETE, /* likewise, but a part of that node's log could not be read */
    SEARCH_RESULT_COUNT
};

/* Begin with zeroes. */
struct log_search {
    uint64_t number; /* from 1; 0: there has been none */
    char search_text[SEARCH_TEXT_BYTES];
    enum search_result result;
    uint8_t node;
    char line[EVENT_TEXT_BYTES];
};

/* Takes the command `search-log`. */
void log_search_begin(struct log_search *self, const struct command *command);
/* Takes a SYSTEM_EVENT_SEARCHED. */
void log_search_set_result(struct log_search *self, const struct event *event);
/* Writes the result: "B has logged: +sdown master main". */
void log_search_describe(const struct log_search *self, struct text *out);
/* The same for a SYSTEM_EVENT_SEARCHED. */
void log_search_describe_event(const struct event *event, struct text *out);
