/* Two worlds: the same run with other settings or other nodes, beside the one that is shown. */
#include "tui/worlds.h"

#include "tui/next.h"
#include "tui/pages/pages.h"
#include "tui/terminal/display.h"

struct beside *worlds_second(const struct dashboard *d) {
    return d->beside != NULL ? d->beside : d->hidden;
}

/* A real system cannot live through what has happened already. */
static bool is_too_late(const struct dashboard *d) {
    return d->session->header.elect.system && (!d->live || d->paused || d->recorder->count > 0);
}

bool worlds_open(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]) {
    struct text why_not = text_in(why, ANSWER_BYTES);
    if (is_too_late(d)) {
        if (!d->live)
            text_add(&why_not, "a real system cannot be simulated; see ringleader compare");
        else text_addf(&why_not, "a second cluster cannot catch up: :restart, then %s", "W");
        return false;
    }
    struct beside *beside = beside_open(&d->session->header, over, &why_not);
    if (beside == NULL) return false;
    worlds_close(d);
    d->beside = beside;
    struct text words = answer_begin(d, false);
    text_add(&words, "the same run with ");
    beside_say(beside, true, &words);
    text_addf(&words, " beside it; %s: back to one, %s: another", "W", "V");
    return true;
}

bool worlds_choose(struct dashboard *d, const struct settings *over, char why[ANSWER_BYTES]) {
    const bool opens = worlds_open(d, over, why);
    if (d->next != NULL && (opens || is_too_late(d))) d->next->beside = *over;
    return opens;
}

void worlds_close(struct dashboard *d) {
    beside_close(worlds_second(d));
    d->beside = d->hidden = NULL;
}

bool worlds_follow(struct dashboard *d) {
    struct text why_not = text_local(ANSWER_BYTES);
    if (worlds_second(d) == NULL) return true;
    const int64_t to_us = d->up_to_date ? d->present_us : d->playhead.last_us;
    const enum beside_answer answer =
        beside_follow(worlds_second(d), &d->playhead.history, to_us, &why_not);
    if (answer == BESIDE_FAILED) {
        lesson_lose_world(d);
        worlds_close(d);
        answer_refuse(d, "no second world: %s", why_not.at);
    }
    return answer != BESIDE_BEHIND;
}

/* Beside a ring with a quorum one without, and the other way round; beside programs the built-in
 * election. */
static void open_other(struct dashboard *d) {
    char why[ANSWER_BYTES];
    struct settings over;
    settings_init(&over);
    over.given = 1u << (d->session->header.elect.programs ? SETTING_PROGRAM : SETTING_QUORUM);
    over.quorum = d->session->header.elect.policy == QUORUM_NONE ? QUORUM_ACTIVE : QUORUM_NONE;
    if (!worlds_open(d, &over, why)) answer_refuse(d, "no second world: %s", why);
}

/* After `:quorum none` with that beside it, or `A` and the program beside it, both would be alike.
 */
static bool has_become_the_first(const struct dashboard *d, const struct settings *over) {
    const struct trace_header *first = &d->session->header;
    if (d->next->number == 1 || first->elect.system) return false;
    if (over->given == 1u << SETTING_PROGRAM)
        return text_equal(over->programs.command, first->programs.command);
    return over->given == 1u << SETTING_QUORUM && !first->elect.programs &&
           over->quorum == first->elect.policy;
}

static void open_chosen(struct dashboard *d) {
    char why[ANSWER_BYTES];
    if (has_become_the_first(d, &d->next->beside)) open_other(d);
    else if (!worlds_open(d, &d->next->beside, why)) answer_refuse(d, "no second world: %s", why);
}

/* A real cluster that was stopped could not come back. */
static void hide_or_show(struct dashboard *d) {
    struct beside *shown = d->beside;
    d->beside = d->hidden;
    d->hidden = shown;
    if (shown != NULL) answer_with(d, "the second cluster runs on, unseen; :beside off stops it");
}

void key_worlds(struct dashboard *d, int code) {
    if (worlds_second(d) != NULL && d->session->header.elect.system) hide_or_show(d);
    else if (d->beside != NULL) worlds_close(d);
    else if (d->next != NULL && d->next->beside.given != 0) open_chosen(d);
    else if (d->session->header.elect.system) key_worlds_choose(d, code);
    else open_other(d);
}

void worlds_begin(struct dashboard *d) {
    if (d->next != NULL && d->next->two_worlds) open_chosen(d);
}

/* ---- choosing one ------------------------------------------------------------------------ */

const char *worlds_name(int i) {
    const int programs = gallery_count - GALLERY_HIDDEN;
    if (i == 0) return "built-in";
    if (i <= programs) return gallery[i - 1].name;
    return i - 1 - programs < system_count ? systems[i - 1 - programs].name : NULL;
}

/* A row's name is what could be typed; the last row lets one type. */
static void on_choice(struct dashboard *d, const struct menu *menu) {
    const int row = menu->at;
    char why[ANSWER_BYTES];
    struct settings over;
    struct statement_error error;
    if (row == menu->count - 1) {
        prompt_begin(d, "beside ");
        return;
    }
    (void)beside_parse(&over, menu->row[row].name, &error);
    if (!worlds_choose(d, &over, why)) answer_refuse(d, "no second world: %s", why);
}

void key_worlds_choose(struct dashboard *d, int code) {
    const bool system = d->session->header.elect.system;
    (void)code;
    struct menu *menu =
        menu_open(d, "which world beside this one? It gets the same faults", on_choice, NULL);
    if (system) {
        for (int i = 0; i < system_count; i++) menu_add(menu, systems[i].name, systems[i].title);
    } else {
#define X(symbol, name, help) menu_add(menu, "quorum " name, "The built-in election: " help);
        QUORUM_POLICIES(X)
#undef X
        for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
            menu_add(menu, gallery[i].name, gallery[i].title);
    }
    menu_add(menu, "another...",
             system ? "Type it, with its options: redis --min-replicas-to-write 1"
             : display_is_page()
                 ? "Type its settings: lease 4s, nodes 3"
                 : "Type a program's command, or settings: python3 node.py, lease 4s");
}
