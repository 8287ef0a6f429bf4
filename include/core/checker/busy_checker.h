/* Decides which failures of a run may have been caused by an overloaded machine.  A failure is
 * "certain" if machine load cannot explain it. */
#pragma once

#include <stdint.h>

#include "core/trace/busy.h"
#include "core/trace/event.h"
#include "core/trace/summary.h"

struct monitor;

/* A failure and its rank.  The failure with the highest rank is the run's main failure; see
 * main_failure_rank() in monitor.c. */
struct ranked_failure {
    int rank; /* 0: nothing has failed */
    bool is_violation;
    uint8_t property; /* if is_violation */
    uint32_t line;    /* scenario line of an expectation; 0 if entered interactively */
    uint8_t node;     /* the node whose program failed, or NODE_NONE */
    bool has_exited;  /* that program exited */
};

/* The condition that exceeded a time limit.  It determines how the overrun is measured. */
enum overdue_kind {
    OVERDUE_UNTRACKED, /* the overrun cannot be measured */
    OVERDUE_FIRST_LEADER,
    OVERDUE_OUTAGE,
    OVERDUE_OVERLAP,           /* two nodes claim to lead */
    OVERDUE_SPLIT_BRAIN_TOTAL, /* total time with two active leaders */
};

/* A failure that depends on timing during the interval in missed_limit. */
struct timed_failure {
    struct ranked_failure failure;
    struct missed_limit missed_limit;
    enum overdue_kind overdue;
    bool needs_leader; /* the limit cannot be met while no node is viable */
    /* OVERDUE_SPLIT_BRAIN_TOTAL: the total when the limit began to apply. */
    int64_t initial_total_us;
};

/* A timed failure with an empty interval, which machine load cannot explain. */
#define TIMED_FAILURE_CERTAIN ((struct timed_failure){ .overdue = OVERDUE_UNTRACKED })
/* Returns the timed failure for a limit of limit_us that expired at until_us. */
struct timed_failure timed_failure_from_limit(int64_t limit_us, int64_t until_us,
                                              enum overdue_kind overdue);

enum { TIMED_FAILURES_MAX = 16 }; /* an older failure is classified permanently and evicted */

/* Part of struct monitor; zero-initialized. */
struct busy_checker {
    struct ranked_failure certain; /* highest-ranked certain failure that is not in `timed` */
    /* highest-ranked uncertain failure evicted from `timed` */
    struct ranked_failure uncertain;
    int64_t error_from_us, error_until_us; /* interval of the last EVENT_ERROR */
    /* The times without any viable node (monitor_viable_nodes()), in which the run waited for a
     * repair and not for a CPU: those that have ended, and the start of the current one. */
    struct busy blocked;
    bool is_blocked;
    int64_t blocked_since_us;
    int timed_count;
    struct timed_failure timed[TIMED_FAILURES_MAX]; /* oldest first */
};

/* Records an EVENT_EXPECT or EVENT_VIOLATION that fails the run. */
void busy_checker_add_failure(struct monitor *monitor, const struct event *event,
                              const struct ranked_failure *failure);
/* Handles an event already applied to the state.  Returns true if the certainty of a failure may
 * have changed. */
bool busy_checker_handle_event(struct monitor *monitor, const struct event *event);
/* Returns the time until which the run must continue to make up for delays caused by machine load.
 * Considers only time limits that started by planned_end_us.  Returns TIME_DISTANT_PAST if no
 * extension is needed. */
int64_t busy_checker_pending_until_us(const struct monitor *monitor, int64_t planned_end_us);
/* Returns summary_of() the run, in which no downtime without a viable node counts as CPU wait. */
struct summary busy_checker_summary(const struct monitor *monitor, int64_t now_us);
/* Sets *out to the main failure, preferring a certain one.  Returns true if *out is certain.
 * Requires at least one failure. */
bool busy_checker_main_failure(const struct monitor *monitor, struct ranked_failure *out);
