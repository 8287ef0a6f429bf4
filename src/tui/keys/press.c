/* Calls the function of a key, after a lesson has seen the key. */
#include "tui/keys/press.h"

#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "scenario/player.h"
#include "tui/keys/key_playlist.h"
#include "tui/model/actions.h"
#include "tui/model/branches.h"
#include "tui/model/dashboard.h"
#include "tui/model/intake.h"
#include "tui/model/lesson.h"
#include "tui/model/limits.h"
#include "tui/model/playlist.h"
#include "tui/model/speed.h"
#include "tui/pages/pages.h"
#include "tui/pages/save.h"
#include "tui/terminal/display.h"
#include "tui/widgets/key.h"
#include "tui/widgets/keymap.h"
#include "tui/widgets/page.h"

static bool lesson_takes(struct dashboard *d, int *code) {
    struct player_page page;
    struct text line = text_local(32);
    if (!dashboard_scenario_step(d, &page) || !player_key(&d->session->player, code_name(*code)))
        return false;
    text_addf(&line, "press %s", code_name(*code));
    *code = CODE_NONE;
    d->lesson.keyed = page.wants == PAGE_KEY && !text_equal(page.text, code_name(CODE_ENTER));
    if (d->lesson.keyed) { /* Enter stands for that key, too */
        *code = code_by_name(page.text, strlen(page.text));
        text_addf(&line, " %s", node_name(d->selected));
        actions_note_look(d);
        d->actions.looked = true;
    }
    actions_note(d, line.at);
    return true;
}

bool lesson_key(struct dashboard *d, int *code) {
    struct text ignored = text_local(ANSWER_BYTES);
    struct player_page page;
    if (d->on_top_count > 0) return false;
    if (*code != CODE_ENTER || !lesson_off_track(d, &ignored)) return lesson_takes(d, code);

    if (d->session->player.detour) {
        struct lesson *lesson = &d->lesson;
        d->branches.branch[lesson->detour.home].played = d->branch->played;
        d->branch->played.scenario = NULL;
        if (lesson->detour.keyed) actions_note(d, "return"); /* the page has had its key */
        else actions_truncate(d, d->actions.before_detour);
        branches_show(d, lesson->detour.home);
        branches_drop(d, lesson->detour.branches);
        lesson->detour.branches = 0;
    }
    lesson_restore_look(d);
    if (dashboard_lesson_page(d, &page) && lesson_is_blocked(d, &page)) speed_set_paused(d, false);
    d->lesson.asked = SET_EMPTY;
    d->lesson.keyed = false;
    *code = CODE_NONE;
    return true;
}

static void lesson_keyed(struct dashboard *d) {
    struct lesson *lesson = &d->lesson;
    if (lesson->keyed) {
        lesson->look.page = d->page;
        lesson->look.past = d->playhead->past;
        lesson->look.paused = d->branch->paused && !lesson->holds;
        lesson_adopt_worlds(lesson, d->second);
    }
    intake_events(d); /* the next key must find the scenario a step further */
    lesson->keyed = false;
}

static void call(struct dashboard *d, const struct key *key, int code) {
    d->key = code;
    if (key != NULL && ((key->flags & KEY_ACTS) == 0 || dashboard_may_act(d))) key->press(d);
}

void press_key(struct dashboard *d, const struct key *key, int code) {
    const int pressed = code;
    if (code == CODE_ENTER && playlist_enter(d)) return;
    const bool taken = lesson_key(d, &code);
    if (taken) key = keymap_find(d, code);
    /* A scenario is untrusted: it must not turn Enter into a key that writes a file. */
    const bool writes =
        key != NULL && (key->press == save_by_key || key->press == save_screen_by_key);
    if (!writes || code == pressed) call(d, key, code);
    if (taken) lesson_keyed(d);
}

bool press_again(struct dashboard *d, int code) {
    page_home(d);
    if (!lesson_takes(d, &code)) return false;
    const struct key *key = keymap_find(d, code);
    bool replays = key != NULL && (key->flags & (KEY_ACTS | KEY_REPLAYS)) != 0;
    for (int i = 0; pages_of_ring[i] != NULL; i++)
        replays |= key == &pages_of_ring[i]->key && pages_of_ring[i]->kind == PAGE_FULL;
    if (replays) call(d, key, code);
    lesson_keyed(d);
    page_home(d);
    return true;
}

/* Like Enter, but only ever for the lesson. */
void press_continue(struct dashboard *d) {
    if (d->lesson.keyed) return; /* the lesson asked for this very key */
    page_home(d);
    press_key(d, &(struct key){ .press = key_read_on }, CODE_ENTER);
}
