/* Calls the actions of a real system's adapter, injects and repairs component faults, and runs the
 * one-time setup steps on the first node.
 *
 * Every command produces an event for each of its nodes, even if it cannot be executed, because the
 * scenario runner waits for that event.
 */
#include "systems/node/actions.h"

#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "systems/node/node_config.h"
#include "systems/node/supervisor.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

void actions_init(struct actions *self, struct host *host, const struct system_config *config) {
    *self = (struct actions){ .host = host,
                              .is_user_adapter = config->is_user_adapter,
                              .server_stop_signal = config->server_stop_signal,
                              .is_before_start_pending = config->has_before_start,
                              .is_after_start_pending = config->has_after_start };
    if (config->verb_command[0] != '\0')
        self->supervised_nodes = header_system_nodes(&host->header);
}

static struct network *network_of(const struct actions *self) {
    return &self->host->sim.network;
}

static void send_request(struct actions *self, uint8_t node, const char *request) {
    const char *line = text_temp(SUPERVISOR_PREFIX "%s", request);
    (void)process_write_line(&self->host->node[node].process, line, strlen(line));
}

static void emit(struct actions *self, struct event *event, const char *line) {
    text_copy(event->custom_text, sizeof event->custom_text, line);
    network_emit(network_of(self), event);
}

/* Returns why the node cannot execute anything now, or NULL. */
static const char *unavailable_reason(const struct actions *self, uint8_t node) {
    if (!network_of(self)->node[node].alive)
        return "the node is down; use `revive` first";
    if (network_of(self)->node[node].paused)
        return "the node is paused; use `resume` first";
    if (self->node[node].is_stopping)
        return "the node is shutting down";
    return actions_has_pending_setup(self) ? "the cluster has not started yet" : NULL;
}

/* ---- actions ---------------------------------------------------------------------------- */

static struct event action_event(const struct actions *self, uint8_t node, const char *name,
                                 enum action_stage stage) {
    struct event event;
    system_event_init(&event, network_of(self)->now_us, SYSTEM_EVENT_ACTION, node);
    text_copy(event.custom_name, sizeof event.custom_name, name);
    system_event(&event)->action_stage = (uint8_t)stage;
    return event;
}

static void begin_action(struct actions *self, uint8_t node, const char *name,
                         struct node_set target, int64_t deadline_us) {
    struct node_actions *state = &self->node[node];
    text_copy(state->running_action, sizeof state->running_action, name);
    state->request_id = ++self->last_id;
    state->deadline_us = deadline_us;
    send_request(self, node,
                 text_temp("call %ld %s %s", state->request_id, name,
                           set_is_empty(target)
                               ? ""
                               : header_node_name(&self->host->header, set_first(target)).data));

    struct event event = action_event(self, node, name, ACTION_BEGAN);
    emit(self, &event, "");
}

/* Ends the action running on `node`, and returns the emitted event. */
static struct event end_action(struct actions *self, uint8_t node, enum action_stage stage,
                               int status, const char *line) {
    struct event event = action_event(self, node, self->node[node].running_action, stage);
    system_event(&event)->action_status = (uint32_t)status;
    emit(self, &event, line);
    self->node[node].running_action[0] = '\0';
    self->node[node].is_restarting = false;
    self->has_finished_action |= !actions_has_pending_setup(self);
    return event;
}

static void call_action(struct actions *self, uint8_t node, const char *name,
                        struct node_set target) {
    const char *reason = unavailable_reason(self, node), *running = self->node[node].running_action;
    if (reason == NULL && set_has(target, node))
        reason = "the node is its own target";
    if (reason == NULL && running[0] == '\0') {
        begin_action(self, node, name, target,
                     network_of(self)->now_us + header_wait_timeout_us(&self->host->header));
        return;
    }

    struct event event = action_event(self, node, name, ACTION_NOT_RUN);
    emit(self, &event,
         reason != NULL ? reason : text_temp("`%s` is still running on this node", running));
}

/* ---- restarts --------------------------------------------------------------------------- */

