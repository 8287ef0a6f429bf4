/* Decides how many nodes a real system has, and of which kinds.
 *
 * The metadata line "# kinds: witness D=monitor" lists the kinds that the adapter supports.  An
 * entry that names a node is also a default.  "# config-nodes: 5" is the number of nodes that the
 * --config files describe.  "# proxy-file: LETTERS\tNAME" is a haproxy.cfg for the nodes in
 * LETTERS, or for all proxies if LETTERS is empty.
 */
#include "systems/subject/session/topology.h"

#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/reader.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/configuration.h"

/* Parses "# kinds:".  Sets supported[] for each listed kind, and the defaults in *declared. */
static enum err read_kinds(const struct adapter_file *file, bool supported[KIND_COUNT],
                           struct settings *declared, struct err_info *info) {
    const char *value = adapter_file_value(file, "kinds");
    struct text defaults = text_local_exact(PROGRAM_BYTES);
    struct statement_error error;
    bool is_valid = true;

    for (const char *at = value + strspn(value, " ,"); *at != '\0' && is_valid;) {
        const size_t length = strcspn(at, " ,");
        const size_t name = length > 2 && at[1] == '=' ? 2 : 0;
        const enum kind kind = kind_by_name(at + name, length - name);
        if (kind == KIND_COUNT)
            is_valid = statement_fail(
                &error, 1, "expected " KIND_NAMES_TEXT ", or an assignment such as D=witness");
        else
            supported[kind] = true;

        if (name > 0)
            text_appendf(&defaults, "%.*s ", (int)length, at);
        at += length + strspn(at + length, " ,");
    }

    if (defaults.truncated)
        return adapter_file_reject(
            file, "kinds", text_temp("the assignments exceed %d bytes", PROGRAM_BYTES - 1), info);
    if (is_valid &&
        (defaults.length == 0 || settings_set(declared, SETTING_KINDS, defaults.data, &error)))
        return ERR_NONE;

    return adapter_file_reject(file, "kinds", error.message, info);
}

static enum err check_supported(const struct adapter_file *file, const bool supported[KIND_COUNT],
                                const struct declared_kinds *kinds, struct err_info *info) {
    struct text known = text_local(64);
    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (supported[kind])
            text_appendf(&known, "%s%s", known.length > 0 ? ", " : "", kind_names[kind]);
    }

    for (enum kind kind = KIND_WITNESS; kind < KIND_COUNT; kind++) {
        if (!set_is_empty(kinds->declared[kind]) && !supported[kind])
            return err_describe(info, ERR_USAGE, "kinds: the adapter of %s cannot run a%s %s: %s%s",
                                adapter_file_value(file, "system"), kind == KIND_ARBITER ? "n" : "",
                                kind_names[kind],
                                known.length > 0 ? "its line `# kinds:` has only "
                                                 : "it has no line `# kinds:`",
                                known.data);
    }

    return ERR_NONE;
}

/* Returns true if the node count may be raised to fit the kinds.  That is allowed if the count is
 * unset, or if it comes from a scenario while the kinds come from the command line. */
static bool may_grow(const struct settings *settings) {
    return !settings_have(settings, SETTING_NODES) ||
           (settings_have(settings, SETTING_KINDS) && settings->line[SETTING_NODES] > 0 &&
            settings->line[SETTING_KINDS] == 0);
}

/* The minimum is "# minimum-nodes:", or else "# nodes:". */
static enum err check_minimum(const struct adapter_file *file, const struct settings *declared,
                              uint8_t nodes, bool is_listed, struct err_info *info) {
    const char *title = adapter_file_value(file, "system"),
               *minimum = adapter_file_value(file, "minimum-nodes");
    struct settings required = { .nodes =
                                     settings_have(declared, SETTING_NODES) ? declared->nodes : 0 };
    struct statement_error error;
    if (minimum[0] != '\0' && !settings_set(&required, SETTING_NODES, minimum, &error))
        return adapter_file_reject(file, "minimum-nodes", error.message, info);
    if (nodes < required.nodes)
        return err_describe(
            info, ERR_USAGE, "%s%s needs at least %d nodes to fail over: -n %d",
            is_listed ? text_temp("--config lists %d member%s, and ", nodes, plural(nodes)) : "",
            title, required.nodes, required.nodes);

    return ERR_NONE;
}

