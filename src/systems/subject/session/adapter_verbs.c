/* Parses and validates the optional verbs of an adapter. */
#include "systems/subject/session/adapter_verbs.h"

#include <signal.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/adapter_reference.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/scenario/system_faults.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/system_setup.h"

/* Parses the action names under `key` into list[0, ACTION_LIST_BYTES). */
static enum err read_names(const struct adapter_file *file, const char *key, char *list,
                           struct err_info *info) {
    const char *value = adapter_file_value(file, key);
    struct text out = text_init_exact(list, ACTION_LIST_BYTES);
    struct reader in;
    reader_init(&in, value, strlen(value), NODES_MAX);

    for (int count = 0; reader_has_word(&in); count++) {
        char name[ACTION_NAME_BYTES];
        if (!command_read_action_name(&in, name)) {
            (void)reader_fail(&in);
            return adapter_file_reject(file, key, in.error.message, info);
        }

        text_appendf(&out, "%s%s", count > 0 ? " " : "", name);
        if (count == ACTIONS_MAX || out.truncated)
            return adapter_file_reject(file, key,
                                       text_temp("too many names: at most %d, in %d bytes",
                                                 ACTIONS_MAX, ACTION_LIST_BYTES - 1),
                                       info);
    }

    return ERR_NONE;
}

static enum err read_startup_steps(const struct adapter_file *file, char *list,
                                   struct err_info *info) {
    const enum err err = read_names(file, "setup-steps", list, info);
    const struct action_names names = action_list_split(list);
    for (int i = 0; err == ERR_NONE && i < names.count; i++) {
        if (!action_is_listed(VERBS_ONCE, names.name[i]))
            return adapter_file_reject(
                file, "setup-steps",
                "expected `" VERB_BEFORE_START "`, `" VERB_AFTER_START "` or both", info);
    }

    return err;
}

/* Parses a subset of the adapter's actions into list[0, ACTION_LIST_BYTES). */
static enum err read_action_subset(const struct adapter_file *file, const char *key,
                                   const char *actions, char *list, struct err_info *info) {
    const enum err err = read_names(file, key, list, info);
    const struct action_names names = action_list_split(list);
    for (int i = 0; err == ERR_NONE && i < names.count; i++) {
        if (!action_is_listed(actions, names.name[i]))
            return adapter_file_reject(
                file, key, text_temp("`# actions:` does not list `%s`", names.name[i]), info);
    }

    return err;
}

static enum err read_targets(const struct adapter_file *file, struct program_config *programs,
                             struct err_info *info) {
    struct system_setup *setup = programs_setup(programs);
    enum err err = read_action_subset(file, "optional-target", setup->actions,
                                      setup->optional_target_actions, info);
    if (err == ERR_NONE)
        err = read_action_subset(file, "required-target", setup->actions,
                                 setup->required_target_actions, info);
    if (err == ERR_NONE && action_is_listed(setup->required_target_actions, VERB_RESIGN))
        return adapter_file_reject(file, "required-target",
                                   "`survey` and the dashboard call `resign` without a target",
                                   info);
    return err;
}

static bool is_surveyed(const char *fault) {
    for (const struct fault_template *fault_template = sandbox_faults; fault_template->name != NULL;
         fault_template++) {
        if (fault_template->survey != NULL && text_equal(fault_template->name, fault))
            return true;
    }

    return false;
}

/* Reads a line of FAULT=ACTION pairs into list[0, ACTION_LIST_BYTES). */
static enum err read_procedures(const struct adapter_file *file, const char *key,
                                const struct system_setup *setup, char *list,
                                struct err_info *info) {
    const enum err err = adapter_file_copy_value(file, key, list, ACTION_LIST_BYTES, info);
    if (err != ERR_NONE)
        return err;

    for (const char *at = list + strspn(list, " "); *at != '\0'; at += strspn(at, " ")) {
        const struct short_text fault = short_format("%.*s", (int)strcspn(at, "= "), at);
        const struct short_text action = action_for_fault(at, fault.data);
        if (!is_surveyed(fault.data))
            return adapter_file_reject(file, key,
                                       text_temp("`survey` has no fault `%s`", fault.data), info);
        if (!action_is_listed(setup->actions, action.data) ||
            action_is_listed(setup->required_target_actions, action.data))
            return adapter_file_reject(
                file, key,
                text_temp("expected %s=ACTION, with an action that needs no target", fault.data),
                info);
        at += strcspn(at, " ");
    }

    return ERR_NONE;
}

