/* Event glyphs, the fault menu, undoing faults, and `:exec`. */
#include "systems/subject/tui/sandbox_tui.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/network.h"
#include "core/scenario/setting.h"
#include "core/trace/command.h"
#include "core/trace/state.h"
#include "runtime/program/process.h"
#include "runtime/session/control_socket.h"
#include "runtime/session/programs.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "tui/draw/appearance.h"
#include "tui/draw/style.h"
#include "tui/pages/menu_faults.h"
#include "tui/subject_tui.h"
#include "systems/subject/trace/system_state.h"

const struct glyph sandbox_glyphs[SYSTEM_EVENT_NONE] = {
    [SYSTEM_EVENT_STALE] = { STYLE_BAD, "✗", 8, "stale reads" },
    [SYSTEM_EVENT_LOST] = { STYLE_BAD, "✗", 9, "writes lost" },
    [SYSTEM_EVENT_EXIT] = { STYLE_WARN, "✖", 9, "exits" },
    [SYSTEM_EVENT_APP_EXIT] = { STYLE_WARN, "✖", 9, "app exits" },
    [SYSTEM_EVENT_FENCE] = { STYLE_WARN, "»", 8, "fence" },
    [SYSTEM_EVENT_POWER_LOSS] = { STYLE_WARN, "✗", 7, "unsynced data" },
    [SYSTEM_EVENT_EXEC] = { STYLE_TITLE, "»", 8, "exec" },
    [SYSTEM_EVENT_SEARCHED] = { STYLE_TITLE, "»", 8, "log" },
    [SYSTEM_EVENT_ACTION] = { STYLE_TITLE, "»", 8, "action" },
    [SYSTEM_EVENT_MANAGER] = { STYLE_WARN, "»", 8, "manager" },
    [SYSTEM_EVENT_SERVER] = { STYLE_WARN, "»", 8, "server" },
};

void sandbox_add_access_status(const struct trace_header *header, struct strip *strip) {
    const struct port_list *published = &system_setup(header)->published_ports;
    if (published->count > 0) {
        struct text text = strip_begin_item(strip, 12, STYLE_PLAIN);
        text_append(&text, "published on 127.0.0.1:");
        for (int i = 0; i < published->count; i++)
            text_appendf(&text, "%s%u", i > 0 ? "," : "", published->ports[i].number);
    }

    /* A recording has no application's host. */
    if (header->programs.has_app_host)
        strip_add(strip, 7, STYLE_DIM, "shell: ringleader exec app");
}

static const char *base_name(const char *path) {
    const char *slash = strrchr(path, '/');
    return slash != NULL ? slash + 1 : path;
}

void sandbox_set_loss(struct panel *panel) {
    const struct power_loss *loss = &system_state(panel->view->state)->power.latest[panel->node];
    if (loss->lost_bytes > 0) {
        const struct short_text size = power_loss_size(loss->lost_bytes);
        panel->loss = short_format("lost %s unsynced", size.data);
        if (text_columns(panel->loss.data) > panel->cols)
            panel->loss = short_format("lost %s", size.data);
        panel->loss_place = loss->file_count > 1 ? short_format("in %u files: %s", loss->file_count,
                                                                base_name(loss->file))
                                                 : short_format("in %s", base_name(loss->file));
    } else if (loss->untested != UNTESTED_NONE) {
        panel->loss = short_format("untested: %s", untested_writes_names[loss->untested]);
        panel->loss_place = short_format(
            "kept %s", loss->kept_file[0] != '\0' ? base_name(loss->kept_file) : "all files");
    }
}

/* ---- faults ---- */

/* Offers the adapter's actions.  `resign` has its own statement. */
static void offer_actions(const struct fault_menu *menu) {
    const struct action_names actions =
        action_list_split(system_setup(&menu->view->header)->actions);
    const struct system_state *system = system_state(menu->view->state);
    if (!set_has(set_intersect(state_running(menu->view->state), system->system_nodes), menu->node))
        return;

    if (set_has(system->store.leaders, menu->node) && set_count(system->system_nodes) > 1 &&
        action_is_listed(system_setup(&menu->view->header)->actions, VERB_RESIGN))
        fault_menu_add_prompt(menu, text_temp("resign %s", node_name(menu->node)),
                              "the store's own switchover");

    for (int i = 0; i < actions.count; i++) {
        if (text_equal(actions.name[i], VERB_RESIGN))
            continue;
        if (action_is_listed(system_setup(&menu->view->header)->required_target_actions,
                             actions.name[i]))
            fault_menu_add_prompt(
                menu, text_temp("call %s %s to ", actions.name[i], node_name(menu->node)),
                "an action; type its target");
        else
            fault_menu_add_statement(menu, text_temp("call %s {target}", actions.name[i]),
                                     "an action of the adapter");
    }
}

