/* The menu of branches: where each one forked, what was done there, and how it went. */
#include "tui/pages/pages.h"

/* "2 from 1 at 3.1 s", "kill A; up to 5.2 s: B leads term 2, nothing broken" */
static void add_branch(const struct dashboard *d, struct menu *menu, int i) {
    const struct branch *branch = &d->branches.branch[i];
    const struct playhead *playhead = i == d->branches.at ? &d->playhead : &branch->playhead;
    const struct state *end = history_newest(&playhead->history)->state;
    const uint8_t leader = state_leader(end, playhead->last_us);
    struct text name = text_local(64), help = text_local(ANSWER_BYTES);
    uint64_t broken = 0;
    text_addf(&name, "%s %d ", i == d->branches.at ? "▸" : " ", i + 1);
    if (i == 0) {
        text_add(&name, branch->session->recorded ? "the recording" : "the first");
    } else {
        text_addf(&name, "from %d at ", branch->parent + 1);
        text_add(&name, words_clock(branch->fork_us).at);
        command_print(&branch->did, &help);
        text_add(&help, "; ");
    }

    text_add(&help, "up to ");
    text_add(&help, words_clock(playhead->last_us).at);
    text_add(&help,
             leader == NODE_NONE ? ": no leader" : text_temp(": %s leads", node_name(leader)));
    if (leader != NODE_NONE && end->node[leader].lease_term != TERM_NONE)
        text_addf(&help, " term %s", short_term(end->node[leader].lease_term).at);
    for (int p = 0; p < PROPERTY_COUNT; p++) broken += end->broken[p];
    text_add(&help, broken == 0 ? ", nothing broken"
                                : text_temp(", %llu BROKEN", (unsigned long long)broken));
    (void)menu_add(menu, name.at, help.at);
}

void branch_choose(struct dashboard *d, int to) {
    if (to == d->branches.at) return;
    actions_note(d, text_temp("branch %d", to + 1));
    branch_show(d, to);
}

static void on_choice(struct dashboard *d, const struct menu *menu) {
    branch_choose(d, menu->at);
}

void key_branches(struct dashboard *d, int code) {
    const struct branches *branches = &d->branches;
    (void)code;
    if (d->session->player.detour) {
        answer_refuse(d, "this is a detour: Enter returns to the lesson, Esc ends it");
        return;
    }
    struct menu *menu = menu_open(d, "branches (choose where to continue)", on_choice, NULL);
    for (int i = 0; i < branches->count; i++) add_branch(d, menu, i);
    menu->at = branches->at;
    if (branches->count > 1) return;
    /* with a single branch, explain how to get more */
    const char *why_not = why_no_branch(d);
    if (why_not == NULL) why_not = "go back with , and act there: the run branches";
    menu_add(menu, "", why_not)->kind = MENU_NOTE;
}
