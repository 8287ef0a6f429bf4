/* The answers to "why?": why an event happened, why a node does not lead. */
#include <inttypes.h>

#include "tui/draw/parts.h"
#include "tui/logs/logs.h"
#include "tui/time.h"

enum { WHY_ROWS_MAX = 256, LABEL_COLS = 9, WHY_COLS = 104, WHY_COLS_MIN = 12, HEADING_BYTES = 96 };

struct why_row {
    const char *label, *text;
    int bytes; /* of text */
    enum style label_style, style;
};

/* What is drawn, wrapped; texts are borrowed from the answers below. */
struct sheet {
    int cols; /* of a text beside its label */
    int count;
    struct why_row row[WHY_ROWS_MAX];
    char shown[HEADING_BYTES], heading[HEADING_BYTES];
    char rule[PROTOCOL_COUNT][8]; /* "rule 3" */
};
static struct sheet sheet; /* 20 kB: not on the stack */

static const char none_yet[] = "nothing has happened to this node yet";
static const char of_logs[] = "what do the logs say?";

static void add_row(const char *label, enum style label_style, enum style style, const char *text,
                    int bytes) {
    if (sheet.count == WHY_ROWS_MAX) return;
    sheet.row[sheet.count++] = (struct why_row){ label, text, bytes, label_style, style };
}

static void add_text(const char *label, enum style label_style, enum style style, const char *text,
                     int cols) {
    do {
        const char *from = text;
        const int bytes = draw_wrap(from, cols > 1 ? cols : 1, &text);
        add_row(label, label_style, style, from, bytes);
        if (label != NULL) label = "";
    } while (*text != '\0');
}

static enum style label_style(enum why_kind kind) {
    switch (kind) {
    case WHY_IS_HELD: return STYLE_GOOD;
    case WHY_IS_FAILED:
    case WHY_IS_BROKEN: return STYLE_BAD;
    case WHY_IS_RULE: return STYLE_KEY;
    case WHY_IS_NOTE:
    case WHY_IS_WHAT_IF: return STYLE_WARN;
    case WHY_IS_SAYS:
    case WHY_IS_SO:
    case WHY_IS_SOURCE:
    case WHY_IS_COUNT: return STYLE_DIM;
    case WHY_IS_WHEN: return STYLE_KEY;
    }
    return STYLE_PLAIN;
}

/* Guards are marked; everything else is called by its name. */
static const char *label_of(enum why_kind kind, bool ascii) {
    if (!ascii && kind == WHY_IS_HELD) return "✓";
    if (!ascii && kind == WHY_IS_FAILED) return "✗";
    return why_kind_label(kind);
}

static void add_answer(const struct why *why, bool ascii) {
    for (int i = 0; i < why->count; i++) {
        const struct why_line *line = &why->line[i];
        if (line->kind == WHY_IS_SAYS) {
            add_text(NULL, STYLE_PLAIN, STYLE_TITLE, line->text, sheet.cols + LABEL_COLS);
        } else {
            add_text(line->label != NULL ? line->label : label_of(line->kind, ascii),
                     line->label != NULL ? STYLE_DIM : label_style(line->kind), STYLE_PLAIN,
                     line->text, sheet.cols);
        }
    }
}

static void add_blank(void) {
    add_row("", STYLE_PLAIN, STYLE_PLAIN, "", 0);
}

/* The page of the protocol that the answer's rule stands on, from the table of `list protocol`. */
static void add_protocol(int quoted) {
    add_blank();
    add_text(NULL, STYLE_PLAIN, STYLE_TITLE, "The protocol (ringleader list protocol)",
             sheet.cols + LABEL_COLS);
    for (unsigned i = 0; i < PROTOCOL_COUNT; i++) {
        const enum protocol_rule rule = (enum protocol_rule)i;
        const bool here = quoted == (int)i;
        struct text label = text_in(sheet.rule[i], sizeof sheet.rule[i]);
        text_addf(&label, "rule %u", i);
        add_text(sheet.rule[i], STYLE_KEY, here ? STYLE_KEY : STYLE_TITLE, protocol_name(rule),
                 sheet.cols);
        add_text("  on", STYLE_DIM, STYLE_PLAIN, protocol_when(rule), sheet.cols);
        add_text("  do", STYLE_DIM, STYLE_PLAIN, protocol_what(rule), sheet.cols);
    }
    add_text(NULL, STYLE_PLAIN, STYLE_PLAIN, PROTOCOL_ORDER, sheet.cols + LABEL_COLS);
}

/* The event's time, and how far that is from what is shown. */
static void event_heading(const struct dashboard *d, struct text *out) {
    const int64_t apart_us = time_minus(d->asked.t_us, d->asked.shown_us);
    text_addf(out, "event %" PRIu64 " of the run, at %s", d->asked.seq, why_clock(d->asked.t_us));
    if (apart_us > -US_PER_MS && apart_us < US_PER_MS) return;
    text_addf(out, ", %s%s", short_time(apart_us > 0 ? apart_us : -apart_us).at,
              apart_us > 0 ? " later" : " earlier");
}

