/* The sheet that answers "why?": why a node leads or does not, and why an event happened.  Of a
 * real system or a service it shows only what the node has logged.
 *
 * The answers are worked out once, when a key asks, and kept in `state`; the sheet only draws
 * them. */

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
#include "tui/pages/pages.h" /* why_page */
#include "core/describe/explanation.h"
#include "core/describe/explanation_failover.h"
#include "core/describe/explanation_node.h"
#include "core/describe/compact.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"

static struct {
    uint8_t node;
    bool shows_rule;  /* the user has asked for the rule and all of its conditions */
    int64_t shown_us; /* when it was asked */
    size_t number;    /* of the event to ask about, too; SIZE_MAX: there is none */
    char question[64], cause[WHY_TEXT_BYTES], event_heading[96];
    struct why of_node, of_event;
} state;

static const char none_yet[] = "nothing has happened to this node yet";

/* Does the trace show what caused an event?  It does not where nodes are only polled. */
static bool explains_events(const struct dashboard *d) {
    return !d->view->header.subject->is_polled;
}

/* Selects the node and works out why it leads or does not at the moment shown, and forgets the
 * event asked about before.  Of an election whose rules we do not know, it asks what the node
 * says. */
static void ask_status(struct dashboard *d, uint8_t node) {
    struct text question = text_in(state.question, sizeof state.question);
    struct text cause = text_in(state.cause, sizeof state.cause);
    const bool leads = state_leads(d->view->state, node, d->now_us);

    d->selected = node;
    state.node = node;
    state.shown_us = d->now_us;
    state.number = SIZE_MAX;
    /* Scroll the sheet to its top. */
    page_sheet_state(d, &why_page)->top = 0;
    state.of_event.count = 0;
    if (explains_events(d))
        why_cause(d->view, node, &cause);
    why_node(d->view, node, d->now_us, &state.of_node);
    text_copy(state.event_heading, sizeof state.event_heading,
              playhead_none_before(d->playhead, none_yet));
    if (!explains_events(d))
        text_addf(&question, "what has %s logged?", node_name(node));
    else if (!d->view->header.subject->has_known_rules)
        text_addf(&question, "what does %s say?", node_name(node));
    else
        text_addf(&question, "why does %s%s lead?", node_name(node), leads ? "" : " not");
}

/* Works out why event `number` happened.  Its heading says how long before or after the moment
 * of the question that was. */
static void ask_event(struct dashboard *d, size_t number) {
    const struct event event = dashboard_event(d, number);
    const int64_t apart_us = time_minus(event.t_us, state.shown_us);
    why_look(&d->playhead->history, d->page_cursor, number, &state.of_event);

    struct text heading = text_in(state.event_heading, sizeof state.event_heading);
    page_sheet_state(d, &why_page)->top = 0;
    state.number = number;
    /* Less than a millisecond apart is not worth a mention. */
    text_addf(&heading, "at %s", words_moment(event.t_us).data);
    if (apart_us >= US_PER_MS)
        text_addf(&heading, ", %s later", short_time(apart_us).data);
    if (apart_us <= -US_PER_MS)
        text_addf(&heading, ", %s earlier", short_time(-apart_us).data);
}

/* Asks about the node's status, and about the last thing that happened to it. */
static void ask_node(struct dashboard *d, uint8_t node) {
    const size_t end = dashboard_shown_events(d);
    ask_status(d, node);
    if (end == 0 || !explains_events(d))
        return;

    const size_t last =
        why_find(&d->playhead->history, end, end, node, HISTORY_BACKWARD, WHY_STEPS_TURNS);
    if (last < end)
        ask_event(d, last);
}

/* Asks why several `leaders` lead at once: about the one with the latest term, and about the
 * last violation, if there was one. */
