/* The menu of branches.  When the user goes back in time and injects a fault there, the run
 * forks; each branch is one such alternative history, and branch 0 is the original.
 *
 * Each branch has its own history of events, in its playhead; last_us is the time of the newest.
 * `did` is the command that made it fork.  The user sees branches numbered from 1. */
#include "tui/pages/menu_branches.h"

#include <sys/stat.h>

#include "base/node.h"
#include "base/text.h"
#include "run/history.h"
#include "trace/command.h"
#include "trace/property.h"
#include "trace/state.h"
#include "trace/term.h"
#include "tui/model/answer.h"
#include "tui/model/branches.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/playhead.h"
#include "tui/pages/page_menu.h"
#include "why/words.h"

/* Adds the row of branch i: where it forked, such as "2 from 1 at 3.1 s", and what came of it,
 * such as "kill A; up to 5.2 s: B leads term 2, nothing broken". */
static void add_branch(const struct dashboard *d, struct menu *menu, int i) {
    const struct branch *branch = &d->branches.branch[i];
    const struct playhead *playhead = &branch->playhead;
    /* The state after the branch's newest event, and its leader with the highest term, if any. */
    const struct state *end = history_newest(&playhead->history)->state;
    const uint8_t leader = state_leader(end, playhead->last_us);
    struct text name = text_local(64), help = text_local(ANSWER_BYTES);
    unsigned long long broken = 0;
    text_addf(&name, "%s %d ", i == d->branches.at ? "▸" : " ", i + 1);

    if (i == 0) {
        text_add(&name, branch->session->recorded ? "the recording" : "the first");
    } else {
        text_addf(&name, "from %d at %s", branch->parent + 1, words_clock(branch->fork_us).data);
        command_print(&branch->did, &help);
        text_add(&help, "; ");
    }

    text_addf(&help, "up to %s: ", words_clock(playhead->last_us).data);
    text_addf(&help, leader == NODE_NONE ? "no leader" : "%s leads", node_name(leader));
    /* lease_term is the term in which it leads; TERM_NONE if a program reports no terms. */
    if (leader != NODE_NONE && end->node[leader].lease_term != TERM_NONE)
        text_addf(&help, " term %s", short_term(end->node[leader].lease_term).data);
    /* broken[] counts the violations of each property. */
    for (int p = 0; p < PROPERTY_COUNT; p++)
        broken += end->broken[p];

    text_add(&help, broken == 0 ? ", no violation" : ", UNSAFE");
    menu_add(menu, name.data, help.data);
}

static void on_choice(struct dashboard *d, const struct menu *menu) {
    branches_choose(d, menu->at);
}

/* Opens the menu with the cursor on the current branch.  It refuses while the reader of a lesson
 * is trying something outside its script (a detour). */
void menu_branches(struct dashboard *d) {
    const struct branches *branches = &d->branches;
    if (d->session->player.detour) {
        answer_refuse(d, "this is a detour: Enter returns to the lesson, Esc ends it");
        return;
    }

    /* Row i is branch i, as on_choice() expects.  NULL: the menu cannot be searched. */
    struct menu *menu = menu_open(d, "branches (choose where to continue)", on_choice, NULL);
    for (int i = 0; i < branches->count; i++)
        add_branch(d, menu, i);
    menu->at = branches->at;
    if (branches->count > 1)
        return;

    /* With only one branch, a note says how to make another.  This call returns why the run
     * cannot fork at the moment shown, or NULL if it can. */
    const char *why_not = dashboard_why_no_branch(d);
    if (why_not == NULL)
        why_not = "to branch, go back with , and cause a fault there";
    menu_add(menu, "", why_not)->kind = MENU_NOTE;
}
