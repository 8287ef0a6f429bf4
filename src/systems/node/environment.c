/* Builds the environment of a sandbox.  The instances of a service and the nodes of its lock store
 * are separate groups.  Each group sees only its own nodes, because the store would count the
 * instances as voters. */
#include "systems/node/environment.h"

#include <stdlib.h>
#include <string.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "runtime/program/launcher.h"
#include "runtime/session/known_secrets.h"
#include "systems/node/components.h"
#include "systems/node/fence_socket.h"
#include "systems/node/member.h"
#include "systems/node/member_exec.h"
#include "systems/node/node_config.h"
#include "systems/node/sandbox.h"
#include "systems/node/scoped_options.h"
#include "systems/node/supervisor.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/addresses.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/port_list.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

void environment_append(struct text *out, const char *name, const char *value) {
    if (value[0] == '\0')
        return;
    text_appendf(out, "%s=", name);
    text_append(out, value);
    text_append_char(out, '\0');
}

/* Adds a variable with the host names of `nodes`.  It is set even if empty, so that it is not
 * inherited. */
static void append_hosts(struct text *out, const char *name, const struct trace_header *header,
                         struct node_set nodes) {
    text_appendf(out, "%s=", name);
    node_names_append(header->programs.names, nodes, " ", out);
    text_append_char(out, '\0');
}

/* Adds a variable with a shell command and further options, unless there is no such command. */
static void append_command(struct text *out, const char *name, const char *command,
                           const char *options) {
    if (command[0] != '\0')
        text_appendf(out, "%s=%s%s%c", name, command, options, '\0');
}

/* The values of the placeholders in an adapter's variables. */
struct placeholders {
    const struct trace_header *header;
    struct node_set hosts;
    uint8_t host;
    const char *shared_dir;
};

/* Adds the addresses of `nodes`, or their names if addresses can change, separated by commas, each
 * followed by `port`. */
static void append_addresses(const struct trace_header *header, struct node_set nodes,
                             const char *port, size_t length, struct text *out) {
    for (const char *separator = ""; !set_is_empty(nodes); separator = ",") {
        const uint8_t node = set_pop(&nodes);
        const struct short_text host = system_setup(header)->movable_addresses
                                           ? header_node_name(header, node)
                                           : node_address(node, 0);
        text_appendf(out, "%s%s%.*s", separator, host.data, (int)length, port);
    }
}

/* Adds the variables of a list "NAME=VALUE NAME=VALUE", with {host}, {hosts}, {hosts:PORT} and
 * {shared} filled in.  A backslash quotes the next character. */
static void append_expanded(const char *list, const struct placeholders *values, struct text *out) {
    for (const char *at = list + strspn(list, " "); *at != '\0';) {
        const size_t length = strcspn(at, "} ");
        if (*at == ' ') {
            text_append_char(out, '\0');
            at += strspn(at, " ");
        } else if (at[0] == '\\' && at[1] != '\0') {
            text_append_char(out, at[1]);
            at += 2;
        } else if (text_starts_with(at, "{host}")) {
            append_addresses(values->header, set_of(values->host), "", 0, out);
            at += length + 1;
        } else if (text_starts_with(at, "{hosts") && at[length] == '}') {
            append_addresses(values->header, values->hosts, at + strlen("{hosts"),
                             length - strlen("{hosts"), out);
            at += length + 1;
        } else if (text_starts_with(at, "{shared}")) {
            text_append(out, values->shared_dir);
            at += length + 1;
        } else {
            text_append_char(out, *at++);
        }
    }
}

/* Adds the --works, --begins and --ends patterns that a sandbox's output is matched against. */
static void append_patterns(const struct system_setup *setup, struct text *out) {
    const char *const patterns[] = { setup->works, setup->begins, setup->ends };
    for (size_t i = 0; i < COUNT_OF(patterns); i++)
        environment_append(out, member_pattern_variables[i], patterns[i]);

    /* The output is a terminal only to disable buffering. */
    environment_append(out, "TERM", "dumb");
    environment_append(out, "NO_COLOR", "1");
}

/* Names the variables from offset `first` on as those that `exec app` passes to its command. */
static void append_exports(size_t first, struct text *out) {
    const char *end = out->data + out->length;
    text_append(out, MEMBER_EXPORTS_VARIABLE "=no_proxy NO_PROXY");
    for (const char *at = out->data + first; at < end; at += strlen(at) + 1) {
        text_append_char(out, ' ');
        text_append_n(out, at, strcspn(at, "="));
    }

    text_append_char(out, '\0');
}

