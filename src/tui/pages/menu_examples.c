/* Menus that start a cluster.  Choosing a scenario or an election algorithm replaces the current
 * run.  A comparison cluster runs next to it and gets the same faults. */
#include "tui/pages/menu_examples.h"

#include <errno.h>
#include <glob.h>
#include <string.h>
#include <sys/stat.h>

#include "core/base/error.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/text_lines.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/io/text_file.h"
#include "runtime/session/catalog.h"
#include "runtime/session/comparison.h"
#include "runtime/session/setup.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/sys.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"
#include "tui/model/compare_mode.h"
#include "tui/model/touch.h"
#include "tui/pages/page_menu.h"
#include "tui/pages/page_prompt.h"
#include "tui/subject_tui.h"

static char sources[MENU_ROWS_MAX][PROMPT_LINE_BYTES]; /* the scenario that each row opens */

static void open_scenario(struct dashboard *d, const struct menu *menu) {
    next_run_open(d, sources[menu->cursor]);
}

/* Adds a row for a scenario, with `mark` before its name, if it matches `search`.  *section is
 * the heading of the previous row; a new heading is added when it changes.  Returns false only
 * if the menu is full: a heading, the row and a closing note must fit. */
static bool add_row(struct menu *menu, const char *search, const struct builtin *scenario,
                    const char *mark, const char **section) {
    const char *text = text_temp("%s\n%s\n%s", scenario->name, scenario->title, scenario->section);
    if (*search != '\0' && text_find(text, strlen(text), search) < 0)
        return true;
    if (menu->count + 3 > MENU_ROWS_MAX)
        return false;
    if (!text_equal(*section, scenario->section))
        menu_add(menu, scenario->section, "")->kind = MENU_HEADING;

    *section = scenario->section;
    text_copy(sources[menu->count], PROMPT_LINE_BYTES, scenario->name);
    /* A touch screen shows titles only, since names are only useful for typing. */
    if (touch_is_enabled() && scenario->title[0] != '\0')
        menu_add(menu, mark + strspn(mark, " "), scenario->title);
    else
        menu_add(menu, text_temp("%s %s", mark, scenario->name), scenario->title);
    return true;
}

/* Adds the *.ring files of the working directory that match `search`.  A comment in a file's
 * first line is its title. */
static void add_local_files(struct menu *menu, const char *search) {
    const char *section = "";
    glob_t files;
    if (glob("*.ring", 0, NULL, &files) != 0)
        return;

    for (size_t i = 0; i < files.gl_pathc; i++) {
        const char *path = files.gl_pathv[i];
        char line[sizeof(struct menu_row)] = "";
        struct err_info info;
        size_t length;
        /* Skip all but readable regular files whose name fits.  Their beginning is enough. */
        if (strlen(path) >= PROMPT_LINE_BYTES ||
            (text_file_read_regular(path, line, sizeof line, &length, &info) != ERR_NONE &&
             errno != EFBIG))
            continue;

        /* The title is the first line, if that is a comment. */
        struct text_lines lines = text_lines_of(line, length);
        const bool has_title = text_lines_next(&lines) && lines.line[0] == '#';
        const char *comment = text_temp("%.*s", has_title ? (int)lines.length : 0, lines.line);
        const struct builtin scenario = { path, comment + strspn(comment, "# "),
                                          .section = "your files" };
        if (add_row(menu, search, &scenario, " ", &section))
            continue;

        menu_add(menu, "  more files: search with /", "")->kind = MENU_NOTE;
        break;
    }

    globfree(&files);
}

/* Fills the menu with the scenarios that match `search`.  The cursor starts on the first unfinished
 * one, or else on the first row below the heading. */
static void fill(struct menu *menu, const char *search) {
    const char *section = "";
    const int next = progress_next_lesson();
    int at = 0;

    for (int i = 0; i < builtin_count; i++) {
        const bool done = progress_is_finished(&builtins[i]);
        const char *mark = done ? "✓" : " ";
        if (!sys_has_processes() && text_equal(builtins[i].section, "exercises"))
            continue; /* they need a student's program */
        add_row(menu, search, &builtins[i], i == next ? "▸" : mark, &section);
        /* Without a search, the last row is this scenario's.  Row 0 is a heading, so 0 means "not
         * set". */
        if (at == 0 && !done && *search == '\0')
            at = menu->count - 1;
    }

    add_local_files(menu, search);
    if (menu->count == 0)
        menu_add(menu, "no match", "")->kind = MENU_NOTE;
    /* Default to row 1, below the first heading, or to row 0 if there is only the note. */
    menu->cursor = at > 0 ? at : menu->count > 1;
}

void menu_open_examples(struct dashboard *d) {
    menu_open(d, "examples: ✓ done, ▸ next", open_scenario, fill);
}

static void add_example_programs(struct menu *menu) {
    for (int i = 0; i < example_program_count - HIDDEN_EXAMPLE_PROGRAMS; i++)
        menu_add(menu, example_programs[i].name, example_programs[i].title);
}

/* Restarts the run with the chosen election.  Row 0 is the built-in one, which needs no program. */
static void choose_election(struct dashboard *d, const struct menu *menu) {
    struct settings overrides;
    struct statement_error error;
    /* The name is built in, so this cannot fail. */
    settings_init(&overrides);
    settings_set(&overrides, SETTING_PROGRAM,
                 menu->cursor == 0 ? "none" : example_programs[menu->cursor - 1].name, &error);
    next_run_restart(d, &overrides);
}

void menu_open_elections(struct dashboard *d) {
    /* choose_election() relies on the order of the rows. */
    struct menu *menu =
        menu_open(d, "restart with another election algorithm", choose_election, NULL);
    menu_add(menu, "ringleader", "The built-in ring election, with a quorum and leases.");
    add_example_programs(menu);
}

/* Starts the chosen comparison cluster; a row's name is an argument of `:compare`.  The last row
 * opens the prompt instead. */
static void choose_comparison(struct dashboard *d, const struct menu *menu) {
    struct settings overrides;
    struct statement_error error;
    /* The names are built in, so parse errors are not reported. */
    if (menu->cursor == menu->count - 1)
        prompt_begin(d, "compare ");
    else if (comparison_parse(&overrides, menu->rows[menu->cursor].name, &error))
        compare_mode_choose(d, &overrides);
}

static void offer_simulated(struct menu *menu) {
    for (int i = 0; i < QUORUM_COUNT; i++)
        menu_add(menu, text_temp("quorum %s", quorum_table[i].name),
                 text_temp("The built-in election: %s", quorum_table[i].help));
    add_example_programs(menu);
}

void menu_open_comparison(struct dashboard *d) {
    const struct subject *subject = d->session->header.subject;
    const struct catalog *catalog = subject_session_of(subject)->catalog;
    struct menu *menu =
        menu_open(d, "choose a second cluster; it gets the same faults", choose_comparison, NULL);

    for (int i = 0; catalog != NULL && catalog->entries[i].name != NULL; i++)
        menu_add(menu, catalog->entries[i].name, catalog->entries[i].title);
    if (!subject->runs_in_real_time)
        offer_simulated(menu);

    menu_add(menu, subject_phrase(subject, PHRASE_OTHER_CLUSTER),
             !sys_has_processes() ? "Type its settings: lease 4s, nodes 3"
                                  : subject_phrase(subject, PHRASE_OTHER_CLUSTER_HELP));
}
