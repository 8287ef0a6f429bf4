/* Calls the function of a key, after a lesson has seen the key. */
#include "tui/keys/press.h"

#include <string.h>

#include "base/text.h"
#include "scenario/player.h"
#include "tui/model/actions.h"
#include "tui/model/course.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/terminal/codes.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

/* Offers a key to the lesson, and returns true if its page was waiting for it.  *code then
 * becomes the key that is still to be handled, or CODE_NONE.  Call lesson_keyed() after handling
 * that. */
static bool lesson_takes(struct dashboard *d, int *code) {
    struct player_page page;
    struct text line = text_local(32);
    /* If a scenario plays and waits for this key, player_key() moves it on. */
    if (!dashboard_scenario_step(d, &page) || !player_key(&d->session->player, code_name(*code)))
        return false;

    text_addf(&line, "press %s", code_name(*code));
    *code = CODE_NONE;
    /* A page that wants a key has its name in `text`.  A plain Enter only turns the page. */
    d->lesson.keyed = page.wants == PAGE_KEY && !text_equal(page.text, code_name(CODE_ENTER));
    if (d->lesson.keyed) { /* Enter stands for that key, too */
        *code = code_by_name(page.text, strlen(page.text));
        text_addf(&line, " %s", node_name(d->selected));
        /* The lesson will adopt the screen, so a link must restore its page and second world. */
        actions_note_look(d);
        d->actions.looked = true;
    }

    actions_note(d, line.data);
    return true;
}

/* Offers a key to the lesson, unless a sheet or dialog is open.  If the reader has left the
 * lesson's track, Enter returns to it.  The result and *code are those of lesson_takes(). */
static bool lesson_key(struct dashboard *d, int *code) {
    struct text ignored = text_local(ANSWER_BYTES);
    if (d->on_top_count > 0)
        return false;
    /* lesson_off_track() is true if the screen differs from what the lesson expects; its
     * description of how is not needed here. */
    if (*code != CODE_ENTER || !lesson_off_track(d, &ignored))
        return lesson_takes(d, code);

    lesson_return(d);
    *code = CODE_NONE;
    return true;
}

/* Finishes a key that the lesson has taken.  If the page had asked for it, the screen that it
 * has led to becomes the one that the lesson expects. */
static void lesson_keyed(struct dashboard *d) {
    if (d->lesson.keyed)
        lesson_adopt_look(d);
    intake_events(d); /* the next key must find the scenario a step further */
    d->lesson.keyed = false;
}

/* Calls the function of `key` (NULL: none), unless it acts on the cluster and that is not
 * allowed. */
static void call(struct dashboard *d, const struct key *key, int code) {
    /* The function learns from d->key which of its keys it was.  dashboard_may_act() is false,
     * and tells the user why, under --readonly, on too small a screen, after the run's end, or
     * in a past that cannot be forked. */
    d->key = code;
    if (key != NULL && ((key->flags & KEY_ACTS) == 0 || dashboard_may_act(d)))
        key->press(d);
}

/* Presses `key` (NULL: none), which `code` stands for.  The course and the lesson see it
 * first, and the lesson may turn Enter into the key that its page asks for. */
void press_key(struct dashboard *d, const struct key *key, int code) {
    const int pressed = code;
    /* On a scenario's last page, Enter begins the next scenario. */
    if (code == CODE_ENTER && d->on_top_count == 0 && course_enter(d))
        return;

    const bool taken = lesson_key(d, &code);
    if (taken)
        key = keymap_find(d, code);

    /* A scenario is untrusted: it must not turn Enter into a key that writes a file. */
    const bool writes = key != NULL && (key->flags & KEY_WRITES) != 0;
    if (!writes || code == pressed)
        call(d, key, code);
    if (taken)
        lesson_keyed(d);
}

/* Replays from a link a key that the lesson waits for; returns false if it does not.  A link is
 * untrusted, so only keys that act, are marked as harmless, or open a full page are really
 * called. */
bool press_again(struct dashboard *d, int code) {
    page_home(d);
    if (!lesson_takes(d, &code))
        return false;

    const struct key *key = keymap_find(d, code);
    bool replays = key != NULL && (key->flags & (KEY_ACTS | KEY_REPLAYS)) != 0;
    /* A page's `key` is the one that opens it.  The list of pages ends with NULL. */
    for (const struct page *const *page = d->page_set->pages; *page != NULL; page++)
        replays |= key == &(*page)->key && (*page)->kind == PAGE_FULL;
    if (replays)
        call(d, key, code);

    lesson_keyed(d);
    page_home(d);
    return true;
}

/* Replays from a link the Enter that ends a detour.  Returns false if there is no detour. */
bool press_enter_on_detour(struct dashboard *d) {
    return d->session->player.detour && lesson_key(d, &(int){ CODE_ENTER });
}
