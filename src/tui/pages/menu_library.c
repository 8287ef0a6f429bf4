/* The menus of scenarios and of elections. */
#include "tui/pages/menu_library.h"

#include <glob.h>
#include <string.h>
#include <sys/stat.h>

#include "base/error.h"
#include "base/reader.h"
#include "base/text.h"
#include "io/builtin.h"
#include "run/setup.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"
#include "tui/pages/page_menu.h"

static char sources[MENU_ROWS_MAX][TYPED_BYTES]; /* what each row opens */

static void open_scenario(struct dashboard *d, const struct menu *menu) {
    next_open(d, sources[menu->at]);
}

/* Adds it if it matches, under a heading unless *section is its own.  False: the menu is full. */
static bool add_row(struct menu *menu, const char *search, const struct builtin *it,
                    const char *mark, const char **section) {
    const char *text = text_temp("%s\n%s\n%s", it->name, it->title, it->section);
    if (*search != '\0' && text_find(text, strlen(text), search) < 0)
        return true;
    if (menu->count + 3 > MENU_ROWS_MAX)
        return false;
    if (!text_equal(*section, it->section))
        menu_add(menu, it->section, "")->kind = MENU_HEADING;

    *section = it->section;
    text_copy(sources[menu->count], TYPED_BYTES, it->name);
    menu_add(menu, text_temp("%s %s", mark, it->name), it->title);
    return true;
}

/* The scenarios in this folder; a comment in the first line is the title. */
static void add_own_files(struct menu *menu, const char *search) {
    const char *section = "";
    glob_t files;
    if (glob("*.ring", 0, NULL, &files) != 0)
        return;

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
        if (add_row(menu, search, &it, " ", &section))
            continue;

        menu_add(menu, "  and more: / finds them", "")->kind = MENU_NOTE;
        break;
    }

    globfree(&files);
}

/* The cursor starts on the first scenario that is not done. */
static void fill(struct menu *menu, const char *search) {
    const char *section = "";
    const int next = progress_next_lesson();
    int at = 0;

    for (int i = 0; i < builtin_count; i++) {
        const bool done = progress_has(&builtins[i]);
        const char *mark = done ? "✓" : " ";
        if (IN_BROWSER && text_equal(builtins[i].section, "exercises"))
            continue; /* grade */
        add_row(menu, search, &builtins[i], i == next ? "▸" : mark, &section);
        if (at == 0 && !done && *search == '\0')
            at = menu->count - 1;
    }

    add_own_files(menu, search);
    if (menu->count == 0)
        menu_add(menu, "no match", "")->kind = MENU_NOTE;
    menu->at = at > 0 ? at : menu->count > 1;
}

void menu_library(struct dashboard *d) {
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

void menu_elections(struct dashboard *d) {
    struct menu *menu = menu_open(d, "who elects? the same ring again, with another algorithm",
                                  choose_election, NULL);
    menu_add(menu, "ringleader",
             "The built-in election: a ring that chooses, and leases that protect.");
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
        menu_add(menu, gallery[i].name, gallery[i].title);
}
