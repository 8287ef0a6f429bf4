/* Decides which failures of a run a busy machine can explain. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "core/trace/busy.h"
#include "core/trace/event.h"

struct monitor;

/* The failure that says most about a run: see main_failure_rank() in monitor.c. */
struct main_failure {
    int rank; /* 0: nothing has failed */
    bool is_violation;
    uint8_t property; /* of a violation */
    uint32_t line;    /* of an expectation in its scenario; 0: it was typed */
    uint8_t node;     /* whose program has failed, or NODE_NONE, */
    bool has_exited;  /* and whether by exiting */
};

/* What has outlasted a time limit, if the run shows for how much longer it goes on. */
enum overdue_kind {
    OVERDUE_UNTRACKED, /* no event tells more about it */
    OVERDUE_FIRST_LEADER,
    OVERDUE_OUTAGE,
    OVERDUE_OVERLAP,           /* two nodes claim to lead */
    OVERDUE_SPLIT_BRAIN_TOTAL, /* two are seen to act, and all such times are added up */
};

/* A failure that hangs on what did or did not happen within a span of time. */
struct timed_failure {
    struct main_failure failure;
    struct missed_limit miss;
    enum overdue_kind overdue;
    int64_t uncounted_us; /* of a total: what it was before the limit began to count */
};

/* An empty span: no waiting can explain the failure. */
#define TIMED_FAILURE_CERTAIN ((struct timed_failure){ .overdue = OVERDUE_UNTRACKED })
/* Returns the span of a limit of this length, which was missed at until_us. */
struct timed_failure timed_failure_from_limit(int64_t limit_us, int64_t until_us,
                                              enum overdue_kind overdue);

enum { TIMED_FAILURES_MAX = 16 }; /* of older ones only the judgement is kept */

/* Part of struct monitor; it begins as zeroes. */
struct busy_checker {
    struct main_failure certain;   /* the main one of those that no waiting will explain */
    struct main_failure uncertain; /* the main one of older ones that waiting has explained */
    int64_t error_from_us, error_until_us; /* the span of the last EVENT_ERROR */
    int count;
    struct timed_failure timed[TIMED_FAILURES_MAX]; /* oldest first */
};

/* Takes the EXPECT or VIOLATION event that fails the run as `failure`. */
void busy_checker_add_failure(struct monitor *monitor, const struct event *event,
                              const struct main_failure *failure);
/* Takes any event, after the state has.  Returns whether the judgement may have changed. */
bool busy_checker_event(struct monitor *monitor, const struct event *event);
/* Returns until when a run should go on, to give a limit that had begun by planned_end_us the time
 * which waiting has taken from it; or TIME_PAST. */
int64_t busy_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Requires a failure.  Sets *out to the main one, and returns whether that is certain: a busy
 * machine cannot explain it.  One that is certain is preferred to all that are not. */
bool busy_checker_main_failure(const struct monitor *monitor, struct main_failure *out);
