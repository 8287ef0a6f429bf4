/* The menu that chooses the second world: another cluster that runs beside the first and gets
 * the same faults, for comparison. */
#include "tui/pages/menu_worlds.h"

#include <sys/stat.h>

#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/scenario/setting.h"
#include "core/trace/subject.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "runtime/session/second_run.h"
#include "runtime/session/subject_session.h"
#include "runtime/threads/sys.h"
#include "tui/model/dashboard.h"
#include "tui/model/worlds.h"
#include "tui/pages/page_menu.h"
#include "tui/pages/page_prompt.h"
#include "tui/subject_tui.h"

/* Starts the chosen world; a row's name is an argument of the `:beside` command.  The last row
 * instead opens the prompt, for the user to type one. */
static void on_choice(struct dashboard *d, const struct menu *menu) {
    struct settings over;
    struct statement_error error;
    /* The names are our own, so the error is not looked at. */
    if (menu->at == menu->count - 1)
        prompt_begin(d, "beside ");
    else if (second_run_parse(&over, menu->row[menu->at].name, &error))
        worlds_choose(d, &over);
}

static void offer_simulated(struct menu *menu) {
    for (int i = 0; i < QUORUM_COUNT; i++)
        menu_add(menu, text_temp("quorum %s", quorum_table[i].name),
                 text_temp("The built-in election: %s", quorum_table[i].help));
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
        menu_add(menu, gallery[i].name, gallery[i].title);
}

void menu_worlds(struct dashboard *d) {
    const struct subject *subject = d->session->header.subject;
    const struct catalog *catalog = subject_session_of(subject)->catalog;
    struct menu *menu =
        menu_open(d, "choose a second cluster; it gets the same faults", on_choice, NULL);

    for (int i = 0; catalog != NULL && catalog->entries[i].name != NULL; i++)
        menu_add(menu, catalog->entries[i].name, catalog->entries[i].title);
    if (!subject->runs_in_real_time)
        offer_simulated(menu);

    menu_add(menu, subject_phrase(subject, PHRASE_OTHER_CLUSTER),
             !sys_has_processes() ? "Type its settings: lease 4s, nodes 3"
                                  : subject_phrase(subject, PHRASE_OTHER_CLUSTER_HELP));
}