/* Reads the text that identifies a component's processes. */
static enum err read_component(const struct adapter_file *file, enum component component,
                               struct program_config *programs, struct err_info *info) {
    const char *value = adapter_file_value(file, component_name(component));
    if (text_copy_exact(programs_setup(programs)->component[component], NAME_BYTES, value))
        return ERR_NONE;
    return adapter_file_reject(file, component_name(component),
                               text_temp("the value is too long: at most %d bytes", NAME_BYTES - 1),
                               info);
}

enum err adapter_verbs_read(const struct adapter_file *file, struct program_config *programs,
                            struct err_info *info) {
    struct system_setup *setup = programs_setup(programs);
    char once[ACTION_LIST_BYTES];
    enum err err = read_startup_steps(file, once, info);
    if (err == ERR_NONE)
        err = read_names(file, "actions", setup->actions, info);
    if (err == ERR_NONE)
        err = read_targets(file, programs, info);
    if (err == ERR_NONE)
        err = read_procedures(file, "preparations", setup, setup->pre_fault_actions, info);
    if (err == ERR_NONE)
        err = read_procedures(file, "procedures", setup, setup->post_fault_actions, info);
    if (err != ERR_NONE)
        return err;

    const struct action_names names = action_list_split(setup->actions);
    for (int i = 0; i < names.count; i++) {
        if (adapter_is_verb(names.name[i]))
            return adapter_file_reject(
                file, "actions",
                text_temp("`%s` is a reserved verb; choose another name for the action",
                          names.name[i]),
                info);
    }

    setup->has_fencing = action_is_listed(adapter_file_value(file, "fencing"), "yes");

    err = read_component(file, COMPONENT_MANAGER, programs, info);
    if (err != ERR_NONE)
        return err;

    return read_component(file, COMPONENT_SERVER, programs, info);
}

bool adapter_verbs_need_root(const struct adapter_file *file) {
    return action_is_listed(adapter_file_value(file, "user"), "root");
}

static enum err read_stop_signal(const struct adapter_file *file, int *number,
                                 struct err_info *info) {
    const char *value = adapter_file_value(file, "stop-server");
    const bool interrupts = action_is_listed(value, "SIGINT");
    *number = interrupts ? SIGINT : SIGTERM;
    if (interrupts || value[0] == '\0' || action_is_listed(value, "SIGTERM"))
        return ERR_NONE;
    return adapter_file_reject(file, "stop-server", "expected `SIGTERM` or `SIGINT`", info);
}

enum err adapter_verbs_configure(const struct adapter_file *file, struct system_config *config,
                                 struct err_info *info) {
    char once[ACTION_LIST_BYTES];
    enum err err = read_startup_steps(file, once, info);
    if (err == ERR_NONE)
        err = read_stop_signal(file, &config->server_stop_signal, info);
    if (err != ERR_NONE)
        return err;

    ENSURE(text_copy_exact(config->options, sizeof config->options,
                           file->metadata[0] != '\0' ? file->options : ""));
    config->is_user_adapter = file->builtin == NULL;
    memcpy(config->config_files, file->config_files, CONFIG_FILES_BYTES);
    config->assigns_config_files = file->is_class;
    config->needs_root = adapter_verbs_need_root(file);
    config->has_before_start = action_is_listed(once, VERB_BEFORE_START);
    config->has_after_start = action_is_listed(once, VERB_AFTER_START);
    if (once[0] == '\0' && adapter_file_value(file, "actions")[0] == '\0' &&
        adapter_file_value(file, "server")[0] == '\0' &&
        adapter_file_value(file, "manager")[0] == '\0')
        return ERR_NONE;

    return adapter_file_format_command(file, "\"$1\"", config->verb_command, info);
}
