/* Routes input to the paste handler, the lesson, the open pages and the key bindings. */
#include "tui/dispatch.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/runner.h"
#include "core/scenario/runner_page.h"
#include "runtime/threads/sys.h"
#include "tui/draw/ansi.h"
#include "tui/draw/cells.h"
#include "tui/keys/key_navigation.h"
#include "tui/model/action.h"
#include "tui/model/status_message.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/ingest.h"
#include "tui/model/journal.h"
#include "tui/model/lesson.h"
#include "tui/model/pending.h"
#include "tui/model/touch.h"
#include "tui/pages/timeline_row.h"
#include "tui/seek.h"
#include "tui/terminal/keycodes.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

/* A paste without an end marker ends after this much idle real time.  It is long because a busy
 * machine or a slow connection can delay a paste, whose remainder would then act as keys. */
enum { PASTE_TIMEOUT_US = 3000000 };

static bool is_text(int code) {
    return (code >= ' ' && code <= '~') || code == CODE_ENTER || code == CODE_TAB;
}

/* Consumes the key and returns true if it is part of a paste.  Pasted text goes into the open input
 * line or is dropped; it must never act as keys. */
static bool consume_paste(struct dashboard *d, int code) {
    static int64_t until_us = TIME_DISTANT_PAST;
    static bool has_pending_space; /* a line break is pending, to be typed as a space */
    const bool is_break = code == CODE_ENTER || code == CODE_TAB;
    /* The terminal brackets a paste with PASTE_BEGIN and PASTE_END.  Each character extends
     * until_us; other keys, such as arrows, are not part of the paste. */
    const bool is_pasting = d->real_now_us < until_us && (is_text(code) || code == CODE_PASTE_END);
    if (code != CODE_PASTE_BEGIN && !is_pasting)
        return false;

    until_us = code == CODE_PASTE_END ? TIME_DISTANT_PAST : d->real_now_us + PASTE_TIMEOUT_US;

    /* Join the text into one line, which only a typed Enter submits. */
    if (page_on_top(d)->kind != PAGE_INPUT) {
        status_message_error(d, "pasted text is not treated as keys%s",
                             if_keyboard("; press : to enter a statement"));
    } else if (is_text(code) && !is_break) {
        if (has_pending_space)
            input_insert_char(d, ' ');
        input_insert_char(d, code);
    }

    has_pending_space = is_break;
    return true;
}

/* Offers a key to the lesson.  Returns true if the lesson's page was waiting for it, and sets *code
 * to the key still to be handled, or CODE_NONE.  Call finish_lesson_key() after handling that
 * key. */
static bool lesson_accept_key(struct dashboard *d, int *code) {
    struct runner_page page;
    if (!dashboard_scenario_step(d, &page) ||
        !runner_handle_key(&d->session->runner, key_code_name(*code).data))
        return false;

    journal_add_key(d, key_code_name(*code).data);
    *code = CODE_NONE;
    /* A plain Enter only turns the page. */
    d->lesson.is_handling_key =
        page.awaits == PAGE_KEY && !text_equal(page.text, key_code_name(CODE_ENTER).data);
    if (d->lesson.is_handling_key) /* Enter also stands for the requested key */
        *code = key_code_by_name(page.text, strlen(page.text));

    return true;
}

/* Offers a key to the lesson like lesson_accept_key(), unless an overlay is open.  If the user has
 * left the lesson's view, Enter returns to it. */
static bool offer_to_lesson(struct dashboard *d, int *code) {
    if (d->overlay_count > 0)
        return false;
    if (*code != CODE_ENTER || !lesson_is_off_track(d))
        return lesson_accept_key(d, code);

    lesson_return_to_page(d);
    *code = CODE_NONE;
    return true;
}

/* Finishes a key that the lesson accepted.  If the lesson's page requested the key, the resulting
 * view becomes the lesson's expected view. */
static void finish_lesson_key(struct dashboard *d) {
    if (d->lesson.is_handling_key)
        lesson_adopt_view(d);
    ingest_events(d); /* advance the scenario before the next key */
    d->lesson.is_handling_key = false;
}

/* Calls the handler of `key`, which may be NULL.  A key that changes the cluster is ignored if
 * action_prepare() fails. */
static void call_handler(struct dashboard *d, const struct key_binding *key, int code) {
    /* Handlers bound to several keys read d->key. */
    d->last_key = code;
    if (key != NULL && ((key->flags & KEY_CHANGES_CLUSTER) == 0 || action_prepare(d)))
        key->press(d);
}

