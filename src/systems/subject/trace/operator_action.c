/* Parses action lists, and describes action and component events. */
#include "systems/subject/trace/operator_action.h"

#include <string.h>

#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_commands.h"

struct action_names action_list_split(const char *list) {
    struct action_names names = {};
    for (const char *at = list; *at != '\0' && names.count < ACTIONS_MAX; at += strspn(at, " ")) {
        struct text name = text_init(names.name[names.count++], ACTION_NAME_BYTES);
        text_append_n(&name, at, strcspn(at, " "));
        at += strcspn(at, " ");
    }

    return names;
}

bool action_is_listed(const char *list, const char *name) {
    const struct action_names names = action_list_split(list);
    for (int i = 0; i < names.count; i++) {
        if (text_equal(names.name[i], name))
            return true;
    }

    return false;
}

struct short_text action_for_fault(const char *list, const char *fault) {
    const size_t length = strlen(fault);
    for (const char *at = list; *at != '\0'; at += strspn(at, " ")) {
        const size_t item_length = strcspn(at, " ");
        if (text_starts_with(at, fault) && at[length] == '=')
            return short_format("%.*s", (int)(item_length - length - 1), at + length + 1);
        at += item_length;
    }

    return short_format("%s", "");
}

const char *command_action(const struct command *command) {
    if (command->kind == COMMAND_RESIGN)
        return VERB_RESIGN;
    return system_command_kind(command) == SYSTEM_COMMAND_CALL ? system_command(command)->action
                                                               : NULL;
}

bool action_has_failed(const struct event *event) {
    const struct system_event *payload = system_event(event);
    if (action_event_component(event) != COMPONENT_COUNT)
        return payload->component_change == COMPONENT_NOT_KILLED ||
               payload->component_change == COMPONENT_NOT_PAUSED ||
               payload->component_change == COMPONENT_NOT_STOPPED ||
               payload->component_change == COMPONENT_EXITED;
    if (system_event_kind(event) != SYSTEM_EVENT_ACTION)
        return false;

    /* An interrupted action is no failure: the fault that interrupted it may be the point of the
     * test. */
    return payload->action_stage == ACTION_FAILED || payload->action_stage == ACTION_TIMED_OUT ||
           payload->action_stage == ACTION_NOT_RUN;
}

static void describe_action(const struct event *event, struct text *out) {
    static const char *const stages[ACTION_STAGE_COUNT] = {
        [ACTION_BEGAN] = "begins",        [ACTION_RESTARTS] = "restarts the node",
        [ACTION_DONE] = "is done",        [ACTION_FAILED] = "fails",
        [ACTION_TIMED_OUT] = "times out", [ACTION_INTERRUPTED] = "is interrupted",
        [ACTION_NOT_RUN] = "cannot run",
    };

    const struct system_event *payload = system_event(event);
    text_appendf(out, "`%s` on %s %s", event->custom_name, node_name(event->node),
                 stages[payload->action_stage]);
    if (payload->action_stage == ACTION_FAILED)
        text_appendf(out, " with status %u", payload->action_status);
}

static void describe_component(const struct event *event, struct text *out) {
    static const char *const changes[COMPONENT_CHANGE_COUNT] = {
        [COMPONENT_KILLED] = "is killed",
        [COMPONENT_NOT_KILLED] = "cannot be killed",
        [COMPONENT_STARTED] = "restarts",
        [COMPONENT_EXITED] = "exits unexpectedly",
        [COMPONENT_PAUSED] = "is paused",
        [COMPONENT_NOT_PAUSED] = "cannot be paused",
        [COMPONENT_RESUMED] = "resumes",
        [COMPONENT_STOPPED] = "shuts down",
        [COMPONENT_NOT_STOPPED] = "cannot be shut down",
    };

    const struct system_event *payload = system_event(event);
    text_appendf(out, "%s's %s %s", node_name(event->node),
                 component_name(action_event_component(event)), changes[payload->component_change]);
    if (payload->process_count > 1)
        text_appendf(out, " (%u processes)", payload->process_count);
    if (payload->component_change == COMPONENT_EXITED)
        text_appendf(out, " with status %u", payload->action_status);
}

void action_describe_event(const struct event *event, struct text *out) {
    if (system_event_kind(event) == SYSTEM_EVENT_ACTION)
        describe_action(event, out);
    else
        describe_component(event, out);

    if (event->custom_text[0] != '\0')
        text_appendf(out, ": %s", event->custom_text);
}

void last_call_handle_event(struct last_call *self, const struct event *event) {
    const struct system_event *payload = system_event(event);
    if (event->kind == EVENT_COMMAND && command_action(&event->command) != NULL)
        *self = (struct last_call){ .nodes = event->command.nodes };
    if (system_event_kind(event) != SYSTEM_EVENT_ACTION || !action_has_ended(event) ||
        !set_has(set_minus(self->nodes, self->ended), event->node))
        return;

    if (set_equal(self->ended, self->succeeded)) {
        struct text result_text = text_init(self->result_text, sizeof self->result_text);
        action_describe_event(event, &result_text);
    }

    self->ended = set_with(self->ended, event->node);
    if (payload->action_stage == ACTION_DONE)
        self->succeeded = set_with(self->succeeded, event->node);
}
