/* Looks up a page's key bindings, and evaluates their conditions. */
#include "tui/widgets/keymap.h"

#include <sys/stat.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/scenario/runner_page.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/threads/sys.h"
#include "tui/draw/cells.h"
#include "tui/model/dashboard.h"
#include "tui/model/pending.h"
#include "tui/model/targets.h"
#include "tui/terminal/keycodes.h"
#include "tui/terminal/display.h"
#include "tui/widgets/input_dialog.h"
#include "tui/widgets/key.h"
#include "tui/widgets/page.h"

static void scroll(struct dashboard *d) {
    struct sheet_state *self = page_sheet_state(d, page_on_top(d));
    self->top = clamp(self->top + key_scroll_lines(d), 0, self->top_max);
}

static const struct key_binding scroll_keys[] = {
    { "Up Down", scroll, "scroll", "scroll (also PgUp, PgDn, Home, End)",
      .aliases = KEYS_SCROLL_ALIASES },
    {},
};

static const struct key_binding dialog_keys[] = {
    { "Esc", page_close, "cancel", .aliases = "^G", .rank = 9, KEY_PINNED },
    {},
};

/* ---- the keys of a page ---------------------------------------------------------------------- */

static bool has_code(const struct key_binding *key, int code) {
    int codes[KEY_CODES_MAX];
    for (int i = key_get_codes(key, codes); i-- > 0;) {
        if (codes[i] == code)
            return true;
    }
    return false;
}

/* Stores the keys of a page in the order of precedence, and returns their number.  While text is
 * typed, keys of one character are left out, because they are text. */
static int collect(const struct page_set *set, const struct page *page, enum key_scope scope,
                   const struct key_binding *out[KEYS_MAX]) {
    const bool shared = scope == KEYS_PAGE_AND_SHARED;
    const bool full = shared && page->kind == PAGE_FULL, typing = page->kind == PAGE_INPUT;
    const unsigned absent = display_can_quit() ? 0u : KEY_NEEDS_SHELL;
    const struct key_binding *const tables[] = {
        page->keys,
        page->fill != NULL ? scroll_keys : NULL,
        typing ? input_keys : NULL,
        page->kind == PAGE_DIALOG ? dialog_keys : NULL,
        full ? set->full_keys : NULL,
        shared ? set->global_keys : NULL,
    };
    int count = 0;

    for (size_t i = 0; i < COUNT_OF(tables); i++) {
        for (const struct key_binding *key = tables[i]; key != NULL && key->label != NULL; key++) {
            if ((key->flags & absent) != 0 || (typing && key->label[1] == '\0'))
                continue;
            REQUIRE(count < KEYS_MAX);
            out[count++] = key;
        }
    }

    /* A sheet or dialog that passes fault keys through also offers the pinned ones. */
    for (const struct key_binding *key = set->full_keys; key->label != NULL; key++) {
        const unsigned required = KEY_CHANGES_CLUSTER | KEY_PINNED;
        if (!shared || !page->passes_fault_keys || (key->flags & required) != required)
            continue;
        REQUIRE(count < KEYS_MAX);
        out[count++] = key;
    }

    /* On a full page, the keys that open the other pages work, too.  A page whose key has no help
     * has no such key. */
    for (int i = 0; full && set->pages[i] != NULL; i++) {
        REQUIRE(count < KEYS_MAX);
        if (set->pages[i]->key.help != NULL)
            out[count++] = &set->pages[i]->key;
    }

    return count;
}

int keymap_list_keys(const struct page_set *set, const struct page *page,
                     const struct key_binding *out[KEYS_MAX]) {
    const int count = collect(set, page, KEYS_PAGE_AND_SHARED, out);
    for (int i = 1; i < count; i++) { /* a stable sort, which qsort() is not */
        const struct key_binding *key = out[i];
        int at = i;
        for (; at > 0 && out[at - 1]->rank > key->rank; at--)
            out[at] = out[at - 1];
        out[at] = key;
    }

    return count;
}

int keymap_list_manual_keys(const struct page_set *set, const struct page *page,
                            const struct key_binding *out[KEYS_MAX]) {
    const int all = page == set->pages[0] ? keymap_list_keys(set, page, out)
                                          : collect(set, page, KEYS_PAGE_ONLY, out);
    int count = 0;

    for (int i = 0; i < all; i++) {
        /* A row without help is only an alias or an alternative footer text. */
        if (out[i]->help != NULL)
            out[count++] = out[i];
    }

    return count;
}