void sandbox_offer_faults(const struct fault_menu *menu) {
    offer_actions(menu);
    if (!system_setup(&menu->view->header)->movable_clocks)
        fault_menu_add_prompt(menu, setting_name(SETTING_MOVABLE_CLOCKS),
                              "start a new cluster that allows clock jumps");
}

bool sandbox_undo_fault(const struct command *fault, struct command *out) {
    if (command_pauses_component(fault)) {
        *out = command_for(COMMAND_RESUME, fault->nodes);
    } else if (command_ends_component(fault)) {
        *out = command_for(COMMAND_REVIVE, fault->nodes);
    } else if (system_command_kind(fault) == SYSTEM_COMMAND_BLOCK) {
        *out = *fault;
        out->custom_info = &system_commands[SYSTEM_COMMAND_UNBLOCK];
    } else if (system_command_kind(fault) == SYSTEM_COMMAND_UNRESOLVE) {
        *out = *fault;
        out->custom_info = &system_commands[SYSTEM_COMMAND_RESOLVE];
    } else {
        return false;
    }

    return true;
}

/* ---- :exec ---- */

/* `handle` is a struct process, or NULL. */
static void close_exec(void *handle) {
    struct process *process = handle;
    if (process == NULL)
        return;

    /* Save the pid, which is also the process group id, before process_close() clears it. */
    const pid_t group = process->pid;
    process_close(process);

    /* The shell has been reparented to this process.  Its node cannot exit until the shell is
     * reaped. */
    while (group != 0 && process_wait(-group, NULL, PROCESS_EXIT_TIMEOUT_S * NS_PER_S) > 0)
        continue;
    free(process);
}

/* Starts a shell command inside a node, with /dev/null as its input. */
static void *start_exec(uint8_t node, const char *command, struct err_info *info) {
    struct text line = text_local_exact(PROGRAM_COMMAND_BYTES);

    /* --run selects the cluster of this process. */
    text_appendf(&line, "exec </dev/null >&2 /proc/%ld/exe exec %s --run %ld -- sh -c ",
                 (long)getpid(), node_name(node), control_socket_own_id());

    /* The outer shell stays in our process group.  A process that leaves the group loses its pipe
     * when the group ends, so it cannot fill the disk.  The command ($0) writes to the log through
     * `cat`.  A pipeline has the status of its last command, so the real status bypasses the pipe
     * on descriptor 3 and becomes the argument of `exit`. */
    text_append_posix_quoted(
        &line, "exit $({ { sh -c \"$0\" 2>&1 3>&-; echo $? >&3; } | cat >&2; } 3>&1)");
    text_append_char(&line, ' ');
    text_append_posix_quoted(&line, command);

    if (line.truncated)
        return err_describe(info, NULL,
                            "the command is too long: at most %d bytes, with its wrapper",
                            PROGRAM_COMMAND_BYTES - 1);

    struct process *process = xcalloc(1, sizeof *process);
    if (programs_open(info) == ERR_NONE &&
        process_start(process, &programs_launcher, line.data, info) == ERR_NONE)
        return process;

    close_exec(process);
    return NULL;
}

/* Returns the exit status, or -1 while the command runs.  Also bounds the size of its log. */
static int poll_exec(void *handle) {
    struct process *process = handle;
    process_reap(process);
    if (process->pid == 0)
        return process_shell_status(process->wait_status);

    process_trim_log(process);
    return -1;
}

static void append_exec_path(const void *handle, struct text *out) {
    process_append_log_path(handle, out);
}

const struct node_exec sandbox_exec = {
    .word = "exec",
    .syntax = "exec NODE COMMAND",
    .help = "run a command inside a node of a real system: exec B redis-cli role",
    .usage = "expected a node and a command: exec B redis-cli role",
    .start = start_exec,
    .poll = poll_exec,
    .append_output_path = append_exec_path,
    .close = close_exec,
};
