/* What an operator does to a node of a real system, as its file offers it.
 *
 * An action is a further verb of the file, such as `resign` or `rejoin`, which runs inside one
 * node. The manager is the process that decides on failovers, such as Patroni, beside the service
 * itself. Scenarios and traces hold only the names of actions, never commands. */
#pragma once

#include <stdbool.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"

/* The action that the command `resign` calls. */
#define VERB_RESIGN "resign"
/* These actions choose the programs that a node starts.  It is restarted once they succeed. */
#define VERB_UPGRADE "upgrade"
#define VERB_DOWNGRADE "downgrade"
#define VERB_CHECK_OPTIONS "check-options"
/* The steps that run once.  They have the events of an action, but no scenario can call them. */
#define VERB_BEFORE_START "before-start"
#define VERB_AFTER_START "after-start"
#define VERBS_ONCE VERB_BEFORE_START " " VERB_AFTER_START

/* A list of actions is a string of names with one blank between them. */
enum { ACTIONS_MAX = 64, ACTION_LIST_BYTES = 640 };

struct action_names {
    int count;
    char name[ACTIONS_MAX][ACTION_NAME_BYTES];
};

/* Splits a list of actions.  What does not fit is left out. */
struct action_names action_names(const char *list);
/* Has the list this name? */
bool action_is_listed(const char *list, const char *name);
/* Returns the action that a list such as "wipe=replace kill=rejoin" has for a fault, or "". */
struct short_text action_for_fault(const char *list, const char *fault);
/* Returns the action that a command calls in a real system, or NULL.  It lasts as the command. */
const char *command_action(const struct command *command);

static inline bool action_restarts_node(const char *name) {
    return text_equal(name, VERB_UPGRADE) || text_equal(name, VERB_DOWNGRADE);
}

/* Returns whether a SYSTEM_EVENT_ACTION is the last one of its call. */
static inline bool action_has_ended(const struct event *event) {
    const enum action_stage stage = system_event(event)->action_stage;
    return stage != ACTION_BEGAN && stage != ACTION_RESTARTS;
}

/* Returns the component that an event tells of, or COMPONENT_COUNT. */
static inline enum component action_component(const struct event *event) {
    if (system_event_kind(event) == SYSTEM_EVENT_MANAGER)
        return COMPONENT_MANAGER;
    return system_event_kind(event) == SYSTEM_EVENT_SERVER ? COMPONENT_SERVER : COMPONENT_COUNT;
}

/* Is it bad news of an action or a component?  The verdict repeats the last as a warning. */
bool action_has_failed(const struct event *event);
/* Writes such an event in words: "`rejoin` on A fails with status 1: no primary". */
void action_describe_event(const struct event *event, struct text *out);

/* How the latest `call` or `resign` has gone on each of its nodes.  Begin with zeroes.  An action
 * that could not run, or whose node went down, has ended but neither succeeded nor failed. */
struct last_call {
    struct node_set nodes, ended, succeeded, failed;
    char result_text[EVENT_TEXT_BYTES]; /* an end in words: one that is no success, if there is any
                                         */
};

/* Takes any event. */
void last_call_event(struct last_call *self, const struct event *event);
