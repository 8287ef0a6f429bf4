/* The names of the built-in real systems, and their help. */
#include "systems/subject/session/system_catalog.h"

#include <string.h>

#include "core/scenario/setting.h"
#include "runtime/io/builtin.h"
#include "runtime/session/catalog.h"
#include "systems/adapters.h"
#include "systems/subject/session/system_file.h"
#include "core/base/error.h"
#include "systems/subject/session/settings.h"

static const struct catalog_alias aliases[] = {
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
    { .word = NULL },
};

static enum err help(const char *name, const char **out, struct err_info *info) {
    const struct builtin *found = builtin_row(systems, name, strlen(name));
    if (found == NULL)
        found = builtin_row(stores, name, strlen(name));
    return found != NULL ? system_file_text(found, "help", out, info) : ERR_NONE;
}

const struct catalog system_catalog = {
    .entries = systems,
    .scenarios = system_scenarios,
    .aliases = aliases,
    /* Each has its own commands and time limits, in its file. */
    .not_inherited = SETTINGS_OF_SERVICES | SETTINGS_OF_APPS | SETTINGS_OF_WORK |
                     SETTINGS_OF_SHAPE | SETTING_BIT(STATE) | SETTING_BIT(CLIENT) |
                     SETTING_BIT(FAILOVER) | SETTING_BIT(OVERLAP) | SETTING_BIT(VOTERS) |
                     SETTING_BIT(CONFIG),
    /* Not all of ours, since systems have some of those names, too: Redis --quorum, NATS --trace.
     */
    .reserved_options =
        " --max-downtime --max-lost --set --report --format --timeouts --only --keep "
        "--config --engine --seed --time --app --works --request ",
    .help = help,
};
