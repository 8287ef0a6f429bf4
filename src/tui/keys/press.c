/* Calls the function of a key, after a lesson has seen the key. */
#include "tui/keys/press.h"

#include <string.h>

#include "core/base/text.h"
#include "core/scenario/player.h"
#include "tui/model/act.h"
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
    if (!dashboard_scenario_step(d, &page) ||
        !player_key(&d->session->player, code_name(*code).data))
        return false;

    *code = CODE_NONE;
    /* A plain Enter only turns the page. */
    d->lesson.keyed = page.wants == PAGE_KEY && !text_equal(page.text, code_name(CODE_ENTER).data);
    if (d->lesson.keyed) /* Enter stands for that key, too */
        *code = code_by_name(page.text, strlen(page.text));

    return true;
}

/* Offers a key to the lesson, unless a sheet or dialog is open.  If the reader has left the
 * lesson's track, Enter returns to it.  The result and *code are those of lesson_takes(). */
static bool lesson_key(struct dashboard *d, int *code) {
    struct text ignored = text_local(ANSWER_BYTES);
    if (d->on_top_count > 0)
        return false;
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
    /* The function learns from d->key which of its keys it was. */
    d->key = code;
    if (key != NULL && ((key->flags & KEY_ACTS) == 0 || act_prepare(d)))
        key->press(d);
}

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
