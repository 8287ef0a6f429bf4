/* The "Why?" page: explains why a node is or is not the leader, and why an event happened.  For a
 * real system or a service it shows only what the node logged.
 *
 * Explanations are computed once per key press and cached in `state`.
 */

#include <stdint.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/event.h"
#include "core/trace/leaders.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/session/history.h"
#include "runtime/session/explanation_search.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/status_message.h"
#include "tui/model/dashboard.h"
#include "tui/model/playback.h"
#include "tui/model/playhead.h"
#include "tui/pages/pages.h" /* explanation_page */
#include "core/describe/explanation.h"
#include "core/describe/explanation_failover.h"
#include "core/describe/explanation_node.h"
#include "core/describe/compact.h"
#include "tui/model/touch.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

static struct {
    uint8_t node;
    bool shows_rule;  /* show the rule and all its conditions */
    int64_t shown_us; /* cluster time of the query */
    size_t number;    /* the event to explain, or SIZE_MAX */
    char title[64], cause[EXPLANATION_TEXT_BYTES], event_heading[96];
    struct explanation node_explanation, event_explanation;
} state;

static const char none_yet[] = "nothing has happened to this node yet";

/* Returns true if the trace records the causes of events, which it does not for polled nodes. */
static bool explains_events(const struct dashboard *d) {
    return !d->view->header.subject->is_polled;
}

/* Selects the node, explains its role at the displayed time, and clears the explained event.  If
 * the election's rules are unknown, shows what the node reported. */
static void explain_role(struct dashboard *d, uint8_t node) {
    struct text title = text_init(state.title, sizeof state.title);
    struct text cause = text_init(state.cause, sizeof state.cause);
    const bool leads = state_is_leader(d->view->state, node, d->now_us);

    d->selected_node = node;
    state.node = node;
    state.shown_us = d->now_us;
    state.number = SIZE_MAX;
    page_sheet_state(d, &explanation_page)->top = 0;
    state.event_explanation.count = 0;
    if (explains_events(d))
        explanation_describe_failover(d->view, node, &cause);
    explanation_for_node(d->view, node, d->now_us, &state.node_explanation);
    text_copy(state.event_heading, sizeof state.event_heading,
              playhead_no_earlier_message(d->playhead, none_yet));
    if (!explains_events(d))
        text_appendf(&title, "what did %s log?", node_name(node));
    else if (!d->view->header.subject->has_known_rules)
        text_appendf(&title, "what does %s report?", node_name(node));
    else
        text_appendf(&title, "why does %s%s lead?", node_name(node), leads ? "" : " not");
}

/* Explains event `number`.  The heading gives its time relative to the query. */
static void explain_event(struct dashboard *d, size_t number) {
    const struct event event = dashboard_event(d, number);
    const int64_t apart_us = time_minus(event.t_us, state.shown_us);
    explanation_from_history(&d->playhead->history, d->page_cursor, number,
                             &state.event_explanation);

    struct text heading = text_init(state.event_heading, sizeof state.event_heading);
    page_sheet_state(d, &explanation_page)->top = 0;
    state.number = number;
    /* Omit differences below a millisecond. */
    text_appendf(&heading, "at %s", compact_timestamp(event.t_us).data);
    if (apart_us >= US_PER_MS)
        text_appendf(&heading, ", %s later", short_time(apart_us).data);
    if (apart_us <= -US_PER_MS)
        text_appendf(&heading, ", %s earlier", short_time(-apart_us).data);
}

static void explain_node(struct dashboard *d, uint8_t node) {
    const size_t end = dashboard_shown_event_count(d);
    explain_role(d, node);
    if (end == 0 || !explains_events(d))
        return;

    const size_t last = explanation_find_event(&d->playhead->history, end, end, node,
                                               HISTORY_BACKWARD, EXPLANATION_FILTER_CHANGES);
    if (last < end)
        explain_event(d, last);
}

