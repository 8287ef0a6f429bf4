/* The menu of further faults for the selected node.
 *
 * The name of a row is the statement that it plays, so a menu also teaches the language of
 * scenarios.  statement_suits() decides which statements what is under test can have; the code here
 * only leaves out those that would change nothing now. */
#include "tui/pages/menu_faults.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "core/trace/state_faults.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "tui/pages/page_menu.h"
#include "tui/pages/page_prompt.h"
#include "tui/subject_tui.h"

static void on_choice(struct dashboard *d, const struct menu *menu) {
    const char *line = menu->row[menu->at].name;
    struct statement statement;
    struct statement_error error;
    if (statement_parse(line, strlen(line), d->view->nodes, &statement, &error))
        prompt_play(d, line);
    else
        prompt_begin(d, line);
}

void fault_menu_offer(const struct fault_menu *menu, const char *pattern, const char *help) {
    struct text line = text_local(sizeof menu->rows->row[0].name);
    struct statement statement;
    struct statement_error error;
    for (const char *at = pattern; *at != '\0'; at++)
        text_add_n(&line, *at == '@' ? node_name(menu->node) : at, 1);

    if (statement_parse(line.data, line.length, menu->view->nodes, &statement, &error) &&
        statement_suits(&statement, &menu->view->header, &error) &&
        !state_reflects(menu->view->state, &statement.command))
        menu_add(menu->rows, line.data, help);
}

void fault_menu_offer_prompt(const struct fault_menu *menu, const char *line, const char *help) {
    menu_add(menu->rows, line, help);
}

/* Offers what ends the faults that the selected node has. */
static void offer_repairs(const struct fault_menu *menu) {
    fault_menu_offer(menu, "plug @", "its cable is plugged in again");
    if (set_has(menu->view->state->partly_down, menu->node))
        fault_menu_offer(menu, "revive @", "what is down in it starts again");
    if (set_has(menu->view->state->partly_paused, menu->node))
        fault_menu_offer(menu, "resume @", "what hangs in it continues");
    if (set_has(menu->view->story.bad_disks, menu->node))
        fault_menu_offer(menu, "disk @ works", "its disk works again");
}

void fault_menu_offer_resignation(const struct fault_menu *menu) {
    if (menu->leader != NODE_NONE && set_has(state_awake(menu->view->state), menu->leader))
        fault_menu_offer(menu, text_temp("resign %s", node_name(menu->leader)),
                         "the leader hands over, without a timeout");
}

void fault_menu_offer_disk(const struct fault_menu *menu) {
    fault_menu_offer(menu, "disk @ full", "writes that need space fail");
    fault_menu_offer(menu, "disk @ hangs", "each sync to its disk waits");
    fault_menu_offer(menu, "disk @ fails", "nothing can be synced to its disk");
    fault_menu_offer(menu, "disk @ slow 1s", "each sync to its disk takes a second");
    fault_menu_offer(menu, "wipe @", "its next start finds an empty disk");
}

void fault_menu_offer_clock(const struct fault_menu *menu) {
    if (menu->view->state->clock_offset_us[menu->node] != 0)
        fault_menu_offer(menu, "clock @ resync", "its clock shows the true time again");
    fault_menu_offer(menu, "clock @ +1h", "its clock jumps forward");
    fault_menu_offer(menu, "clock @ -1h", "its clock jumps back");
}

/* Offers those of the subject's own faults that need nothing but a node. */
static void offer_own_faults(const struct fault_menu *menu) {
    const struct command_info *row = subject_trace_of(menu->view->header.subject)->commands;
    for (; row != NULL && row->word != NULL; row++) {
        if (row->shape == SHAPE_WHO)
            fault_menu_offer(menu, text_temp("%s @", row->word), row->help);
    }
}

static void offer_link_faults(const struct fault_menu *menu) {
    fault_menu_offer_prompt(menu, text_temp("cut %s ", node_name(menu->node)),
                            "one link fails; type its other end, or > and that for one way");
    fault_menu_offer(menu, "delay 250ms", "all links: each message takes longer");
    fault_menu_offer(menu, "loss 10", "all links: 10% of the messages are lost");
    fault_menu_offer(menu, "duplicate 10", "all links: 10% arrive twice");
    fault_menu_offer(menu, "reorder 10", "all links: 10% are overtaken");
}

void menu_faults(struct dashboard *d) {
    const char *title = text_temp("more faults for %s", node_name(d->selected));
    const struct subject_tui *tui = subject_tui_of(d->view->header.subject);
    const bool leads = state_leads(d->view->state, d->selected, d->now_us);
    const struct fault_menu menu = {
        .view = d->view,
        .node = d->selected,
        .leader = leads ? d->selected : targets_leader(d),
        .rows = menu_open(d, title, on_choice, NULL),
    };

    offer_repairs(&menu);
    if (tui->offer_faults != NULL) {
        tui->offer_faults(&menu);
    } else {
        offer_own_faults(&menu);
        fault_menu_offer_resignation(&menu);
        fault_menu_offer_disk(&menu);
        fault_menu_offer_clock(&menu);
    }

    fault_menu_offer(&menu, "drift @ 20000", "its clock runs 2% too fast");
    offer_link_faults(&menu);
}
