/* The list of branches: where each came from, what was done there, and how it went. */
#include "tui/pages/pages.h"

/* How the run went, in a line: "up to 5.2 s: B leads term 2, nothing broken". */
static void add_outcome(const struct playhead *playhead, struct text *out) {
    const struct state *end = history_newest(&playhead->history)->state;
    const uint8_t leader = state_leader(end, playhead->last_us);
    uint64_t broken = 0;
    for (int i = 0; i < PROPERTY_COUNT; i++) broken += end->broken[i];
    text_add(out, "up to ");
    words_add_clock(out, playhead->last_us);
    if (leader == NODE_NONE) {
        text_add(out, ": no leader");
    } else {
        text_addf(out, ": %s leads", node_name(leader));
        if (end->node[leader].lease_term != TERM_NONE) {
            text_add(out, " term ");
            words_add_term(out, end->node[leader].lease_term);
        }
    }
    text_add(out, ", ");
    if (broken > 0) text_add_uint(out, broken);
    text_add(out, broken > 0 ? " BROKEN" : "nothing broken");
}

static void add_branch(struct dashboard *d, struct menu *menu, int i) {
    const struct branches *branches = &d->branches;
    const struct branch *branch = &branches->branch[i];
    const bool shown = i == branches->at;
    char name_text[64], help_text[ANSWER_BYTES];
    struct text name = text_in(name_text, sizeof name_text);
    struct text help = text_in(help_text, sizeof help_text);
    text_addf(&name, "%s%d%s", shown ? "▸ " : "  ", i + 1,
              i > 0                       ? " from "
              : branch->session->recorded ? " the recording"
                                          : " the first");
    if (i > 0) {
        text_addf(&name, "%d at ", branch->parent + 1);
        words_add_clock(&name, branch->fork_us);
        command_print(&branch->did, &help);
        text_add(&help, "; ");
    }
    add_outcome(shown ? &d->playhead : &d->branches.branch[i].playhead, &help);
    (void)menu_add(menu, name_text, help_text);
}

void branch_choose(struct dashboard *d, int to) {
    struct text number = text_local(8);
    if (to == d->branches.at) return;
    text_add_int(&number, to + 1);
    actions_note(d, text_temp("branch %s", number.at));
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
    /* a list of one row says how there come to be more */
    const char *why_not = why_no_branch(d);
    if (why_not == NULL) why_not = "go back with , and act there: the run branches";
    menu_add(menu, "", why_not)->kind = MENU_NOTE;
}
