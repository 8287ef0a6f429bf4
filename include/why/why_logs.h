/* The situation and the answers to "why?" for a run that is known from log files only. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "base/text.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/names.h"
#include "trace/state.h"
#include "view/view.h"
#include "why/situation.h"
#include "why/why.h"

/* Who leads, and two remarks, which may be "". */
struct situation {
    enum tone tone;
    char says[3][SYNOPSIS_BYTES];
};

/* Says in three short lines who leads at now_us, as far as the logs show. */
void why_logs_situation(const struct view *view, const struct names *names, int64_t now_us,
                        struct situation *out);

/* Appends a remark on a member's status, such as "follows b"; may add nothing. */
void why_logs_remark(const struct view *view, const struct names *names, uint8_t node,
                     struct text *out);

#define LOGS_CUT_OFF "probably partitioned"

/* The member's term; TERM_NONE also if the last one that it logged is probably over. */
uint32_t why_logs_term(const struct state *state, uint8_t node);

/* Appends "last in logs 3 s ago", or, if the logs are being followed (`live`), "last heard of 3
 * s ago". */
void why_logs_add_heard(const struct view *view, uint8_t node, int64_t now_us, bool live,
                        struct text *out);

/* Appends how the members' clocks differ: "Times are by the clock of a; in the end b's is 2.3 s
 * fast." */
void why_logs_add_clocks(const struct trace_header *header, const struct names *names,
                         struct text *out);

/* Fills *out with a member's status, its term, and when it was last heard of. */
void why_member(const struct view *view, uint8_t node, int64_t now_us, struct why *out);

/* Fills *out with what happened, and from which line of which log that is known. */
void why_logged(const struct trace_header *header, const struct event *event, struct why *out);