/* Of logs the event comes first: its line is what was asked for. */
static void fill_of_logs(const struct dashboard *d) {
    const struct logs_header *logs = &d->view->header.logs;
    struct text heading = text_in(sheet.heading, sizeof sheet.heading);
    if (d->asked.found) {
        text_addf(&heading, "event %" PRIu64 ", ", d->asked.seq);
        logs_add_moment(logs, d->asked.t_us, &heading);
        add_answer(&d->asked.why, d->ascii);
    } else {
        text_add(&heading, playhead_none_before(&d->playhead, none_yet));
    }
    add_row(NULL, STYLE_PLAIN, STYLE_DIM, sheet.heading, (int)heading.length);
    if (d->asked.standing.count == 0) return;
    add_blank();
    heading = text_in(sheet.shown, sizeof sheet.shown);
    text_add(&heading, "at ");
    logs_add_time(logs, d->asked.shown_us, 1, &heading);
    text_add(&heading, ", when you asked");
    add_row(NULL, STYLE_PLAIN, STYLE_DIM, sheet.shown, (int)heading.length);
    add_answer(&d->asked.standing, d->ascii);
}

static void fill(const struct dashboard *d, int cols) {
    sheet.count = 0;
    sheet.cols = cols - LABEL_COLS - 4;
    if (d->view->header.elect.logs) {
        fill_of_logs(d);
        return;
    }
    struct text heading = text_in(sheet.shown, sizeof sheet.shown);
    text_addf(&heading, "at %s, when you asked", why_clock(d->asked.shown_us));
    add_row(NULL, STYLE_PLAIN, STYLE_DIM, sheet.shown, (int)heading.length);
    add_answer(&d->asked.standing, d->ascii);
    add_blank();
    heading = text_in(sheet.heading, sizeof sheet.heading);
    if (!d->asked.found) {
        text_add(&heading, playhead_none_before(&d->playhead, none_yet));
        add_row(NULL, STYLE_PLAIN, STYLE_DIM, sheet.heading, (int)heading.length);
        return;
    }
    event_heading(d, &heading);
    add_row(NULL, STYLE_PLAIN, STYLE_DIM, sheet.heading, (int)heading.length);
    add_answer(&d->asked.why, d->ascii);
    if (d->asked.why.rule >= 0) add_protocol(d->asked.why.rule);
}

static void draw_row(const struct why_row *row, struct rect rect, int at, struct cells *cells) {
    const int col = row->label == NULL ? 1 : 1 + LABEL_COLS;
    struct text text = text_local(WHY_TEXT_BYTES);
    text_add_n(&text, row->text, (size_t)row->bytes);
    if (row->label != NULL) {
        draw_text_cut(cells, rect, at, 1, LABEL_COLS - 1, row->label_style, row->label);
    }
    draw_text_cut(cells, rect, at, col, rect.cols - col, row->style, text.at);
}

void why_draw(struct dashboard *d, const struct layout *layout, struct cells *cells) {
    struct rect outer = layout->body;
    if (outer.cols > WHY_COLS + 8) outer = draw_narrowed(outer, WHY_COLS);
    if (outer.cols < WHY_COLS_MIN || outer.rows < 3) return;
    fill(d, outer.cols);
    if (outer.cols < layout->body.cols && outer.rows > sheet.count + 2)
        outer.rows = sheet.count + 2;
    struct text position = text_local(32);
    const int first = scroll_to(d, sheet.count, outer.rows - 2, &position);
    const struct rect rect = draw_sheet(cells, outer, d->asked.question, position.at);
    for (int i = 0; i < rect.rows && first + i < sheet.count; i++) {
        draw_row(&sheet.row[first + i], rect, i, cells);
    }
}

/* ---- which event is asked about ------------------------------------------------------------- */

/* Explained once, when asked; the sheet only draws the answer. */
static void ask(struct dashboard *d, size_t number) {
    static struct event event;
    const struct history *history = &d->playhead.history;
    d->scroll = 0;
    history_get(history, number, &event);
    why_look(history, number, &d->asked.why);
    d->asked.found = true;
    d->asked.number = number;
    d->asked.seq = event.seq;
    d->asked.t_us = event.t_us;
}

/* The question, and why the node leads or does not, as shown now. */
static struct text ask_of(struct dashboard *d, uint8_t node) {
    d->asked.node = d->selected = node;
    d->asked.shown_us = d->now_us;
    d->asked.found = d->asked.split = false;
    d->scroll = 0;
    why_stands(d->view, node, d->now_us, &d->asked.standing);
    return text_in(d->asked.question, sizeof d->asked.question);
}

