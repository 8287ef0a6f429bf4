/* The survey row state machine.  A row is a list of steps, each a function that is called until it
 * returns true. */
#include "harness/survey/survey_row.h"

#include <string.h>

#include "core/checker/busy_checker.h"
#include "core/scenario/statement.h"
#include "harness/survey/survey_checks.h"
#include "harness/survey/survey_faults.h"
#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/busy.h"
#include "core/trace/command.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/subject/checker/app_checker.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

/* Added to the failover time, for a fault to take effect. */
#define EFFECT_MARGIN_US (15 * US_PER_S)
#define COMPARISON_US                                                                              \
    (5 * US_PER_S) /* a comparison that begins at the deadline may still finish                    \
                    */
/* A comparison of the nodes' data begins this long before its window ends. */
#define COMPARISON_LEAD_US US_PER_S
#define TCP_BACKOFF_MAX_US (120 * US_PER_S)
enum {
    MAX_EXTENSIONS = 3,       /* CPU contention adds at most this many timeouts to a deadline */
    STALE_LEADER_WINDOWS = 4, /* observation time for an old leader that is still active */
};

struct row_step {
    struct survey_row *row;
    const struct fault_template *definition; /* see select_fault() */
    const struct fault_survey *fault;        /* definition->survey */
    const struct monitor *monitor;
    const struct state *state;
    const struct system_state *system;
    const struct system_setup *setup;
    int64_t now_us;
    bool is_first_call;
    struct survey_action *out;
};

/* Sets the fault of the current step.  It is the row's own, except before a restore. */
static void select_fault(struct row_step *self) {
    self->definition = survey_row_is_before_restore(self->row)
                           ? survey_fault_find("kill", &self->monitor->header)
                           : self->row->plan.fault;
    self->fault = self->definition->survey;
}

/* ---- durations ---- */

static int64_t window_us(const struct row_step *self) {
    return steady_window_us(self->state, self->monitor->header.programs.overlap_us);
}

/* Returns the time in which a fault is detected and its consequences show. */
static int64_t detection_us(const struct row_step *self) {
    const int64_t failover_us = state_failover_us(self->state);
    return steady_round_to_periods_us(self->state, failover_us + failover_us / 4 + window_us(self));
}

static int64_t soak_us(const struct row_step *self) {
    const int64_t specified_us = self->row->plan.fault_time_us;
    return time_max(
        steady_round_to_periods_us(self->state, specified_us > 0 ? specified_us : SURVEY_SOAK_US),
        detection_us(self));
}

static int64_t observation_us(const struct row_step *self) {
    /* Each job may have its own lock, whose lease no takeover would reveal. */
    const bool hides_lease = self->setup->groups.has_job && !self->setup->has_app &&
                             self->setup->is_failover_assumed && self->fault->target == NULL &&
                             self->fault->expected_impact != IMPACT_NODES_STOPPED;
    return hides_lease ? soak_us(self) : detection_us(self);
}

/* Returns --set wait-timeout if it is set.  Otherwise returns the default timeout plus extra_us. */
static int64_t timeout_us(const struct row_step *self, int64_t extra_us) {
    const int64_t us = state_recovery_timeout_us(self->state);
    return self->setup->configured_wait_timeout_us > 0
               ? us
               : steady_round_to_periods_us(self->state, us + extra_us);
}

static int64_t effect_timeout_us(const struct row_step *self) {
    return time_max(state_failover_us(self->state) + EFFECT_MARGIN_US,
                    self->row->plan.fault_time_us);
}

/* A node may have to start, and TCP backs off for as long as the fault has lasted. */
static int64_t recovery_timeout_us(const struct row_step *self, int64_t startup_us,
                                   int64_t fault_length_us) {
    return timeout_us(self, startup_us + time_min(fault_length_us, TCP_BACKOFF_MAX_US));
}

/* ---- actions ---- */

static bool wait_for(const struct row_step *self, const char *description, int64_t deadline_us) {
    self->out->wait_description = description;
    self->out->since_us = self->row->step_start_us;
    self->out->deadline_us = deadline_us;
    return false;
}

/* Adds statements to the row's scenario, to be run at at_us. */
static void record_statements(const struct row_step *self, int64_t at_us, const char *statements) {
    struct survey_row *row = self->row;
    const size_t length = strlen(row->script);
    struct text rest = text_init(row->script + length, sizeof row->script - length);

    survey_statements_append(statements, time_max(at_us - row->script_us, 0), &rest);
    row->script_us = self->now_us;
}

/* Runs statements, and records them as `recorded`. */
static bool run_statements(const struct row_step *self, const char *statements,
                           const char *recorded) {
    struct text lines = text_init(self->out->statements, sizeof self->out->statements);
    if (statements[0] == '\0')
        return true;

    self->out->kind = SURVEY_RUN;
    survey_statements_append(statements, 0, &lines);
    record_statements(self, self->now_us, recorded);
    self->row->script_us = TIME_NEVER;
    return true;
}

/* ---- phases ---- */

static bool has_failed(const struct row_step *self) {
    return (self->monitor->verdict.violations > 0 && !self->row->plan.ignores_violations) ||
           survey_row_failed_phase(self->row) != SURVEY_PHASE_COUNT;
}

static struct phase_evidence *begin_phase(const struct row_step *self, enum survey_phase which,
                                          int64_t limit_us) {
    struct phase_evidence *phase = &self->row->phase[which];
    *phase = (struct phase_evidence){ .from_us = self->now_us,
                                      .timeout_us = limit_us,
                                      .served = served_interval_begin(self->now_us),
                                      .leader = self->row->leader,
                                      .successor = NODE_NONE };
    self->row->current_phase = which;
    self->row->compared_us = TIME_NEVER;
    return phase;
}

static bool end_phase(const struct row_step *self, struct phase_evidence *phase,
                      enum phase_result result) {
    phase->result = result;
    phase->until_us = self->now_us;
    self->out->kind = SURVEY_REPORT;
    self->out->phase = (enum survey_phase)(phase - self->row->phase);
    return true;
}

static bool accepts(const struct row_step *self, uint32_t checks) {
    return checks != 0 && (checks & ~self->row->plan.accepted_checks) == 0;
}

/* Ends a phase that has failed in the ways that `checks` names. */
static bool fail_phase(const struct row_step *self, struct phase_evidence *phase, uint32_t checks) {
    self->row->failed_checks |= checks;
    return end_phase(self, phase, accepts(self, checks) ? PHASE_ACCEPTED : PHASE_FAILED);
}

/* Returns true if the system has no majority left, or no node that could lead. */
static bool is_blocked(const struct row_step *self) {
    return !self->system->has_store && set_is_empty(monitor_viable_nodes(self->monitor));
}

/* Returns how long the nodes have waited for a CPU, if that can explain the delay. */
static int64_t cpu_wait_us(const struct row_step *self, const struct phase_evidence *phase) {
    const struct node_set broken = health_broken_nodes(self->state, self->now_us);
    if (is_blocked(self) || !set_is_empty(set_intersect(broken, phase->unhealthy_nodes)) ||
        (!self->system->has_store && health_is_outage_certain(self->state) &&
         phase->served.first_us == TIME_NEVER))
        return 0;
    return busy_waited_us(&self->state->busy, phase->from_us, self->now_us);
}

