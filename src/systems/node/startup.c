/* Tracks a cluster from time 0 to EVENT_READY. */
#include "systems/node/startup.h"

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/term.h"
#include "runtime/program/host.h"
#include "systems/node/actions.h"
#include "systems/node/first_leader.h"
#include "systems/node/query.h"
#include "systems/node/state_failure.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/application.h"
#include "systems/workload/service.h"
#include "systems/node/settings_query.h"
#include "systems/workload/workload.h"

enum { SWITCHOVER_ATTEMPTS_MAX = 3 }; /* a system may accept a switchover, and then abort it */

void startup_init(struct startup *self, struct host *host, struct actions *actions,
                  const struct workload *workload, struct service *service) {
    const struct trace_header *header = &host->header;
    *self = (struct startup){
        .host = host,
        .actions = actions,
        .workload = workload,
        .service = service,
        .application.host = host,
        .deadline_us = header_startup_timeout_us(header),
        .is_switchover_pending = system_setup(header)->switches_over_first,
    };

    /* The store's leader has time to stabilize while the service's instances start. */
    first_leader_init(&self->first_leader, programs_are_service(&header->programs)
                                               ? 0
                                               : header->cluster.timers.vote_timeout_us);
    /* A single node has no rival, and the replication status shows that all nodes agree. */
    if (header->cluster.node_count == 1 ||
        (setup_checks_status_only(system_setup(header)) && !self->is_switchover_pending))
        self->first_leader.required_us = 0;
}

bool startup_handle_line(struct startup *self, uint8_t id, const char *line) {
    return settings_query_handle_line(&self->settings, self->host, id, line) ||
           state_failure_handle_line(&self->state_failure[id], line);
}

void startup_track_leader(struct startup *self) {
    const struct node_set leaders = query_leaders(self->host);
    if (header_is_multi_primary(&self->host->header)) {
        /* Primaries that join the first one do not reset its timer. */
        const uint8_t first = self->first_leader.node;
        first_leader_observe(&self->first_leader,
                             set_has(leaders, first) ? first : set_first(leaders), TERM_NONE,
                             self->host->sim.network.now_us);
        return;
    }

    const uint8_t leader = set_count(leaders) == 1 ? set_first(leaders) : NODE_NONE;
    const uint32_t term = leader != NODE_NONE ? self->host->node[leader].reported.term : TERM_NONE;
    first_leader_observe(&self->first_leader, leader, term, self->host->sim.network.now_us);
}

void startup_cancel_deadline(struct startup *self) {
    self->deadline_us = TIME_NEVER;
}

static bool has_store(const struct startup *self) {
    return programs_are_service(&self->host->header.programs);
}

static bool infers_roles_from_work(const struct startup *self) {
    return system_setup(&self->host->header)->has_roles_by_work;
}

bool startup_is_in_progress(const struct startup *self) {
    return !self->is_ready && self->deadline_us != TIME_NEVER;
}

/* Returns true if the cluster has a stable leader and every running node has a role. */
static bool has_formed(const struct startup *self) {
    /* If several nodes keep working concurrently, leave that to the checkers. */
    if (infers_roles_from_work(self) && service_election_is_overdue(self->service))
        return true;

    return set_is_empty(query_without_role(self->host)) &&
           first_leader_is_stable(&self->first_leader, self->host->sim.network.now_us);
}

/* ---- describing delays ---- */

static uint8_t first_failing(const struct startup *self,
                             bool (*predicate)(const struct state_failure *failure)) {
    for (uint8_t id = 0; id < self->host->header.cluster.node_count; id++) {
        if (set_has(query_without_role(self->host), id) && predicate(&self->state_failure[id]))
            return id;
    }

    return NODE_NONE;
}

static bool is_state_command_broken(const struct startup *self) {
    return !actions_has_pending_setup(self->actions) &&
           first_failing(self, state_failure_is_permanent) != NODE_NONE;
}

/* Appends the first reason why the cluster has not started.  Returns the node whose log may explain
 * it, or NODE_NONE. */
