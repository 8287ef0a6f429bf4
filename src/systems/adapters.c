/* Looks up the built-in real systems, stores and their scenarios by name. */
#include "systems/adapters.h"

#include <string.h>

#include "base/macros.h"
#include "io/builtin.h"

const struct builtin *system_scenario_find(const char *name) {
    return builtin_row(system_scenarios, name, strlen(name));
}

const struct builtin *system_find(const char *command) {
    return builtin_row(systems, command, strcspn(command, " "));
}

const struct builtin *store_find(const char *command) {
    return builtin_row(stores, command, strcspn(command, " "));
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