static int64_t deadline_us(const struct row_step *self, const struct phase_evidence *phase,
                           int64_t from_us) {
    return from_us + phase->timeout_us +
           health_backoff_extension_us(self->state, &self->monitor->header, from_us) +
           time_min(cpu_wait_us(self, phase), MAX_EXTENSIONS * phase->timeout_us);
}

/* Returns the kind of failure of a phase that has missed its deadline. */
static uint32_t missed_checks(const struct row_step *self, const struct phase_evidence *phase) {
    switch (phase - self->row->phase) {
    case PHASE_BASELINE:
        return 0;
    case PHASE_FAULT:
        return CHECK_BIT(CHECK_NO_SHUTDOWN);
    case PHASE_FAILOVER:
        return CHECK_BIT(CHECK_NO_FAILOVER);
    case PHASE_LAST_STEP:
        return CHECK_BIT(CHECK_NO_STANDBY);
    default:
        if (phase->problem == PROBLEM_CLIENT_STUCK)
            return CHECK_BIT(CHECK_STUCK_CLIENT) |
                   (set_is_empty(phase->unhealthy_nodes) ? 0 : CHECK_BIT(CHECK_UNHEALTHY_MEMBER));
        return phase->problem == PROBLEM_UNHEALTHY &&
                       !summary_of(self->state, self->now_us).is_ongoing[SUMMARY_DOWNTIME]
                   ? CHECK_BIT(CHECK_UNHEALTHY_MEMBER)
                   : CHECK_BIT(CHECK_NO_RECOVERY);
    }
}

/* Records the problem of a phase whose deadline has passed.  Returns true if that is a failure,
 * which it is not if the deadline was only assumed and more time might help. */
static bool record_problem(const struct row_step *self, struct phase_evidence *phase,
                           enum phase_problem problem) {
    const bool is_deadline_configured =
        self->setup->configured_wait_timeout_us > 0 || !self->setup->is_failover_assumed;
    /* A service's lease says nothing about how long its store takes to restart. */
    const bool awaits_store =
        problem == PROBLEM_STORE_DOWN && phase != &self->row->phase[PHASE_FAILOVER];

    phase->problem = problem;
    /* A machine that keeps serving a client can explain only a member that is slow to catch up. */
    phase->was_overloaded =
        cpu_wait_us(self, phase) > MAX_EXTENSIONS * phase->timeout_us &&
        ((problem == PROBLEM_UNHEALTHY && !self->system->has_store) ||
         !health_is_any_client_served(self->state, HEALTH_PERSISTENT_US, self->now_us));
    return (is_deadline_configured || is_blocked(self)) && !awaits_store && !phase->was_overloaded;
}

static bool end_phase_at_deadline(const struct row_step *self, struct phase_evidence *phase,
                                  enum phase_problem problem) {
    return record_problem(self, phase, problem)
               ? fail_phase(self, phase, missed_checks(self, phase))
               : end_phase(self, phase, PHASE_INCONCLUSIVE);
}

/* Returns true, and records the failure, if the cluster serves, but without a member or not the
 * running client, and that is accepted.  The phase then goes on to check the application. */
static bool record_tolerable_problem(const struct row_step *self, struct phase_evidence *phase,
                                     enum phase_problem problem) {
    const uint32_t tolerable = CHECK_BIT(CHECK_UNHEALTHY_MEMBER) | CHECK_BIT(CHECK_STUCK_CLIENT);
    if (!record_problem(self, phase, problem))
        return false;

    const uint32_t checks = missed_checks(self, phase);
    if (!accepts(self, checks) || (checks & ~tolerable) != 0)
        return false;

    self->row->failed_checks |= checks;
    return true;
}

/* ---- waiting for evidence ---- */

/* What a phase requires in addition to one window of continuous service. */
struct phase_goal {
    int64_t until_us;  /* service must continue at least until this time */
    bool needs_health; /* of all nodes, throughout the window */
    bool needs_takeover;
};

/* Returns max(start of the phase, last time the lock store was down), capped at the phase's
 * timeout. */
static int64_t store_recovered_us(const struct row_step *self, const struct phase_evidence *phase) {
    const int64_t down_us = self->row->service.store_down_us;
    return time_min(time_max(phase->from_us, down_us), phase->from_us + phase->timeout_us);
}

static void observe_service(const struct row_step *self, struct phase_evidence *phase) {
    const struct node_set leaders = set_intersect(state_leaders(self->state, self->now_us),
                                                  steady_reachable_nodes(self->state));
    const struct node_set others =
        phase->leader != NODE_NONE ? set_without(leaders, phase->leader) : leaders;

    served_interval_update(&phase->served, self->state, self->now_us);
    if (phase->successor == NODE_NONE && !set_is_empty(others)) {
        phase->successor = set_first(others);
        phase->takeover_us = self->now_us;
    }
}

static void record_unhealthy(const struct row_step *self, struct phase_evidence *phase,
                             struct node_set nodes) {
    struct text problem = text_init(phase->problem_text, sizeof phase->problem_text);
    steady_describe_unhealthy(self->state, nodes, self->now_us, &problem);
    phase->unhealthy_nodes = nodes;
}

/* Starts a comparison halfway to the timeout, since it also shows why a member is not ready. */
static void request_diagnosis(const struct row_step *self, const struct phase_evidence *phase) {
    if (self->system->health.compares_data && self->row->probed_us < phase->from_us &&
        self->now_us > phase->from_us + phase->timeout_us / 2) {
        self->row->probed_us = self->now_us;
        self->out->kind = SURVEY_COMPARE;
    }
}

/* An unhealthy node restarts the window, and is remembered for two windows, since it may flap. */
static void observe_health(const struct row_step *self, struct phase_evidence *phase) {
    struct survey_row *row = self->row;
    const struct node_set nodes = steady_unhealthy_nodes(self->state, phase->from_us, self->now_us);

    if (!set_is_empty(nodes)) {
        record_unhealthy(self, phase, nodes);
        phase->served = served_interval_begin(self->now_us);
        row->unhealthy_us = self->now_us;
        row->compared_us = TIME_NEVER;
        request_diagnosis(self, phase);
    } else if (self->now_us > row->unhealthy_us + 2 * window_us(self)) {
        record_unhealthy(self, phase, SET_EMPTY);
    }
}

/* Returns true if the members' data is equal.  The first call in a window requests the
 * comparison. */
static bool members_match(const struct row_step *self, struct phase_evidence *phase) {
    struct survey_row *row = self->row;
    if (self->system->has_roles_by_work)
        return true;

    if (row->compared_us == TIME_NEVER) {
        row->compared_us = self->now_us;
        self->out->kind = SURVEY_COMPARE;
        return false;
    }

    record_unhealthy(self, phase,
                     health_unhealthy_nodes(self->state, self->system->system_nodes,
                                            row->compared_us, self->now_us));
    return set_is_empty(phase->unhealthy_nodes);
}

