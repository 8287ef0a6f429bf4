/* Operator actions on a node of a real system.
 *
 * An action is an optional verb of the system's adapter, such as `resign` or `rejoin`, that runs
 * inside one node.  The scenario commands `call` and `resign` start actions.  Scenarios and traces
 * contain only action names, never shell commands.
 */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_commands.h"

/* The action that the command `resign` calls. */
#define VERB_RESIGN "resign"
/* These actions select the binaries that a node runs.  The node is restarted after they succeed. */
#define VERB_UPGRADE "upgrade"
#define VERB_DOWNGRADE "downgrade"
#define VERB_CHECK_OPTIONS "check-options"
/* One-time startup steps.  They produce action events, but scenarios cannot call them. */
#define VERB_BEFORE_START "before-start"
#define VERB_AFTER_START "after-start"
#define VERBS_ONCE VERB_BEFORE_START " " VERB_AFTER_START

/* An action list is a string of names separated by single spaces. */
enum { ACTIONS_MAX = 64, ACTION_LIST_BYTES = 640 };

struct action_names {
    int count;
    char name[ACTIONS_MAX][ACTION_NAME_BYTES];
};

/* Splits an action list.  Truncates long names, and ignores names beyond ACTIONS_MAX. */
struct action_names action_list_split(const char *list);
bool action_is_listed(const char *list, const char *name);
/* Returns the action for `fault` in a list such as "wipe=replace kill=rejoin", or "". */
struct short_text action_for_fault(const char *list, const char *fault);
/* Returns the action that `command` calls, or NULL.  The pointer is valid as long as `command`. */
const char *command_action(const struct command *command);

static inline bool action_restarts_node(const char *name) {
    return text_equal(name, VERB_UPGRADE) || text_equal(name, VERB_DOWNGRADE);
}

/* Returns true if a SYSTEM_EVENT_ACTION is the last event of its call. */
static inline bool action_has_ended(const struct event *event) {
    const enum action_stage stage = system_event(event)->action_stage;
    return stage != ACTION_BEGAN && stage != ACTION_RESTARTS;
}

/* Returns the component (manager or server; see component.h) that an event is about, or
 * COMPONENT_COUNT. */
static inline enum component action_event_component(const struct event *event) {
    if (system_event_kind(event) == SYSTEM_EVENT_MANAGER)
        return COMPONENT_MANAGER;
    return system_event_kind(event) == SYSTEM_EVENT_SERVER ? COMPONENT_SERVER : COMPONENT_COUNT;
}

/* Returns true if the event reports a failure of an action or component.  The run's result repeats
 * the last such event as a warning. */
bool action_has_failed(const struct event *event);
/* Describes an action or component event: "`rejoin` on A fails with status 1: no primary". */
void action_describe_event(const struct event *event, struct text *out);

/* The per-node outcome of the latest `call` or `resign` command.  Zero-initialize before use. */
struct last_call {
    struct node_set nodes, ended, succeeded;
    /* Describes the first unsuccessful outcome.  If there is none, describes the latest success. */
    char result_text[EVENT_TEXT_BYTES];
};

void last_call_handle_event(struct last_call *self, const struct event *event);
