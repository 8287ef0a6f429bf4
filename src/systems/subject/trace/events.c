/* The table of system events, with their JSON fields and descriptions. */
#include "systems/subject/trace/events.h"

#include <stddef.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "core/trace/fields.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/impact.h"
#include "systems/subject/trace/lag.h"
#include "systems/subject/trace/log_quotes.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/trace/writes.h"

const char *const fence_action_names[FENCE_ACTION_COUNT] = { "off", "reboot", "on" };

static void describe_read(const struct event *event, struct text *out) {
    const struct system_event *payload = system_event(event);
    text_appendf(out, "the writes up to %s are ", short_seconds(payload->checked_until_us).data);
    if (set_is_empty(payload->readers))
        text_append(out, "counted");
    else
        text_appendf(out, "read back, through %s", short_set(payload->readers).data);
}

static void describe_repeated(const struct event *event, struct text *out) {
    writes_describe_repeated(system_event(event)->write_count, out);
}

static void describe_restored(const struct event *event, struct text *out) {
    text_appendf(out, "all data is restored to the backup at %s",
                 short_seconds(event->span_from_us).data);
}

static void describe_rolled_back(const struct event *event, struct text *out) {
    writes_describe_rolled_back(system_event(event)->write_count, out);
}

static void describe_lag(const struct event *event, struct text *out) {
    const struct system_event *payload = system_event(event);
    text_appendf(out, "%s's lag is ", node_name(event->node));
    if (payload->lag_status == LAG_BEHIND)
        text_append(out, short_time(time_minus(event->t_us, payload->behind_since_us)).data);
    else if (payload->lag_status == LAG_SMALL)
        text_appendf(out, "below %s", short_time(LAG_RESOLUTION_US).data);
    else
        text_append(out, "unknown");
}

static void describe_client_exit(const struct event *event, struct text *out) {
    text_appendf(out, "%s exits with status %d and is restarted%s%s",
                 client_name(client_of_node(event->node)).data, system_event(event)->exit_status,
                 event->custom_text[0] != '\0' ? ": " : "", event->custom_text);
}

static void describe_client_silent(const struct event *event, struct text *out) {
    text_appendf(out, "%s has been waiting on one write for %s",
                 client_name(client_of_node(event->node)).data, short_seconds(SLOW_WRITE_US).data);
}

static void describe_client_stuck(const struct event *event, struct text *out) {
    health_describe_stuck_client(event->custom_text, out);
}

static void describe_fence(const struct event *event, struct text *out) {
    const struct system_event *fence = system_event(event);
    text_appendf(out, "%s %s %s", node_name(fence->fenced_by),
                 fence->fence_action == FENCE_ON ? "powers on" : "fences",
                 fence->fenced_by == event->node ? "itself" : node_name(event->node));
    if (fence->fence_action != FENCE_ON)
        text_appendf(out, " (%s)", fence_action_names[fence->fence_action]);
}

static void describe_exec(const struct event *event, struct text *out) {
    text_appendf(out, "exec on %s: %s", node_name(event->node), event->custom_text);
}

static void describe_impact(const struct event *event, struct text *out) {
    text_appendf(out, "%s: ", node_name(event->node));
    if (system_event(event)->impact < IMPACT_COUNT)
        impact_describe(system_event(event)->impact, system_event(event)->impact_count, out);
}

/* Lets the field tables name every member of an event, including the payload. */
union event_layout {
    struct event event;
    struct {
        char before_payload[offsetof(struct event, private_data)];
        struct system_event payload;
    };
    struct {
        char before_text[offsetof(struct event, custom_text)];
        union {
            struct work_line line;
            struct app_status status;
            struct logged_line logged;
            struct power_loss loss;
        };
    };
};

static_assert(offsetof(union event_layout, loss) == offsetof(struct event, custom_text));

#define RECORD union event_layout
#define NODE FIELD("node", NODE, event.node, ALWAYS)
#define CLIENT FIELD("node", NODE_OR_NULL, event.node, ALWAYS) /* null: the external client */
#define APP_SOURCE RANGE("source", payload.app_source, 0, APP_REQUESTS, SET)
#define WRITES                                                                                     \
    CLIENT, FIELD("by_leader", BOOL, payload.by_leader, ALWAYS),                                   \
        NUMBER("count", payload.write_count, ALWAYS),                                              \
        POSITIVE_TIME("from_us", event.span_from_us, ALWAYS),                                      \
        POSITIVE_TIME("until_us", event.span_until_us, ALWAYS)