static void record_goal(const struct row_step *self, const struct phase_evidence *phase,
                        const struct phase_goal *goal) {
    const int64_t limit_us = (phase->timeout_us + 2 * window_us(self)) / US_PER_S * US_PER_S;
    const struct short_text limit = short_duration(limit_us);
    struct text lines = text_local(SURVEY_STATEMENTS_BYTES);

    if (goal->needs_takeover && self->fault->scope != SCOPE_REPLICATED_STORE)
        text_appendf(&lines, "expect leader in others within %s\n", limit.data);
    if (self->system->app.is_present)
        text_appendf(&lines, "expect served within %s\nwait app settled\n", limit.data);
    if (goal->needs_health || !self->system->app.is_present)
        text_appendf(&lines, "expect %s within %s\n", goal->needs_health ? "steady" : "served",
                     limit.data);
    if (goal->needs_health && !self->system->has_roles_by_work)
        text_appendf(&lines, "expect ready within %s\n", limit.data);

    record_statements(self, phase->has_served ? goal->until_us - window_us(self) : 0, lines.data);
}

/* Before the repair, a stuck client is one of the ways in which a failover can fail. */
static bool is_client_stuck(const struct row_step *self) {
    return self->row->current_phase == PHASE_RECOVERY && !self->system->has_store &&
           health_client_is_stuck(self->state);
}

static enum phase_problem diagnose_problem(const struct row_step *self,
                                           struct phase_evidence *phase, bool is_served) {
    const bool is_store_down = state_store_is_unavailable(self->state);
    if (!is_served && is_client_stuck(self)) {
        struct text problem = text_local(SURVEY_PROBLEM_BYTES);
        health_describe_stuck_client("", &problem);
        if (!set_is_empty(phase->unhealthy_nodes))
            text_appendf(&problem, "; %s", phase->problem_text);
        text_copy(phase->problem_text, sizeof phase->problem_text, problem.data);
        return PROBLEM_CLIENT_STUCK;
    }
    if (!is_store_down && !set_is_empty(phase->unhealthy_nodes))
        return PROBLEM_UNHEALTHY;
    if (is_served)
        return PROBLEM_NO_TAKEOVER;

    text_copy(phase->problem_text, sizeof phase->problem_text, steady_unserved_text(self->state));
    return is_store_down ? PROBLEM_STORE_DOWN : PROBLEM_NOT_SERVED;
}

/* Returns the text that follows "waiting for". */
static const char *describe_wait(const struct row_step *self, const struct phase_evidence *phase,
                                 const struct phase_goal *goal) {
    if (goal->needs_health && self->row->compared_us != TIME_NEVER && !is_client_stuck(self))
        return "the members' data to match";
    if (self->row->unhealthy_us == self->now_us)
        return "all nodes to be healthy";
    if (goal->needs_takeover)
        return "another leader";
    if (phase->served.first_us == TIME_NEVER)
        return "service to resume";
    return phase->has_served ? "delayed effects" : "steady service";
}

/* Waits for the application after the cluster has recovered, and ends the phase.  The fault is held
 * meanwhile, since a repair would reset the connections on which an application hangs. */
static bool await_app(const struct row_step *self, struct phase_evidence *phase) {
    const struct app *app = &self->system->app;
    /* After an accepted outage, each phase gives the application its full time again. */
    const bool is_accepted = accepts(self, CHECK_BIT(CHECK_APP_OUTAGE));
    const int64_t last_us =
        time_max(app_deadline_us(app, phase->cluster_recovered_us),
                 is_accepted && app_is_checked(app)
                     ? time_plus(phase->cluster_recovered_us, app->recovery_limit_us)
                     : TIME_DISTANT_PAST);
    if (!app->is_present || app->condition == APP_RECOVERED)
        return end_phase(self, phase,
                         phase->problem == PROBLEM_NONE ? PHASE_PASSED : PHASE_ACCEPTED);
    if (self->now_us < last_us)
        return wait_for(self, "your application to recover", TIME_NEVER);

    const bool has_failed = app_has_failed(app);
    if (has_failed && !is_accepted && !app_outage_fails(app, &app->last))
        return end_phase(self, phase,
                         PHASE_NOT_REACHED); /* an earlier outage has decided the row */

    const struct custom_unchecked_reason *inconclusive =
        app_checker_unchecked_reason(app, self->now_us);
    phase->problem = PROBLEM_APP;
    text_copy(phase->problem_text, sizeof phase->problem_text,
              inconclusive != NULL ? inconclusive->inconclusive_text
                                   : "your application did not recover");
    if (!has_failed || self->monitor->is_failure_uncertain)
        return end_phase(self, phase, PHASE_INCONCLUSIVE);
    if (!is_accepted)
        return end_phase(self, phase, PHASE_FAILED);

    const bool is_repaired = self->row->current_phase >= PHASE_RECOVERY;
    return fail_phase(self, phase,
                      CHECK_BIT(is_repaired ? CHECK_APP_NO_RECOVERY : CHECK_APP_OUTAGE));
}

/* Waits until the goal is met or the deadline has passed, and then ends the phase. */
static bool await_goal(const struct row_step *self, struct phase_evidence *phase,
                       struct phase_goal goal) {
    const struct served_interval *interval = &phase->served;
    if (phase->cluster_recovered_us > 0)
        return await_app(self, phase);
    if (goal.needs_health)
        observe_health(self, phase);

    const int64_t window_end_us = time_plus(interval->first_us, window_us(self));
    const int64_t end_us = time_max(window_end_us, goal.until_us);
    const bool is_served =
        served_interval_has_lasted_until(interval, self->state, end_us, self->now_us);
    phase->has_served |=
        served_interval_has_lasted_until(interval, self->state, window_end_us, self->now_us);

    /* A stuck client must not hide that the members differ. */
    const bool is_nearly_served =
        self->now_us >= end_us - COMPARISON_LEAD_US || is_client_stuck(self);
    const bool is_healthy = !goal.needs_health || (is_nearly_served && members_match(self, phase));
    const bool is_met = is_served && is_healthy && !goal.needs_takeover;
    if (self->out->kind == SURVEY_COMPARE)
        return false;

    /* A late outage gets a full timeout, and a served interval that began in time may finish. */
    int64_t from_us =
        state_store_is_unavailable(self->state) ? phase->from_us : store_recovered_us(self, phase);
    if (phase->has_served && !goal.needs_takeover)
        from_us = time_max(from_us, goal.until_us);
    int64_t last_us = deadline_us(self, phase, from_us);
    if (interval->first_us <= last_us)
        last_us = time_max(last_us, end_us + interval->max_gap_us + COMPARISON_US);
    if (!is_met && self->now_us < last_us)
        return wait_for(self, describe_wait(self, phase, &goal), last_us);

    record_goal(self, phase, &goal);
    for (uint8_t node = 0; node < self->state->cluster.node_count; node++)
        phase->node_health[node] = *health_of(self->state, node);
    phase->checked_nodes =
        self->system->has_store ? state_instances(self->state) : self->system->system_nodes;
    if (is_met) {
        record_unhealthy(self, phase, SET_EMPTY);
    } else {
        const enum phase_problem problem = diagnose_problem(self, phase, is_served);
        if (!record_tolerable_problem(self, phase, problem))
            return end_phase_at_deadline(self, phase, problem);
    }

    phase->cluster_recovered_us = self->now_us;
    return await_app(self, phase);
}

