/* The menus of scenarios and of elections, and playing a scenario on the running ring. */
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/error.h"
#include "base/reader.h"
#include "base/text.h"
#include "io/builtin.h"
#include "run/session.h"
#include "run/setup.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "tui/model/dashboard.h"
#include "tui/model/link.h"
#include "tui/model/playhead.h"
#include "tui/pages/pages.h"

const char *library_name(int i) {
    return i < builtin_count ? builtins[i].name : NULL;
}

bool library_check_name(struct dashboard *d, const char *name) {
    if (*name != '\0' && !text_equal(name, "-")) return true; /* stdin is the keyboard */
    return answer_refuse(d, "expected the name of a scenario (L lists them), or a file");
}

bool library_play(struct dashboard *d, const char *name) {
    struct complaints wrong;
    if (!may_act(d)) return false;
    playhead_now(d->playhead);
    if (!library_check_name(d, name)) return false;
    struct scenario *scenario = setup_load(name, &wrong);
    if (scenario == NULL || !session_play(d->session, scenario, &wrong.first)) {
        free(scenario);
        return answer_refuse(d, "%s", wrong.first.text);
    }
    actions_note_look(d);
    actions_note(d, text_temp("play %s", name));
    free(d->branch->played.scenario);
    d->branch->played.scenario = scenario;
    text_copy(d->branch->played.name, sizeof d->branch->played.name, name);
    answer_with(d, "%s begins; Esc ends it", scenario->header.name);
    d->answer_echo = true;
    take_events(d); /* the next key must find its first page */
    return true;
}

void library_stop(struct dashboard *d) {
    if (!scenario_step(d, NULL)) {
        answer_refuse(d, "no scenario is playing; L lists them");
        return;
    }
    actions_note(d, "stop");
    session_play(d->session, NULL, NULL);
    lesson_follow(d); /* ends a detour and releases the clock before the next key */
    answer_with(d, "scenario stopped; what it did stays, and L opens it again");
}

static char sources[MENU_ROWS_MAX][TYPED_BYTES]; /* what each row opens */

static void open_scenario(struct dashboard *d, const struct menu *menu) {
    next_open(d, sources[menu->at]);
}

/* Adds it if it matches, under a heading unless *section is its own.  False: the menu is full. */
static bool add_row(struct menu *menu, const char *search, const struct builtin *it,
                    const char *mark, const char **section) {
    const char *text = text_temp("%s\n%s\n%s", it->name, it->title, it->section);
    if (*search != '\0' && text_find(text, strlen(text), search) < 0) return true;
    if (menu->count + 3 > MENU_ROWS_MAX) return false;
    if (!text_equal(*section, it->section)) menu_add(menu, it->section, "")->kind = MENU_HEADING;
    *section = it->section;
    text_copy(sources[menu->count], TYPED_BYTES, it->name);
    menu_add(menu, text_temp("%s %s", mark, it->name), it->title);
    return true;
}

/* The scenarios in this folder; a comment in the first line is the title. */
static void add_own_files(struct menu *menu, const char *search) {
    const char *section = "";
    glob_t files;
    if (glob("*.ring", 0, NULL, &files) != 0) return;
    for (size_t i = 0; i < files.gl_pathc; i++) {
        const char *path = files.gl_pathv[i];
        char line[sizeof(struct menu_row)] = "";
        struct stat status;
        size_t length;
        if (strlen(path) >= TYPED_BYTES || stat(path, &status) != 0 || !S_ISREG(status.st_mode) ||
            setup_read(path, line, sizeof line - 1, &length) != EXIT_HOLDS)
            continue;
        line[line[0] == '#' ? strcspn(line, "\r\n") : 0] = '\0';
        const struct builtin it = { path, text_temp("%s", line + strspn(line, "# ")),
                                    .section = "your files" };
        if (add_row(menu, search, &it, " ", &section)) continue;
        menu_add(menu, "  and more: / finds them", "")->kind = MENU_NOTE;
        break;
    }
    globfree(&files);
}

/* The cursor starts on the first scenario that is not done. */
static void fill(struct menu *menu, const char *search) {
    const char *section = "";
    const int next = playlist_next_lesson();
    int at = 0;
    for (int i = 0; i < builtin_count; i++) {
        const bool done = progress_has(&builtins[i]);
        const char *mark = done ? "✓" : " ";
        if (IN_BROWSER && text_equal(builtins[i].section, "exercises")) continue; /* grade */
        add_row(menu, search, &builtins[i], i == next ? "▸" : mark, &section);
        if (at == 0 && !done && *search == '\0') at = menu->count - 1;
    }
    add_own_files(menu, search);
    if (menu->count == 0) menu_add(menu, "no match", "")->kind = MENU_NOTE;
    menu->at = at > 0 ? at : menu->count > 1;
}

void key_library(struct dashboard *d) {
    menu_open(d, "library: ✓ done, ▸ next", open_scenario, fill);
}

static void choose_election(struct dashboard *d, const struct menu *menu) {
    struct settings over;
    struct statement_error error;
    settings_init(&over);
    settings_set(&over, SETTING_PROGRAM, menu->at == 0 ? "none" : gallery[menu->at - 1].name,
                 &error);
    next_again(d, &over);
}

void key_elections(struct dashboard *d) {
    struct menu *menu = menu_open(d, "who elects? the same ring again, with another algorithm",
                                  choose_election, NULL);
    menu_add(menu, "ringleader",
             "The built-in election: a ring that chooses, and leases that protect.");
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
        menu_add(menu, gallery[i].name, gallery[i].title);
}