static bool has_chosen_count(const struct settings *settings) {
    if (programs_are_service(&settings->programs))
        return settings_have(settings, SETTING_STORE_NODES);
    return settings_have(settings, SETTING_NODES) ||
           node_names_list_length(settings->programs.names) > 0;
}

/* Leaves *out unchanged if the metadata has no such key. */
static enum err read_number(const struct adapter_file *file, const char *key, int64_t *out,
                            struct err_info *info) {
    const char *value = adapter_file_value(file, key);
    if (value[0] == '\0' || (text_parse_int(value, strlen(value), out) && *out >= 0))
        return ERR_NONE;

    return adapter_file_reject(file, key, "expected a number", info);
}

enum err topology_read_config_counts(const struct adapter_file *file, struct system_setup *setup,
                                     struct err_info *info) {
    int64_t nodes = 0, port = 0, servers = 0;
    enum err err = read_number(file, "config-nodes", &nodes, info);
    if (err == ERR_NONE)
        err = read_number(file, "proxy-port", &port, info);
    if (err == ERR_NONE)
        err = read_number(file, "proxy-servers", &servers, info);

    struct config_assignment *out = &setup->assignment;
    out->node_count = (uint8_t)time_min(nodes, UINT8_MAX);
    out->proxy_port = (uint16_t)time_min(port, UINT16_MAX);
    out->proxy_server_count = (uint8_t)time_min(servers, UINT8_MAX);
    out->is_only_proxy = port != 0 && adapter_file_value(file, "assigned")[0] == '\0';
    return err;
}

/* Parses the next metadata line "# KEY: LETTERS\tTEXT", and intersects its nodes with `nodes`. */
static bool next_node_line(const char **at, const char *key, struct node_set nodes,
                           struct node_line *out) {
    const char *line = adapter_file_next_value(at, key);
    if (line == NULL || !node_lines_next(&line, out))
        return false;

    out->nodes = set_intersect(out->nodes, nodes);
    return true;
}

/* Returns the nodes for which a haproxy.cfg was given as `D:FILE`. */
static struct node_set named_proxies(const struct adapter_file *file) {
    struct node_set nodes = SET_EMPTY;
    struct node_line line;
    for (const char *at = file->metadata;
         next_node_line(&at, "proxy-file", set_all(NODES_MAX), &line);)
        nodes = set_union(nodes, line.nodes);
    return nodes;
}

static struct node_set members_of(const struct declared_kinds *kinds, uint8_t count) {
    return set_minus(set_all(count), kinds_non_members(kinds));
}

/* Adds the nodes that the user's haproxy.cfg needs: a proxy and, unless the count is already fixed,
 * one member per server. */
static enum err add_proxy_nodes(const struct adapter_file *file, struct settings *settings,
                                struct err_info *info) {
    const struct config_assignment *assignment = &system_setup(settings)->assignment;
    struct declared_kinds *kinds = &settings->programs.kinds;
    const bool is_count_flexible =
        !has_chosen_count(settings) && adapter_file_value(file, "listed")[0] == '\0';
    const bool has_proxy = !set_is_empty(kinds->declared[KIND_PROXY]);
    uint8_t count = settings->nodes;

    while (is_count_flexible && count <= NODES_MAX &&
           set_count(members_of(kinds, (uint8_t)time_min(count, NODES_MAX))) <
               assignment->proxy_server_count)
        count++;
    if (count + !has_proxy > NODES_MAX)
        return err_describe(info, ERR_USAGE,
                            "--config: at most %d nodes can run, including the proxy: choose "
                            "fewer with -n",
                            NODES_MAX);

    if (!has_proxy)
        kinds->declared[KIND_PROXY] = set_of(count++);
    settings->nodes = count;
    return ERR_NONE;
}

/* Applies the kinds from the member list to the nodes for which the user specified no kind. */
static void add_listed_kinds(const struct declared_kinds *listed, struct settings *settings) {
    struct declared_kinds *kinds = &settings->programs.kinds;
    const struct node_set undeclared = set_minus(set_all(settings->nodes), kinds_declared(kinds));
    for (enum kind kind = 0; kind < KIND_COUNT; kind++)
        kinds->declared[kind] =
            set_union(kinds->declared[kind], set_intersect(listed->declared[kind], undeclared));
}

/* Sets the number of nodes, and checks that it suffices for the adapter and the kinds.  `declared`
 * holds the adapter's defaults. */