static void ask_split(struct dashboard *d, struct node_set leaders) {
    const size_t end = dashboard_shown_events(d);
    ask_status(d, state_leader(d->view->state, d->now_us));
    text_format(state.question, sizeof state.question, "why do %s lead at once?",
                words_names(leaders).data);
    size_t at = end;

    do {
        at = why_find(&d->playhead->history, at, end, NODE_NONE, HISTORY_BACKWARD, WHY_STEPS_TURNS);
        if (at == end)
            return;
    } while (dashboard_event(d, at).kind != EVENT_VIOLATION);

    ask_event(d, at);
}

/* Chooses the first question: about a split brain if there is one, else usually about the selected
 * node. */
static bool open_why(struct dashboard *d) {
    const struct node_set leaders = state_leaders(d->view->state, d->now_us);
    const struct node_set electors = state_connected(d->view->state);
    const bool is_obvious = explains_events(d) && !dashboard_selected(d)->live;
    state.shows_rule = false;

    /* Several leaders can be explained only by the rules of the built-in election. */
    if (leaders_are_several(leaders) && d->view->header.subject->has_known_rules)
        ask_split(d, leaders);

    /* It is obvious why a node that is down does not lead.  The question is why its successor
     * does, or why the node that is most likely to be next does not yet. */
    else if (set_count(leaders) == 1 && is_obvious)
        ask_node(d, set_first(leaders));
    else if (!set_is_empty(electors) && is_obvious)
        ask_node(d, set_first(electors));
    else
        ask_node(d, d->selected);
    return true;
}

/* Adds an answer to a sheet.  Each line gets the label and style of its kind, such as a tick for a
 * condition that held. */
static void add_in_full(const struct dashboard *d, struct sheet *sheet, const struct why *why) {
    static const enum style styles[WHY_IS_COUNT] = {
        [WHY_IS_HELD] = STYLE_GOOD,    [WHY_IS_FAILED] = STYLE_BAD, [WHY_IS_BROKEN] = STYLE_BAD,
        [WHY_IS_RULE] = STYLE_KEY,     [WHY_IS_WHEN] = STYLE_KEY,   [WHY_IS_NOTE] = STYLE_WARN,
        [WHY_IS_WHAT_IF] = STYLE_WARN, [WHY_IS_SO] = STYLE_DIM,     [WHY_IS_SOURCE] = STYLE_DIM,
    };
    sheet->label_cols = 9;

    for (const struct why_line *line = why->line; line < why->line + why->count; line++) {
        /* Each kind has a label in ASCII, which two of them replace by a glyph where possible. */
        const char *label = why_kind_info[line->kind].label;
        if (!d->ascii && line->kind == WHY_IS_HELD)
            label = "✓";
        if (!d->ascii && line->kind == WHY_IS_FAILED)
            label = "✗";
        /* The verdict takes the whole width, and a line may bring a label of its own. */
        if (line->kind == WHY_IS_SAYS)
            sheet_line(sheet, STYLE_TITLE, line->text);
        else if (line->label[0] != '\0')
            sheet_add(sheet, STYLE_DIM, line->label, STYLE_PLAIN, line->text);
        else
            sheet_add(sheet, styles[line->kind], label, STYLE_PLAIN, line->text);
    }
}

/* Adds an answer about the built-in election as plain sentences.  A mark shows which of them speak
 * for what was asked, and which against. */
static void add_plain(const struct dashboard *d, struct sheet *sheet, const struct why *whole) {
    struct why why = *whole;
    why_make_plain(&why);
    sheet->label_cols = 2;

    for (const struct why_line *line = why.line; line < why.line + why.count; line++) {
        if (line->kind == WHY_IS_SAYS)
            sheet_line(sheet, STYLE_TITLE, line->text);
        else if (line->kind == WHY_IS_HELD)
            sheet_add(sheet, STYLE_GOOD, d->ascii ? "+" : "✓", STYLE_PLAIN, line->text);
        else if (line->kind == WHY_IS_FAILED || line->kind == WHY_IS_BROKEN)
            sheet_add(sheet, STYLE_BAD, d->ascii ? "x" : "✗", STYLE_PLAIN, line->text);
        else
            sheet_add(sheet, STYLE_DIM, "", STYLE_PLAIN, line->text);
    }
}