static uint8_t describe_system(const struct startup *self, bool is_clock_running,
                               struct text *out) {
    const struct first_leader *first = &self->first_leader;
    if (actions_has_pending_setup(self->actions))
        return actions_describe_pending_setup(self->actions, out);

    const struct node_set starting = query_with_role(self->host, ROLE_NAME_STARTING);
    const bool has_starting_nodes = query_describe_nodes("", starting, "still `starting`", out);
    const uint8_t example = set_first(starting);
    if (has_starting_nodes && self->state_failure[example].starting_reason[0] != '\0')
        text_appendf(out, " (on %s, %s)", node_name(example),
                     self->state_failure[example].starting_reason);
    query_describe_nodes(has_starting_nodes ? ", and " : "",
                         query_with_role(self->host, ROLE_NAME_UNKNOWN),
                         "not responding to `state`", out);

    const uint8_t failing =
        first_failing(self, is_state_command_broken(self) ? state_failure_is_permanent
                                                          : state_failure_is_repeated);
    if (failing != NODE_NONE) {
        const struct state_failure *failure = &self->state_failure[failing];
        text_appendf(out, "; %s's `state` exits with %d%s%s", node_name(failing), failure->status,
                     failure->error[0] != '\0' ? ": " : "", failure->error);
    }
    if (is_state_command_broken(self))
        return NODE_NONE;
    if (!set_is_empty(query_without_role(self->host)))
        return set_first(query_without_role(self->host));

    if (self->is_switchover_pending && self->switchover_deadline_us != 0) {
        text_append(out, "the switchover away from its first leader has not finished");
        return NODE_NONE;
    }

    if (!set_is_empty(self->settings.pending) && !workload_has_startup_error(self->workload)) {
        text_appendf(out, "the settings of %s are missing",
                     short_names(self->settings.pending).data);
        return set_first(self->settings.pending);
    }

    if (has_formed(self) && workload_has_started(self->workload) &&
        self->application.stage != APPLICATION_NOT_REQUESTED) {
        application_describe_startup_delay(&self->application, out);
        return NODE_NONE;
    }

    if (has_formed(self))
        return workload_describe_startup_delay(self->workload, out);

    if (first_leader_is_flapping(first)) {
        text_appendf(out,
                     "its leader keeps changing (%d times so far; a leader must be stable for %s)",
                     first->flap_count, short_seconds(first->required_us).data);
    } else if (!query_describe_leader_problem(self->host, out)) {
        text_appendf(out, "%s is the leader, and must be stable for %s", node_name(first->node),
                     short_seconds(first->required_us).data);
    } else if (is_clock_running && set_is_empty(query_leaders(self->host))) {
        for (uint8_t id = 0; id < self->host->header.cluster.node_count; id++)
            text_appendf(out, "%s%s %s", id > 0 ? ", " : " (", node_name(id),
                         self->host->node[id].reported.role);
        text_append_char(out, ')');
    }

    return set_first(header_system_nodes(&self->host->header));
}

static void describe_with_log(const struct startup *self, struct text *out) {
    const uint8_t suspect = describe_system(self, true, out);
    if (suspect != NODE_NONE)
        query_append_log_tail(self->host, suspect, out);
}

static bool awaits_system(const struct startup *self) {
    if (has_store(self))
        return !self->service->instance_states[0].should_run;

    return self->service == NULL || (self->service->is_blocked_by_system &&
                                     (!infers_roles_from_work(self) || has_formed(self)));
}

void startup_describe_delay(const struct startup *self, bool is_clock_running, struct text *out) {
    if (!awaits_system(self)) {
        service_describe_startup_delay(self->service, out);
        return;
    }

    text_append(out, has_store(self) ? "in the store, " : "");
    (void)describe_system(self, is_clock_running, out);
}

bool startup_has_broken_command(const struct startup *self) {
    const bool client_fails = has_formed(self) && workload_has_startup_error(self->workload);
    return !self->is_ready && awaits_system(self) &&
           (client_fails || is_state_command_broken(self));
}

/* ---- ticks ---- */

/* Moves leadership away from the first member, if the header requests that.  Returns true until it
 * has succeeded or failed.  The clients start only afterwards, so that no write is affected. */
static bool drive_switchover(struct startup *self) {
    const struct network *network = &self->host->sim.network;
    const struct declared_kinds *kinds = &self->host->header.programs.kinds;
    const uint8_t first = set_first(
        set_minus(set_all(self->host->header.cluster.node_count), kinds_non_members(kinds)));
    const int64_t failover_us = network->config.timers.vote_timeout_us;
    if (!self->is_switchover_pending)
        return false;

    /* The time for a switchover counts from the end of its command. */
    const bool is_requesting = self->actions->node[first].running_action[0] != '\0';
    if (is_requesting && self->switchover_attempts > 0)
        self->switchover_deadline_us = network->now_us + 2 * failover_us;
    if (is_requesting || !has_formed(self))
        return true;

    const bool still_leads = self->first_leader.node == first;
    if (still_leads && network->now_us < self->switchover_deadline_us)
        return true;

    if (still_leads && self->switchover_attempts < SWITCHOVER_ATTEMPTS_MAX) {
        const struct command resign = command_for(COMMAND_RESIGN, set_of(first));
        actions_handle_command(self->actions, first, &resign);
        first_leader_init(&self->first_leader, failover_us);
        self->switchover_attempts++;
        self->switchover_deadline_us = network->now_us + 2 * failover_us;
        self->deadline_us = time_plus(self->deadline_us, self->switchover_deadline_us);
        return true;
    }

    if (still_leads)
        network_emit_note(
            &self->host->sim.network, NOTE_WARNING,
            text_temp("the switchover before the fault failed: %s is still the leader",
                      node_name(first)));
    self->is_switchover_pending = false;
    return false;
}