/* Presses `key`, which may be NULL.  A lesson may turn Enter into another key. */
static void press_key(struct dashboard *d, const struct key_binding *key, int code) {
    const int pressed = code;
    /* On a scenario's last page, Enter begins the next scenario. */
    if (code == CODE_ENTER && d->overlay_count == 0 && course_handle_enter_key(d))
        return;

    const bool is_accepted = offer_to_lesson(d, &code);
    if (is_accepted)
        key = keymap_find(d, code);

    /* A scenario is untrusted: it must not turn Enter into a key that writes a file. */
    const bool writes = key != NULL && (key->flags & KEY_WRITES_FILE) != 0;
    if (!writes || code == pressed)
        call_handler(d, key, code);
    if (is_accepted)
        finish_lesson_key(d);
}

/* Handles a click on a cell.  The open pages receive the click first, from the top down.  If none
 * consumes it, the click selects a node, seeks to a time, or presses the key shown there. */
static void click_at(struct dashboard *d, int row, int col) {
    /* Event lines are thin, so also accept a click one row above or below. */
    struct click click = cells_get_click(d->cells, row, col);
    const int code = (int)click.number;
    for (int off = -1; off <= 1 && click.target == CLICK_NOTHING; off += 2) {
        const struct click near = cells_get_click(d->cells, row + off, col);
        if (near.target == CLICK_EVENT)
            click = near;
    }

    /* The comparison cluster may have more nodes than the main one. */
    if (click.target == CLICK_NODE && click.number >= d->view->node_count) {
        status_message_error(d, "%s exists only in the second cluster",
                             node_name((uint8_t)click.number));
        return;
    }

    /* Index 0 stands for the full page, below all others. */
    for (int i = d->overlay_count; i >= 0; i--) {
        const struct page *page = i > 0 ? d->overlays[i - 1] : page_current_full(d);
        if (page->handle_click != NULL && page->handle_click(d, click))
            return;
    }

    if (click.target == CLICK_NODE)
        d->selected_node = (uint8_t)click.number;
    if (click.target == CLICK_TIME)
        timeline_seek(d, click.number);

    /* While a sheet or dialog is open, only the footer's keys are clickable. */
    if (click.target == CLICK_KEY && (d->overlay_count == 0 || row == d->cells->rows - 1))
        press_key(d, keymap_find(d, code), code);
}

/* Returns true if `code` is a fault or repair key that closes the top page. */
static bool passes_through(const struct dashboard *d, int code) {
    const struct page *top = page_on_top(d);
    const struct key_binding *below =
        keymap_find_on(d, page_current_full(d), KEYS_PAGE_AND_SHARED, code);
    if (!top->passes_fault_keys || below == NULL || (below->flags & KEY_CHANGES_CLUSTER) == 0)
        return false;

    return keymap_find_on(d, top, KEYS_PAGE_ONLY, code) == NULL;
}

void dispatch_key(struct dashboard *d, const struct term_key *pressed) {
    const int code = pressed->code;
    REQUIRE(d->selected_node < d->view->node_count);

    /* Ignore Enter while the journal is replayed to return to a lesson's page. */
    if (journal_is_replaying() && code == CODE_ENTER)
        return;

    if (code != CODE_RESIZE) {
        d->shows_welcome = false;
        if (d->is_seeking)
            seek_stop(d);
    }
    d->needs_redraw = true;
    if (consume_paste(d, code))
        return;
    if (d->cast != NULL && code != CODE_RESIZE && code != CODE_MOUSE &&
        page_on_top(d)->kind != PAGE_INPUT)
        ansi_record_marker(d->cast, key_code_name(code).data, clock_now_us());

    if (code == CODE_ESC && d->overlay_count == 0 && pending_cancel(d))
        return;
    if (passes_through(d, code))
        page_close_overlays(d);

    const struct key_binding *key = keymap_find(d, code);
    /* A redraw keeps the status message. */
    if (key == NULL || key->press != key_redraw)
        status_message_clear(d);

    /* An unbound key may belong to the full page underneath. */
    if (code == CODE_MOUSE) {
        click_at(d, pressed->row, pressed->col);
    } else if (key != NULL) {
        press_key(d, key, code);
    } else if (!input_insert_char(d, code) && is_text(code)) {
        const int node = code - (code >= 'a' ? 'a' : 'A');
        if (keymap_find_on(d, page_current_full(d), KEYS_PAGE_AND_SHARED, code) != NULL)
            status_message_error(d, "%s does nothing here%s", key_code_name(code).data,
                                 if_keyboard("; press Esc first"));
        else if (d->overlay_count == 0 && node >= 0 && node < d->view->node_count)
            status_message_error(d, "this key does nothing; %c selects node %s",
                                 key_for_node((uint8_t)node), node_name((uint8_t)node));
        else
            status_message_error(d, "this key does nothing%s", if_keyboard("; ? lists the keys"));
    }
}
