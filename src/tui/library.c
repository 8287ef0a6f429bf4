#include "tui/library.h"

#include <stdlib.h>
#include <string.h>

#include "app/builtin.h"
#include "app/setup.h"
#include "tui/next.h"
#include "tui/pages/pages.h"

const char *library_name(int i) {
    return i < builtin_count ? builtins[i].name : NULL;
}

/* NULL: `why` has the first line of what is wrong with it. */
static struct scenario *load(const char *name, char why[ANSWER_BYTES]) {
    struct complaints wrong;
    struct text text = text_in(why, ANSWER_BYTES);
    if (!next_is_name(name, why)) return NULL;
    struct scenario *scenario = setup_load(name, &wrong);
    if (scenario == NULL) setup_why_not(&wrong, &text);
    return scenario;
}

/* ---- playing it here ------------------------------------------------------------------- */

bool library_play(struct dashboard *d, const char *name, char why[ANSWER_BYTES]) {
    if (!may_act(d)) {
        memcpy(why, d->answer, ANSWER_BYTES);
        return false;
    }
    if (d->playhead.past) (void)playhead_now(&d->playhead);
    struct scenario *scenario = load(name, why);
    if (scenario == NULL) return false;
    struct text text = text_in(why, ANSWER_BYTES);
    if (!session_play(d->session, scenario, &text)) {
        free(scenario);
        return false;
    }
    free(d->played.scenario);
    d->played.scenario = scenario;
    text_copy(d->played.name, sizeof d->played.name, name);
    answer_with(d, "%s begins; Esc ends it", scenario->header.name);
    d->answer_echo = true;
    return true;
}

void library_stop(struct dashboard *d) {
    struct player_page page;
    if (!player_page(&d->session->player, d->present_us, &page)) {
        answer_refuse(d, "nothing is played: %s lists what could be", key_label(d, key_library));
        return;
    }
    session_stop_playing(d->session);
    answer_with(d, "it is ended; what it did stays");
}

/* ---- reading along ----------------------------------------------------------------------- */

void key_read_on(struct dashboard *d, int code) {
    (void)code; /* a page that waited for Enter has been turned: see press() in press.c */
    answer_refuse(d, is_reading(d) ? "this continues when it is done" : "nothing waits for Enter");
    d->answer_echo = true; /* soon something may */
}

/* ---- the menu ---------------------------------------------------------------------------- */

static void choose(struct dashboard *d, int row) {
    char why[ANSWER_BYTES];
    if (!next_open(d, builtins[row].name, why)) answer_refuse(d, "%s", why);
}

void key_library(struct dashboard *d, int code) {
    (void)code;
    menu_open(d, "library: what shall happen?", choose);
    for (int i = 0; i < builtin_count; i++) menu_add(d, builtins[i].name, builtins[i].title);
}

/* ---- other elections --------------------------------------------------------------------- */

/* The first is our own. */
static void choose_election(struct dashboard *d, int row) {
    struct settings over;
    struct statement_error error;
    char why[ANSWER_BYTES];
    settings_init(&over);
    (void)settings_set_program(&over, row == 0 ? "none" : gallery[row - 1].name, &error);
    if (!next_again(d, &over, why)) answer_refuse(d, "%s", why);
}

void key_elections(struct dashboard *d, int code) {
    (void)code;
    menu_open(d, "who elects? the same ring again, with another algorithm", choose_election);
    menu_add(d, "ringleader",
             "The built-in election: a ring that chooses, and leases that protect.");
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++) {
        menu_add(d, gallery[i].name, gallery[i].title);
    }
}