static void append_instance_variables(const struct trace_header *header,
                                      const struct system_config *config, uint8_t entry_node,
                                      const char *shared_dir, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const struct node_set store =
        set_minus(header_system_nodes(header), header->programs.kinds.declared[KIND_PROXY]);
    append_patterns(setup, out);

    environment_append(out, MEMBER_USER_VERBS_VARIABLE, MEMBER_USER_INSTANCE);

    environment_append(out, MEMBER_ENTRY_VARIABLE, node_name(entry_node));
    environment_append(out, MEMBER_STORE_PORTS_VARIABLE, config->ports);

    const size_t first = out->length;
    const struct placeholders values = { header, store, entry_node, shared_dir };
    environment_append(out, "LEADER_HOST", LEADER_HOST_NAME);
    append_expanded("STORE_HOST={host} STORE_HOSTS={hosts} ", &values, out);
    append_expanded(config->variables, &values, out);
    append_exports(first, out);
}

static void append_run_variables(const struct trace_header *header, const char *shared_dir,
                                 struct text *out) {
    const struct system_setup *setup = system_setup(header);
    environment_append(out, "SHARED_DIR", shared_dir);
    environment_append(out, "RINGLEADER_LOGS", setup->log_dir);
    environment_append(out, "TIMEOUTS", setup->timeouts);
    environment_append(out, MEMBER_MOVABLE_VARIABLE, setup->movable_addresses ? "yes" : "no");
    environment_append(out, MEMBER_RELIABLE_DISK_VARIABLE, setup->has_reliable_disks ? "yes" : "");
    environment_append(out, MEMBER_SECRETS_VARIABLE, known_secrets_list());
    environment_append(out, "TMPDIR", "/run");
    environment_append(out, "PYTHONUNBUFFERED", "1");
    environment_append(out, "no_proxy", "*");
    environment_append(out, "NO_PROXY", "*");
    environment_append(out, MEMBER_NODES_VARIABLE, text_temp("%u", header->cluster.node_count));
}

static void append_user_verbs(const struct system_config *config, struct text *out) {
    text_append(out, MEMBER_USER_VERBS_VARIABLE "=");
    for (int i = 0; i < MEMBER_VERB_COUNT; i++) {
        if (config->is_user_command[i] || (i == MEMBER_VERB_START && config->is_user_adapter))
            text_appendf(out, "%s ", member_verb_variables[i]);
    }

    text_append_char(out, '\0');
}

/* Adds the paths of the configuration files that have no scope or whose scope includes `node`. */
static void append_node_config_files(const char *arguments, const char *paths, uint8_t node,
                                     struct text *out) {
    const char *arguments_end = arguments + strlen(arguments), *paths_end = paths + strlen(paths);
    for (const char *separator = ""; arguments < arguments_end && paths < paths_end;) {
        const struct node_set scope = config_parse_scope(&arguments);
        size_t length;
        (void)text_next_line(&arguments, arguments_end, &length);
        const char *path = text_next_line(&paths, paths_end, &length);
        if (!set_is_empty(scope) && !set_has(scope, node))
            continue;

        text_append(out, separator);
        text_append_n(out, path, length);
        separator = "\n";
    }
}

/* Adds the variables for all verbs of an adapter.  None of them may ever be inherited. */
static void append_adapter_variables(const struct trace_header *header,
                                     const struct system_config *config, uint8_t node,
                                     struct text *out) {
    const char *arguments = system_setup(header)->config_paths;
    environment_append(out, "PATH", config->path);
    environment_append(out, "HAS_CLIENTS", system_setup(header)->has_clients ? "yes" : "no");
    environment_append(out, "FIRST_NODE", node_name(set_first(header_system_nodes(header))));

    text_append(out, "CONFIG_FILES=");
    if (config->assigns_config_files)
        text_append(out, config->config_files);
    else
        append_node_config_files(arguments, config->config_files, node, out);
    text_append_char(out, '\0');

    text_append(out, "CONFIG_ARGUMENTS=");
    text_append(out, config->assigns_config_files ? arguments : "");
    text_append_char(out, '\0');
}

