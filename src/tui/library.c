#include "tui/library.h"

#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "tui/acts.h"
#include "tui/next.h"
#include "tui/pages/pages.h"
#include "tui/config.h"
#include "tui/terminal/display.h"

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
    deeds_note_look(d);
    deeds_note(d, "play", name);
    free(d->played.scenario);
    d->played.scenario = scenario;
    text_copy(d->played.name, sizeof d->played.name, name);
    answer_with(d, "%s begins; Esc ends it", scenario->header.name);
    d->answer_echo = true;
    take_events(d); /* so that the next key finds its first page */
    return true;
}

void library_stop(struct dashboard *d) {
    struct player_page page;
    if (!player_page(&d->session->player, d->present_us, &page)) {
        answer_refuse(d, "nothing is played: %s lists what could be", "L");
        return;
    }
    deeds_note(d, "stop", "");
    session_stop_playing(d->session);
    lesson_follow(d); /* so that the next key finds no detour, and no clock that is held */
    answer_with(d, "it is ended; what it did stays, and %s opens it again", "L");
}

/* ---- reading along ----------------------------------------------------------------------- */

void key_read_on(struct dashboard *d, int code) {
    (void)code; /* a page that waited for Enter has been turned: see press() in keys.c */
    if (acts_wait(d)) {
        key_act_next(d, code);
        return;
    }
    answer_refuse(d, is_reading(d) ? "this continues when it is done" : "nothing waits for Enter");
    d->answer_echo = true; /* soon something may */
}

/* ---- the menu ---------------------------------------------------------------------------- */

/* What each row of the menu opens. */
static char sources[MENU_ROWS_MAX][TYPED_BYTES];

static void on_choice(struct dashboard *d, const struct menu *menu) {
    char why[ANSWER_BYTES];
    if (!next_open(d, sources[menu->at], why)) answer_refuse(d, "%s", why);
}

static bool is_found(const char *search, const char *text) {
    return text_find(text, strlen(text), search) >= 0;
}

/* A row, if the search finds it.  *above: the section of the row above it.  False: no room. */
static bool add_row(struct menu *menu, const char *search, const struct builtin *it,
                    const char *mark, const char **above) {
    const bool found = *search == '\0' || is_found(search, it->name) ||
                       is_found(search, it->title) || is_found(search, it->section);
    if (!found) return true;
    if (menu->count + 3 > MENU_ROWS_MAX) return false;
    if (!text_equal(*above, it->section)) menu_add(menu, it->section, "")->kind = MENU_HEADING;
    *above = it->section;
    struct text name = text_local(TYPED_BYTES + 8);
    text_addf(&name, "%s %s", mark, it->name);
    text_copy(sources[menu->count], TYPED_BYTES, it->name);
    menu_add(menu, name.at, it->title);
    return true;
}

/* Its first line, if that is a comment.  False: this is no file to read. */
static bool read_title(const char *path, struct text *out) {
    char line[sizeof(struct menu_row)] = "";
    struct stat status;
    FILE *file = stat(path, &status) == 0 && S_ISREG(status.st_mode) ? fopen(path, "re") : NULL;
    if (file == NULL) return false;
    if (fgets(line, sizeof line, file) == NULL) line[0] = '\0';
    fclose(file);
    line[strcspn(line, "\r\n")] = '\0';
    if (line[0] == '#') text_addf(out, "%s", line + strspn(line, "# "));
    return true;
}

static void add_own_files(struct menu *menu, const char *search) {
    const char *above = "";
    glob_t files;
    if (glob("*.ring", 0, NULL, &files) != 0) return;
    for (size_t i = 0; i < files.gl_pathc; i++) {
        struct text title = text_local(sizeof(struct menu_row));
        const struct builtin it = { files.gl_pathv[i], title.at, .section = "your files" };
        if (strlen(it.name) >= TYPED_BYTES || !read_title(it.name, &title)) continue;
        if (add_row(menu, search, &it, " ", &above)) continue;
        menu_add(menu, "  and more: / finds them", "")->kind = MENU_NOTE;
        break;
    }
    globfree(&files);
}

/* The cursor is on the next lesson: of the course, then any that is not done. */
static void fill(struct menu *menu, const char *search) {
    const char *above = "";
    const int next = acts_next_lesson();
    int at = 0;
    for (int i = 0; i < builtin_count; i++) {
        const bool done = progress_has(&builtins[i]);
        if (display_is_page() && text_equal(builtins[i].section, "exercises")) continue; /* grade */

        (void)add_row(menu, search, &builtins[i], done ? "✓" : i == next ? "▸" : " ", &above);
        if (at == 0 && !done && *search == '\0') at = menu->count - 1;
    }
    add_own_files(menu, search);
    if (menu->count == 0) menu_add(menu, "nothing has this text", "")->kind = MENU_NOTE;
    menu->at = at > 0 ? at : menu->count > 1;
}

void key_library(struct dashboard *d, int code) {
    (void)code;
    (void)menu_open(d, "library: ✓ done, ▸ next", on_choice, fill);
}

/* ---- other elections --------------------------------------------------------------------- */

/* The first is our own. */
static void choose_election(struct dashboard *d, const struct menu *menu) {
    const int row = menu->at;
    struct settings over;
    struct statement_error error;
    char why[ANSWER_BYTES];
    settings_init(&over);
    (void)settings_set_program(&over, row == 0 ? "none" : gallery[row - 1].name, &error);
    if (!next_again(d, &over, why)) answer_refuse(d, "%s", why);
}

void key_elections(struct dashboard *d, int code) {
    (void)code;
    struct menu *menu = menu_open(d, "who elects? the same ring again, with another algorithm",
                                  choose_election, NULL);
    menu_add(menu, "ringleader",
             "The built-in election: a ring that chooses, and leases that protect.");
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++) {
        menu_add(menu, gallery[i].name, gallery[i].title);
    }
}
