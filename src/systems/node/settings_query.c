/* Queries each node for its server's version and settings. */
#include "systems/node/settings_query.h"

#include <string.h>

#include "core/base/text.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/process.h"
#include "systems/node/query.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_setup.h"

static const char request[] = "settings";

static void send_query(struct host *host, struct node_set nodes) {
    while (!set_is_empty(nodes))
        (void)process_write_line(&host->node[set_pop(&nodes)].process, request, strlen(request));
}

static void abandon_query(struct settings_query *self, struct host *host, struct node_set nodes,
                          const char *reason) {
    self->pending = set_minus(self->pending, nodes);
    if (!set_is_empty(nodes))
        network_emit_note(
            &host->sim.network, NOTE_WARNING,
            text_temp("the settings of %s are unknown: %s", short_names(nodes).data, reason));
}

bool settings_query_tick(struct settings_query *self, struct host *host) {
    const int64_t now_us = host->sim.network.now_us;
    if (!self->has_begun && system_setup(&host->header)->reports_settings) {
        self->has_begun = true;
        self->deadline_us = now_us + header_startup_timeout_us(&host->header);
        self->pending = query_running(host);
        send_query(host, self->pending);
    }

    const struct node_set can_reply = now_us < self->deadline_us ? query_running(host) : SET_EMPTY;
    abandon_query(self, host, set_minus(self->pending, can_reply), "no response");
    return set_is_empty(self->pending);
}

void settings_query_handle_node_start(struct settings_query *self, const struct host *host,
                                      uint8_t node) {
    if (self->has_begun && action_is_listed(system_setup(&host->header)->actions, VERB_UPGRADE))
        self->stale = set_with(self->stale, node);
}

void settings_query_refresh(struct settings_query *self, struct host *host) {
    const struct node_set with_role = set_minus(query_running(host), query_without_role(host));
    send_query(host, set_minus(set_intersect(self->stale, with_role), self->pending));
    self->stale = set_minus(self->stale, with_role);
}

static void emit(struct network *network, uint8_t node, enum system_event_kind kind,
                 enum setting_source source, const char *value) {
    struct event event;
    system_event_init(&event, network->now_us, kind, node);
    system_event(&event)->setting_source = (uint8_t)source;
    text_format(event.custom_text, sizeof event.custom_text, "%s", value);
    network_emit(network, &event);
}

/* Handles "version TEXT" or "SOURCE NAME=VALUE".  After a node's first reply, only its version and
 * failover time are used, since an upgrade can change them. */
static void handle_output(const struct settings_query *self, struct network *network, uint8_t node,
                          const char *line) {
    if (text_starts_with(line, "version "))
        emit(network, node, SYSTEM_EVENT_VERSION, SOURCE_REPORTED, line + strlen("version "));

    for (enum setting_source source = 0; source < SETTING_SOURCE_COUNT; source++) {
        const char *prefix = text_temp("%s ", setting_source_names[source]);
        if (text_starts_with(line, prefix) && strchr(line, '=') != NULL &&
            (source == SOURCE_DERIVED || set_has(self->pending, node)))
            emit(network, node, SYSTEM_EVENT_SETTING, source, line + strlen(prefix));
    }
}

bool settings_query_handle_line(struct settings_query *self, struct host *host, uint8_t node,
                                const char *line) {
    if (!text_starts_with(line, request))
        return false;

    const char *reply = line + strlen(request);
    if (text_starts_with(reply, " line "))
        handle_output(self, &host->sim.network, node, reply + strlen(" line "));
    else if (text_starts_with(reply, " failed "))
        abandon_query(self, host, set_of(node), reply + strlen(" failed "));
    else
        self->pending = set_without(self->pending, node);
    return true;
}
