/* Queries on the setup of a real system or service. */
#include "systems/subject/trace/system_setup.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/summary.h"
#include "core/trace/voters.h"

bool programs_are_service(const struct program_config *programs) {
    return programs_setup(programs)->store[0] != '\0' ||
           programs_setup(programs)->store_node_count > 0;
}

bool programs_print_work(const struct program_config *programs) {
    const struct system_setup *setup = programs_setup(programs);
    const bool has_pattern = setup->works[0] != '\0' || setup->begins[0] != '\0';
    const bool has_app =
        setup->has_app || setup->app[0][0] != '\0' || setup->request_command[0] != '\0';
    return has_pattern && !has_app;
}

bool setup_get_pattern(const char *list, int index, char out[PATTERN_BYTES]) {
    for (; index > 0 && *list != '\0'; list++)
        index -= *list == '\n';

    return text_format_exact(out, PATTERN_BYTES, "%.*s", (int)strcspn(list, "\n"), list) &&
           out[0] != '\0';
}

uint8_t setup_first_same_app(const struct system_setup *setup, uint8_t process) {
    uint8_t first = 0;
    while (!text_equal(setup->app[first], setup->app[process]))
        first++;
    return first;
}

uint8_t setup_count_app_commands(const struct system_setup *setup) {
    uint8_t count = 0;
    while (count < APP_PROCESSES_MAX && setup->app[count][0] != '\0')
        count++;
    return count;
}

bool header_has_app_host(const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    return header->programs.has_app_host || setup->has_app || setup->published_ports.count > 0 ||
           setup->host_ports.count > 0;
}

bool header_is_custom_system(const struct trace_header *header) {
    return !programs_are_service(&header->programs) &&
           system_setup(header)->system_version[0] == '\0';
}

struct node_set header_store_nodes(const struct trace_header *header) {
    return set_minus(set_all(header->cluster.node_count), header_instances(header));
}

struct node_set header_instances(const struct trace_header *header) {
    return set_all((uint8_t)(header->cluster.node_count - system_setup(header)->store_node_count));
}

struct node_set header_system_nodes(const struct trace_header *header) {
    return programs_are_service(&header->programs) ? header_store_nodes(header)
                                                   : set_all(header->cluster.node_count);
}

struct node_set header_client_nodes(const struct trace_header *header) {
    const struct declared_kinds *kinds = &header->programs.kinds;
    return set_union(set_minus(header_system_nodes(header), kinds_non_members(kinds)),
                     kinds->declared[KIND_PROXY]);
}

const char *header_leader_role_name(const struct trace_header *header) {
    if (!programs_are_service(&header->programs))
        return "leader";
    return system_setup(header)->store_node_count > 1 ? ROLE_NAME_STORE_LEADER : "store";
}

bool header_is_multi_primary(const struct trace_header *header) {
    return programs_are_multi_primary(&header->programs) ||
           system_setup(header)->store_is_multi_primary;
}

bool header_is_scheduled(const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    return !setup->has_app && (setup->groups.has_job || setup->every_us > 0);
}

void timers_from_failover(int64_t failover_us, struct timers *out) {
    out->vote_timeout_us = failover_us; /* the time unit `P` of scenarios */
    out->lease_us = failover_us;
    out->heartbeat_us = failover_us / 3;
}

void resources_add(struct resources *self, struct resources each, int count) {
    self->millicores += count * each.millicores;
    self->memory_mib += count * each.memory_mib;
    self->disk_mib += count * each.disk_mib;
}

struct resources header_resource_usage(const struct trace_header *header) {
    static const struct resources assumed = { .millicores = 30, .memory_mib = 100, .disk_mib = 1 };
    const struct system_setup *setup = system_setup(header);
    const int known =
        setup->node_resources.millicores > 0 ? set_count(header_system_nodes(header)) : 0;
    struct resources total = {};

    resources_add(&total, setup->node_resources, known);
    resources_add(&total, assumed, header->cluster.node_count - known + setup->app_count);
    return total;
}

bool setup_checks_status_only(const struct system_setup *setup) {
    return setup->compares_members && !setup->has_clients;
}

bool header_checks_lost_writes(const struct trace_header *header) {
    const struct system_setup *setup = system_setup(header);
    return setup->has_clients && (setup->store_node_count == 0 || setup->max_lost.is_specified);
}

bool setup_has_server_config(const struct system_setup *setup) {
    return setup->config_paths[0] != '\0' && !setup->assignment.is_only_proxy;
}

const char *setup_timeouts_text(const struct system_setup *setup) {
    const bool are_short = text_equal(setup->timeouts, "short");
    if (!setup_has_server_config(setup))
        return are_short ? "short timeouts" : "default timeouts";
    return are_short ? "your configuration, otherwise short timeouts" : "your configuration";
}

void header_describe_client(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    if (!setup->has_custom_client && setup->driver[0] == '\0')
        return;

    text_appendf(out, "the %sdowntime was measured with %s",
                 setup->store_node_count > 0 ? "store's " : "",
                 setup->has_custom_client ? "your own client (--client)" : setup->driver);
    if (setup->driver_timeout_us > 0)
        text_appendf(out, " and a timeout of %s", summary_time(setup->driver_timeout_us).data);
}

void header_describe_system(const struct trace_header *header, struct text *out) {
    const struct system_setup *setup = system_setup(header);
    if (setup->system_version[0] != '\0')
        text_appendf(out, "%s, %s", setup->system_version, setup_timeouts_text(setup));
}
