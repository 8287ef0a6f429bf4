/* trace/judge.h - judges a run, event by event.
 *
 * Some of the judges ask how the ring stands.  It is not theirs: whoever keeps it lends it.
 */
#ifndef TRACE_JUDGE_H
#define TRACE_JUDGE_H

#include "trace/judge_channel.h"
#include "trace/judge_liveness.h"
#include "trace/judge_logs.h"
#include "trace/judge_programs.h"
#include "trace/judge_safety.h"
#include "trace/property.h"

struct judge {
    struct judge_safety safety;
    struct judge_channel channel;
    struct judge_liveness liveness;
    struct judge_programs programs; /* instead of `safety`, which knows the built-in election */
    struct judge_logs logs;         /* instead of all others */
    int64_t max_outage_us;          /* O1; 0: not judged */
    int64_t too_long_us;            /* when the outage began that O1 was reported for; TIME_PAST */
    uint64_t may_lose; /* W1: so many writes are allowed to be gone, or have been reported */
};

void judge_init(struct judge *self, const struct trace_header *header);
/* Feed the next event, and fold it into `state`: deadlines are judged by how the ring stood until
 * then, the rest by how it stands now.  Returns how many properties were broken
 * (0..VIOLATIONS_MAX), written to out.  EXPECT and VIOLATION events tell of the run and are no part
 * of it: only time passes.
 * A property is reported each time it is broken anew, not again for the same fact. */
int judge_event(struct judge *self, struct state *state, const struct event *event,
                struct violation out[VIOLATIONS_MAX]);
/* Cluster time has reached now_us without a further event: deadlines. */
int judge_time(struct judge *self, const struct state *state, int64_t now_us,
               struct violation out[VIOLATIONS_MAX]);
/* Until when a run has to go on, without new commands, so that all is answered that was open at
 * asked_us: two have just begun to lead, or somebody follows a node that has not said that it
 * leads.  Ask again after each event: the answer may have come.  TIME_PAST: nothing is open. */
int64_t judge_open_us(const struct judge *self, const struct state *state, int64_t asked_us);

/* What could not be judged up to now, and why. */
struct unjudged judge_unjudged(const struct judge *self, const struct state *state, int64_t now_us);

#endif