/* ---- baseline ---- */

/* A long baseline shows a lock that is never renewed.  Before a failover, it shows standbys that
 * stop competing after a while. */
static bool has_long_baseline(const struct survey_row *row) {
    return !survey_row_has_fault(row) || (survey_row_tests_service(row) &&
                                          row->plan.fault->survey->sequence == SEQUENCE_REPEATED);
}

static bool check_baseline(const struct row_step *self) {
    struct phase_evidence *phase = &self->row->phase[PHASE_BASELINE];
    if (self->is_first_call)
        begin_phase(self, PHASE_BASELINE, timeout_us(self, 0));

    const int64_t until_us =
        phase->from_us + (has_long_baseline(self->row) ? soak_us(self) : window_us(self));
    observe_service(self, phase);
    if (has_failed(self) && self->now_us >= until_us) {
        phase->problem = PROBLEM_VIOLATION;
        record_statements(self, self->now_us, "end");
        return end_phase(self, phase,
                         self->monitor->is_failure_uncertain ? PHASE_INCONCLUSIVE : PHASE_FAILED);
    }

    return await_goal(self, phase, (struct phase_goal){ until_us, .needs_health = true });
}

/* ---- fault ---- */

/* Returns the names of `nodes` as they appear in a statement. */
static struct short_text node_list(struct node_set nodes) {
    struct short_text names = {};
    struct text out = text_init(names.data, sizeof names.data);
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(nodes, node))
            text_appendf(&out, "%s%s", out.length > 0 ? " " : "", node_name(node));
    }

    return names;
}

/* Returns the instance that must win a service's next failover: the first holder, if it has lost
 * the lock.  Otherwise returns NODE_NONE, as with several locks, since one instance need not be
 * able to hold them all. */
static uint8_t required_successor(const struct row_step *self) {
    const struct survey_row *row = self->row;
    return survey_row_tests_service(row) && self->system->work.lock_count == 1 &&
                   row->leader != row->first_leader
               ? row->first_leader
               : NODE_NONE;
}

/* Returns the targets of a fault that forces a failover: the leader, or all the instances that
 * could win instead of required_successor(). */
static struct short_text failover_targets(const struct row_step *self) {
    const uint8_t successor = required_successor(self);
    return successor != NODE_NONE ? node_list(set_without(state_instances(self->state), successor))
                                  : short_format("leader");
}

/* Returns the targets of the fault as they appear in a statement. */
static struct short_text target_selector(const struct row_step *self) {
    const struct survey_link_end *end = self->row->link.end;
    if (self->fault->sequence == SEQUENCE_EACH_LINK)
        return short_format("%s %s", node_name(end[0].node), node_name(end[1].node));
    if (self->row->rolling_node != NODE_NONE)
        return short_format("%s", node_name(self->row->rolling_node));
    return self->fault->target != NULL ? short_format("%s", self->fault->target)
                                       : failover_targets(self);
}

static bool is_upgrading(const struct survey_row *row) {
    return row->is_rolling && survey_needs_upgrade(row->plan.fault->survey);
}

static bool inject_fault(const struct row_step *self) {
    struct survey_row *row = self->row;
    const struct short_text target = target_selector(self);
    const struct fault_params params = { .target = target.data,
                                         .from = node_name(row->link.end[0].node),
                                         .to = node_name(row->link.end[1].node) };
    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);

    const char *procedure_key =
        survey_fault_procedure_key(self->definition, &self->monitor->header, row->is_rolling);
    row->preparation.action = action_for_fault(self->setup->pre_fault_actions, procedure_key);
    row->procedure.action = action_for_fault(self->setup->post_fault_actions, procedure_key);
    if (row->preparation.action.data[0] != '\0')
        text_appendf(&statements, "call %s %s\n", row->preparation.action.data, target.data);
    if (header_is_scheduled(&self->monitor->header))
        text_append(&statements, "wait job\n");
    if (is_upgrading(row))
        text_appendf(&statements, "call " VERB_UPGRADE " %s", target.data);
    else
        survey_fault_format_injection(self->definition, params, &statements);

    row->observation_us = observation_us(self);
    row->last_fault_us = TIME_NEVER;
    begin_phase(self, PHASE_FAULT, timeout_us(self, 0));
    return run_statements(self, statements.data, statements.data);
}

static bool is_shutting_down(const struct state *state) {
    for (uint8_t node = 0; node < state->cluster.node_count; node++) {
        if (state->node[node].live && state->node[node].stop_cause == STOP_SHUTDOWN)
            return true;
    }

    return false;
}

/* Ends the row as inconclusive: the upgrade did not work, which is not a failure of the cluster. */
static bool abort_upgrade(const struct row_step *self, const char *problem) {
    struct phase_evidence *phase = &self->row->phase[PHASE_FAULT];
    phase->problem = PROBLEM_UPGRADE;
    text_copy(phase->problem_text, sizeof phase->problem_text, problem);
    return end_phase(self, phase, PHASE_INCONCLUSIVE);
}

static bool check_effect(const struct row_step *self) {
    const struct survey_row *row = self->row;
    struct phase_evidence *phase = &self->row->phase[PHASE_FAULT];

    if (is_shutting_down(self->state)) {
        const bool must_stop = row->is_rolling && !survey_row_tests_service(row);
        const int64_t last_us = must_stop ? deadline_us(self, phase, row->step_start_us)
                                          : row->step_start_us + SURVEY_SHUTDOWN_GRACE_US;
        if (self->now_us < last_us)
            return wait_for(self, "the shutdown", last_us);
        if (!must_stop)
            return end_phase(self, phase, PHASE_PASSED);

        record_statements(self, self->now_us,
                          text_temp("expect role %s down within 1s", node_name(row->rolling_node)));
        return end_phase_at_deadline(self, phase, PROBLEM_NO_SHUTDOWN);
    }

    if (is_upgrading(row) && !set_has(self->system->last_call.succeeded, row->rolling_node))
        return abort_upgrade(self, self->system->last_call.result_text);
    if (row->impacts.count[self->fault->expected_impact] > 0)
        return end_phase(self, phase, PHASE_PASSED);

    /* A switchover counts once its command has succeeded, which has its own timeout. */
    if (!set_is_empty(state_nodes_with_action(self->state))) {
        self->row->acted_us = self->now_us;
        return wait_for(self, "the end of the action", TIME_NEVER);
    }

    const int64_t last_us = time_max(row->step_start_us, row->acted_us) + effect_timeout_us(self);
    return self->now_us < last_us ? wait_for(self, "the fault to take effect", last_us)
                                  : end_phase(self, phase, PHASE_SKIPPED);
}

/* ---- failover ---- */

/* Returns true if a new leader shows that the fault was detected.  It does not if nodes share or
 * rotate the role. */
static bool is_fault_detected(const struct row_step *self, const struct phase_evidence *phase) {
    return phase->successor != NODE_NONE && phase->leader != NODE_NONE &&
           !self->state->is_multi_primary && !work_lock_is_intermittent(&self->system->work, 0);
}

/* Returns true if the old leader has been active alongside its successor, without a violation so
 * far. */
