/* What one run of a survey shows beside its result.  It is plain data, and follows the events. */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/survey/survey_links.h"
#include "bench/survey/survey_proof.h"
#include "bench/survey/survey_trial.h"
#include "core/judge/monitor.h"
#include "core/scenario/faults.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/summary.h"

#define SURVEY_BEFORE_US (3 * US_PER_S) /* a real system runs so long before its fault */
#define SURVEY_AFTER_US (20 * US_PER_S) /* and after it, unless it has settled sooner */
#define SURVEY_CALM_US (10 * US_PER_S)  /* to have settled, all must look well at least so long */
enum { SURVEY_SCRIPT_BYTES = 4096 };

struct survey_plan {
    const struct fault_form *fault;
    struct trial_times times; /* a real system has only `for_us` */
    bool only_learns;         /* it is in no table, and is only there to show the lease */
    bool has_clients, has_app, must_fail_over, has_last_step;
};

struct survey_row {
    struct survey_plan plan;
    struct survey_proof proof;
    int64_t fault_us, repair_us; /* when they began, or TIME_NEVER */

    /* Of a real system. */
    struct survey_link link;
    uint64_t elections;     /* since the fault */
    int64_t down_before_us; /* the downtime that was known when the fault began */
    int64_t restless_us;    /* the last time at which the cluster did not look settled, or 0 */

    struct trial_takeover last_step; /* its from_us is TIME_NEVER until it begins */
    struct summary before_last_step;
    bool lacks_failover; /* nobody has taken over from the leader that the fault has stopped */

    /* Of a service. */
    struct service_trial trial;
    char script[SURVEY_SCRIPT_BYTES]; /* what was played, as a scenario */
};

/* The row must not move afterwards. */
void survey_row_begin(struct survey_row *self, struct survey_plan plan);
/* Takes the next event, after the monitor has. */
void survey_row_event(struct survey_row *self, const struct monitor *monitor,
                      const struct event *event);

bool survey_row_is_of_service(const struct survey_row *self);

/* Has a real system settled?  Then every node has been ready, and every client served, for as long
 * as any of its timeouts may run.  Ask after each event from the repair on.  Without clients, or
 * after a fault that never ends, nothing shows that no more harm is coming, and the answer is no.
 */
bool survey_row_has_settled(struct survey_row *self, const struct monitor *monitor, int64_t now_us);