const struct key_binding *keymap_find_on(const struct dashboard *d, const struct page *page,
                                         enum key_scope scope, int code) {
    const struct key_binding *keys[KEYS_MAX];
    const int count = collect(d->page_set, page, scope, keys);
    for (int i = 0; i < count; i++) {
        if (has_code(keys[i], code))
            return keys[i];
    }

    return NULL;
}

const struct key_binding *keymap_find(const struct dashboard *d, int code) {
    const struct page *page = page_on_top(d);
    const struct key_binding *key = keymap_find_on(d, page, KEYS_PAGE_AND_SHARED, code);
    const bool closes = page->kind == PAGE_SHEET && page->key.label != NULL;
    return key == NULL && closes && has_code(&page->key, code) ? &page->key : key;
}

static bool is_met(const struct dashboard *d, enum key_condition when) {
    const struct state *state = d->view->state;
    const struct state_node *node = dashboard_selected_state(d);
    const bool past = d->playhead->is_past,
               has_clock = !past && dashboard_readonly_reason(d) == NULL;

    switch (when) {
    case IF_ALWAYS:
        return true;
    case IF_PRESENT:
        return !past;
    case IF_PAST:
        return past;
    case IF_PAST_PLAYING:
        return past && d->playhead->is_playing;
    case IF_PAST_STOPPED:
        return past && !d->playhead->is_playing;
    case IF_BUILTIN:
        return state->subject->has_known_rules;
    case IF_STDERR:
        return state->subject->runs_command && !dashboard_has_logs(d);
    case IF_LOGS:
        return dashboard_has_logs(d);
    case IF_PACKETS:
        return state->subject->sends_packets;
    case IF_POLLED:
        return state->subject->is_polled;
    case IF_NOT_POLLED:
        return !state->subject->is_polled;
    case IF_PROCESSES:
        return state->subject->runs_command;
    case IF_CAN_RESTART:
        return d->is_live && !d->is_readonly;
    case IF_CAN_COMPARE:
        return d->is_live || !state->subject->runs_in_real_time;
    case IF_CAN_SET_SPEED:
        return past || !state->subject->runs_in_real_time;
    case IF_CAN_PAUSE:
        return has_clock && !d->is_paused;
    case IF_CAN_RESUME:
        return has_clock && d->is_paused && !d->lesson.has_paused_clock;
    case IF_CAN_STEP:
        /* A step needs a stopped, simulated clock.  If a lesson stopped it, offer the step only if
         * the page waits for ".". */
        return has_clock && !state->subject->runs_in_real_time &&
               (d->lesson.has_paused_clock ? runner_page_has_key(&d->session->runner, ".")
                                           : d->is_paused);
    case IF_LEADER:
        return targets_leader(d) != NODE_NONE || pending_should_queue(d);
    case IF_CUT:
        return state_needs_heal(state);
    case IF_NODE_RUNS:
        return node->live && !node->paused_by_command;
    case IF_ANY_DOWN:
        return targets_revive(d) != NODE_NONE;
    case IF_NODE_PAUSED:
        return node->live && node->paused_by_command;
    }

    UNREACHABLE();
}

int keymap_footer_code(const struct dashboard *d, const struct page *page,
                       const struct key_binding *key) {
    int codes[KEY_CODES_MAX];
    if (!is_met(d, key->availability) || !is_met(d, key->footer_condition) ||
        (key->is_useful != NULL && !key->is_useful(d)))
        return CODE_NONE;
    /* Faults apply to the present, so do not offer them while the past is shown. */
    if ((key->flags & KEY_CHANGES_CLUSTER) != 0 &&
        (d->playhead->is_past || dashboard_readonly_reason(d) != NULL))
        return CODE_NONE;

    const int count = key_get_codes(key, codes);
    for (int i = 0; i < count; i++) {
        /* A page's own binding shadows others with the same code, unless it is conditional. */
        const struct key_binding *page_key = keymap_find_on(d, page, KEYS_PAGE_ONLY, codes[i]);
        if (page_key == NULL || page_key == key || page_key->is_useful != NULL ||
            page_key->footer_condition != IF_ALWAYS)
            return codes[i];
    }

    return CODE_NONE;
}

bool keymap_is_in_help(const struct dashboard *d, const struct page *page,
                       const struct key_binding *key) {
    if (key->help == NULL || !is_met(d, key->availability))
        return false;
    if ((key->flags & KEY_CHANGES_CLUSTER) != 0 && dashboard_readonly_reason(d) != NULL)
        return false;

    int codes[KEY_CODES_MAX];
    for (int i = key_get_codes(key, codes); i-- > 0;) {
        const struct key_binding *page_key = keymap_find_on(d, page, KEYS_PAGE_ONLY, codes[i]);
        if (page_key == NULL || page_key == key || page_key->help == NULL)
            return true;
    }
    return false;
}
