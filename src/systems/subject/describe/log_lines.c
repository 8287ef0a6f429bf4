/* Collects and formats the latest log lines of each node. */
#include "systems/subject/describe/log_lines.h"

#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/describe/explanation_lines.h"
#include "systems/subject/describe/system_view.h"
#include "systems/subject/trace/events.h"

/* Inserts a line at the front, merging it with an equal earlier line. */
static void add_line(struct node_lines *self, struct recent_line added) {
    struct node_lines next = { .count = 1 };
    for (const struct recent_line *old = self->line; old < self->line + self->count; old++) {
        if (old->key == added.key && (added.key != 0 || text_equal(old->text, added.text)))
            added.count += old->count;
        else if ((old->key != 0 || added.key == 0) && next.count < LOG_LINES_MAX)
            next.line[next.count++] = *old;
    }

    next.line[0] = added;
    *self = next;
}

void log_lines_handle_event(struct log_lines *self, const struct event *event) {
    const enum system_event_kind kind = system_event_kind(event);
    if (event->node >= NODES_MAX || (kind != SYSTEM_EVENT_LOG && kind != SYSTEM_EVENT_SERVER_EXIT))
        return;

    const struct system_event *payload = system_event(event);
    struct recent_line line = { .last_us = event->t_us, .count = 1 };
    if (kind == SYSTEM_EVENT_LOG) {
        line.count = payload->line_count;
        line.key = payload->line_key;
        text_copy(line.text, sizeof line.text, logged_line(event)->text);
    } else {
        text_format(line.text, sizeof line.text, "exited with status %u%s%s", payload->exit_status,
                    event->custom_text[0] != '\0' ? ": " : "", event->custom_text);
        line.key = (uint32_t)hash_string(line.text) | 1;
    }

    add_line(&self->node[event->node], line);
}

void log_lines_explain_node(const struct view *view, uint8_t node, int64_t now_us,
                            struct explanation *out) {
    const struct node_lines *lines = &system_view(view)->logs.node[node];
    (void)now_us;
    if (lines->count == 0)
        explanation_add_summary(out, "no log lines were recorded for %s", node_name(node));
    else if (lines->line[0].key != 0)
        explanation_add_summary(out, "%s's latest log lines about roles and problems, newest first",
                                node_name(node));
    else
        explanation_add_summary(out, "%s's latest log lines, newest first", node_name(node));

    for (const struct recent_line *line = lines->line; line < lines->line + lines->count; line++)
        explanation_add_fact(
            out, short_seconds(line->last_us).data, "%s%s", line->text,
            line->count > 1 ? text_temp(" (%s times)", short_count(line->count).data) : "");
}