static bool has_stale_leader(const struct row_step *self, const struct phase_evidence *phase) {
    const struct work_instance *old = &self->system->work.instance[phase->leader];
    if (self->state->violation_counts[PROPERTY_SINGLE_LEADER] > 0)
        return false;
    if (!state_is_measured_by_work(self->state))
        return set_has(state_running_leaders(self->state, self->now_us), phase->leader);

    return old->worked_us > phase->takeover_us && old->ended_us < old->worked_us &&
           old->exit_count == 0;
}

static int64_t observed_until_us(const struct row_step *self, const struct phase_evidence *phase) {
    const int64_t held_us =
        phase->from_us + time_max(self->row->plan.fault_time_us, self->setup->lease_us);
    if (is_fault_detected(self, phase))
        return time_max(held_us,
                        phase->takeover_us +
                            window_us(self) *
                                (has_stale_leader(self, phase) ? STALE_LEADER_WINDOWS : 1));

    const int64_t from_us =
        self->fault->is_total_outage ? phase->from_us : store_recovered_us(self, phase);
    return time_max(held_us, from_us + self->row->observation_us);
}

static bool check_failover(const struct row_step *self) {
    struct survey_row *row = self->row;
    struct phase_evidence *phase = &row->phase[PHASE_FAILOVER];
    if (self->is_first_call)
        begin_phase(self, PHASE_FAILOVER, timeout_us(self, 0))->leader =
            row->phase[PHASE_FAULT].leader;

    const bool is_repaired = row->repair_us != TIME_NEVER;
    if (row->phase[PHASE_FAULT].result < PHASE_PASSED ||
        (self->fault->is_total_outage && is_repaired))
        return end_phase(self, phase, PHASE_SKIPPED);

    observe_service(self, phase);
    const int64_t until_us = observed_until_us(self, phase);
    if (self->fault->is_total_outage)
        return self->now_us < until_us ? wait_for(self, "the end of the fault", until_us)
                                       : end_phase(self, phase, PHASE_SKIPPED);

    const bool has_moved = self->fault->scope == SCOPE_REPLICATED_STORE
                               ? row->service.has_store_failed_over
                               : phase->successor != NODE_NONE;
    return await_goal(
        self, phase,
        (struct phase_goal){ until_us, .needs_takeover = self->fault->moves_leader && !has_moved });
}

/* Returns true if the failover phase ended in an outage.  A service may keep working without its
 * store. */
static bool is_down(const struct row_step *self) {
    if (!self->fault->is_total_outage &&
        self->row->phase[PHASE_FAILOVER].problem != PROBLEM_NOT_SERVED &&
        self->row->phase[PHASE_FAILOVER].problem != PROBLEM_STORE_DOWN)
        return false;

    return !state_is_measured_by_work(self->state) ||
           work_metrics(&self->system->work, self->now_us).is_down;
}

static bool hold_fault(const struct row_step *self) {
    struct survey_row *row = self->row;
    const int64_t until_us = row->phase[PHASE_FAULT].from_us + row->plan.fault_time_us;
    if (self->now_us < until_us)
        return wait_for(self, "the end of the fault", until_us);

    row->was_down_at_repair |= survey_fault_repair(self->definition)[0] != '\0' && is_down(self);
    return true;
}

/* ---- recovery ---- */

static bool revives_nodes(const char *statements) {
    for (const char *at = statements, *end = at + strlen(at); at < end;) {
        struct statement statement;
        struct statement_error error;
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        if (statement_parse(line, length, NODES_MAX, &statement, &error) &&
            statement.kind == STATEMENT_COMMAND && statement.command.kind == COMMAND_REVIVE)
            return true;
    }

    return false;
}

static bool repair_fault(const struct row_step *self) {
    struct survey_row *row = self->row;
    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);

    text_append(&statements, is_upgrading(row) ? "" : survey_fault_repair(self->definition));
    if (self->setup->has_fencing && !set_is_empty(state_down(self->state)) &&
        !revives_nodes(statements.data))
        text_append(&statements, "\nrevive all");

    row->repair_us = self->now_us;
    row->was_app_down_at_repair |= statements.length > 0 && app_has_failed(&self->system->app) &&
                                   !self->system->app.last.is_quiet;
    row->was_forced_down |= is_shutting_down(self->state);
    return run_statements(self, statements.data, statements.data);
}

static bool run_procedure(const struct row_step *self) {
    const struct survey_row *row = self->row;
    const char *action = row->procedure.action.data;
    if (action[0] == '\0' || row->phase[PHASE_FAULT].result < PHASE_PASSED)
        return true;

    const struct short_text target = target_selector(self);
    return run_statements(
        self, text_temp("call %s %s", action, node_list(row->targets).data),
        text_temp("call %s %s", action,
                  text_equal(target.data, "leader") ? "old-leader" : target.data));
}

/* Returns the minimum time to observe the recovery.  A lease can still expire after a store has
 * returned, or after a clock was reset to the true time. */
static int64_t recovery_minimum_us(const struct row_step *self) {
    return self->system->has_store &&
                   (self->fault->is_total_outage || self->fault->clock_jump != NULL)
               ? self->row->observation_us
               : 0;
}

static bool check_recovery(const struct row_step *self) {
    struct survey_row *row = self->row;
    struct phase_evidence *phase = &row->phase[PHASE_RECOVERY];

    if (self->is_first_call) {
        const int64_t fault_length_us = row->repair_us - row->phase[PHASE_FAULT].from_us;
        begin_phase(self, PHASE_RECOVERY,
                    recovery_timeout_us(self, self->state->ready_us, fault_length_us));
    }

    observe_service(self, phase);
    const int64_t back_us = store_recovered_us(self, phase);
    if (await_goal(
            self, phase,
            (struct phase_goal){ back_us + recovery_minimum_us(self), .needs_health = true }))
        return true;

    /* Without writes to read back, waiting for the deadline cannot change a failed row. */
    const bool is_decided = self->monitor->verdict.exit == EXIT_VIOLATED && has_failed(self) &&
                            state_is_measured_by_work(self->state) &&
                            phase->served.first_us == TIME_NEVER;
    if (!is_decided || self->now_us < back_us + row->observation_us)
        return false;

    record_statements(self, self->now_us, "end");
    return end_phase(self, phase, PHASE_NOT_REACHED);
}

/* ---- the last step ---- */

/* Returns true if only a takeover can show that the standbys work. */
static bool needs_last_step(const struct row_step *self) {
    const bool has_only_roles = header_is_custom_system(&self->monitor->header) &&
                                !self->setup->has_clients && !self->setup->has_app;
    return (self->system->has_roles_by_work || has_only_roles) && !self->state->is_multi_primary;
}

/* The crash must neither mask a missing job nor interrupt one, so it waits until the jobs so far
 * are checked, and then for the gap after a job, if there is one. */
static bool awaits_jobs(const struct row_step *self) {
    const struct work *work = &self->system->work;
    if (!work_is_scheduled(work))
        return false;

    const int64_t idle_us = work_idle_timeout_us(work, 0), from_us = self->row->step_start_us;
    const bool is_break =
        self->now_us - work->instance[work->lock[0].last_worker].worked_us < idle_us / 3 &&
        set_is_empty(work->lock[0].open);
    return self->now_us < jobs_pending_until_us(&self->system->jobs, from_us) ||
           (!is_break && self->now_us < from_us + idle_us);
}