/* Explains a split brain: the leader with the latest term, and the last violation, if any. */
static void explain_split_brain(struct dashboard *d, struct node_set leaders) {
    const size_t end = dashboard_shown_event_count(d);
    explain_role(d, state_leader(d->view->state, d->now_us));
    text_format(state.title, sizeof state.title, "why do %s lead at once?",
                compact_node_names(leaders).data);
    size_t at = end;

    do {
        at = explanation_find_event(&d->playhead->history, at, end, NODE_NONE, HISTORY_BACKWARD,
                                    EXPLANATION_FILTER_CHANGES);
        if (at == end)
            return;
    } while (dashboard_event(d, at).kind != EVENT_VIOLATION);

    explain_event(d, at);
}

/* Chooses the initial explanation: a split brain if there is one, else normally the selected
 * node. */
static bool open_explanation(struct dashboard *d) {
    const struct node_set leaders = state_leaders(d->view->state, d->now_us);
    const struct node_set electors = state_main_component(d->view->state);
    const bool is_obvious = explains_events(d) && !dashboard_selected_state(d)->live;
    state.shows_rule = false;

    /* Several leaders can be explained only by the rules of the built-in election. */
    if (leaders_are_several(leaders) && d->view->header.subject->has_known_rules)
        explain_split_brain(d, leaders);

    /* If the selected node is down, explain its successor or the most likely next leader
     * instead. */
    else if (set_count(leaders) == 1 && is_obvious)
        explain_node(d, set_first(leaders));
    else if (!set_is_empty(electors) && is_obvious)
        explain_node(d, set_first(electors));
    else
        explain_node(d, d->selected_node);
    return true;
}

/* Adds an explanation to the sheet, with each line's label and style, such as a tick for a
 * condition that held. */
static void add_in_full(const struct dashboard *d, struct sheet *sheet,
                        const struct explanation *explanation) {
    static const enum style styles[EXPLANATION_KIND_COUNT] = {
        [EXPLANATION_HELD] = STYLE_GOOD,     [EXPLANATION_FAILED] = STYLE_BAD,
        [EXPLANATION_BROKEN] = STYLE_BAD,    [EXPLANATION_RULE] = STYLE_KEY,
        [EXPLANATION_WHEN] = STYLE_KEY,      [EXPLANATION_NOTE] = STYLE_WARN,
        [EXPLANATION_WHAT_IF] = STYLE_WARN,  [EXPLANATION_EFFECT] = STYLE_DIM,
        [EXPLANATION_REFERENCE] = STYLE_DIM,
    };
    sheet->label_cols = 9;

    for (const struct explanation_line *line = explanation->line;
         line < explanation->line + explanation->count; line++) {
        const char *label = explanation_kind_info[line->kind].label;
        if (!d->is_ascii && line->kind == EXPLANATION_HELD)
            label = "✓";
        if (!d->is_ascii && line->kind == EXPLANATION_FAILED)
            label = "✗";
        /* The conclusion takes the whole width.  A line may have its own label. */
        if (line->kind == EXPLANATION_SUMMARY)
            sheet_add_line(sheet, STYLE_TITLE, line->text);
        else if (line->label[0] != '\0')
            sheet_add(sheet, STYLE_DIM, line->label, STYLE_PLAIN, line->text);
        else
            sheet_add(sheet, styles[line->kind], label, STYLE_PLAIN, line->text);
    }
}

/* Adds an explanation as plain sentences, marking the conditions that held or failed. */
static void add_plain(const struct dashboard *d, struct sheet *sheet,
                      const struct explanation *full) {
    struct explanation explanation = *full;
    explanation_simplify(&explanation);
    sheet->label_cols = 2;

    for (const struct explanation_line *line = explanation.line;
         line < explanation.line + explanation.count; line++) {
        if (line->kind == EXPLANATION_SUMMARY)
            sheet_add_line(sheet, STYLE_TITLE, line->text);
        else if (line->kind == EXPLANATION_HELD)
            sheet_add(sheet, STYLE_GOOD, d->is_ascii ? "+" : "✓", STYLE_PLAIN, line->text);
        else if (line->kind == EXPLANATION_FAILED || line->kind == EXPLANATION_BROKEN)
            sheet_add(sheet, STYLE_BAD, d->is_ascii ? "x" : "✗", STYLE_PLAIN, line->text);
        else
            sheet_add(sheet, STYLE_DIM, "", STYLE_PLAIN, line->text);
    }
}