void environment_append_for_node(const struct trace_header *header,
                                 const struct system_config *config, uint8_t node,
                                 const char *shared_dir, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    const struct node_set store = header_store_nodes(header);
    const struct node_set group = set_has(store, node) ? store : header_instances(header);

    environment_append(out, MEMBER_SELF_VARIABLE, node_name(node));
    append_hosts(out, "NODE", header, set_of(node));
    append_hosts(out, "NODES", header, group);
    append_hosts(out, "PEERS", header, set_without(group, node));
    environment_append(out, "NUMBER", text_temp("%d", node - set_first(group) + 1));
    append_run_variables(header, shared_dir, out);

    if (header->subject == &subject_service && !set_has(store, node)) {
        environment_append(out, member_verb_variables[MEMBER_VERB_START], header->programs.command);
        append_instance_variables(header, config, set_first(store), shared_dir, out);
        return;
    }

    if (set_is_empty(store) && programs_print_work(&header->programs))
        append_patterns(setup, out);

    struct text node_options = text_local(sizeof config->options);
    scoped_options_append_for_node(config->options, node, &node_options);

    const struct declared_kinds *kinds = &header->programs.kinds;
    environment_append(out, "KIND", kind_names[kinds_of_node(kinds, node)]);
    append_hosts(out, "MEMBERS", header, set_minus(group, kinds_non_members(kinds)));
    append_user_verbs(config, out);
    append_adapter_variables(header, config, node, out);
    environment_append(out, MEMBER_IS_ENTRY_VARIABLE,
                       header_has_app_host(header) || set_has(store, node) ? "yes" : "");
    environment_append(out, MEMBER_ROOT_VARIABLE, config->needs_root ? "yes" : "");
    append_command(out, SUPERVISOR_VERB_VARIABLE, config->verb_command, node_options.data);
    environment_append(out, FENCE_SOCKET_VARIABLE, setup->has_fencing ? FENCE_SOCKET_NAME : "");
    environment_append(out, MEMBER_MANAGER_VARIABLE, setup->component[COMPONENT_MANAGER]);
    environment_append(out, MEMBER_SERVER_VARIABLE, setup->component[COMPONENT_SERVER]);

    const bool has_client = set_has(header_client_nodes(header), node);
    for (int i = 0; i < MEMBER_VERB_FRESH_CLIENT; i++) {
        if (has_client || i < MEMBER_VERB_WRITE)
            append_command(out, member_verb_variables[i], config->command[i],
                           config->is_user_command[i] ? "" : node_options.data);
    }
}

void environment_append_for_external_client(const struct trace_header *header,
                                            const struct system_config *config,
                                            const char *shared_dir, struct text *out) {
    const struct node_set all = set_all(header->cluster.node_count);
    environment_append(out, MEMBER_SELF_VARIABLE, EXTERNAL_CLIENT_NAME);
    environment_append(out, "NODE", EXTERNAL_CLIENT_NAME);
    environment_append(out, "IP", node_address(SANDBOX_EXTERNAL, 0).data);
    append_hosts(out, "NODES", header, all);
    append_hosts(out, "PEERS", header, all);
    append_hosts(out, "MEMBERS", header,
                 set_minus(all, kinds_non_members(&header->programs.kinds)));
    append_run_variables(header, shared_dir, out);

    append_user_verbs(config, out);
    append_adapter_variables(header, config, set_first(all), out);
    if (!config->is_user_command[MEMBER_VERB_WRITE])
        environment_append(out, member_verb_variables[MEMBER_VERB_AGENT],
                           config->command[MEMBER_VERB_AGENT]);
    environment_append(out, member_verb_variables[MEMBER_VERB_WRITE],
                       config->command[MEMBER_VERB_WRITE]);
    environment_append(out, member_verb_variables[MEMBER_VERB_LOOKUP],
                       config->command[MEMBER_VERB_LOOKUP]);
    environment_append(out, member_verb_variables[MEMBER_VERB_FRESH_CLIENT],
                       config->command[MEMBER_VERB_FRESH_CLIENT]);
}

/* The variable is set even if the list is empty, so that it is not inherited. */
static void append_ports(struct text *out, const char *name, const struct port_list *ports) {
    text_appendf(out, "%s=", name);
    port_list_print(ports, out);
    text_append_char(out, '\0');
}

void environment_append_for_app(const struct trace_header *header,
                                const struct system_config *config, uint8_t entry_node,
                                const char *shared_dir, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    environment_append(out, MEMBER_SELF_VARIABLE, APP_NAME);
    environment_append(out, "NODE", APP_NAME);
    append_run_variables(header, shared_dir, out);
    append_instance_variables(header, config, entry_node, shared_dir, out);
    append_ports(out, MEMBER_PUBLISHED_VARIABLE, &setup->published_ports);
    append_ports(out, MEMBER_HOST_PORTS_VARIABLE, &setup->host_ports);
    environment_append(out, MEMBER_REQUEST_VARIABLE, setup->request_command);
    for (int i = 0; i < setup->app_count; i++)
        environment_append(out, text_temp(MEMBER_APP_VARIABLE "%d", i), setup->app[i]);
}