static bool crash_leader(const struct row_step *self) {
    struct survey_row *row = self->row;
    if (!needs_last_step(self) || has_failed(self))
        return true;
    if (awaits_jobs(self))
        return wait_for(self, "the end of a job", TIME_NEVER);

    /* A crash frees every kind of lock, and no service can delay it. */
    struct text statements = text_local(SURVEY_STATEMENTS_BYTES);
    text_appendf(&statements, "crash %s", failover_targets(self).data);
    row->last_survivor = required_successor(self);

    /* The holder may have kept its token through a wipe, or drawn the same one from a reset
     * counter.  Only the token that an empty store gives to another instance distinguishes the
     * two. */
    const struct tokens *tokens = &self->system->tokens;
    if (tokens->lock[0].has_token && tokens->wiped_us > tokens->lock[0].acquired_us)
        text_append(&statements, "\ncrash store\nwipe store\nrevive store");

    row->summary = busy_checker_summary(self->monitor, self->now_us);
    service_log_close(&row->service, self->state, self->now_us);
    begin_phase(self, PHASE_LAST_STEP, timeout_us(self, 0));
    return run_statements(self, statements.data, statements.data);
}

/* Returns true if the last step shows that the fault ended before it could be detected. */
static bool was_fault_too_short(const struct row_step *self) {
    const struct survey_row *row = self->row;
    const struct phase_evidence *last = &row->phase[PHASE_LAST_STEP];
    const int64_t observed_us = time_max(row->observation_us, row->plan.fault_time_us);

    return self->setup->is_failover_assumed && is_fault_detected(self, last) &&
           row->phase[PHASE_FAULT].result == PHASE_PASSED &&
           row->phase[PHASE_FAILOVER].successor == NODE_NONE &&
           last->takeover_us - store_recovered_us(self, last) >
               observed_us + cpu_wait_us(self, last);
}

static bool check_last_step(const struct row_step *self) {
    struct phase_evidence *phase = &self->row->phase[PHASE_LAST_STEP];
    if (!survey_row_has_last_step(self->row))
        return true;

    observe_service(self, phase);
    if (!await_goal(self, phase, (struct phase_goal){}))
        return false;

    if (phase->result == PHASE_PASSED && was_fault_too_short(self)) {
        phase->problem = PROBLEM_FAULT_TOO_SHORT;
        phase->result = PHASE_INCONCLUSIVE;
    }

    return true;
}

/* ---- rounds ---- */

/* Jumps back to the step after the baseline if there is another round.  Ends the row instead if
 * this round's failover failed or was inconclusive. */
static bool repeat_if(const struct row_step *self, bool has_next_round) {
    self->row->is_abandoned = self->row->phase[PHASE_FAILOVER].result > PHASE_ACCEPTED;
    if (has_next_round)
        self->row->step = 0;
    return true;
}

/* Discards the evidence of the previous fault, which must not count for the next. */
static void clear_evidence(struct survey_row *row) {
    row->repair_us = TIME_NEVER;
    row->impacts = (struct impacts){};
    row->election_count = 0;
    row->phase[PHASE_FAULT] = row->phase[PHASE_FAILOVER] = row->phase[PHASE_RECOVERY] =
        (struct phase_evidence){ .leader = NODE_NONE, .successor = NODE_NONE };
}

static void record_round(struct survey_row *row) {
    const struct phase_evidence *phase = &row->phase[PHASE_FAILOVER];
    row->rounds[row->round_count++] =
        (struct survey_round){ phase->leader, phase->successor,
                               phase->result == PHASE_PASSED &&
                                   row->phase[PHASE_RECOVERY].result == PHASE_PASSED };
}

static bool repeat_failover(const struct row_step *self) {
    struct survey_row *row = self->row;
    if (row->phase[PHASE_FAILOVER].result < PHASE_PASSED || has_failed(self))
        return true;

    record_round(row);
    if (row->round_count < SURVEY_ROUNDS)
        clear_evidence(row);
    return repeat_if(self, row->round_count < SURVEY_ROUNDS);
}

/* ---- backup and restore ---- */

static bool take_backup(const struct row_step *self) {
    return run_statements(self, "backup all", "backup all");
}

/* Ends a failover before the restore, or the row if the failover did not pass. */
static bool end_round(const struct row_step *self) {
    struct survey_row *row = self->row;
    row->is_abandoned = row->phase[PHASE_FAILOVER].result > PHASE_ACCEPTED;
    if (row->is_abandoned)
        return true;

    record_round(row);
    clear_evidence(row);
    row->procedure = row->preparation = (struct operator_procedure){};
    return true;
}

/* ---- rolling restarts ---- */

/* Returns the nodes that have yet to be restarted.  Proxies and spares have no version. */
static struct node_set pending_nodes(const struct row_step *self) {
    struct node_set nodes = set_all(self->state->cluster.node_count);
    if (survey_row_tests_service(self->row))
        nodes = set_minus(state_instances(self->state), state_leaders(self->state, self->now_us));
    for (uint8_t node = 0; node < NODES_MAX && survey_needs_upgrade(self->fault); node++) {
        if (kinds_of_node(&self->state->voters.kinds, node) == KIND_PROXY ||
            text_equal(self->state->node[node].role_name, "spare"))
            nodes = set_without(nodes, node);
    }

    return set_minus(nodes, self->row->restarted);
}

/* An upgrade restarts the leader last. */
static bool choose_node(const struct row_step *self) {
    struct survey_row *row = self->row;
    const struct node_set pending = pending_nodes(self);
    const struct node_set followers =
        row->leader != NODE_NONE ? set_without(pending, row->leader) : pending;

    /* If the instances take turns, it is known only at the time of the fault which is a standby. */
    row->is_rolling = true;
    if (survey_row_tests_service(row) &&
        (work_lock_is_intermittent(&self->system->work, 0) || set_is_empty(pending))) {
        row->restarted = state_instances(self->state);
        return true;
    }

    row->rolling_node = set_first(
        survey_needs_upgrade(self->fault) && !set_is_empty(followers) ? followers : pending);
    row->restarted = set_with(row->restarted, row->rolling_node);
    return true;
}

/* An application's data need not be on the leader that we know, so any node may be the one that it
 * has to fail over from.  Nothing can replace a proxy. */
static bool hold_for_app(const struct row_step *self) {
    struct survey_row *row = self->row;
    if (!self->system->app.is_present || is_upgrading(row) ||
        kinds_of_node(&self->state->voters.kinds, row->rolling_node) == KIND_PROXY)
        return true;
    if (!check_failover(self))
        return false;

    row->was_down_at_repair |= is_down(self);
    return true;
}

/* An upgrade counts only once the running server has reported its new version. */
static bool check_version(const struct row_step *self) {
    if (!is_upgrading(self->row) || !self->setup->reports_settings)
        return true;

    const struct server_settings *settings = &self->system->settings;
    const uint8_t node = self->row->rolling_node;
    const char *version = settings->version[node], *expected = self->setup->upgrade_version;
    const int64_t last_us = self->row->step_start_us + timeout_us(self, 0);
    if (!set_has(settings->has_current_version, node))
        return self->now_us < last_us
                   ? wait_for(self, "the new version", last_us)
                   : abort_upgrade(self, text_temp("%s reports no version", node_name(node)));
    if (text_equal(version, settings->first_version[node]) && !text_equal(version, expected))
        return abort_upgrade(self, text_temp("%s still runs %s", node_name(node), version));
    return true;
}