static void fill(const struct dashboard *d, struct sheet *sheet) {
    const bool is_plain = d->view->header.subject->has_known_rules && !state.shows_rule;
    void (*const add)(const struct dashboard *, struct sheet *, const struct explanation *) =
        is_plain ? add_plain : add_in_full;
    sheet->title = state.title;
    sheet->shrinks_to_fit = d->cols > SHEET_COLS;

    if (state.cause[0] != '\0') {
        sheet_add_line(sheet, STYLE_TITLE, state.cause);
        sheet->row++;
    }

    sheet_add_line(sheet, STYLE_DIM, text_temp("at %s", compact_timestamp(state.shown_us).data));
    add(d, sheet, &state.node_explanation);
    if (!explains_events(d))
        return;

    sheet->row++;
    sheet_add_line(sheet, STYLE_DIM, state.event_heading);
    add(d, sheet, &state.event_explanation);
}

static void toggle_rule(struct dashboard *d) {
    if (!d->view->header.subject->has_known_rules) {
        status_message_error(d, "only the rules of the built-in election are known");
        return;
    }

    state.shows_rule = !state.shows_rule;
    page_sheet_state(d, &explanation_page)->top = 0;
}

/* Returns true if an event is being explained; otherwise shows an error. */
static bool require_event(struct dashboard *d) {
    if (!explains_events(d))
        return status_message_error(d, "the events of a real system are not explained%s",
                                    if_keyboard("; e lists them"));
    return history_has(&d->playhead->history, state.number) ||
           status_message_error_no_earlier(d, none_yet);
}

/* Explains the node's previous or next event: notable events for Left and Right, all events for
 * comma and full stop. */
static void step_event(struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    const bool forward = d->last_key == CODE_RIGHT || d->last_key == '.';
    const enum explanation_filter steps = d->last_key == ',' || d->last_key == '.'
                                              ? EXPLANATION_FILTER_ALL
                                              : EXPLANATION_FILTER_NOTABLE;
    if (!require_event(d))
        return;

    /* A forward search includes its start, so begin one later.  The search may go past the
     * displayed time. */
    const size_t found =
        explanation_find_event(history, state.number + forward, history->count, state.node,
                               forward ? HISTORY_FORWARD : HISTORY_BACKWARD, steps);
    if (found < history->count)
        explain_event(d, found);
    else if (forward)
        status_message_error(d, "nothing later happened to this node");
    else
        status_message_error_no_earlier(d, "nothing earlier happened to this node");
}

static void step_node(struct dashboard *d) {
    uint8_t node = d->selected_node;
    if (key_select_node(d, &node))
        explain_node(d, node);
}

static void seek_to_event(struct dashboard *d) {
    if (!require_event(d))
        return;
    page_close_overlays(d);
    playback_seek(d, dashboard_event(d, state.number).t_us);
}

static const struct key_binding keys[] = {
    { "v", toggle_rule, "the rule",
      "show or hide the rule that decided, with all of its conditions",
      .availability = IF_BUILTIN },
    { "Enter", seek_to_event, "go there", .help = "show the cluster as it was then",
      .availability = IF_NOT_POLLED },
    { "Left Right", step_event, "earlier, later",
      "previous or next event; , and . also stop at each message", .aliases = ", .",
      .availability = IF_NOT_POLLED },
    { "Tab 1-9", step_node, "node", "explain another node", .aliases = "0 S-Tab" },
    {},
};

const struct page explanation_page = {
    .title = "Why?",
    .kind = PAGE_SHEET,
    .passes_fault_keys = true,
    .key = { "y", key_toggle_page, "why?", "explain why this happened", .rank = 2,
             .availability = IF_NOT_POLLED },
    .keys = keys,
    .fill = fill,
    .open = open_explanation,
};