static enum err choose_node_count(const struct adapter_file *file, const struct settings *declared,
                                  struct settings *settings, struct err_info *info) {
    const struct declared_kinds *kinds = &settings->programs.kinds;
    const uint8_t needed = kinds_nodes_needed(kinds);
    const int named = node_names_list_length(settings->programs.names);
    const uint8_t listed = system_setup(settings)->assignment.node_count;
    const bool uses_list = listed > 0 && !has_chosen_count(settings);
    if (uses_list && listed > NODES_MAX)
        return err_describe(
            info, ERR_USAGE,
            "--config lists %d members, but at most %d can run: choose a number with -n", listed,
            NODES_MAX);

    if (!settings_have(settings, SETTING_NODES))
        settings->nodes = named > 0 ? (uint8_t)named : uses_list ? listed : declared->nodes;
    if (settings->nodes < needed && may_grow(settings))
        settings->nodes = needed;
    if (listed > 0)
        add_listed_kinds(&declared->programs.kinds, settings);

    /* A store need not fail over. */
    const enum err err = settings->programs.is_store
                             ? ERR_NONE
                             : check_minimum(file, declared, settings->nodes, uses_list, info);
    if (err != ERR_NONE)
        return err;
    if (settings->nodes < needed)
        return err_describe(info, ERR_USAGE,
                            "kinds: " NO_SUCH_NODE
                            "; the number of nodes includes all kinds: -n %d",
                            node_name(needed - 1), node_name(settings->nodes - 1), needed);
    if (set_equal(kinds_non_members(kinds), set_all(settings->nodes)))
        return err_describe(
            info, ERR_USAGE,
            "kinds: at least one node must be a regular member that can become the leader");

    return ERR_NONE;
}

enum err topology_apply_defaults(const struct adapter_file *file, struct settings *settings,
                                 enum setting *bad_setting, struct err_info *info) {
    struct program_config *programs = &settings->programs;
    struct settings declared = { .nodes = SYSTEM_NODES };
    bool supported[KIND_COUNT] = { false };

    enum err err = adapter_file_apply_default(file, SETTING_NODES, false, &declared, info);
    if (err == ERR_NONE)
        err = adapter_file_apply_default(file, SETTING_LEADERS, false, &declared, info);
    if (err == ERR_NONE)
        err = read_kinds(file, supported, &declared, info);
    if (err != ERR_NONE)
        return err;

    if (!settings_have(settings, SETTING_LEADERS))
        memcpy(programs->leader_mode, declared.programs.leader_mode, sizeof programs->leader_mode);
    if (!settings_have(settings, SETTING_KINDS) &&
        system_setup(settings)->assignment.node_count == 0)
        programs->kinds = declared.programs.kinds;

    if (programs->checks_stability && programs_are_multi_primary(programs)) {
        *bad_setting = SETTING_STABLE;
        return err_describe(info, ERR_USAGE,
                            "`stable` requires a single leader, but this system is multi-primary; "
                            "try `expect stable for 10s` in a scenario");
    }

    programs->kinds.declared[KIND_PROXY] =
        set_union(programs->kinds.declared[KIND_PROXY],
                  set_minus(named_proxies(file), kinds_declared(&programs->kinds)));
    if (file->metadata[0] != '\0')
        err = check_supported(file, supported, &programs->kinds, info);
    if (err == ERR_NONE)
        err = choose_node_count(file, &declared, settings, info);
    if (err == ERR_NONE && system_setup(settings)->assignment.proxy_port != 0)
        err = add_proxy_nodes(file, settings, info);
    if (err != ERR_NONE && settings_have(settings, SETTING_KINDS))
        *bad_setting = SETTING_KINDS;
    return err;
}

/* ---- the files of --config ---- */

#define TOO_MANY_FILES "--config: the files are too many, or their names too long, to be recorded"

static enum err check_scopes(const char *arguments, struct node_set nodes, struct err_info *info) {
    for (const char *end = arguments + strlen(arguments); arguments < end;) {
        size_t length;
        const char *argument = text_next_line(&arguments, end, &length), *path = argument;
        const struct node_set missing = set_minus(config_parse_scope(&path), nodes);
        if (!set_is_empty(missing))
            return err_describe(info, ERR_USAGE,
                                "--config %.*s: the system has no node %s, only %s", (int)length,
                                argument, node_name(set_first(missing)), short_names(nodes).data);
    }

    return ERR_NONE;
}

