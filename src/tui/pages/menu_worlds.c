/* The menu that chooses the second world: another cluster that runs beside the first and gets
 * the same faults, for comparison. */
#include "tui/pages/menu_worlds.h"

#include <sys/stat.h>

#include "base/macros.h"
#include "base/reader.h"
#include "base/text.h"
#include "election/quorum.h"
#include "io/builtin.h"
#include "run/second_run.h"
#include "scenario/setting.h"
#include "threads/sys.h"
#include "trace/subject.h"
#include "tui/model/dashboard.h"
#include "tui/model/worlds.h"
#include "tui/pages/page_menu.h"
#include "tui/pages/page_prompt.h"
#include "systems/adapters.h"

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

void menu_worlds(struct dashboard *d) {
    struct menu *menu =
        menu_open(d, "choose a second cluster; it gets the same faults", on_choice, NULL);
    if (subject_info[d->session->header.subject].reports_work) {
        menu_add(menu, "another service...", "Type its command: python3 mended.py");
        return;
    }

    if (subject_info[d->session->header.subject].has_sandbox) {
        for (int i = 0; i < system_count; i++)
            menu_add(menu, systems[i].name, systems[i].title);
        menu_add(menu, "another...", "Type it, with its options: redis --min-replicas-to-write 1");
        return;
    }

    for (int i = 0; i < QUORUM_COUNT; i++)
        menu_add(menu, text_temp("quorum %s", quorum_table[i].name),
                 text_temp("The built-in election: %s", quorum_table[i].help));
    for (int i = 0; i < gallery_count - GALLERY_HIDDEN; i++)
        menu_add(menu, gallery[i].name, gallery[i].title);

    menu_add(menu, "another...",
             IN_BROWSER ? "Type its settings: lease 4s, nodes 3"
                        : "Type a program's command, or settings: python3 node.py, lease 4s");
}