/* The action continues until its node has shut down and started again. */
static void begin_restart(struct actions *self, uint8_t node, const char *line) {
    struct event event = action_event(self, node, self->node[node].running_action, ACTION_RESTARTS);
    emit(self, &event, "");
    text_copy(self->node[node].last_output_line, sizeof self->node[node].last_output_line, line);
    self->node[node].is_restarting = self->node[node].is_stopping = true;
    self->to_shut_down = set_with(self->to_shut_down, node);
}

struct node_set actions_due_restarts(const struct actions *self) {
    struct node_set due = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->node[node].is_restarting && !network_of(self)->node[node].alive)
            due = set_with(due, node);
    }

    return due;
}

/* ---- one-time setup steps ---- */

/* Starts the pending setup step, if it is due.  Its only deadline is the cluster's startup
 * timeout. */
static void begin_setup_step(struct actions *self) {
    const uint8_t first = set_first(self->supervised_nodes);
    if (!actions_has_pending_setup(self) || !network_is_running(network_of(self), first) ||
        self->node[first].running_action[0] != '\0' || self->node[first].is_stopping ||
        self->error.text[0] != '\0')
        return;

    for (uint8_t node = 0; node < NODES_MAX && !self->is_before_start_pending; node++) {
        if (set_has(self->supervised_nodes, node) && !self->node[node].has_started)
            return;
    }

    begin_action(self, first, self->is_before_start_pending ? VERB_BEFORE_START : VERB_AFTER_START,
                 SET_EMPTY, TIME_NEVER);
}

/* Continues the startup after the setup step that ended with the event `end`. */
static void end_setup_step(struct actions *self, const struct event *end) {
    if (system_event(end)->action_stage != ACTION_DONE) {
        struct text reason = err_info_begin(&self->error);
        text_append(&reason, "the cluster cannot start: ");
        action_describe_event(end, &reason);
        return;
    }

    if (!self->is_before_start_pending) {
        self->is_after_start_pending = false;
        return;
    }

    self->is_before_start_pending = false;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(self->supervised_nodes, node) && network_of(self)->node[node].alive)
            send_request(self, node, "start");
    }
}

uint8_t actions_describe_pending_setup(const struct actions *self, struct text *out) {
    const uint8_t first = set_first(self->supervised_nodes);
    text_appendf(out, "`%s` on %s has not finished",
                 self->is_before_start_pending ? VERB_BEFORE_START : VERB_AFTER_START,
                 node_name(first));
    return first;
}

/* ---- managers and servers --------------------------------------------------------------- */

static struct event component_event(const struct actions *self, uint8_t node,
                                    enum component component, enum component_change change) {
    struct event event;
    system_event_init(&event, network_of(self)->now_us,
                      component == COMPONENT_MANAGER ? SYSTEM_EVENT_MANAGER : SYSTEM_EVENT_SERVER,
                      node);
    system_event(&event)->component_change = (uint8_t)change;
    return event;
}

static void emit_component(struct actions *self, uint8_t node, enum component component,
                           enum component_change change, const char *line) {
    struct event event = component_event(self, node, component, change);
    emit(self, &event, line);
}

static void send_component_request(struct actions *self, uint8_t node, const char *request,
                                   enum component component) {
    send_request(self, node, text_temp("%s %d", request, (int)component));
}

static enum component_change failure_of(enum component_change change) {
    if (change == COMPONENT_STOPPED)
        return COMPONENT_NOT_STOPPED;
    return change == COMPONENT_KILLED ? COMPONENT_NOT_KILLED : COMPONENT_NOT_PAUSED;
}

static void request_fault(struct actions *self, uint8_t node, const struct command *command) {
    const enum component component = command_component(command);
    const int stop_signal = component == COMPONENT_SERVER ? self->server_stop_signal : SIGTERM;
    const enum component_change change = command_kills_component(command)   ? COMPONENT_KILLED
                                         : command_stops_component(command) ? COMPONENT_STOPPED
                                                                            : COMPONENT_PAUSED;
    if (unavailable_reason(self, node) != NULL)
        emit_component(self, node, component, failure_of(change), unavailable_reason(self, node));
    else if (change == COMPONENT_STOPPED)
        send_request(self, node, text_temp("stop %d %d", (int)component, stop_signal));
    else
        send_component_request(self, node, change == COMPONENT_KILLED ? "kill" : "pause",
                               component);
}

