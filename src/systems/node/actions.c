/* Calls the actions of a real system's file, strikes and restarts its components, and has the
 * steps that run once done in the first node.
 *
 * Each command gets an event for each of its nodes, also if it cannot be carried out, because the
 * player of a scenario waits for that. */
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
#include "systems/node/config.h"
#include "systems/node/supervisor.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/writes.h"

void actions_init(struct actions *self, struct host *host, const struct system_config *config) {
    *self = (struct actions){ .host = host,
                              .server_stop_signal = config->server_stop_signal,
                              .owes_before_start = config->has_before_start,
                              .owes_after_start = config->has_after_start };
    if (config->verb_command[0] != '\0')
        self->nodes = header_system_nodes(&host->header);
}

static struct ring *ring_of(const struct actions *self) {
    return &self->host->sim.ring;
}

static void ask(struct actions *self, uint8_t node, const char *request) {
    const char *line = text_temp(SUPERVISOR_PREFIX "%s", request);
    (void)process_write_line(&self->host->node[node].process, line, strlen(line));
}

/* Emits the event of an action or a component with this line. */
static void emit(struct actions *self, struct event *event, const char *line) {
    text_copy(event->own_text, sizeof event->own_text, line);
    ring_emit(ring_of(self), event);
}

/* Returns why nothing can be done in a node now, or NULL. */
static const char *obstacle(const struct actions *self, uint8_t node) {
    if (!ring_of(self)->node[node].alive)
        return "the node is down, and needs `revive` first";
    if (ring_of(self)->node[node].paused)
        return "the node is paused, and needs `resume` first";
    if (self->node[node].is_stopping)
        return "the node is shutting down";
    return actions_delay_start(self) ? "the cluster has not started yet" : NULL;
}

/* ---- actions ---------------------------------------------------------------------------- */

static struct event action_event(const struct actions *self, uint8_t node, const char *name,
                                 enum action_stage stage) {
    struct event event;
    system_event_make(&event, ring_of(self)->now_us, SYSTEM_EVENT_ACTION, node);
    text_copy(event.own_name, sizeof event.own_name, name);
    system_event(&event)->action_stage = (uint8_t)stage;
    return event;
}

static void begin_action(struct actions *self, uint8_t node, const char *name,
                         struct node_set target, int64_t until_us) {
    struct node_actions *own = &self->node[node];
    text_copy(own->running, sizeof own->running, name);
    own->id = ++self->last_id;
    own->until_us = until_us;
    ask(self, node,
        text_temp("call %ld %s %s", own->id, name,
                  set_is_empty(target) ? ""
                                       : header_name(&self->host->header, set_first(target)).data));

    struct event event = action_event(self, node, name, ACTION_BEGAN);
    emit(self, &event, "");
}

/* Ends the action that runs in a node.  Returns the event of that. */
static struct event end_action(struct actions *self, uint8_t node, enum action_stage stage,
                               int status, const char *line) {
    struct event event = action_event(self, node, self->node[node].running, stage);
    system_event(&event)->action_status = (uint32_t)status;
    emit(self, &event, line);
    self->node[node].running[0] = '\0';
    self->node[node].is_restarting = false;
    self->has_acted |= !actions_delay_start(self);
    return event;
}

static void call(struct actions *self, uint8_t node, const char *name, struct node_set target) {
    const char *why_not = obstacle(self, node), *running = self->node[node].running;
    if (why_not == NULL && set_has(target, node))
        why_not = "the node is its own target";
    if (why_not == NULL && running[0] == '\0') {
        begin_action(self, node, name, target,
                     ring_of(self)->now_us + header_patience_us(&self->host->header));
        return;
    }

    struct event event = action_event(self, node, name, ACTION_NOT_RUN);
    emit(self, &event, why_not != NULL ? why_not : text_temp("`%s` still runs there", running));
}

/* ---- restarts --------------------------------------------------------------------------- */

/* The action goes on until its node has shut down and started again. */
static void begin_restart(struct actions *self, uint8_t node, const char *line) {
    struct event event = action_event(self, node, self->node[node].running, ACTION_RESTARTS);
    emit(self, &event, "");
    text_copy(self->node[node].result, sizeof self->node[node].result, line);
    self->node[node].is_restarting = self->node[node].is_stopping = true;
    self->to_shut_down = set_with(self->to_shut_down, node);
}

struct node_set actions_due_restarts(const struct actions *self) {
    struct node_set due = SET_EMPTY;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->node[node].is_restarting && !ring_of(self)->node[node].alive)
            due = set_with(due, node);
    }

    return due;
}

/* ---- the steps that run once ------------------------------------------------------------ */

/* Begins the step that is owed, if its time has come.  It has as long as the cluster has to start.
 */
