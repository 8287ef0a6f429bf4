/* The JSON fields of struct system_setup, and their validation. */
#include "systems/subject/trace/header_fields.h"

#include "core/trace/fields.h"
#include "core/trace/header.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/system_setup.h"

#define RECORD struct system_setup
const struct json_field system_setup_fields[] = {
    FIELD("system", TEXT, system_version, SET),
    FIELD("upgrade_to", TEXT, upgrade_version, SET),
    FIELD("system_title", TEXT, title, SET),
    FIELD("config", TEXT, config_paths, SET),
    FIELD("config_assigned", TEXT, assignment.files, SET),
    FIELD("config_same_identity", TEXT, assignment.same_identity, SET),
    FIELD("config_listed", TEXT, assignment.listed_kinds, SET),
    NUMBER("config_nodes", assignment.node_count, SET),
    NUMBER("config_proxy_port", assignment.proxy_port, SET),
    NUMBER("config_proxy_servers", assignment.proxy_server_count, SET),
    FIELD("config_only_proxy", BOOL, assignment.is_only_proxy, SET),
    FIELD("config_replaced", TEXT, changes.lines[CHANGE_REPLACED], SET),
    FIELD("config_dropped", TEXT, changes.lines[CHANGE_LEFT_OUT], SET),
    NUMBER("config_unlisted", changes.omitted_count, SET),
    FIELD("timeouts", TEXT, timeouts, SET),
    FIELD("failover_assumed", BOOL, is_failover_assumed, SET),
    POSITIVE_TIME("failover_stated_us", declared_failover_us, SET),
    POSITIVE_TIME("wait_timeout_us", configured_wait_timeout_us, SET),
    POSITIVE_TIME("retry_us", failover_backoff_us, SET),
    FIELD("clients", BOOL, has_clients, SET),
    FIELD("external_client", BOOL, has_external_client, SET),
    FIELD("lookups", BOOL, has_lookups, SET),
    FIELD("compares_members", BOOL, compares_members, SET),
    FIELD("users_client", BOOL, has_custom_client, SET),
    FIELD("driver", TEXT, driver, SET),
    POSITIVE_TIME("driver_timeout_us", driver_timeout_us, SET),
    FIELD("stores_nothing", BOOL, stores_nothing, SET),
    FIELD("impacts", BOOL, counts_impacts, SET),
    NUMBER("max_lost", max_lost.count, SET),
    FIELD("max_lost_specified", BOOL, max_lost.is_specified, SET),
    POSITIVE_TIME("max_stale_us", max_stale_us, SET),
    FIELD("actions", TEXT, actions, SET),
    FIELD("fencing", BOOL, has_fencing, SET),
    FIELD("manager", TEXT, component[COMPONENT_MANAGER], SET),
    FIELD("server", TEXT, component[COMPONENT_SERVER], SET),
    RANGE("port", client_port, 0, UINT16_MAX, SET),
    FIELD("detector", TEXT, detector.name, SET),
    FIELD("detector_timeout", TEXT, detector.setting, SET),
    FIELD("advice_lost_writes", TEXT, advice[ADVICE_LOST_WRITES], SET),
    FIELD("advice_lost_on_restart", TEXT, advice[ADVICE_LOST_ON_RESTART], SET),
    FIELD("advice_lost_on_wipe", TEXT, advice[ADVICE_LOST_ON_WIPE], SET),
    FIELD("advice_split_brain", TEXT, advice[ADVICE_SPLIT_BRAIN], SET),
    FIELD("advice_downtime", TEXT, advice[ADVICE_DOWNTIME], SET),
    FIELD("advice_no_majority", TEXT, advice[ADVICE_NO_MAJORITY], SET),
    FIELD("advice_app_blocked", TEXT, advice[ADVICE_APP_BLOCKED], SET),
    FIELD("advice_app_old_primary", TEXT, advice[ADVICE_APP_OLD_PRIMARY], SET),
    FIELD("advice_app_silent_node", TEXT, advice[ADVICE_APP_SILENT_NODE], SET),
    FIELD("advice_app_one_address", TEXT, advice[ADVICE_APP_ONE_ADDRESS], SET),
    FIELD("advice_proxy_sessions", TEXT, advice[ADVICE_PROXY_SESSIONS], SET),
    FIELD("app", BOOL, has_app, SET),
    RANGE("app_count", app_count, 0, APP_PROCESSES_MAX, SET),
    RANGE("app_duplicates", app_duplicates, 0, UINT8_MAX, SET),
    NUMBER("max_lost_jobs", max_lost_jobs, SET),
    NUMBER("max_duplicate_jobs", max_duplicate_jobs, SET),
    POSITIVE_TIME("job_timeout_us", job_timeout_us, SET),
    POSITIVE_TIME("leader_name_delay_us", leader_name_delay_us, SET),
    { "control", FIELD_OBJECT, WHEN_SET, MEMBER(control),
      .inner = FIELDS(NUMBER("successes", control.successes, ALWAYS),
                      POSITIVE_TIME("window_us", control.window_us, ALWAYS),
                      POSITIVE_TIME("longest_gap_us", control.longest_gap_us, ALWAYS),
                      NUMBER("ended_works", control.ended_works, SET)) },
    FIELD("works", TEXT, works, SET),
    FIELD("begins", TEXT, begins, SET),
    FIELD("ends", TEXT, ends, SET),
    FIELD("roles_by_work", BOOL, has_roles_by_work, SET),
    { "groups", FIELD_OBJECT, WHEN_SET, MEMBER(groups),
      .inner =
          FIELDS(FIELD("lock", BOOL, groups.has_lock, SET), FIELD("job", BOOL, groups.has_job, SET),
                 FIELD("token", BOOL, groups.has_token, SET)) },
    POSITIVE_TIME("every_us", every_us, SET),
    POSITIVE_TIME("idle_us", idle_timeout_us, SET),
    RANGE("store_nodes", store_node_count, 0, NODES_MAX - 1, SET),
    FIELD("store_many_leaders", BOOL, store_is_multi_primary, SET),
    { .name = NULL },
};
#undef RECORD

bool system_matches_header(const struct trace_header *header) {
    /* No other subject writes `timeouts`. */
    return header->programs.command[0] != '\0' && system_setup(header)->timeouts[0] != '\0';
}

bool service_matches_header(const struct trace_header *header) {
    return system_matches_header(header) && programs_are_service(&header->programs);
}

const char *system_check_header(const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    if (setup->store_node_count >= header->cluster.node_count)
        return "`store_nodes` must be less than the number of nodes";
    if ((setup->has_external_client || setup->has_lookups) && !setup->has_clients)
        return "`external_client` and `lookups` need `clients`";
    return NULL;
}