/* With the last thing that happened to it: the future is not asked about. */
static void ask_node(struct dashboard *d, uint8_t node) {
    const bool leads = state_leads(d->view->state, node, d->now_us);
    const size_t end = shown_events(d);
    struct text question = ask_of(d, node);
    if (d->view->header.elect.logs) text_add(&question, of_logs);
    else if (d->view->header.elect.programs)
        text_addf(&question, "what does %s say?", node_name(node));
    else text_addf(&question, "why does %s%s lead?", node_name(node), leads ? "" : " not");
    if (end == 0) return;
    const size_t last = why_find(&d->playhead.history, end, end, node, false, WHY_STEPS_TURNS);
    if (last < end) ask(d, last);
}

/* Where two lead that is the question, whatever node is selected: of the one who leads by the
 * later term, with the moment when it came to that. */
static void ask_split(struct dashboard *d, struct node_set leaders) {
    static struct event event;
    const size_t end = shown_events(d);
    struct text question = ask_of(d, state_leader(d->view->state, d->now_us));
    text_addf(&question, "why do %s lead at once?", why_names(leaders));
    d->asked.split = true;
    size_t at = end;
    do {
        at = why_find(&d->playhead.history, at, end, NODE_NONE, false, WHY_STEPS_TURNS);
        if (at == end) return;
        history_get(&d->playhead.history, at, &event);
    } while (event.kind != EVENT_VIOLATION);
    ask(d, at);
}

/* Of logs: an event, whoever's it is, and how its member stands. */
static void ask_logged(struct dashboard *d, size_t number) {
    static struct event event;
    const bool found = history_has(&d->playhead.history, number);
    const uint8_t node =
        found ? history_get(&d->playhead.history, number, &event)->node : NODE_NONE;
    struct text question = ask_of(d, node < d->view->nodes ? node : d->selected);
    text_add(&question, of_logs);
    if (found && node >= d->view->nodes) d->asked.standing.count = 0; /* it is nobody's */
    if (found) ask(d, number);
}

void why_open(struct dashboard *d) {
    if (d->view->header.elect.logs) {
        ask_logged(d, logs_pointed_at(d));
        page_open(d, PAGE_WHY);
        return;
    }
    const struct node_set leaders = state_leaders(d->view->state, d->now_us);
    const bool is_down = !set_has(state_live(d->view->state), d->selected);
    page_open(d, PAGE_WHY);
    if (set_count(leaders) > 1 && !d->view->header.elect.programs) ask_split(d, leaders);
    /* why a dead node does not lead is plain; why its successor does is the question */
    else ask_node(d, is_down && set_count(leaders) == 1 ? set_first(leaders) : d->selected);
}

void why_open_about(struct dashboard *d, uint8_t node, size_t number) {
    page_home(d);
    why_open(d);
    if (node != NODE_NONE) ask_node(d, node);
    if (history_has(&d->playhead.history, number)) ask(d, number);
}

void key_why(struct dashboard *d, int code) {
    (void)code;
    why_open(d);
}

void key_line(struct dashboard *d, int code) {
    key_why(d, code);
}

void key_why_event(struct dashboard *d, int code) {
    const bool forward = code == CODE_RIGHT || code == '.';
    const enum why_steps steps = code == ',' || code == '.' ? WHY_STEPS_EACH : WHY_STEPS_NOTABLE;
    const size_t count = d->playhead.history.count;
    if (!d->asked.found) {
        answer_refuse(d, "%s", playhead_none_before(&d->playhead, none_yet));
        return;
    }
    const size_t from = forward ? d->asked.number + 1 : d->asked.number;
    const bool logs = d->view->header.elect.logs;
    const size_t found = why_find(&d->playhead.history, from, count,
                                  logs ? NODE_NONE : d->asked.node, forward, steps);
    const char *none = "nothing later happened to this node";
    if (!forward)
        none = playhead_none_before(&d->playhead, "nothing earlier happened to this node");
    if (logs) none = forward ? "nothing later" : "nothing earlier";
    if (found == count) answer_refuse(d, "%s", none);
    else if (logs) ask_logged(d, found);
    else ask(d, found);
}

void key_why_node(struct dashboard *d, int code) {
    const uint8_t nodes = d->view->nodes;
    const int node = code == CODE_TAB       ? (d->asked.node + 1) % nodes
                     : code == CODE_BACKTAB ? (d->asked.node + nodes - 1) % nodes
                     : code == '0'          ? 9
                                            : code - '1';
    if (node >= nodes) {
        answer_refuse(d, "there is no such node");
        return;
    }
    ask_node(d, (uint8_t)node);
}

void key_why_go(struct dashboard *d, int code) {
    (void)code;
    if (d->asked.found) {
        if (d->view->header.elect.logs) page_home(d); /* it may lie on the list of events */
        else page_close(d);                           /* the ring is to be seen */
        go_to(d, d->asked.t_us);
    } else {
        answer_refuse(d, "%s", playhead_none_before(&d->playhead, none_yet));
    }
}
