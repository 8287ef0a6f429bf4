/* Builds the fault menu.
 *
 * Each row's name is the statement that it runs, so the menu also teaches the scenario language.
 * statement_check_supported() decides what the subject supports; this file only omits statements
 * that would have no effect now.
 */
#include "tui/pages/menu_faults.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/scenario/faults.h"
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

/* Listed last. */
#define LINK_FAMILIES (1u << FAMILY_LINK | 1u << FAMILY_NETWORK)

static void on_choice(struct dashboard *d, const struct menu *menu) {
    const char *line = menu->rows[menu->cursor].name;
    struct statement statement;
    struct statement_error error;
    if (statement_parse(line, strlen(line), d->view->node_count, &statement, &error))
        prompt_execute(d, line);
    else
        prompt_begin(d, line);
}

static bool has_effect(const struct view *view, const struct text *line) {
    struct statement statement;
    struct statement_error error;
    const struct command *command = &statement.command;
    if (!statement_parse(line->data, line->length, view->node_count, &statement, &error) ||
        !statement_check_supported(&statement, &view->header, &error))
        return false;

    if (command->kind == COMMAND_CUSTOM && !command_has_trait(command, ENDS_FAULT) &&
        set_is_empty(set_intersect(command->nodes, state_live(view->state))))
        return false;
    return !state_reflects_command(view->state, command);
}

void fault_menu_add_statement(const struct fault_menu *menu, const char *pattern,
                              const char *help) {
    const bool has_leader = set_has(state_running(menu->view->state), menu->leader);
    const struct fault_params placeholders = {
        .target = node_name(menu->node),
        .leader = has_leader ? node_name(menu->leader) : NULL,
        .clock_step = "1h",
    };
    struct text line = text_local(sizeof menu->rows->rows[0].name);
    if (!fault_params_expand(&placeholders, pattern, "", &line))
        return;

    if (line.data[line.length - 1] == ' ' || has_effect(menu->view, &line))
        fault_menu_add_prompt(menu, line.data, help);
}

void fault_menu_add_prompt(const struct fault_menu *menu, const char *line, const char *help) {
    for (int i = 0; i < menu->rows->count; i++) {
        if (text_equal(menu->rows->rows[i].name, line))
            return;
    }

    menu_add(menu->rows, line, help);
}

static void offer_repairs(const struct fault_menu *menu) {
    fault_menu_add_statement(menu, "plug {target}", "its cable is plugged in again");
    if (set_has(menu->view->state->partly_down, menu->node))
        fault_menu_add_statement(menu, "revive {target}", "its stopped parts start again");
    if (set_has(menu->view->state->partly_paused, menu->node))
        fault_menu_add_statement(menu, "resume {target}", "its paused parts continue");
    if (set_has(menu->view->incident.bad_disks, menu->node))
        fault_menu_add_statement(menu, "disk {target} works", "its disk works again");
    if (menu->view->state->clock_offset_us[menu->node] != 0)
        fault_menu_add_statement(menu, "clock {target} resync",
                                 "its clock shows the correct time again");
}

/* Offers the subject-specific commands that take only a node. */
static void offer_subject_commands(const struct fault_menu *menu) {
    const struct command_info *row = subject_trace_of(menu->view->header.subject)->commands;
    for (; row != NULL && row->keyword != NULL; row++) {
        if (row->shape == SHAPE_NODES)
            fault_menu_add_statement(menu, text_temp("%s {target}", row->keyword), row->help);
    }
}

static void offer_rows(const struct fault_menu *menu, unsigned families) {
    const struct subject *subject = menu->view->header.subject;
    const struct fault_template *form;

    for (int i = 0; (form = fault_template_at(subject, i)) != NULL; i++) {
        if (form->description != NULL && (families >> form->family & 1) != 0 &&
            fault_template_applies_to(form, subject))
            fault_menu_add_statement(menu,
                                     form->menu_command != NULL ? form->menu_command : form->inject,
                                     form->description);
    }
}

void fault_menu_open(struct dashboard *d) {
    const char *title = text_temp("more faults for %s", node_name(d->selected_node));
    const struct subject_tui *tui = subject_tui_of(d->view->header.subject);
    const bool leads = state_is_leader(d->view->state, d->selected_node, d->now_us);
    const struct fault_menu menu = {
        .view = d->view,
        .node = d->selected_node,
        .leader = leads ? d->selected_node : targets_leader(d),
        .rows = menu_open(d, title, on_choice, NULL),
    };

    offer_repairs(&menu);
    if (tui->offer_faults == NULL)
        offer_subject_commands(&menu);

    offer_rows(&menu, ~LINK_FAMILIES);
    if (tui->offer_faults != NULL)
        tui->offer_faults(&menu);
    offer_rows(&menu, LINK_FAMILIES);
}
