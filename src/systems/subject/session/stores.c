/* Service-specific setup: the options, the choice of store and its node count.  Otherwise the store
 * is treated as a real system; see systems.c. */
#include "systems/subject/session/stores.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/scenario/setting.h"
#include "core/trace/header.h"
#include "core/trace/node_names.h"
#include "runtime/io/builtin.h"
#include "runtime/session/programs.h"
#include "systems/adapters.h"
#include "systems/subject/session/settings.h"
#include "systems/subject/session/system_access.h"
#include "systems/subject/session/adapter_file.h"
#include "systems/subject/session/systems.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/workload/patterns.h"

const char *const stores_common[] = { "redis",   "etcd",      "zookeeper",  "postgres",
                                      "mariadb", "memcached", "kubernetes", NULL };
enum { COMMON_STORES = COUNT_OF(stores_common) - 1 };

/* ---- store lookup ---- */

static void append_common_stores(struct text *out) {
    for (size_t i = 0; i < COMMON_STORES; i++)
        text_appendf(out, "%s, ", stores_common[i]);
    text_append(out, "any of `ringleader list systems`, or an adapter file. If your program runs "
                     "its own election, omit --store");
}

/* Returns the built-in adapter with this name or alias, or NULL.  An alias is only another spelling
 * of the same product. */
static const struct builtin *find_builtin(const char *word) {
    static const char *const aliases[][2] = {
        { "postgresql", "postgres" }, { "pg", "postgres" },  { "memcache", "memcached" },
        { "k8s", "kubernetes" },      { "zk", "zookeeper" }, { "mongo", "mongodb" },
        { "redis-server", "redis" },
    };
    for (size_t i = 0; i < COUNT_OF(aliases); i++)
        word = text_equal(word, aliases[i][0]) ? aliases[i][1] : word;

    return store_find(word) != NULL ? store_find(word) : system_find(word);
}

enum err stores_find(const char *command, struct adapter_file *out, struct err_info *info) {
    struct text word = text_local_exact(PROGRAM_BYTES);
    text_append_n(&word, command, strcspn(command, " "));
    if (word.truncated)
        return err_describe(info, ERR_USAGE, "--store: the name is too long");

    if (find_builtin(word.data) != NULL) {
        adapter_file_from_builtin(find_builtin(word.data), command, out);
        return ERR_NONE;
    }
    if (adapter_file_find(command, out))
        return programs_check_command(command, info);

    struct text text = err_info_begin(info);
    const char *shown = text_excerpt(word.data, 200);
    const char *suggestion = text_closest_match(word.data, stores_common, COMMON_STORES);
    if (strstr(word.data, "://") != NULL)
        text_append(&text,
                    "--store does not accept an address, because ringleader starts its own store");
    else if (strchr(word.data, '/') != NULL && access(word.data, R_OK) != 0 && errno != ENOENT)
        text_appendf(&text, "--store: cannot read %s: %s", shown, strerror(errno));
    else if (strchr(word.data, '/') != NULL)
        text_appendf(&text, "--store: %s is not a file with a line `# system:`", shown);
    else
        text_appendf(&text, "--store: unknown store `%s`", shown);

    if (suggestion != NULL)
        text_appendf(&text, "; did you mean `%s`?", suggestion);
    text_append(&text, suggestion != NULL ? " Choose from " : ". Choose from ");
    append_common_stores(&text);
    return ERR_USAGE;
}

/* ---- node count ---- */

/* Returns true if a list such as "1 3 5" or "1+" includes `count`. */
static bool list_includes(const char *list, long count) {
    for (char *end = NULL; *list != '\0'; list = end + strspn(end, "+ ")) {
        const long allowed = strtol(list, &end, 10);
        if (end == list)
            return false;
        if (count == allowed || (count > allowed && *end == '+'))
            return true;
    }

    return false;
}

/* Validates *count, or sets it to the default if it is 0. */
static enum err choose_store_node_count(const struct adapter_file *file,
                                        const struct system_setup *setup, uint8_t *count,
                                        struct err_info *info) {
    const char *title = adapter_file_value(file, "system");
    const char *minimum = adapter_file_value(file, "nodes");
    const char *or_more = text_temp("%s+", minimum[0] != '\0' ? minimum : STRINGIFY(SYSTEM_NODES));
    const char *list = adapter_file_value(file, "store-nodes");
    if (list[0] == '\0')
        list = or_more;

    if (setup->assignment.proxy_port != 0)
        return err_describe(
            info, ERR_USAGE,
            "--config: a store cannot have a proxy node, so haproxy.cfg is not supported");

    const long default_count = strtol(list, NULL, 10);
    if (default_count < 1 || default_count > NODES_MAX - NODES_MIN)
        return err_describe(info, ERR_USAGE, "%s: a store has 1 to %d nodes, not `%s`", title,
                            NODES_MAX - NODES_MIN, text_excerpt(list, 40));
    if (*count == 0)
        *count = setup->assignment.node_count > 0 ? setup->assignment.node_count
                                                  : (uint8_t)default_count;
    if (list_includes(list, *count))
        return ERR_NONE;

    const bool is_postgres = file->builtin != NULL && text_equal(file->builtin->name, "postgres");
    struct text text = err_info_begin(info);
    text_appendf(&text, "--store-nodes %u: the number of nodes for this store must be ", *count);
    for (const char *at = list; *at != '\0'; at++)
        text_append(&text, *at == ' ' ? " or " : *at == '+' ? " or more" : text_temp("%c", *at));
    text_append(&text, is_postgres ? "; PostgreSQL with replicas is --store patroni" : "");
    return ERR_USAGE;
}