/* Returns true once the system has formed, reported its settings and accepted writes.  Waiting for
 * the settings extends the deadline. */
static bool poll_system_start(struct startup *self) {
    if (!has_formed(self))
        return false;
    if (settings_query_tick(&self->settings, self->host))
        return workload_has_started(self->workload);

    self->deadline_us = time_max(self->deadline_us, self->host->sim.network.now_us + US_PER_S);
    return false;
}

/* The last startup step, once the cluster is serving. */
static enum err await_application(struct startup *self, struct err_info *info) {
    struct network *network = &self->host->sim.network;
    self->is_ready = application_poll_start(&self->application, self->first_leader.node);
    if (self->is_ready)
        network_emit_node(network, EVENT_READY, NODE_NONE);
    if (self->is_ready || self->deadline_us == TIME_NEVER)
        return ERR_NONE;

    self->deadline_us = network->now_us + header_startup_timeout_us(&self->host->header);
    return application_check_start(&self->application, info);
}

/* Returns true if the start is delayed by contested elections rather than by an earlier problem. */
static bool is_contended(const struct startup *self) {
    return set_is_empty(query_without_role(self->host)) && !has_formed(self) &&
           (first_leader_is_flapping(&self->first_leader) ||
            set_count(query_distinct_leaders(self->host)) > 1);
}

/* Emits READY once the cluster has formed and writes succeed.  If that has not happened by the
 * deadline, reports an error once.  An application has its own deadline. */
static enum err check_ready(struct startup *self, struct err_info *info) {
    struct network *network = &self->host->sim.network;
    struct text text = err_info_begin(info);
    startup_track_leader(self);
    if (!drive_switchover(self) && poll_system_start(self))
        return await_application(self, info);
    if (network->now_us < self->deadline_us)
        return ERR_NONE;

    text_appendf(&text,
                 "the cluster did not start within %s: ", short_seconds(self->deadline_us).data);
    describe_with_log(self, &text);

    if (!is_contended(self))
        return is_state_command_broken(self) ? ERR_USAGE : ERR_START_FAILED;

    host_set_missed_timeout(self->host, network->now_us);
    host_report_error(self->host, NODE_NONE, text.data);
    self->deadline_us = TIME_NEVER;
    return ERR_NONE;
}

/* Like await_application(), for nodes whose work decides when the run is ready. */
static bool poll_app_host_start(struct startup *self) {
    return application_poll_start(&self->application, self->first_leader.node);
}

static enum err tick_work(struct startup *self, struct err_info *info) {
    self->service->has_seen_fault = self->deadline_us == TIME_NEVER;
    const enum err err = service_tick(self->service, info);
    self->is_ready = self->service->is_ready;
    return err;
}

/* A custom system with --works patterns must meet the start conditions of both a real system and a
 * service. */
static enum err tick_custom_system(struct startup *self, struct err_info *info) {
    startup_track_leader(self);
    self->service->is_blocked_by_system =
        !self->is_ready && !(poll_system_start(self) && poll_app_host_start(self));

    const enum err err = awaits_system(self) ? check_ready(self, info) : ERR_NONE;
    return err == ERR_NONE ? tick_work(self, info) : err;
}

static enum err tick_service(struct startup *self, struct err_info *info) {
    startup_track_leader(self);
    if (!awaits_system(self) || poll_system_start(self)) {
        self->service->is_blocked_by_system = !poll_app_host_start(self);
        return tick_work(self, info);
    }

    if (self->host->sim.network.now_us < self->deadline_us)
        return ERR_NONE;

    struct text text = err_info_begin(info);
    text_appendf(&text, "the store did not start within %s (--set wait-timeout): ",
                 short_seconds(self->deadline_us).data);
    describe_with_log(self, &text);
    return ERR_USAGE;
}

enum err startup_tick(struct startup *self, struct err_info *info) {
    settings_query_refresh(&self->settings, self->host);
    if (self->service != NULL)
        return has_store(self) ? tick_service(self, info) : tick_custom_system(self, info);

    return self->is_ready ? ERR_NONE : check_ready(self, info);
}
