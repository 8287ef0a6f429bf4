/* One row of a service's survey: when its fault begins and ends, and what the service must do.
 *
 * Nobody tells us the service's lease, and a fault that is shorter tests nothing.  So a trial has
 * no fixed scenario: it looks at the work and says what to play next.  It has four stages: the
 * start, the fault, the recovery, and a last step in which the copy that works is crashed.
 *
 * In the row without a fault the start lasts long, and the restart of a waiting copy takes the
 * place of the fault.
 *
 * This module does no I/O.  bench/survey/survey_advice.h puts a trial into words.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "bench/survey/survey_faults.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/summary.h"
#include "systems/subject/trace/work.h"

#define TRIAL_LOOK_US (100 * US_PER_MS) /* call trial_next() at least this often */
#define TRIAL_TAKEOVER_S 70             /* the usual limit of a takeover: a lease of 60 s fits */
#define TRIAL_GUESS_US (15 * US_PER_S)  /* a fault lasts so long while no lease is known */
#define TRIAL_QUIET_US (60 * US_PER_S)  /* the row without a fault waits so long */

/* What all trials of a survey share.  Each time is 0 if it is not given, or not known yet. */
struct trial_times {
    int64_t for_us, failover_us, patience_us, max_downtime_us, every_us; /* these options */

    int64_t lease_us;     /* the longest takeover from a holder that had fallen silent */
    int64_t handover_us;  /* the longest from one whose connections were closed */
    bool is_lock_kept;    /* a holder that was away has kept its lock for as long as we wait */
    bool is_lease_coming; /* a trial that runs beside this one may yet show the lease */
};

enum trial_stage { TRIAL_START, TRIAL_FAULT, TRIAL_RECOVERY, TRIAL_LAST_STEP, TRIAL_OVER };

/* What the advice is about; the verdict is that of the run.  Of several, the first counts. */
enum trial_failure {
    TRIAL_PASSES,
    TRIAL_SPLIT_BRAIN,    /* two copies worked for longer than --overlap */
    TRIAL_NO_FAILOVER,    /* nobody took over from a holder that was down */
    TRIAL_NOBODY_WORKS,   /* the work did not go on after the repair */
    TRIAL_TWO_TAKE_OVER,  /* in the last step */
    TRIAL_NONE_TAKE_OVER, /* likewise */
    TRIAL_LONG_OUTAGE,    /* beyond --max-downtime */
};

/* The loss of a holder. */
struct trial_takeover {
    uint8_t old_holder, new_holder; /* NODE_NONE: there is none, so far */
    struct node_set stopped;        /* in the last step; their last lines are no takeover */
    int64_t from_us;
    int64_t took_us; /* TIME_NEVER without a new holder */
};

/* The changes of the first lock's holder while nothing is done to the service. */
struct trial_moves {
    uint8_t holder;
    uint32_t count;
    int64_t last_us;
    int64_t shortest_us, longest_us; /* between two of them */
};

/* A time that has not happened is TIME_PAST. */
struct service_trial {
    const struct fault_form *fault;
    char statements[SURVEY_STATEMENTS_BYTES]; /* the latest that had to be put together */
    struct trial_times *times;                /* borrowed */
    enum trial_stage stage;
    int64_t began_us[TRIAL_OVER + 1];
    const char *waits_for; /* completes "waiting for ..."; static storage */
    int64_t limit_us;      /* when that wait ends at the latest, or TIME_NEVER */

    /* The results, once it is over.  A stage that was left out has the length 0. */
    enum trial_failure failure;
    bool lacks_worker;  /* a wait for a copy to work has reached its limit */
    bool has_violation; /* a judge has found one */
    bool is_overlong;   /* a stage has lasted longer than it should have, by what is known now */
    bool is_store_lost; /* the store has not come back, so nothing is known of the service */
    struct trial_takeover failover, last_step;
    bool has_two_successors; /* the last step has ended in a split brain */
    struct summary summary;  /* these two are as they were before the last step */
    struct work work;
    struct work_overlap last_overlap; /* the latest at the end */
    int64_t down_us;                  /* the length of an outage that goes on at the end, or 0 */

    /* Evidence for what to change. */
    enum command_kind began_with;
    struct trial_moves moves;
    uint8_t restarted;      /* in the row without a fault, or NODE_NONE */
    int64_t planned_us;     /* the length of a fault that is to outlast the lease */
    int64_t known_us;       /* the longest takeover that was known when the last wait began */
    int64_t store_away_us;  /* the last time at which the store did not serve */
    bool has_store_moved;   /* another node of the store has become its leader */
    bool is_store_wiped;    /* it has come back empty */
    bool is_store_killed;   /* its graceful shutdown took too long */
    struct work_gap outage; /* the longest while the store served */
    uint32_t exits;         /* of all copies, since the store has served after the repair */
    char last_words[EVENT_TEXT_BYTES]; /* of the last of these */

    /* The rest is private. */
    bool is_asked;          /* the statements that begin the next stage have been handed out */
    bool has_awaited_lease; /* the recovery has, beyond the time that was planned */
    uint8_t store_leader;   /* before the fault */
    uint64_t split_brains;  /* violations of S2 before the last step */
    int64_t calm_us;        /* since when exactly one copy works, and none starts or waits */
    int64_t waited_us;      /* when the old holder of a split brain last waited for the store */
};

/* Before the first event of a run.  The trial adds what it learns to *times. */
void trial_begin(struct service_trial *self, const struct fault_form *fault,
                 struct trial_times *times);
/* Takes the next event, after the monitor has. */
void trial_event(struct service_trial *self, const struct monitor *monitor,
                 const struct event *event);
/* Returns the statements to play now, one on each line, or "".  Call it when the last ones have
 * taken effect, until the stage is TRIAL_OVER. */
const char *trial_next(struct service_trial *self, const struct monitor *monitor, int64_t now_us);

/* The limit of a wait changes with what other trials show, so it becomes an `expect` only when the
 * wait is over.  Both may add nothing.  The first adds the line that a scenario needs before the
 * statements just returned, so that the outages until then do not count for a later `expect`. */
void trial_add_met_expectation(const struct service_trial *self, struct text *out);
void trial_add_missed_expectation(const struct service_trial *self, const char *old_holder,
                                  struct text *out);

/* Returns how long a stage has lasted, in a trial that is over. */
static inline int64_t trial_stage_us(const struct service_trial *self, enum trial_stage stage) {
    return self->began_us[stage + 1] - self->began_us[stage];
}
/* Does the holder fall silent in this fault, so that a takeover shows the lease? */
bool trial_shows_lease(const struct fault_form *fault);
/* Does the length of this fault, or of the watch after it, follow from the lease? */
bool trial_goes_by_lease(const struct fault_form *fault);
/* Returns for how long a fault must last to outlast a lease that has shown in such a takeover. */
int64_t trial_outlast_us(int64_t takeover_us);