static void begin_step(struct actions *self) {
    const uint8_t first = set_first(self->nodes);
    if (!actions_delay_start(self) || !ring_runs(ring_of(self), first) ||
        self->node[first].running[0] != '\0' || self->node[first].is_stopping ||
        self->failure.text[0] != '\0')
        return;

    for (uint8_t node = 0; node < NODES_MAX && !self->owes_before_start; node++) {
        if (set_has(self->nodes, node) && !self->node[node].has_started)
            return;
    }

    begin_action(self, first, self->owes_before_start ? VERB_BEFORE_START : VERB_AFTER_START,
                 SET_EMPTY, TIME_NEVER);
}

/* Goes on after the step whose end is this event. */
static void end_step(struct actions *self, const struct event *end) {
    if (system_event(end)->action_stage != ACTION_DONE) {
        struct text why = text_in(self->failure.text, sizeof self->failure.text);
        text_add(&why, "the cluster cannot start: ");
        action_describe_event(end, &why);
        return;
    }

    if (!self->owes_before_start) {
        self->owes_after_start = false;
        return;
    }

    self->owes_before_start = false;
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (set_has(self->nodes, node) && ring_of(self)->node[node].alive)
            ask(self, node, "start");
    }
}

uint8_t actions_describe_start(const struct actions *self, struct text *out) {
    const uint8_t first = set_first(self->nodes);
    text_addf(out, "`%s` on %s has not ended",
              self->owes_before_start ? VERB_BEFORE_START : VERB_AFTER_START, node_name(first));
    return first;
}

/* ---- managers and servers --------------------------------------------------------------- */

static struct event component_event(const struct actions *self, uint8_t node, enum component which,
                                    enum component_change change) {
    struct event event;
    system_event_make(&event, ring_of(self)->now_us,
                      which == COMPONENT_MANAGER ? SYSTEM_EVENT_MANAGER : SYSTEM_EVENT_SERVER,
                      node);
    system_event(&event)->component_change = (uint8_t)change;
    return event;
}

static void emit_component(struct actions *self, uint8_t node, enum component which,
                           enum component_change change, const char *line) {
    struct event event = component_event(self, node, which, change);
    emit(self, &event, line);
}

static void ask_about(struct actions *self, uint8_t node, const char *request,
                      enum component which) {
    ask(self, node, text_temp("%s %d", request, (int)which));
}

/* Returns the news that such a change could not be made. */
static enum component_change failure_of(enum component_change change) {
    if (change == COMPONENT_STOPPED)
        return COMPONENT_NOT_STOPPED;
    return change == COMPONENT_KILLED ? COMPONENT_NOT_KILLED : COMPONENT_NOT_PAUSED;
}

static void request_fault(struct actions *self, uint8_t node, const struct command *command) {
    const enum component which = command_component(command);
    const int stop_signal = which == COMPONENT_SERVER ? self->server_stop_signal : SIGTERM;
    const enum component_change change = command_kills_component(command)   ? COMPONENT_KILLED
                                         : command_stops_component(command) ? COMPONENT_STOPPED
                                                                            : COMPONENT_PAUSED;
    if (obstacle(self, node) != NULL)
        emit_component(self, node, which, failure_of(change), obstacle(self, node));
    else if (change == COMPONENT_STOPPED)
        ask(self, node, text_temp("stop %d %d", (int)which, stop_signal));
    else
        ask_about(self, node, change == COMPONENT_KILLED ? "kill" : "pause", which);
}

static void on_fault_done(struct actions *self, uint8_t node, enum component which,
                          enum component_change change, long count) {
    if (count <= 0) {
        emit_component(self, node, which, failure_of(change),
                       count < 0 ? "this machine gives the node no /proc of its own"
                                 : text_temp("no process has `%s` in its command line",
                                             system_setup(&self->host->header)->component[which]));
        return;
    }

    struct event event = component_event(self, node, which, change);
    system_event(&event)->process_count = (uint32_t)count;
    emit(self, &event, "");
}

static void on_exited(struct actions *self, uint8_t node, enum component which, long status) {
    struct event event = component_event(self, node, which, COMPONENT_EXITED);
    struct text words = text_local(EVENT_TEXT_BYTES);
    process_last_words(&self->host->node[node].process, &words);

    system_event(&event)->action_status = (uint32_t)status;
    emit(self, &event, words.data);
}

