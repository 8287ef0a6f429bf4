/* Tracks the latest text search in the logs of a real system or service.
 *
 * Logs are not part of a trace.  For `expect log` and `expect no log`, the scenario runner issues
 * the command `search-log`, and the cluster responds with at most one SYSTEM_EVENT_SEARCHED
 * (systems/node/log_scanner.h).  A new search cancels the previous one.
 */
#pragma once

#include <stdint.h>

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

enum search_result {
    SEARCH_PENDING,    /* no result yet; never in an event */
    SEARCH_FOUND,      /* the event has the node and the line */
    SEARCH_ABSENT,     /* no line contains the text; only in a search `so-far` */
    SEARCH_INCOMPLETE, /* not found, but part of a node's log was unreadable */
    SEARCH_RESULT_COUNT
};

/* Zero-initialize before use. */
struct log_search {
    uint64_t number; /* counts the searches from 1; 0 before the first */
    char search_text[SEARCH_TEXT_BYTES];
    enum search_result result;
    uint8_t node;
    char line[EVENT_TEXT_BYTES];
};

void log_search_begin(struct log_search *self, const struct command *command);
void log_search_set_result(struct log_search *self, const struct event *event);
/* Appends the result: "B logged: +sdown master main". */
void log_search_describe(const struct log_search *self, struct text *out);
void log_search_describe_event(const struct event *event, struct text *out);
