/* Tracks log searches and formats their results. */
#include "systems/subject/trace/log_search.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_commands.h"

void log_search_begin(struct log_search *self, const struct command *command) {
    *self = (struct log_search){ .number = self->number + 1, .node = NODE_NONE };
    text_copy(self->search_text, sizeof self->search_text, system_command(command)->search_text);
}

void log_search_set_result(struct log_search *self, const struct event *event) {
    self->result = system_event(event)->search_result;
    self->node = event->node;
    text_copy(self->line, sizeof self->line, event->custom_text);
}

void log_search_describe(const struct log_search *self, struct text *out) {
    if (self->result == SEARCH_FOUND)
        text_appendf(out, "%s logged: %s", node_name(self->node), self->line);
    else if (self->result == SEARCH_INCOMPLETE)
        text_appendf(out, "part of %s's log was discarded; --keep saves all of it",
                     node_name(self->node));
    else if (self->result == SEARCH_ABSENT)
        text_append(out, "no such line was logged");
    else
        text_append(out, "no such line was seen since the last command");
}

void log_search_describe_event(const struct event *event, struct text *out) {
    struct log_search search = { .number = 0 };
    log_search_set_result(&search, event);
    log_search_describe(&search, out);
}
