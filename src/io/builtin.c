/* Looks up the files of assets/ that are built into the program: scenarios (`builtins`), pages of
 * the manual, example node programs (`gallery`), real systems and help texts. */
#include "io/builtin.h"

#include <string.h>

#include "base/macros.h"

/* Returns the row of a table that is called name[0, length), or NULL. */
static const struct builtin *find(const struct builtin *row, const char *name, size_t length) {
    while (row->name != NULL &&
           (strlen(row->name) != length || memcmp(row->name, name, length) != 0))
        row++;
    return row->name != NULL ? row : NULL;
}

const struct builtin *builtin_find(const char *name) {
    return find(builtins, name, strlen(name));
}

const struct builtin *system_scenario_find(const char *name) {
    return find(system_scenarios, name, strlen(name));
}

const struct builtin *manual_page_find(const char *name) {
    return find(manual_pages, name, strlen(name));
}

const struct builtin *gallery_find(const char *command) {
    return find(gallery, command, strcspn(command, " "));
}

const struct builtin *system_find(const char *command) {
    return find(systems, command, strcspn(command, " "));
}

const struct builtin *store_find(const char *command) {
    return find(stores, command, strcspn(command, " "));
}

const struct system_alias *system_alias_find(const char *word) {
    static const struct system_alias aliases[] = {
        { "postgres", "patroni", .is_server = true },
        { "postgresql", "patroni", .is_server = false },
        { "pg", "patroni", .is_server = false },
        { "redis-server", "redis", .is_server = true },
        { "redis-sentinel", "redis", .is_server = true },
        { "sentinel", "redis", .is_server = false },
        { "valkey-server", "valkey", .is_server = true },
        { "mongod", "mongodb", .is_server = true },
        { "mongo", "mongodb", .is_server = false },
        { "nats-server", "nats", .is_server = true },
        { "rabbitmq-server", "rabbitmq", .is_server = true },
        { "rabbit", "rabbitmq", .is_server = false },
        { "k8s", "kubernetes", .is_server = false },
        { "zk", "zookeeper", .is_server = false },
        { "vrrp", "keepalived", .is_server = false },
        { "mysqld", "mysql", .is_server = true },
        { "corosync", "pacemaker", .is_server = true },
        { "repmgrd", "repmgr", .is_server = true },
    };

    for (size_t i = 0; i < COUNT_OF(aliases); i++) {
        if (strcmp(aliases[i].word, word) == 0)
            return &aliases[i];
    }

    return NULL;
}

const char *help_text(const char *name) {
    const struct builtin *row = find(help_texts, name, strlen(name));
    return row != NULL ? row->bytes : NULL;
}
