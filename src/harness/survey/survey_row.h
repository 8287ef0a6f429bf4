/* The state machine of a survey row, which tests one fault on one cluster:
 *
 *     baseline -> fault -> failover -> (repair) -> recovery -> (last step)
 *
 * Rolling restarts, repeated failovers and a restore go through the phases from the fault to the
 * recovery several times, and keep the evidence of the latest round.
 *
 * The baseline checks that the cluster is steady before the fault.  A phase passes once the cluster
 * has served clients continuously for a window (steady_window_us()), and otherwise ends at its
 * deadline; see assets/manual/results.md.
 *
 * The state machine does no I/O: it reads the monitor, and returns actions for its caller.  A row
 * is plain data, which a worker process passes to its parent.  Times are cluster time.
 */
#pragma once

#include <stdint.h>

#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_links.h"
#include "harness/survey/survey_service.h"
#include "core/checker/monitor.h"
#include "core/scenario/faults.h"
#include "core/trace/event.h"
#include "core/trace/summary.h"
#include "systems/subject/scenario/steady.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/impact.h"

#define SURVEY_SOAK_US (60 * US_PER_S)           /* duration of a long baseline */
#define SURVEY_SHUTDOWN_GRACE_US (30 * US_PER_S) /* maximum wait for a shutdown after SIGTERM */
enum { SURVEY_SCRIPT_BYTES = 8192, SURVEY_PROBLEM_BYTES = 600 };
enum { SURVEY_ROUNDS = 3, SURVEY_RESTORE_ROUNDS = 2 }; /* of SEQUENCE_REPEATED and _RESTORE */

enum survey_phase {
    PHASE_BASELINE,
    PHASE_FAULT,
    PHASE_FAILOVER,
    PHASE_RECOVERY,
    /* Crashes the leader to show that a standby can take over: in a service, the instance that lost
     * the lock in the fault, if one did.  Used only if the health of standbys cannot be queried. */
    PHASE_LAST_STEP,
    SURVEY_PHASE_COUNT
};

enum phase_result {
    PHASE_NOT_REACHED, /* or not completed */
    PHASE_SKIPPED,     /* the fault had no effect, or the phase does not apply */
    PHASE_PASSED,
    PHASE_ACCEPTED, /* it failed, as survey_plan.accepted_checks allows */
    PHASE_INCONCLUSIVE,
    PHASE_FAILED,
};

/* Why a phase did not pass. */
enum phase_problem {
    PROBLEM_NONE,
    PROBLEM_NOT_SERVED,
    PROBLEM_CLIENT_STUCK, /* the external client was not served, but a fresh one was */
    PROBLEM_STORE_DOWN,   /* the lock store of a service was unavailable */
    PROBLEM_UNHEALTHY,    /* see unhealthy_nodes */
    PROBLEM_NO_TAKEOVER,  /* leadership had to move, but did not */
    PROBLEM_NO_SHUTDOWN,  /* a node did not stop */
    PROBLEM_UPGRADE,      /* an upgrade did not take effect */
    PROBLEM_VIOLATION,    /* a property was violated in the baseline */
    PROBLEM_APP,          /* the application (--app) did not recover, or cannot be checked */
    /* The takeover in the last step took longer than the fault was observed. */
    PROBLEM_FAULT_TOO_SHORT,
};

struct phase_evidence {
    enum phase_result result;
    enum phase_problem problem;
    int64_t from_us, until_us;
    int64_t timeout_us;            /* excluding the extension for CPU contention */
    bool was_overloaded;           /* CPU contention exceeded the maximum extension */
    struct served_interval served; /* the latest period of continuous service */
    bool has_served;               /* some such period lasted a whole window */
    /* When the cluster recovered, or 0.  After that the phase waits only for the application. */
    int64_t cluster_recovered_us;

    /* The leader at the start of the phase, and the first other leader.  Each may be NODE_NONE. */
    uint8_t leader, successor;
    int64_t takeover_us; /* when the successor was first seen */

    struct node_set checked_nodes, unhealthy_nodes;
    struct member_health node_health[NODES_MAX];
    char problem_text[SURVEY_PROBLEM_BYTES]; /* untrusted: may quote a node's output */
};

/* An operator procedure from the system's definition file.  `nodes` is empty if it did not run. */
struct operator_procedure {
    struct short_text action;
    struct node_set nodes, failed;
    char output[EVENT_TEXT_BYTES]; /* untrusted */
};

/* One failover of SEQUENCE_REPEATED or SEQUENCE_RESTORE. */
struct survey_round {
    uint8_t leader, successor; /* as in struct phase_evidence */
    bool has_passed;           /* otherwise its failure was accepted */
};

struct survey_plan {
    const struct fault_template *fault;
    int64_t fault_time_us; /* --set fault-time, or 0 */
    /* A phase that fails only in these ways does not fail the row, which goes on where it can. */
    uint32_t accepted_checks;
    bool ignores_violations; /* the row also goes on after a violation that fails its run */
};

struct survey_row {
    struct survey_plan plan;
    struct survey_link link; /* for SEQUENCE_EACH_LINK; the caller sets it before the fault */