/* Assigns each proxy its haproxy.cfg, and checks that the file covers every member. */
static enum err assign_proxy_files(const struct adapter_file *file, struct settings *settings,
                                   struct err_info *info) {
    struct config_assignment *out = &system_setup(settings)->assignment;
    const struct declared_kinds *kinds = &settings->programs.kinds;
    const struct node_set named = named_proxies(file), proxies = kinds->declared[KIND_PROXY],
                          members = members_of(kinds, settings->nodes);
    if (!set_is_empty(set_minus(named, proxies)))
        return err_describe(info, ERR_USAGE,
                            "--config: a haproxy.cfg is for a proxy, and %s is not a proxy",
                            node_name(set_first(set_minus(named, proxies))));

    struct node_set without_file = proxies;
    struct node_line line;
    for (const char *at = file->metadata; next_node_line(&at, "proxy-file", proxies, &line);) {
        const struct node_set nodes =
            set_is_empty(line.nodes) ? set_minus(proxies, named) : line.nodes;
        if (!node_lines_add(out->files, sizeof out->files, nodes, line.text))
            return err_describe(info, ERR_USAGE, TOO_MANY_FILES);
        without_file = set_minus(without_file, nodes);
    }

    if (!set_is_empty(without_file))
        return err_describe(info, ERR_USAGE, "%s needs a haproxy.cfg, too: --config %s:FILE",
                            node_name(set_first(without_file)), node_name(set_first(without_file)));
    if (out->proxy_server_count == 0 || out->proxy_server_count >= set_count(members) ||
        has_chosen_count(settings) || out->listed_kinds[0] != '\0')
        return ERR_NONE;

    const char *supported = adapter_file_value(file, "kinds");
    const char *other_kind =
        text_temp(", or declare a node that holds no data, as in --set kinds=%s=%.*s",
                  node_name(out->proxy_server_count), (int)strcspn(supported, " "), supported);
    return err_describe(info, ERR_USAGE,
                        "--config: the haproxy.cfg has %d server%s, but %d members would run, and "
                        "any of them can become the leader. Choose their number with -n%s",
                        out->proxy_server_count, plural(out->proxy_server_count),
                        set_count(members),
                        text_starts_with(supported, kind_names[KIND_PROXY]) ? "" : other_kind);
}

enum err topology_assign_files(const struct adapter_file *file, const struct trace_header *header,
                               struct settings *settings, struct err_info *info) {
    struct config_assignment *out = &system_setup(settings)->assignment;
    const struct declared_kinds *kinds = &header->programs.kinds;
    const struct node_set nodes =
                              set_minus(header_system_nodes(header), kinds->declared[KIND_PROXY]),
                          members = set_minus(nodes, kinds_non_members(kinds));
    struct node_line line;
    bool fits = true;

    out->files[0] = out->same_identity[0] = out->listed_kinds[0] = '\0';
    for (const char *at = file->metadata; next_node_line(&at, "listed", set_all(NODES_MAX), &line);)
        fits &= node_lines_add(out->listed_kinds, sizeof out->listed_kinds, line.nodes, line.text);
    for (const char *at = file->metadata; next_node_line(&at, "assigned", nodes, &line);)
        fits &= node_lines_add(out->files, sizeof out->files, line.nodes, line.text);
    for (const char *at = file->metadata; next_node_line(&at, "same-identity", nodes, &line);) {
        if (set_count(line.nodes) > 1)
            fits &= node_lines_add(out->same_identity, sizeof out->same_identity, line.nodes,
                                   line.text);
    }

    if (!fits)
        return err_describe(info, ERR_USAGE, TOO_MANY_FILES);

    for (const char *at = file->metadata; next_node_line(&at, "without-file", members, &line);) {
        if (!set_is_empty(line.nodes) && !has_chosen_count(settings))
            return err_describe(info, ERR_USAGE,
                                "--config: each %s configures one node, but %d nodes would run, so "
                                "there is no file for %s. Add --config %s:FILE, or change that "
                                "node's kind (such as witness) with --set kinds, or choose the "
                                "number with -n, in which case extra nodes get the last file",
                                line.text, set_count(nodes), short_names(line.nodes).data,
                                node_name(set_first(line.nodes)));
    }

    const enum err err =
        check_scopes(system_setup(settings)->config_paths, header_system_nodes(header), info);
    return err == ERR_NONE && out->proxy_port != 0 ? assign_proxy_files(file, settings, info) : err;
}