static bool repeat_for_next_node(const struct row_step *self) {
    const int kept_count = self->fault->sequence == SEQUENCE_MIXED_VERSIONS ? 1 : 0;
    return repeat_if(self, set_count(pending_nodes(self)) > kept_count);
}

/* The upgrades were only preparation, so reset the evidence for the fault. */
static bool end_upgrades(const struct row_step *self) {
    struct survey_row *row = self->row;
    if (row->leader == NODE_NONE || !set_has(pending_nodes(self), row->leader))
        return abort_upgrade(self, "leadership has already moved to an upgraded node");

    row->is_rolling = false;
    row->rolling_node = NODE_NONE;
    row->fault_us = TIME_NEVER;
    clear_evidence(row);
    return true;
}

/* ---- step sequences ---- */

typedef bool step_function(const struct row_step *self);

#define ROUND_STEPS                                                                                \
    inject_fault, check_effect, check_failover, hold_fault, repair_fault, run_procedure,           \
        check_recovery

static step_function *const sustained_steps[] = {
    check_baseline, ROUND_STEPS, crash_leader, check_last_step, NULL,
};

static step_function *const repeated_steps[] = {
    check_baseline, ROUND_STEPS, repeat_failover, crash_leader, check_last_step, NULL,
};

static step_function *const baseline_steps[] = { check_baseline, NULL };

static step_function *const restart_steps[] = {
    check_baseline, inject_fault, check_effect,    repair_fault, check_failover,
    check_recovery, crash_leader, check_last_step, NULL,
};

static step_function *const rolling_steps[] = {
    check_baseline, choose_node,    inject_fault,   check_effect,    hold_for_app,
    repair_fault,   run_procedure,  check_recovery, check_version,   repeat_for_next_node,
    check_failover, check_recovery, crash_leader,   check_last_step, NULL,
};

static step_function *const mixed_steps[] = {
    check_baseline, choose_node,    inject_fault,   check_effect,         repair_fault,
    run_procedure,  check_recovery, check_version,  repeat_for_next_node, end_upgrades,
    inject_fault,   check_effect,   check_failover, hold_fault,           repair_fault,
    run_procedure,  check_recovery, crash_leader,   check_last_step,      NULL,
};

/* The second baseline keeps any effect of the backup's pause out of the first failover. */
static step_function *const restore_steps[] = {
    check_baseline, take_backup, check_baseline, ROUND_STEPS,     end_round, ROUND_STEPS,
    end_round,      ROUND_STEPS, crash_leader,   check_last_step, NULL,
};

static step_function *const *const sequences[] = {
    [SEQUENCE_FAILOVER] = sustained_steps, [SEQUENCE_EACH_LINK] = sustained_steps,
    [SEQUENCE_RESTART] = restart_steps,    [SEQUENCE_NO_FAULT] = baseline_steps,
    [SEQUENCE_REPEATED] = repeated_steps,  [SEQUENCE_ROLLING] = rolling_steps,
    [SEQUENCE_UPGRADE] = rolling_steps,    [SEQUENCE_MIXED_VERSIONS] = mixed_steps,
    [SEQUENCE_RESTORE] = restore_steps,
};

/* A phase that does not pass ends the row.  The failover phase is an exception, so that lost writes
 * are still counted.  So is an accepted failure, unless service has not resumed. */
static bool ends_row(const struct survey_row *self, enum survey_phase which) {
    const struct phase_evidence *phase = &self->phase[which];
    if (which == PHASE_FAILOVER)
        return false;
    if (phase->result == PHASE_ACCEPTED)
        return (self->failed_checks & CHECKS_STILL_DOWN) != 0;
    /* A phase with a tolerated problem may still be waiting for the application. */
    return phase->until_us > 0 &&
           (phase->problem != PROBLEM_NONE || phase->result == PHASE_NOT_REACHED);
}

/* Returns the current step, or NULL at the end. */
static step_function *current_step(const struct survey_row *self) {
    for (enum survey_phase i = 0; i < SURVEY_PHASE_COUNT; i++) {
        if (ends_row(self, i))
            return NULL;
    }

    return self->is_abandoned ? NULL : sequences[self->plan.fault->survey->sequence][self->step];
}

struct survey_action survey_row_advance(struct survey_row *self, const struct monitor *monitor,
                                        int64_t now_us) {
    struct survey_action action = { .kind = SURVEY_WAIT };
    struct row_step step = { .row = self,
                             .monitor = monitor,
                             .state = &monitor->state,
                             .system = system_state(&monitor->state),
                             .setup = system_setup(&monitor->header),
                             .now_us = now_us,
                             .out = &action };

    self->script_us = time_min(self->script_us, now_us);
    service_log_update(&self->service, &monitor->state, now_us);

    for (step_function *run; (run = current_step(self)) != NULL;) {
        select_fault(&step);
        step.is_first_call = self->step_start_us == TIME_NEVER;
        self->step_start_us = time_min(self->step_start_us, now_us);
        if (!run(&step))
            return action;

        self->step++;
        self->step_start_us = TIME_NEVER;
        if (action.kind != SURVEY_WAIT)
            return action;
    }

    if (!survey_row_has_last_step(self))
        self->summary = busy_checker_summary(monitor, now_us);
    service_log_close(&self->service, &monitor->state, now_us);
    return (struct survey_action){ .kind = SURVEY_END };
}

/* ---- the longest row ---- */

/* Returns the longest await_goal() of a phase that is observed for observed_us. */
static int64_t max_goal_us(const struct row_step *self, int64_t limit_us, int64_t observed_us) {
    const struct app *app = &self->system->app;
    const int64_t store_us = self->system->has_store ? limit_us : 0;
    const int64_t backoff_us =
        self->setup->configured_wait_timeout_us > 0 ? 0 : self->setup->failover_backoff_us;
    /* A served interval that begins at the deadline needs a window, and then a gap of up to
     * three. */
    const int64_t interval_us = 4 * window_us(self) + COMPARISON_US;
    return store_us + observed_us + limit_us + backoff_us + interval_us +
           (app->is_present ? app_max_wait_us(app) : 0);
}

static int64_t max_failover_us(const struct row_step *self) {
    const int64_t limit_us = timeout_us(self, 0);
    const int64_t held_us = time_max(self->row->plan.fault_time_us, self->setup->lease_us);
    const int64_t observed_us = time_max(held_us, observation_us(self));
    if (self->fault->is_total_outage)
        return observed_us;

    /* A takeover at the last moment begins another observation. */
    return max_goal_us(self, limit_us, observed_us) +
           max_goal_us(self, limit_us, STALE_LEADER_WINDOWS * window_us(self));
}

/* Returns the longest time for the statements of inject_fault().  Only actions and waits take any
 * time. */
