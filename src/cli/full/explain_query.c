/* Formats each explanation as a timestamped line followed by its reasons. */
#include "cli/full/explain_query.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/view.h"
#include "core/describe/explanation.h"
#include "core/describe/explanation_node.h"
#include "core/describe/compact.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/history.h"
#include "runtime/session/explanation_search.h"
#include "runtime/threads/memory.h"

struct query_context {
    const struct history *history;
    uint8_t nodes;
    int64_t end_us;
    struct history_cursor node_cursor, event_cursor;
    bool is_plain; /* see explanation_simplify() */
    struct text *out;
};

static void add_explanation(const struct query_context *self, struct explanation *explanation,
                            int64_t t_us) {
    if (self->is_plain)
        explanation_simplify(explanation);

    text_appendf(self->out, "%s  %s\n", compact_timestamp(t_us).data, explanation->line[0].text);
    for (const struct explanation_line *line = explanation->line + 1;
         line < explanation->line + explanation->count; line++) {
        const char *label =
            line->label[0] != '\0' ? line->label : explanation_kind_info[line->kind].label;
        if (self->is_plain)
            text_appendf(self->out, "  %s\n", line->text);
        else
            text_appendf(self->out, "  %-8s %s\n", label, line->text);
    }
}

static void add_event(struct query_context *self, size_t index) {
    struct event event;
    struct explanation explanation;
    history_get(self->history, index, &event);
    explanation_from_history(self->history, &self->event_cursor, index, &explanation);

    text_appendf(self->out, "#%" PRIu64 "  ", event.seq);
    add_explanation(self, &explanation, event.t_us);
}

static void add_node(struct query_context *self, uint8_t node, int64_t at_us) {
    const size_t end = history_count_until(self->history, at_us);
    struct explanation explanation;
    explanation_for_node(history_view(self->history, &self->node_cursor, end), node, at_us,
                         &explanation);

    text_append_char(self->out, '\n');
    add_explanation(self, &explanation, at_us);

    const size_t last = explanation_find_last_change(self->history, end, node);
    if (last != end) {
        text_append(self->out, "Its last event: ");
        add_event(self, last);
    }
}

static enum err query_event(struct query_context *self, uint64_t number, struct err_info *info) {
    if (number > self->history->count)
        return err_describe(info, ERR_USAGE, "--set event: the trace has only %zu events",
                            self->history->count);

    text_append_char(self->out, '\n');
    add_event(self, (size_t)number - 1);
    return ERR_NONE;
}

static enum err query_time(struct query_context *self, const struct query *query,
                           struct err_info *info) {
    const int64_t at_us = time_min(query->at_us, self->end_us);
    if (at_us != query->at_us && query->at_us != TIME_NEVER)
        text_appendf(self->out, "the trace ends earlier, at %s\n", compact_timestamp(at_us).data);

    bool is_found = false;
    for (uint8_t node = 0; node < self->nodes; node++) {
        if (query->node == NULL || strcasecmp(query->node, node_name(node)) == 0) {
            add_node(self, node, at_us);
            is_found = true;
        }
    }

    if (!is_found)
        return err_describe(info, ERR_USAGE, "--node: the trace's nodes are A to %s",
                            node_name((uint8_t)(self->nodes - 1)));
    return ERR_NONE;
}

enum err explain_query_execute(const struct history *history, int64_t end_us,
                               const struct query *query, struct text *out, struct err_info *info) {
    if (history_newest_view(history)->header.subject->is_polled) {
        const char *option = query->event_seq > 0         ? "--set event"
                             : query->at_us != TIME_NEVER ? "--at"
                                                          : "--node";
        return err_describe(info, ERR_USAGE,
                            "%s: the trace of a real system does not record the reasons for its "
                            "nodes' actions; run `explain` on their logs instead",
                            option);
    }

    REQUIRE(history->first_retained == 0);
    struct query_context *self = xcalloc(1, sizeof *self);

    const struct state *last = history_newest_view(history)->state;
    self->history = history;
    self->nodes = last->cluster.node_count;
    self->end_us = end_us;
    self->is_plain = last->subject->has_known_rules && !query->shows_rules;
    self->out = out;

    const enum err err = query->event_seq > 0 ? query_event(self, query->event_seq, info)
                                              : query_time(self, query, info);
    free(self);
    return err;
}
