/* The menu of further faults for the selected node.
 *
 * The name of a row is the statement that it plays, so a menu also teaches the language of
 * scenarios.  statement_suits() decides which statements what is under test can have; the code here
 * only leaves out those that would change nothing now. */
#include "tui/pages/menu_faults.h"

#include <string.h>

#include "base/node.h"
#include "base/text.h"
#include "scenario/setting.h"
#include "scenario/statement.h"
#include "trace/action.h"
#include "trace/command.h"
#include "trace/component.h"
#include "trace/state.h"
#include "trace/subject.h"
#include "tui/model/answer.h"
#include "tui/model/dashboard.h"
#include "tui/model/targets.h"
#include "tui/pages/page_menu.h"
#include "tui/pages/page_prompt.h"

static void on_choice(struct dashboard *d, const struct menu *menu) {
    const char *line = menu->row[menu->at].name;
    /* That one ends the present cluster, so it waits at the prompt for another Enter.  A line that
     * ends with a blank is completed there. */
    if (text_equal(line, setting_word(SETTING_MOVABLE_CLOCKS)) || line[strlen(line) - 1] == ' ')
        prompt_begin(d, line);
    else
        prompt_play(d, line);
}

/* Adds a row, unless the statement does not suit what is under test or is in force already.  An
 * `@` in the pattern stands for the selected node. */
static void offer(const struct dashboard *d, struct menu *menu, const char *pattern,
                  const char *help) {
    struct text line = text_local(sizeof menu->row[0].name);
    struct statement statement;
    struct statement_error error;
    for (const char *at = pattern; *at != '\0'; at++)
        text_add_n(&line, *at == '@' ? node_name(d->selected) : at, 1);

    if (statement_parse(line.data, line.length, d->view->nodes, &statement, &error) &&
        statement_suits(&statement, &d->view->header, &error) &&
        !state_reflects(d->view->state, &statement.command))
        menu_add(menu, line.data, help);
}

/* Offers what ends the faults that the selected node has. */
static void offer_repairs(const struct dashboard *d, struct menu *menu) {
    offer(d, menu, "plug @", "its cable is plugged in again");
    if (set_has(state_with_component(d->view->state, COMPONENT_IS_DOWN), d->selected))
        offer(d, menu, "revive @", "what is down in it starts again");
    if (set_has(state_with_component(d->view->state, COMPONENT_IS_PAUSED), d->selected))
        offer(d, menu, "resume @", "what hangs in it continues");
    if (set_has(d->view->story.bad_disks, d->selected))
        offer(d, menu, "disk @ works", "its disk works again");
}

static void offer_process_faults(const struct dashboard *d, struct menu *menu) {
    /* Other nodes would just be killed or isolated, and keys do that. */
    if (!subject_info[d->view->header.subject].has_sandbox)
        return;

    offer(d, menu, "crash @", "kill -9 of its processes; its peers are told");
    if (dashboard_selected(d)->live) {
        offer(d, menu, "crash-manager @", "kill -9 of its manager; the rest runs on");
        offer(d, menu, "crash-server @", "kill -9 of its database alone");
        offer(d, menu, "stop-manager @", "a graceful shutdown of its manager");
        offer(d, menu, "stop-server @", "a graceful shutdown of its database");
        offer(d, menu, "pause-manager @", "only its manager hangs");
        offer(d, menu, "pause-server @", "only its database hangs");
    }
    offer(d, menu, "shutdown @", "a graceful shutdown, with SIGTERM");
    offer(d, menu, "unplug @", "its cable is pulled: eth0 has no carrier");
    menu_add(menu, text_temp("block %s port ", node_name(d->selected)),
             "a firewall drops one port; type its number");
    if (dashboard_selected(d)->live)
        offer(d, menu, "reset @ all", "its TCP connections are reset");
}

/* Offers that the leader resigns.  Of several leaders, the selected one is preferred. */
static void offer_resignation(const struct dashboard *d, struct menu *menu) {
    const struct state *state = d->view->state;
    const uint8_t leader =
        state_leads(state, d->selected, d->now_us) ? d->selected : targets_leader(d);
    if (leader != NODE_NONE && set_has(state_awake(state), leader) &&
        !subject_info[state->subject].reports_work)
        offer(d, menu, text_temp("resign %s", node_name(leader)),
              "the leader hands over, without a timeout");
}

/* Offers the actions of a real system's file.  `resign` is a statement of its own. */
static void offer_actions(const struct dashboard *d, struct menu *menu) {
    const struct action_names actions = action_names(d->view->header.programs.actions);
    if (!set_has(state_awake(d->view->state), d->selected))
        return;

    for (int i = 0; i < actions.count; i++) {
        if (text_equal(actions.name[i], VERB_RESIGN))
            continue;
        if (action_is_listed(d->view->header.programs.required_target, actions.name[i]))
            menu_add(menu, text_temp("call %s %s to ", actions.name[i], node_name(d->selected)),
                     "an action; type its target");
        else
            offer(d, menu, text_temp("call %s @", actions.name[i]),
                  "an action of the system's file");
    }
}

static void offer_disk_faults(const struct dashboard *d, struct menu *menu) {
    offer(d, menu, "disk @ full", "writes that need space fail");
    offer(d, menu, "disk @ hangs", "each sync to its disk waits");
    offer(d, menu, "disk @ fails", "nothing can be synced to its disk");
    offer(d, menu, "disk @ slow 1s", "each sync to its disk takes a second");
    offer(d, menu, "wipe @", "its next start finds an empty disk");
}

/* Offers the way back to the true time, and jumps in both directions. */
static void offer_jumps(const struct dashboard *d, struct menu *menu) {
    const struct trace_header *header = &d->view->header;
    if (subject_info[header->subject].has_sandbox && !header->programs.movable_clocks) {
        menu_add(menu, setting_word(SETTING_MOVABLE_CLOCKS),
                 "start a new cluster, whose clocks can jump");
        return;
    }

    if (d->view->state->clock_offset_us[d->selected] != 0)
        offer(d, menu, "clock @ resync", "its clock shows the true time again");
    offer(d, menu, "clock @ +1h", "its clock jumps forward");
    offer(d, menu, "clock @ -1h", "its clock jumps back");
}

static void offer_link_faults(const struct dashboard *d, struct menu *menu) {
    menu_add(menu, text_temp("cut %s ", node_name(d->selected)),
             "one link fails; type its other end, or > and that for one way");
    offer(d, menu, "delay 250ms", "all links: each message takes longer");
    offer(d, menu, "loss 10", "all links: 10% of the messages are lost");
    offer(d, menu, "duplicate 10", "all links: 10% arrive twice");
    offer(d, menu, "reorder 10", "all links: 10% are overtaken");
}

void menu_faults(struct dashboard *d) {
    static char title[40];
    text_format(title, sizeof title, "more faults for %s", node_name(d->selected));

    struct menu *menu = menu_open(d, title, on_choice, NULL);
    offer_repairs(d, menu);
    offer_process_faults(d, menu);
    offer_resignation(d, menu);
    offer_actions(d, menu);
    offer_disk_faults(d, menu);
    offer_jumps(d, menu);
    offer(d, menu, "drift @ 20000", "its clock runs 2% too fast");
    offer_link_faults(d, menu);
}
