/* The glyphs of events, the menu of faults, their undoing, and `:exec`. */
#include "systems/subject/tui/sandbox.h"

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/ring/ring.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/action.h"
#include "systems/subject/trace/commands.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "tui/draw/look.h"
#include "tui/draw/style.h"
#include "tui/pages/menu_faults.h"
#include "tui/subject_tui.h"
#include "systems/subject/trace/state.h"

const struct glyph sandbox_glyphs[SYSTEM_EVENT_NONE] = {
    [SYSTEM_EVENT_STALE] = { STYLE_BAD, "✗", 8, "stale reads" },
    [SYSTEM_EVENT_LOST] = { STYLE_BAD, "✗", 9, "writes lost" },
    [SYSTEM_EVENT_EXIT] = { STYLE_WARN, "✖", 9, "exits" },
    [SYSTEM_EVENT_APP_EXIT] = { STYLE_WARN, "✖", 9, "app exits" },
    [SYSTEM_EVENT_FENCE] = { STYLE_WARN, "»", 8, "fence" },
    [SYSTEM_EVENT_EXEC] = { STYLE_TITLE, "»", 8, "exec" },
    [SYSTEM_EVENT_SEARCHED] = { STYLE_TITLE, "»", 8, "log" },
    [SYSTEM_EVENT_ACTION] = { STYLE_TITLE, "»", 8, "action" },
    [SYSTEM_EVENT_MANAGER] = { STYLE_WARN, "»", 8, "manager" },
    [SYSTEM_EVENT_SERVER] = { STYLE_WARN, "»", 8, "server" },
};

/* ---- faults ---- */

/* Offers the actions of a real system's file.  `resign` is a statement of its own. */
static void offer_actions(const struct fault_menu *menu) {
    const struct action_names actions = action_names(system_setup(&menu->view->header)->actions);
    const struct system_state *own = system_state(menu->view->state);
    if (!set_has(set_and(state_awake(menu->view->state), own->nodes), menu->node))
        return;

    if (set_has(own->store.leaders, menu->node) && set_count(own->nodes) > 1 &&
        action_is_listed(system_setup(&menu->view->header)->actions, VERB_RESIGN))
        fault_menu_offer_prompt(menu, text_temp("resign %s", node_name(menu->node)),
                                "the store's own switchover");

    for (int i = 0; i < actions.count; i++) {
        if (text_equal(actions.name[i], VERB_RESIGN))
            continue;
        if (action_is_listed(system_setup(&menu->view->header)->required_target, actions.name[i]))
            fault_menu_offer_prompt(
                menu, text_temp("call %s %s to ", actions.name[i], node_name(menu->node)),
                "an action; type its target");
        else
            fault_menu_offer(menu, text_temp("call %s {target}", actions.name[i]),
                             "an action of the system's file");
    }
}

void sandbox_offer_faults(const struct fault_menu *menu) {
    offer_actions(menu);
    if (!system_setup(&menu->view->header)->movable_clocks)
        fault_menu_offer_prompt(menu, setting_word(SETTING_MOVABLE_CLOCKS),
                                "start a new cluster, whose clocks can jump");
}

bool sandbox_undo(const struct command *fault, struct command *out) {
    if (command_pauses_component(fault)) {
        *out = command_for(COMMAND_RESUME, fault->who);
    } else if (command_ends_component(fault)) {
        *out = command_for(COMMAND_REVIVE, fault->who);
    } else if (system_command_kind(fault) == SYSTEM_COMMAND_BLOCK) {
        *out = *fault;
        out->own_info = &system_commands[SYSTEM_COMMAND_UNBLOCK];
    } else {
        return false;
    }

    return true;
}

/* ---- :exec ---- */

static void *start_exec(uint8_t node, const char *command, struct err_info *info) {
    return exec_job_open(node, command, info);
}

static int poll_exec(void *job) {
    return exec_job_status(job);
}

static void add_exec_path(const void *job, struct text *out) {
    exec_job_output(job, out);
}

static void close_exec(void *job) {
    exec_job_close(job);
}

const struct node_job sandbox_exec_job = {
    .word = "exec",
    .syntax = "exec NODE COMMAND",
    .help = "run a command inside a node of a real system: exec B redis-cli role",
    .usage = "expected a node and a command: exec B redis-cli role",
    .start = start_exec,
    .poll = poll_exec,
    .add_path = add_exec_path,
    .close = close_exec,
};
