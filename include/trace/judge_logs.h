/* trace/judge_logs.h - judges a recording that is made of log files.
 *
 * Nobody is accused by what is inferred.  So only these are judged:
 *   S1  where a leader needs a majority: two members have each logged that they won the same term
 *   S2  two could act at once, by their own lines, however their clocks differ
 */
#ifndef TRACE_JUDGE_LOGS_H
#define TRACE_JUDGE_LOGS_H

#include "trace/judge_safety.h"
#include "trace/logged.h"

struct judge_logs {
    struct logs_header logs;
    struct names names;
    struct term_set won[NODES_MAX];
    bool any_won;
    bool proven, suspected; /* that two could act at once */
};

void judge_logs_init(struct judge_logs *self, const struct trace_header *header);
void judge_logs_event(struct judge_logs *self, const struct event *event,
                      struct violation out[VIOLATIONS_MAX], int *count);
struct unjudged judge_logs_unjudged(const struct judge_logs *self);

#endif