    struct phase_evidence phase[SURVEY_PHASE_COUNT];
    enum survey_phase current_phase;
    uint32_t failed_checks; /* the kinds of failure of the phases, in all rounds */
    struct impacts impacts;
    struct node_set targets; /* of the fault */
    uint8_t first_leader;    /* at the first fault, or NODE_NONE */
    /* When the first fault, the latest fault and the latest repair began, or TIME_NEVER. */
    int64_t fault_us, last_fault_us, repair_us;
    int64_t observation_us;      /* how long a fault is observed if no node takes over */
    bool was_down_at_repair;     /* if so, the measured outage is only a lower bound */
    bool was_app_down_at_repair; /* likewise, for --app */
    bool was_forced_down;        /* the repair killed a node that was still shutting down */
    struct operator_procedure preparation, procedure;
    uint8_t last_survivor;     /* the only instance that the last step left, or NODE_NONE */
    struct node_set restarted; /* by a rolling restart or upgrade, so far */
    int round_count;           /* the failovers that were completed */
    struct survey_round rounds[SURVEY_ROUNDS];

    /* Metrics up to the start of the last step, or up to the end of a row that has none. */
    struct summary summary;
    uint64_t election_count;          /* since the fault */
    int64_t downtime_before_fault_us; /* as known when the fault began */
    struct service_log service;
    char script[SURVEY_SCRIPT_BYTES]; /* a scenario that reproduces the row */

    /* The rest is private. */
    int step;
    int64_t step_start_us; /* TIME_NEVER until the previous action is done */
    bool is_rolling;       /* the nodes are being restarted one by one */
    uint8_t rolling_node;  /* NODE_NONE: the fault's own target */
    bool is_abandoned;     /* a round did not pass, and later steps would replace its evidence */
    uint8_t leader;        /* before the latest event */
    int64_t script_us, acted_us, compared_us, probed_us, unhealthy_us;
};

struct survey_action {
    enum survey_action_kind {
        SURVEY_WAIT,    /* see wait_description */
        SURVEY_RUN,     /* run `statements` as a scenario */
        SURVEY_COMPARE, /* compare the data of all nodes */
        SURVEY_REPORT,  /* report `phase`, which has ended */
        SURVEY_END,
    } kind;
    char statements[2 * SURVEY_STATEMENTS_BYTES];
    enum survey_phase phase;
    const char *wait_description;  /* static storage */
    int64_t since_us, deadline_us; /* of the wait; the deadline may be TIME_NEVER */
};

void survey_row_init(struct survey_row *self, struct survey_plan plan);
/* Handles the next event, after the monitor has processed it. */
void survey_row_handle_event(struct survey_row *self, const struct monitor *monitor,
                             const struct event *event);
/* Runs the row's steps that are due, and returns the next action.  Once the cluster has started,
 * call this after each event and at least every STEADY_POLL_US, but not while statements are still
 * running. */
struct survey_action survey_row_advance(struct survey_row *self, const struct monitor *monitor,
                                        int64_t now_us);

/* Returns the time from the baseline to the end of a row if each of its waits lasts until its
 * deadline, on a machine that is not busy.  `monitor` has seen no event, and the cluster takes
 * startup_us to start. */
int64_t survey_row_max_duration_us(struct survey_plan plan, const struct monitor *monitor,
                                   int64_t startup_us);

static inline bool survey_row_tests_service(const struct survey_row *self) {
    return self->plan.fault->survey->scope != SCOPE_SYSTEM;
}

static inline bool survey_row_has_last_step(const struct survey_row *self) {
    return self->phase[PHASE_LAST_STEP].from_us > 0;
}

static inline bool survey_row_has_fault(const struct survey_row *self) {
    return self->plan.fault->survey->sequence != SEQUENCE_NO_FAULT;
}

static inline bool survey_row_restores(const struct survey_row *self) {
    return self->plan.fault->survey->sequence == SEQUENCE_RESTORE;
}

/* Returns true during the failovers between the backup and the restore. */
static inline bool survey_row_is_before_restore(const struct survey_row *self) {
    return survey_row_restores(self) && self->round_count < SURVEY_RESTORE_ROUNDS;
}

/* Returns true if the monitor has already reported the problem of the phase. */
static inline bool survey_row_is_violation(const struct survey_row *self, enum survey_phase phase) {
    const enum phase_problem problem = self->phase[phase].problem;
    const bool is_app_still_down =
        phase >= PHASE_RECOVERY && (self->failed_checks & CHECK_BIT(CHECK_APP_NO_RECOVERY)) != 0;
    return problem == PROBLEM_VIOLATION || (problem == PROBLEM_APP && !is_app_still_down);
}

/* Returns the first phase that failed, other than as accepted.  If none failed, returns the first
 * inconclusive phase, or SURVEY_PHASE_COUNT if there is none. */
enum survey_phase survey_row_failed_phase(const struct survey_row *self);
/* Returns how long the takeover of the last step took, or SUMMARY_UNMEASURED. */
int64_t survey_row_final_takeover_us(const struct survey_row *self);