/* Takes "NEWS PART NUMBER". */
static void on_component_news(struct actions *self, uint8_t node, const char *answer) {
    const enum component which = supervisor_component(answer);
    const char *last = strrchr(answer, ' ');
    const long number = last != NULL ? strtol(last, NULL, 10) : 0;

    if (text_starts(answer, "killed "))
        on_fault_done(self, node, which, COMPONENT_KILLED, number);
    else if (text_starts(answer, "paused "))
        on_fault_done(self, node, which, COMPONENT_PAUSED, number);
    else if (text_starts(answer, "stopped "))
        on_fault_done(self, node, which, COMPONENT_STOPPED, number);
    else if (text_starts(answer, "overdue "))
        emit_component(self, node, which, COMPONENT_KILLED,
                       text_temp("it has not shut down within %ld s", number));
    else if (text_starts(answer, "exited "))
        on_exited(self, node, which, number);
    else if (text_starts(answer, "resumed "))
        emit_component(self, node, which, COMPONENT_RESUMED, "");
    else if (text_starts(answer, "back "))
        emit_component(self, node, which, COMPONENT_STARTED, "");
    else if (text_starts(answer, "gone "))
        emit_component(self, node, which, COMPONENT_KILLED,
                       "the system has done that while it was paused");
}

/* Passes `revive` or `resume` on.  Only the supervisor knows whether there is something to do. */
static void repair(struct actions *self, uint8_t node, enum command_kind kind) {
    if (!ring_of(self)->node[node].alive || self->node[node].is_stopping)
        return;

    for (enum component i = 0; i < COMPONENT_COUNT; i++)
        ask_about(self, node, kind == COMMAND_REVIVE ? "revive" : "resume", i);
}

/* ---- what the cluster calls ------------------------------------------------------------- */

void actions_start(struct actions *self, uint8_t node) {
    if (self->node[node].is_restarting)
        (void)end_action(self, node, ACTION_DONE, 0, self->node[node].result);

    self->node[node] = (struct node_actions){ .id = 0 };
    if (set_has(self->nodes, node) && !self->owes_before_start)
        ask(self, node, "start");
}

void actions_stop(struct actions *self, uint8_t node) {
    self->to_shut_down = set_without(self->to_shut_down, node);
    if (self->node[node].is_restarting)
        return;

    if (self->node[node].running[0] != '\0')
        (void)end_action(self, node, ACTION_INTERRUPTED, 0, "the node goes down");
    self->node[node] = (struct node_actions){ .id = 0 };
}

void actions_command(struct actions *self, uint8_t node, const struct command *command) {
    if (!set_has(self->nodes, node))
        return;

    if (self->node[node].is_restarting && command_kills(command->kind))
        (void)end_action(self, node, ACTION_INTERRUPTED, 0, "the node stays down");

    if (action_of(command) != NULL)
        call(self, node, action_of(command), command->target);
    else if (command_strikes_component(command))
        request_fault(self, node, command);
    else if (command->kind == COMMAND_REVIVE || command->kind == COMMAND_RESUME)
        repair(self, node, command->kind);
    else if (command->kind == COMMAND_SHUTDOWN)
        self->node[node].is_stopping = true;
}

/* Takes "ID STATUS LAST-LINE".  An action that has been given up on may still answer. */
static void on_ended(struct actions *self, uint8_t node, const char *words) {
    char *rest;
    if (strtol(words, &rest, 10) != self->node[node].id || self->node[node].running[0] == '\0')
        return;

    const int status = (int)strtol(rest, &rest, 10);
    const char *line = rest + strspn(rest, " ");
    if (status == 0 && action_restarts_node(self->node[node].running) &&
        !self->node[node].is_stopping) {
        begin_restart(self, node, line);
        return;
    }

    const struct event end =
        end_action(self, node, status == 0 ? ACTION_DONE : ACTION_FAILED, status, line);
    if (actions_delay_start(self))
        end_step(self, &end);
}

bool actions_take_line(struct actions *self, uint8_t node, const char *line) {
    if (!text_starts(line, SUPERVISOR_PREFIX))
        return false;

    const char *answer = line + strlen(SUPERVISOR_PREFIX), *rest = answer + strcspn(answer, " ");
    if (text_equal(answer, "started"))
        self->node[node].has_started = true;
    else if (text_starts(answer, "ended "))
        on_ended(self, node, rest);
    else
        on_component_news(self, node, answer);

    return true;
}

void actions_tick(struct actions *self) {
    begin_step(self);

    for (uint8_t node = 0; node < NODES_MAX; node++) {
        if (self->node[node].running[0] == '\0' ||
            ring_of(self)->now_us < self->node[node].until_us)
            continue;

        const struct short_text patience = short_seconds(header_patience_us(&self->host->header));
        const char *what =
            self->node[node].is_restarting ? "the node has not shut down" : "it is killed";
        if (ring_of(self)->node[node].alive)
            ask(self, node, "abandon");
        (void)end_action(self, node, ACTION_TIMED_OUT, 0,
                         text_temp("%s after %s (--set patience)", what, patience.data));
        return;
    }
}