/* Adds the stored answers to the sheet: the cause, the node, and then the event. */
static void fill(const struct dashboard *d, struct sheet *sheet) {
    const bool is_plain = d->view->header.subject->has_known_rules && !state.shows_rule;
    void (*const add)(const struct dashboard *, struct sheet *, const struct why *) =
        is_plain ? add_plain : add_in_full;
    sheet->title = state.question;
    sheet->shrinks = d->cols > SHEET_COLS;

    if (state.cause[0] != '\0') {
        sheet_line(sheet, STYLE_TITLE, state.cause);
        sheet->row++;
    }

    sheet_line(sheet, STYLE_DIM, text_temp("at %s", words_moment(state.shown_us).data));
    add(d, sheet, &state.of_node);
    if (!explains_events(d))
        return;

    /* An empty line between the two answers. */
    sheet->row++;
    sheet_line(sheet, STYLE_DIM, state.event_heading);
    add(d, sheet, &state.of_event);
}

/* Shows the rule behind the answers with all of its conditions, or hides it again. */
static void toggle_rule(struct dashboard *d) {
    if (!d->view->header.subject->has_known_rules) {
        answer_refuse(d, "only the rules of the built-in election are known");
        return;
    }

    state.shows_rule = !state.shows_rule;
    page_sheet_state(d, &why_page)->top = 0;
}

/* Is there an event that was asked about?  If not, it tells the user so. */
static bool has_event(struct dashboard *d) {
    if (!explains_events(d))
        return answer_refuse(d, "the events of a real system are not explained; e lists them");
    return history_has(&d->playhead->history, state.number) || answer_none_earlier(d, none_yet);
}

/* Asks about the node's previous or next event: a notable one for Left and Right, any one for
 * comma and full stop. */
static void other_event(struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    const bool forward = d->key == CODE_RIGHT || d->key == '.';
    const enum why_steps steps =
        d->key == ',' || d->key == '.' ? WHY_STEPS_EACH : WHY_STEPS_NOTABLE;
    if (!has_event(d))
        return;

    /* A forward search includes its start, so it begins one later; a backward one does not.  The
     * search may pass the moment shown, up to the end of the history. */
    const size_t found = why_find(history, state.number + forward, history->count, state.node,
                                  forward ? HISTORY_FORWARD : HISTORY_BACKWARD, steps);
    if (found < history->count)
        ask_event(d, found);
    else if (forward)
        answer_refuse(d, "nothing later happened to this node");
    else
        answer_none_earlier(d, "nothing earlier happened to this node");
}

/* Asks about the node that the key names or steps to. */
static void other_node(struct dashboard *d) {
    uint8_t node = d->selected;
    if (key_to_node(d, &node))
        ask_node(d, node);
}

/* Closes the sheet and shows the cluster at the time of the event that was asked about. */
static void go_there(struct dashboard *d) {
    if (!has_event(d))
        return;
    page_home(d);
    past_go_to(d, dashboard_event(d, state.number).t_us);
}

static const struct key keys[] = {
    { "v", toggle_rule, "the rule",
      "show or hide the rule that decided, with all of its conditions", .works = IF_BUILTIN },
    { "Enter", go_there, "go there", .help = "look at the cluster as it was then",
      .works = IF_NOT_POLLED },
    { "Left Right", other_event, "earlier, later",
      "the event before or after; , and . stop at each message, too", .also = ", .",
      .works = IF_NOT_POLLED },
    { "Tab 1-9", other_node, "node", "ask about another node", .also = "0 S-Tab" },
    { 0 },
};

const struct page why_page = {
    .name = "why",
    .title = "Why?",
    .kind = PAGE_SHEET,
    .yields_to_faults = true,
    .key = { "y", key_page, "why?", "explain why this happened", .rank = 2,
             .works = IF_NOT_POLLED },
    .keys = keys,
    .fill = fill,
    .open = open_why,
};