static int64_t max_injection_us(const struct row_step *self) {
    const bool prepares = self->setup->pre_fault_actions[0] != '\0';
    const bool acts = self->fault->expected_impact == IMPACT_ADAPTER_ACTIONS_RUN ||
                      survey_needs_upgrade(self->fault);
    const int waits =
        prepares + acts + header_is_scheduled(&self->monitor->header) + self->fault->has_delay;
    return waits * time_max(self->state->wait_timeout_us, state_failover_us(self->state));
}

static int64_t max_step_us(const struct row_step *self, step_function *step, int64_t startup_us) {
    const int64_t limit_us = timeout_us(self, 0);
    const bool has_last_step = needs_last_step(self);

    if (step == check_baseline)
        return max_goal_us(self, limit_us,
                           has_long_baseline(self->row) ? soak_us(self) : window_us(self));
    if (step == inject_fault)
        return max_injection_us(self);
    if (step == check_effect)
        return time_max(effect_timeout_us(self), time_max(limit_us, SURVEY_SHUTDOWN_GRACE_US));
    if (step == check_failover || (step == hold_for_app && self->system->app.is_present))
        return max_failover_us(self);
    if (step == run_procedure && self->setup->post_fault_actions[0] != '\0')
        return self->state->wait_timeout_us;
    if (step == check_recovery)
        return max_goal_us(self, recovery_timeout_us(self, startup_us, TIME_NEVER),
                           recovery_minimum_us(self));
    if (step == check_version && survey_needs_upgrade(self->fault))
        return limit_us;
    if (step == crash_leader && has_last_step && work_is_scheduled(&self->system->work))
        return max_goal_us(self, limit_us, 0);
    return step == check_last_step && has_last_step ? max_goal_us(self, limit_us, 0) : 0;
}

int64_t survey_row_max_duration_us(struct survey_plan plan, const struct monitor *monitor,
                                   int64_t startup_us) {
    struct survey_row row = { .plan = plan };
    struct row_step self = { .row = &row,
                             .monitor = monitor,
                             .state = &monitor->state,
                             .system = system_state(&monitor->state),
                             .setup = system_setup(&monitor->header) };
    select_fault(&self);
    row.observation_us = observation_us(&self);

    int64_t total_us = 0, round_us = 0;
    for (step_function *const *step = sequences[plan.fault->survey->sequence]; *step != NULL;
         step++) {
        row.round_count += *step == end_round;
        select_fault(&self);
        const int64_t step_us = max_step_us(&self, *step, startup_us);
        total_us += step_us;
        round_us += *step != check_baseline ? step_us : 0;
        if (*step == repeat_failover)
            total_us += (SURVEY_ROUNDS - 1) * round_us;
        if (*step == repeat_for_next_node)
            total_us += (set_count(header_instances(&monitor->header)) - 1) * round_us;
    }

    return total_us;
}

/* ---- events and results ---- */

void survey_row_init(struct survey_row *self, struct survey_plan plan) {
    *self = (struct survey_row){ .plan = plan,
                                 .first_leader = NODE_NONE,
                                 .last_survivor = NODE_NONE,
                                 .rolling_node = NODE_NONE,
                                 .fault_us = TIME_NEVER,
                                 .last_fault_us = TIME_NEVER,
                                 .repair_us = TIME_NEVER,
                                 .step_start_us = TIME_NEVER,
                                 .script_us = TIME_NEVER,
                                 .leader = NODE_NONE };
    for (enum survey_phase i = 0; i < SURVEY_PHASE_COUNT; i++)
        self->phase[i].leader = self->phase[i].successor = NODE_NONE;
    service_log_init(&self->service);
}

static void record_injection(struct survey_row *self, const struct state *state,
                             const struct event *event) {
    const struct fault_survey *fault = self->plan.fault->survey;
    struct phase_evidence *phase = &self->phase[PHASE_FAULT];

    if (self->last_fault_us == TIME_NEVER) {
        phase->leader = self->leader; /* it may have changed during `wait job` */
        self->last_fault_us = event->t_us;
    }

    if (self->fault_us == TIME_NEVER) {
        self->first_leader = self->leader;
        self->fault_us = event->t_us;
        self->downtime_before_fault_us =
            writes_metrics(&system_state(state)->writes, 0, event->t_us).downtime_us;
        service_log_record_fault(&self->service, state, &event->command);
    }

    if (fault->sequence == SEQUENCE_EACH_LINK)
        self->targets = set_with(set_of(self->link.end[0].node), self->link.end[1].node);
    else if (self->is_rolling || fault->target != NULL || phase->leader == NODE_NONE ||
             self->round_count > 0)
        self->targets = event->command.nodes;
    else
        self->targets = set_of(phase->leader);
}

static void record_procedure(struct operator_procedure *call, const struct event *event) {
    const enum action_stage stage = system_event(event)->action_stage;
    if (!action_has_ended(event) || !text_equal(event->custom_name, call->action.data))
        return;

    if (set_is_empty(call->failed))
        text_copy(call->output, sizeof call->output, event->custom_text);
    if (stage != ACTION_DONE)
        call->failed = set_with(call->failed, event->node);
    call->nodes = set_with(call->nodes, event->node);
}

void survey_row_handle_event(struct survey_row *self, const struct monitor *monitor,
                             const struct event *event) {
    const struct state *state = &monitor->state;
    const struct phase_evidence *fault = &self->phase[PHASE_FAULT];
    const bool is_injecting = fault->from_us > 0 && fault->until_us == 0;

    if (is_injecting && event->kind == EVENT_COMMAND && command_disturbs(&event->command) &&
        (system_command_kind(&event->command) != SYSTEM_COMMAND_CALL ||
         action_restarts_node(command_action(&event->command))))
        record_injection(self, state, event);
    if (system_event_kind(event) == SYSTEM_EVENT_ACTION)
        record_procedure(is_injecting ? &self->preparation : &self->procedure, event);

    self->leader = state_leader(state, event->t_us);
    if (self->fault_us == TIME_NEVER || survey_row_has_last_step(self))
        return;

    /* Fencing a node is the system's reaction to the fault, not part of its impact. */
    const struct state_node *node = event->node < NODES_MAX ? &state->node[event->node] : NULL;
    if (event->kind != EVENT_STOP || node == NULL || node->stop_cause != STOP_BY_PEER)
        impacts_count_event(&self->impacts, event, node != NULL && node->started_with_empty_disk);

    self->election_count += event->kind == EVENT_LEASE;
    service_log_record_event(&self->service, state, event, self->repair_us != TIME_NEVER);
}

enum survey_phase survey_row_failed_phase(const struct survey_row *self) {
    enum survey_phase worst = PHASE_BASELINE;
    for (enum survey_phase i = 0; i < SURVEY_PHASE_COUNT; i++) {
        if (self->phase[i].result > self->phase[worst].result)
            worst = i;
    }

    return self->phase[worst].result > PHASE_ACCEPTED ? worst : SURVEY_PHASE_COUNT;
}

int64_t survey_row_final_takeover_us(const struct survey_row *self) {
    const struct phase_evidence *last = &self->phase[PHASE_LAST_STEP];
    return last->successor != NODE_NONE ? last->takeover_us - last->from_us : SUMMARY_UNMEASURED;
}
