/* The "why?" sheet for log files: the log line that an event comes from, and what the logs say
 * of its member (node).  The answers are worked out when a key asks, and kept in `state` for
 * drawing.  Events are known by their number in the history.
 *
 * An answer (struct why) is a list of `count` lines: why_look() explains an event, and
 * why_node() a member's status.  d->picked_in_why is the event asked about, or SIZE_MAX.
 * history_has() is false for no event, and for one that was dropped to save memory; in the
 * latter case playhead_none_before() and answer_none_earlier() say so in place of the words
 * given.  d->now_us is the moment shown. */
#include <inttypes.h>

#include "base/node.h"
#include "base/text.h"
#include "run/history.h"
#include "run/why_look.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/logged.h"
#include "tui/draw/style.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/past.h"
#include "tui/model/playhead.h"
#include "tui/pages/logs_lanes.h"
#include "tui/pages/page_why.h"
#include "tui/pages/pages.h" /* logs_why_page */
#include "tui/terminal/codes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"
#include "tui/widgets/sheet.h"
#include "why/why.h"
#include "why/why_node.h"

static struct {
    char member_heading[96], event_heading[96];
    struct why of_member, of_event;
} state;

static const char none_yet[] = "nothing has happened to this node yet";

/* Works out the answers about event `number`, if the history has it, and about `node`, if that
 * is a member, which it also selects.  Scrolls the sheet to its top. */
static void ask(struct dashboard *d, size_t number, uint8_t node) {
    const struct logs_header *logs = &d->view->header.logs;
    struct text heading = text_in(state.member_heading, sizeof state.member_heading);
    text_add(&heading, "at ");
    /* With one decimal of the second. */
    logs_add_time(logs, d->now_us, 1, &heading);
    text_add(&heading, ", when you asked");
    page_sheet_state(d, &logs_why_page)->top = 0;
    state.of_member.count = 0;
    state.of_event.count = 0;

    if (node < d->view->nodes) {
        d->selected = node;
        why_node(d->view, node, d->now_us, &state.of_member);
    }

    heading = text_in(state.event_heading, sizeof state.event_heading);
    d->picked_in_why = history_has(&d->playhead->history, number) ? number : SIZE_MAX;
    if (d->picked_in_why == SIZE_MAX) {
        text_add(&heading, playhead_none_before(d->playhead, none_yet));
        return;
    }

    const struct event event = dashboard_event(d, number);
    why_look(&d->playhead->history, number, &state.of_event);
    text_addf(&heading, "event %" PRIu64 ", ", event.seq);
    logs_add_moment(logs, event.t_us, &heading);
}

/* Asks about the event that the user points at and its member, or about the selected member if
 * there is no event.  Returns true: the sheet always opens. */
static bool open_why(struct dashboard *d) {
    const size_t number = logs_pointed_at(d);
    ask(d, number,
        history_has(&d->playhead->history, number) ? dashboard_event(d, number).node : d->selected);
    return true;
}

/* Adds the stored answers to the sheet: first about the event, then about the member. */
static void fill(const struct dashboard *d, struct sheet *sheet) {
    sheet->title = "what do the logs say?";
    /* NULL: this answer has no heading above it; its heading follows as a dim line. */
    why_add_to_sheet(d, sheet, NULL, &state.of_event);
    sheet_line(sheet, STYLE_DIM, state.event_heading);
    if (state.of_member.count == 0)
        return;

    /* An empty row between the two answers. */
    sheet->row++;
    why_add_to_sheet(d, sheet, state.member_heading, &state.of_member);
}

/* Handles the keys that move.  Enter goes to the time of the event.  Left and Right ask about
 * the notable event before or after it, comma and full stop about the very next one. */
static void move(struct dashboard *d) {
    const struct history *history = &d->playhead->history;
    const bool forward = d->key == CODE_RIGHT || d->key == '.';
    const enum why_steps steps =
        d->key == ',' || d->key == '.' ? WHY_STEPS_EACH : WHY_STEPS_NOTABLE;
    if (!history_has(history, d->picked_in_why)) {
        answer_none_earlier(d, none_yet);
    } else if (d->key == CODE_ENTER) {
        /* Close all sheets, and hold the screen at that time. */
        page_home(d);
        past_go_to(d, dashboard_event(d, d->picked_in_why).t_us);
    } else {
        /* The search includes its start only going forward, hence the + 1 then.  NODE_NONE means
         * any member; the history's count comes back if there is no such event. */
        const size_t found = why_find(history, d->picked_in_why + forward, history->count,
                                      NODE_NONE, forward, steps);
        if (found < history->count)
            ask(d, found, dashboard_event(d, found).node);
        else
            answer_refuse(d, forward ? "there is no later event" : "there is no earlier event");
    }
}

/* Asks about the member that the key names, and about the last thing that happened to it. */
static void other_member(struct dashboard *d) {
    const size_t end = dashboard_shown_events(d);
    uint8_t node = d->selected;
    /* It takes the member of a digit, or the next or previous one for Tab.  If there is no such
     * member it tells the user, and is false. */
    if (!key_to_node(d, &node))
        return;

    /* Search backward from the moment shown for an event that changed the member; `end` comes
     * back if there is none. */
    const size_t last =
        end == 0 ? end : why_find(&d->playhead->history, end, end, node, false, WHY_STEPS_TURNS);
    ask(d, last < end ? last : SIZE_MAX, node);
}

static const struct key keys[] = {
    { "Enter", move, "go there", .help = "look at the cluster as it was then" },
    { "Left Right", move, "earlier, later",
      "the event before or after; , and . stop at each message, too", .also = ", ." },
    { "Tab 1-9", other_member, "node", "ask about another node", .also = "0 S-Tab" },
    { 0 },
};

const struct page logs_why_page = {
    .name = "why",
    .title = "Why?",
    .kind = PAGE_SHEET,
    .key = { "y", key_page, .word = NULL },
    .keys = keys,
    .fill = fill,
    .open = open_why,
};