static void on_fault_done(struct actions *self, uint8_t node, enum component component,
                          enum component_change change, long count) {
    if (count <= 0) {
        emit_component(self, node, component, failure_of(change),
                       count < 0
                           ? "a private /proc cannot be mounted for the node on this machine"
                           : text_temp("no process has `%s` in its command line",
                                       system_setup(&self->host->header)->component[component]));
        return;
    }

    struct event event = component_event(self, node, component, change);
    system_event(&event)->process_count = (uint32_t)count;
    emit(self, &event, "");
}

static void on_exited(struct actions *self, uint8_t node, enum component component, long status) {
    struct event event = component_event(self, node, component, COMPONENT_EXITED);
    struct text stderr_tail = text_local(EVENT_TEXT_BYTES);
    process_append_error_line(&self->host->node[node].process, &stderr_tail);

    system_event(&event)->action_status = (uint32_t)status;
    emit(self, &event, stderr_tail.data);
}

/* A repair that did not happen says nothing about the system, so the run ends. */
static void on_absent(struct actions *self, uint8_t node, enum component component, long status) {
    struct text text = err_info_begin(&self->error);
    text_appendf(&text,
                 "`revive` did not start %s's %s: the adapter's verb `%s` ended with status %ld, "
                 "and no process has `%s` in its command line",
                 node_name(node), component_name(component), component_name(component), status,
                 system_setup(&self->host->header)->component[component]);

    struct text stderr_tail = text_local(EVENT_TEXT_BYTES);
    process_append_error_line(&self->host->node[node].process, &stderr_tail);
    if (status != 0 && stderr_tail.length > 0)
        err_info_add_detail(&self->error, "The node's log ends: %s", stderr_tail.data);
}

/* Handles "REPORT PART NUMBER". */
static void on_component_report(struct actions *self, uint8_t node, const char *reply) {
    const enum component component = supervisor_parse_component(reply);
    const char *last = strrchr(reply, ' ');
    const long number = last != NULL ? strtol(last, NULL, 10) : 0;

    if (text_starts_with(reply, "killed "))
        on_fault_done(self, node, component, COMPONENT_KILLED, number);
    else if (text_starts_with(reply, "paused "))
        on_fault_done(self, node, component, COMPONENT_PAUSED, number);
    else if (text_starts_with(reply, "stopped "))
        on_fault_done(self, node, component, COMPONENT_STOPPED, number);
    else if (text_starts_with(reply, "overdue "))
        emit_component(self, node, component, COMPONENT_KILLED,
                       text_temp("it did not shut down within %ld s", number));
    else if (text_starts_with(reply, "exited "))
        on_exited(self, node, component, number);
    else if (text_starts_with(reply, "absent "))
        on_absent(self, node, component, number);
    else if (text_starts_with(reply, "resumed "))
        emit_component(self, node, component, COMPONENT_RESUMED, "");
    else if (text_starts_with(reply, "running "))
        emit_component(self, node, component, COMPONENT_STARTED, "");
    else if (text_starts_with(reply, "died "))
        emit_component(self, node, component, COMPONENT_KILLED,
                       "the system killed it while it was paused");
}

/* Returns how long a component may take to appear after its verb has ended, or 0 for no limit.  The
 * verb `server` may leave the start to a supervisor, or to the manager.  If the manager of a
 * built-in adapter then does not start it, that is the system's failure. */
static int revive_grace_ms(const struct actions *self, enum component component) {
    enum { GRACE_MS = 3000, MANAGED_GRACE_MS = 20000 };
    if (component == COMPONENT_MANAGER ||
        system_setup(&self->host->header)->component[COMPONENT_MANAGER][0] == '\0')
        return GRACE_MS;
    return self->is_user_adapter ? MANAGED_GRACE_MS : 0;
}