enum err stores_choose_nodes_alone(const struct adapter_file *file, struct settings *settings,
                                   struct err_info *info) {
    if (!settings_have(settings, SETTING_NODES))
        settings->nodes = 0;
    settings->specified_mask |= SETTING_BIT(NODES);
    return choose_store_node_count(file, system_setup(settings), &settings->nodes, info);
}

/* ---- settings ---- */

enum err stores_check_patterns(struct system_setup *setup, struct err_info *info) {
    const bool has_works = setup->works[0] != '\0', has_begins = setup->begins[0] != '\0';
    if (!has_works && !has_begins)
        return err_describe(info, ERR_USAGE,
                            "a service is checked by its output: specify part of the line that it "
                            "prints for each piece of work, as in --works 'processing batch'");
    if (has_works && has_begins)
        return err_describe(info, ERR_USAGE,
                            "use either --works, if a line is printed for each piece of work, or "
                            "--begins and --ends, for a long or silent job");
    if (has_begins && setup->ends[0] == '\0')
        return err_describe(
            info, ERR_USAGE,
            "--begins needs --ends, the line that a node prints when it stops working or leading");

    return patterns_check(setup, info);
}

enum err stores_check_options(struct settings *settings, struct err_info *info) {
    const struct program_config *programs = &settings->programs;

    if (programs_setup(programs)->store[0] == '\0') {
        struct text text = err_info_begin(info);
        text_append(&text, "specify where the service takes its lock, with --store: ");
        append_common_stores(&text);
        return ERR_USAGE;
    }

    if (!settings_have_command(settings))
        return err_describe(
            info, ERR_USAGE,
            "--store needs the command of your service, after --: ringleader ... -- "
            "python3 service.py");

    return stores_check_patterns(system_setup(settings), info);
}

enum err stores_run_alone(struct settings *settings, struct err_info *info) {
    struct system_setup *setup = system_setup(settings);
    if (settings_have(settings, SETTING_NODES))
        return err_describe(info, ERR_USAGE,
                            "the size of a store is set with --store-nodes, not -n");

    settings->programs.is_store = true;
    ENSURE(text_copy_exact(settings->programs.command, sizeof settings->programs.command,
                           setup->store));
    settings->specified_mask |= SETTING_BIT(PROGRAM);
    if (settings_have(settings, SETTING_STORE_NODES)) {
        settings->nodes = setup->store_node_count;
        settings->specified_mask |= SETTING_BIT(NODES);
    }

    settings_unset(settings, SETTING_STORE);
    settings_unset(settings, SETTING_STORE_NODES);
    return ERR_NONE;
}

/* Expands --names into a list for the instances, so that the store nodes keep their letters. */
static void name_only_instances(struct settings *settings) {
    struct text list = text_local(NODE_NAMES_BYTES);
    node_names_append(settings->programs.names, set_all(settings->nodes), ",", &list);
    text_copy(settings->programs.names, sizeof settings->programs.names, list.data);
}

uint8_t stores_count_instances(const struct settings *settings) {
    const int named = node_names_list_length(settings->programs.names);
    if (settings_have(settings, SETTING_NODES))
        return settings->nodes;
    return named > 0 ? (uint8_t)named : SERVICE_INSTANCES;
}

enum err stores_add_nodes(const struct adapter_file *file, struct settings *settings,
                          struct err_info *info) {
    struct system_setup *setup = system_setup(settings);
    settings->nodes = stores_count_instances(settings);

    const enum err err = choose_store_node_count(file, setup, &setup->store_node_count, info);
    if (err != ERR_NONE)
        return err;
    if (settings->nodes + setup->store_node_count > NODES_MAX)
        return err_describe(
            info, ERR_USAGE,
            "%u instances and %u store node%s exceed the limit of %d nodes: use -n %d",
            settings->nodes, setup->store_node_count, plural(setup->store_node_count), NODES_MAX,
            NODES_MAX - setup->store_node_count);

    if (settings->programs.names[0] != '\0')
        name_only_instances(settings);
    settings->nodes += setup->store_node_count;
    return ERR_NONE;
}

/* ---- for `list` ---- */

void stores_describe(const char *name, struct text *version, struct text *install,
                     struct text *variables) {
    struct adapter_file file;
    adapter_file_from_builtin(find_builtin(name), name, &file);
    adapter_file_describe(&file, version, install);
    system_access_append_names(&file, variables);
}