static const char *const work_kinds[] = { "works", "begins", "ends" };
static const char *const job_statuses[] = { "new", "begun", "finished", "repeated" };
static const char *const search_results[SEARCH_RESULT_COUNT] = { "open", "found", "absent",
                                                                 "incomplete" };
static const char *const comparison_results[COMPARISON_RESULT_COUNT] = { "pending",   "equal",
                                                                         "in_sync",   "no_data",
                                                                         "different", "failed" };
static const char *const lag_statuses[LAG_STATUS_COUNT] = { "unknown", "small", "behind" };
static const char *const action_stages[ACTION_STAGE_COUNT] = { "began",  "restarts",  "done",
                                                               "failed", "timed_out", "interrupted",
                                                               "not_run" };
static const char *const component_changes[COMPONENT_CHANGE_COUNT] = {
    "killed",     "missed",  "started", "exited",     "paused",
    "not_paused", "resumed", "stopped", "not_stopped"
};
static const struct json_field component_event[] = {
    NODE,
    WORD("change", payload.component_change, component_changes, , ALWAYS),
    NUMBER("processes", payload.process_count, SET),
    NUMBER("status", payload.action_status, SET),
    FIELD("line", TEXT, event.custom_text, SET),
    { .name = NULL },
};

const struct event_info system_events[] = {
    [SYSTEM_EVENT_ACKNOWLEDGED] = {
        .name = "acknowledged",
        .traits = IS_ROUTINE,
        .help = "a real system acknowledged writes to its clients",
        .fields = FIELDS(WRITES),
        .describe = writes_describe_event,
    },
    [SYSTEM_EVENT_LOST] = {
        .name = "lost",
        .help = "acknowledged writes were lost",
        .fields = FIELDS(WRITES),
        .describe = writes_describe_event,
    },
    [SYSTEM_EVENT_READ] = {
        .name = "read",
        .traits = IS_CLUSTER_WIDE,
        .help = "clients read back the acknowledged writes",
        .fields = FIELDS(FIELD("readers", SET, payload.readers, ALWAYS),
                         POSITIVE_TIME("until_us", payload.checked_until_us, ALWAYS),
                         NUMBER("lookups", payload.read_count, SET)),
        .describe = describe_read,
    },
    [SYSTEM_EVENT_SERVED] = {
        .name = "served",
        .traits = IS_ROUTINE,
        .help = "the acknowledged or lost writes of one client",
        .fields = FIELDS(CLIENT,
                         NUMBER("count", payload.write_count, ALWAYS),
                         POSITIVE_TIME("from_us", event.span_from_us, ALWAYS),
                         POSITIVE_TIME("until_us", event.span_until_us, ALWAYS),
                         POSITIVE_TIME("requested_us", payload.requested_us, SET),
                         FIELD("lost", BOOL, payload.is_lost, SET)),
        .describe = writes_describe_event,
    },
    [SYSTEM_EVENT_STALE] = {
        .name = "stale",
        .help = "reads missed a durable write that was acknowledged before them",
        .fields = FIELDS(CLIENT,
                         FIELD("server", NODE_OR_NULL, payload.server, ALWAYS),
                         NUMBER("count", payload.read_count, ALWAYS),
                         POSITIVE_TIME("from_us", event.span_from_us, ALWAYS),
                         POSITIVE_TIME("until_us", event.span_until_us, ALWAYS)),
        .describe = stale_describe_event,
    },
    [SYSTEM_EVENT_MISSING_WRITES] = {
        .name = "missing_writes",
        .help = "one of several leaders was read back separately",
        .fields = FIELDS(NODE,
                         NUMBER("count", payload.write_count, ALWAYS),
                         POSITIVE_TIME("from_us", event.span_from_us, SET),
                         POSITIVE_TIME("until_us", event.span_until_us, SET)),
        .describe = writes_describe_event,
    },
    [SYSTEM_EVENT_REPEATED] = {
        .name = "repeated",
        .traits = IS_CLUSTER_WIDE,
        .help = "writes were applied more than once",
        .fields = FIELDS(NUMBER("count", payload.write_count, ALWAYS)),
        .describe = describe_repeated,
    },
    [SYSTEM_EVENT_RESTORED] = {
        .name = "restored",
        .traits = IS_CLUSTER_WIDE,
        .help = "all nodes that hold data start from backups, so later writes and jobs may be gone",
        .fields = FIELDS(POSITIVE_TIME("backup_us", event.span_from_us, ALWAYS),
                         NUMBER("open_jobs", payload.job_count, SET)),
        .describe = describe_restored,
    },
    [SYSTEM_EVENT_ROLLED_BACK] = {
        .name = "rolled_back",
        .traits = IS_CLUSTER_WIDE,
        .help = "writes that were acknowledged after a backup are gone since its restore",
        .fields = FIELDS(NUMBER("count", payload.write_count, ALWAYS),
                         POSITIVE_TIME("from_us", event.span_from_us, ALWAYS),
                         POSITIVE_TIME("until_us", event.span_until_us, ALWAYS)),
        .describe = describe_rolled_back,
    },
    [SYSTEM_EVENT_COMPARED] = {
        .name = "compared",
        .traits = IS_ROUTINE,
        .help = "a member's own data was compared with the leader's",
        .fields = FIELDS(NODE,
                         WORD("result", payload.comparison_result, comparison_results, , ALWAYS),
                         NUMBER("count", payload.write_count, SET),
                         NUMBER("missing", payload.missing_count, SET),
                         NUMBER("extra", payload.extra_count, SET),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = health_describe_event,
    },
    [SYSTEM_EVENT_LAG] = {
        .name = "lag",
        .traits = IS_ROUTINE,
        .help = "a member's replication lag changed; while `behind`, it grows from since_us",
        .fields = FIELDS(NODE,
                         WORD("status", payload.lag_status, lag_statuses, , ALWAYS),
                         POSITIVE_TIME("since_us", payload.behind_since_us, SET)),
        .describe = describe_lag,
    },
    [SYSTEM_EVENT_SERVER_EXIT] = {
        .name = "server_exit",
        .help = "a server exited unexpectedly; its node stays up unless its disk failed",
        .fields = FIELDS(NODE,
                         RANGE("status", payload.exit_status, 0, UINT8_MAX, ALWAYS),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = health_describe_event,
    },
    [SYSTEM_EVENT_CLIENT_EXIT] = {
        .name = "client_exit",
        .help = "a client exited unexpectedly and is restarted",
        .fields = FIELDS(CLIENT,
                         RANGE("status", payload.exit_status, 0, UINT8_MAX, ALWAYS),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = describe_client_exit,
    },
    [SYSTEM_EVENT_CLIENT_SILENT] = {
        .name = "client_waits",
        .help = "a client got no reply to a write within 15 s",
        .fields = FIELDS(CLIENT),
        .describe = describe_client_silent,
    },
    [SYSTEM_EVENT_CLIENT_STUCK] = {
        .name = "client_stuck",
        .traits = IS_CLUSTER_WIDE,
        .help = "a fresh client was served beside the external client, which was not",
        .fields = FIELDS(FIELD("error", TEXT, event.custom_text, SET)),
        .describe = describe_client_stuck,
    },
    [SYSTEM_EVENT_EXEC] = {
        .name = "exec",
        .help = "`ringleader exec` started a command inside a node of a real system",
        .fields = FIELDS(NODE, FIELD("command", TEXT, event.custom_text, ALWAYS)),
        .describe = describe_exec,
    },
    [SYSTEM_EVENT_IMPACT] = {
        .name = "impact",
        .traits = IS_ROUTINE,
        .help = "the measured effect of a fault on a node of a real system",
        .fields = FIELDS(NODE,
                         WORD("impact", payload.impact, impact_names, , ALWAYS),
                         NUMBER("count", payload.impact_count, ALWAYS)),
        .describe = describe_impact,
    },
    [SYSTEM_EVENT_ACTION] = {
        .name = "action",
        .help = "an action of a real system's adapter began or ended",
        .fields = FIELDS(NODE,
                         FIELD("name", TEXT, event.custom_name, ALWAYS),
                         WORD("stage", payload.action_stage, action_stages, , ALWAYS),
                         NUMBER("status", payload.action_status, SET),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = action_describe_event,
    },
    [SYSTEM_EVENT_MANAGER] = {
        .name = "manager",
        .help = "the manager of a real system's node went down, was paused, or is back",
        .fields = component_event,
        .describe = action_describe_event,
    },
    [SYSTEM_EVENT_SERVER] = {
        .name = "server",
        .help = "the server of a real system's node went down, was paused, or is back",
        .fields = component_event,
        .describe = action_describe_event,
    },
    [SYSTEM_EVENT_FENCE] = {
        .name = "fence",
        .help = "a real system powered one of its nodes off or on",
        .fields = FIELDS(NODE,
                         FIELD("by", NODE, payload.fenced_by, ALWAYS),
                         WORD("action", payload.fence_action, fence_action_names, , ALWAYS)),
        .describe = describe_fence,
    },
    [SYSTEM_EVENT_POWER_LOSS] = {
        .name = "power_loss",
        .help = "a node that lost power dropped unsynced data, or kept data that was not tested",
        .fields = FIELDS(NODE,
                         NUMBER("lost_bytes", loss.lost_bytes, ALWAYS),
                         NUMBER("files", loss.file_count, SET),
                         FIELD("file", TEXT, loss.file, SET),
                         WORD("untested", loss.untested, untested_writes_names, , SET),
                         FIELD("kept_file", TEXT, loss.kept_file, SET)),
        .describe = power_loss_describe_event,
    },
    [SYSTEM_EVENT_SEARCHED] = {
        .name = "searched",
        .help = "the result of `search-log`",
        .fields = FIELDS(FIELD("node", NODE_OR_NULL, event.node, ALWAYS),
                         WORD("result", payload.search_result, search_results, , ALWAYS),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = log_search_describe_event,
    },
    [SYSTEM_EVENT_LOG] = {
        .name = "log",
        .traits = IS_ROUTINE,
        .help = "a line of a node's log that matches a rule, or else one of its last lines",
        .fields = FIELDS(NODE,
                         FIELD("line", TEXT, logged.text, ALWAYS),
                         NUMBER("count", payload.line_count, ALWAYS),
                         WORD("match", payload.match_class, match_class_names, , SET),
                         FIELD("rules", TEXT, event.custom_name, SET),
                         FIELD("problem", TEXT, logged.problem, SET),
                         FIELD("peer", NODE_OR_NULL, payload.peer, ALWAYS),
                         NUMBER("key", payload.line_key, SET),
                         NUMBER("min_count", payload.min_lines, SET),
                         FIELD("step_down_reason", BOOL, payload.is_step_down_reason, SET)),
        .describe = log_quotes_describe_event,
    },
    [SYSTEM_EVENT_SETTING] = {
        .name = "setting",
        .traits = IS_ROUTINE,
        .help = "a setting of a real system's node, once the cluster has formed",
        .fields = FIELDS(NODE,
                         WORD("source", payload.setting_source, setting_source_names, , ALWAYS),
                         FIELD("setting", TEXT, event.custom_text, ALWAYS)),
        .describe = server_settings_describe_event,
    },
    [SYSTEM_EVENT_VERSION] = {
        .name = "version",
        .traits = IS_ROUTINE,
        .help = "the version that a real system's node runs",
        .fields = FIELDS(NODE, FIELD("runs", TEXT, event.custom_text, ALWAYS)),
        .describe = server_settings_describe_event,
    },
    [SYSTEM_EVENT_WORK] = {
        .name = "work",
        .traits = IS_ROUTINE,
        .help = "a service printed a line that matches --works, --begins or --ends",
        .fields = FIELDS(NODE,
                         WORD("matches", payload.work_kind, work_kinds, , ALWAYS),
                         POSITIVE_TIME("printed_us", payload.printed_us, ALWAYS),
                         FIELD("lock", TEXT, event.custom_name, SET),
                         FIELD("job", TEXT, line.job, SET),
                         WORD("job_status", payload.job_status, job_statuses, , SET),
                         FIELD("finished_by", SET, payload.finished_by, SET),
                         FIELD("token", TEXT, line.token, SET),
                         FIELD("line", TEXT, line.text, ALWAYS),
                         FIELD("offline", BOOL, line.is_offline, SET),
                         NUMBER("merged", payload.merged_line_count, SET)),
        .describe = work_describe_event,
    },
    [SYSTEM_EVENT_EXIT] = {
        .name = "exit",
        .traits = ENDS_PROCESS,
        .help = "a service exited unexpectedly and is restarted",
        .fields = FIELDS(NODE,
                         RANGE("status", payload.exit_status, 0, UINT8_MAX, ALWAYS),
                         POSITIVE_TIME("exited_us", payload.printed_us, ALWAYS),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = work_describe_event,
    },
    [SYSTEM_EVENT_STORE_WAIT] = {
        .name = "store_wait",
        .help = "a service began or stopped waiting for a reply from its store",
        .fields = FIELDS(NODE,
                         POSITIVE_TIME("from_us", event.span_from_us, ALWAYS),
                         FIELD("ended", BOOL, event.has_ended, SET)),
        .describe = work_describe_event,
    },
    [SYSTEM_EVENT_APP_SERVED] = {
        .name = "app_served",
        .traits = IS_ROUTINE,
        .help = "a process of the application (0 to 7) printed lines that match --works or "
                "--ends, or a --request (8) succeeded",
        .fields = FIELDS(APP_SOURCE,
                         NUMBER("count", payload.app_count, ALWAYS),
                         RANGE("works", payload.matched_works, 0, UINT8_MAX, SET),
                         FIELD("no_reply", BOOL, payload.lacks_reply, SET),
                         POSITIVE_TIME("served_us", payload.printed_us, ALWAYS)),
        .describe = app_describe_event,
    },
    [SYSTEM_EVENT_APP_ERROR] = {
        .name = "app_error",
        .traits = IS_ROUTINE,
        .help = "a process of the application printed new lines that recur, or a --request failed",
        .fields = FIELDS(APP_SOURCE,
                         NUMBER("count", payload.app_count, ALWAYS),
                         FIELD("names_error", BOOL, payload.names_error, SET),
                         POSITIVE_TIME("failed_us", payload.printed_us, ALWAYS)),
        .describe = app_describe_event,
    },
    [SYSTEM_EVENT_APP_STATUS] = {
        .name = "app_status",
        .traits = IS_ROUTINE,
        .help = "a snapshot of the application, twice a second",
        .fields = FIELDS(POSITIVE_TIME("until_us", payload.printed_us, ALWAYS),
                         FIELD("blocked", SET, status.connections.blocked, SET),
                         NUMBER("blocked_ms", status.connections.blocked_ms, SET),
                         FIELD("open", SET, status.connections.open, SET),
                         FIELD("idle", SET, status.connections.idle, SET),
                         FIELD("in_use", SET, status.connections.in_use, SET),
                         FIELD("connecting", SET, status.connections.connecting, SET),
                         FIELD("responding", SET, status.connections.responding, SET),
                         FIELD("kept_by_proxy", SET, status.connections.kept_by_proxy, SET),
                         FIELD("one_address", BOOL, status.connections.has_one_address, SET),
                         FIELD("intermediary", TEXT, event.custom_name, SET),
                         FIELD("line", TEXT, status.error, SET),
                         FIELD("of_request", BOOL, payload.is_from_request, SET),
                         FIELD("oldest_job", TEXT, status.oldest_job, SET)),
        .describe = app_describe_event,
    },
    [SYSTEM_EVENT_APP_JOB] = {
        .name = "app_job",
        .traits = IS_ROUTINE,
        .help = "a process of the application began or ended a job",
        .fields = FIELDS(APP_SOURCE,
                         WORD("matches", payload.work_kind, work_kinds, , ALWAYS),
                         POSITIVE_TIME("printed_us", payload.printed_us, ALWAYS),
                         FIELD("job", TEXT, line.job, ALWAYS),
                         WORD("job_status", payload.job_status, job_statuses, , SET),
                         NUMBER("number", payload.job_number, SET)),
        .describe = app_describe_event,
    },
    [SYSTEM_EVENT_APP_EXIT] = {
        .name = "app_exit",
        .traits = IS_CLUSTER_WIDE,
        .help = "a process of the application exited unexpectedly and is restarted",
        .fields = FIELDS(APP_SOURCE,
                         RANGE("status", payload.exit_status, 0, UINT8_MAX, ALWAYS),
                         POSITIVE_TIME("exited_us", payload.printed_us, ALWAYS),
                         FIELD("line", TEXT, event.custom_text, SET)),
        .describe = app_describe_event,
    },
};
#undef RECORD

void system_event_init(struct event *out, int64_t t_us, enum system_event_kind kind, uint8_t node) {
    make_event(out, t_us, EVENT_CUSTOM, node);
    out->custom_info = &system_events[kind];
}