/* Forwards `revive` or `resume`.  Only the supervisor knows whether there is anything to do. */
static void repair(struct actions *self, uint8_t node, enum command_kind kind) {
    if (!network_of(self)->node[node].alive || self->node[node].is_stopping)
        return;

    for (enum component i = 0; i < COMPONENT_COUNT; i++) {
        if (kind == COMMAND_REVIVE)
            send_request(self, node, text_temp("revive %d %d", (int)i, revive_grace_ms(self, i)));
        else
            send_component_request(self, node, "resume", i);
    }
}

/* ---- entry points ---- */

void actions_handle_node_start(struct actions *self, uint8_t node) {
    if (self->node[node].is_restarting)
        (void)end_action(self, node, ACTION_DONE, 0, self->node[node].last_output_line);

    self->node[node] = (struct node_actions){ .request_id = 0 };
    if (set_has(self->supervised_nodes, node) && !self->is_before_start_pending)
        send_request(self, node, "start");
}

void actions_handle_node_down(struct actions *self, uint8_t node) {
    self->to_shut_down = set_without(self->to_shut_down, node);
    if (self->node[node].is_restarting)
        return;

    if (self->node[node].running_action[0] != '\0')
        (void)end_action(self, node, ACTION_INTERRUPTED, 0, "the node went down");
    self->node[node] = (struct node_actions){ .request_id = 0 };
}

void actions_handle_command(struct actions *self, uint8_t node, const struct command *command) {
    if (!set_has(self->supervised_nodes, node))
        return;

    if (self->node[node].is_restarting && command_kills(command->kind))
        (void)end_action(self, node, ACTION_INTERRUPTED, 0, "the node stays down");

    if (command_action(command) != NULL)
        call_action(self, node, command_action(command), command->target);
    else if (command_targets_component(command))
        request_fault(self, node, command);
    else if (command->kind == COMMAND_REVIVE || command->kind == COMMAND_RESUME)
        repair(self, node, command->kind);
    else if (command->kind == COMMAND_SHUTDOWN)
        self->node[node].is_stopping = true;
}

/* Handles "ID STATUS LAST-LINE".  An abandoned action may still reply. */
static void on_ended(struct actions *self, uint8_t node, const char *arguments) {
    char *rest;
    if (strtol(arguments, &rest, 10) != self->node[node].request_id ||
        self->node[node].running_action[0] == '\0')
        return;

    const int status = (int)strtol(rest, &rest, 10);
    const char *line = rest + strspn(rest, " ");
    if (status == 0 && action_restarts_node(self->node[node].running_action) &&
        !self->node[node].is_stopping) {
        begin_restart(self, node, line);
        return;
    }

    const struct event end =
        end_action(self, node, status == 0 ? ACTION_DONE : ACTION_FAILED, status, line);
    if (actions_has_pending_setup(self))
        end_setup_step(self, &end);
}

bool actions_handle_line(struct actions *self, uint8_t node, const char *line) {
    if (!text_starts_with(line, SUPERVISOR_PREFIX))
        return false;

    const char *reply = line + strlen(SUPERVISOR_PREFIX), *rest = reply + strcspn(reply, " ");
    if (text_equal(reply, "started"))
        self->node[node].has_started = true;
    else if (text_starts_with(reply, "ended "))
        on_ended(self, node, rest);
    else
        on_component_report(self, node, reply);

    return true;
}

void actions_tick(struct actions *self) {
    begin_setup_step(self);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->node[node].running_action[0] == '\0' ||
            network_of(self)->now_us < self->node[node].deadline_us)
            continue;

        const struct short_text timeout =
            short_seconds(header_wait_timeout_us(&self->host->header));
        const char *outcome =
            self->node[node].is_restarting ? "the node had not shut down" : "it was killed";
        if (network_of(self)->node[node].alive)
            send_request(self, node, "abandon");
        (void)end_action(self, node, ACTION_TIMED_OUT, 0,
                         text_temp("%s after %s (--set wait-timeout)", outcome, timeout.data));
        return;
    }
}
