/* Narrates a real system by its roles and clients, and a service by its work. */
#include "systems/subject/describe/system_describe.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/describe/subject_describe.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/voters.h"
#include "systems/subject/describe/log_lines.h"
#include "systems/subject/describe/service_status.h"
#include "systems/subject/describe/step_kinds.h"
#include "systems/subject/describe/incident_service.h"
#include "systems/subject/describe/system_status.h"
#include "systems/subject/describe/system_view.h"
#include "systems/subject/describe/work_log.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/work_describe.h"
#include "systems/subject/trace/writes.h"

enum { NARRATED_LINE_BYTES = 200 };

/* ---- headless run of a service ---- */

static void narrate_service_setup(const struct trace_header *header, struct text *headline,
                                  struct text *note) {
    const struct node_set store = header_store_nodes(header);
    const struct node_set instances = header_instances(header);
    text_appendf(headline, "%s each run `%s`", short_names(instances).data,
                 header->programs.command);

    text_appendf(note, "the store is on %s: ", short_names(store).data);
    header_describe_system(header, note);
}

/* Service nodes report no roles; ringleader derives them from the work. */
static void describe_role(const struct state *before, const struct event *event, struct text *out) {
    const char *node = node_name(event->node), *role = event->role_name;
    if (text_equal(role, ROLE_NAME_STORE_LEADER))
        text_appendf(out, "%s leads the store", node);
    else if (set_has(state_store_nodes(before), event->node) && text_equal(role, "store"))
        text_appendf(out, "%s serves as the store", node);
    else if (text_equal(role, ROLE_NAME_WORKING))
        text_appendf(out, "%s works alongside the leader", node);
    else if (before->node[event->node].has_led && event->role != ROLE_LEADER)
        text_appendf(out, "%s stopped working", node);
}

/* Prints the start of a job, at most once per second and instance. */
static void narrate_job(struct narration_sink *sink, const struct work *work,
                        const struct event *event) {
    const struct system_event *payload = system_event(event);
    const char *job = work_line(event)->job;
    if (job[0] == '\0' || payload->work_kind == WORK_ENDS ||
        payload->printed_us / US_PER_S == work->instance[event->node].worked_us / US_PER_S)
        return;

    struct text line = text_local(NARRATED_LINE_BYTES);
    text_appendf(&line, "%s runs the job `%s`%s", node_name(event->node), job,
                 payload->job_status == JOB_NEW ? "" : " again");
    work_describe_lock(event->custom_name, &line);
    sink->put_line(sink, event->t_us, line.data);
}

static bool narrate_service_event(struct narration_sink *sink, const struct state *before,
                                  const struct event *event) {
    const bool is_role =
        event->kind == EVENT_ROLE && !text_equal(event->role_name, ROLE_NAME_UNKNOWN);
    const struct work *work = &system_state(before)->work;
    if (event->node >= NODES_MAX)
        return false;

    if (system_event_kind(event) == SYSTEM_EVENT_WORK && !sink->is_verbose)
        narrate_job(sink, work, event);
    if (!is_role && event->kind != EVENT_LEASE)
        return false;
    if (work->groups.has_job && set_has(state_instances(before), event->node))
        return true;

    struct text line = text_local(NARRATED_LINE_BYTES);
    if (is_role)
        describe_role(before, event, &line);
    else if (!before->node[event->node].has_led)
        text_appendf(&line, "%s works", node_name(event->node));

    if (line.length > 0)
        sink->put_line(sink, event->t_us, line.data);
    return true;
}

/* ---- headless run of a real system ---- */

static void narrate_system_setup(const struct trace_header *header, struct text *headline,
                                 struct text *note) {
    (void)headline;
    header_describe_system(header, note);
    if (system_setup(header)->has_slow_timeouts)
        text_append(note, "; use --timeouts short for a faster failover");
}

/* Stale reads found by the current read-back.  When it ends, each client gets one line. */
struct narration_state {
    struct stale_batch of_client[CLIENTS_MAX];
    uint8_t app_condition; /* the enum app_condition that was printed last */
};
PRIVATE_DATA_FITS(struct narration_state, struct narration_sink);

/* Prints changes of the application's condition, in place of its status events. */
static bool narrate_app(struct narration_sink *sink, const struct app *app, int64_t t_us) {
    static const char *const lines[] = {
        [APP_RECOVERED] = "your application recovered",
        [APP_RECOVERING] = "your application is served again",
        [APP_STOPPED] = "your application is not served",
        [APP_DEGRADED] = "your application is degraded",
    };
    uint8_t *printed = &PRIVATE_DATA(struct narration_state, sink)->app_condition;
    const bool is_notable = app_is_down(app) ||
                            (app->condition == APP_RECOVERING && *printed == APP_STOPPED) ||
                            (app->condition == APP_RECOVERED && *printed != 0);

    if (is_notable && app->condition != *printed) {
        sink->put_line(sink, t_us, lines[app->condition]);
        *printed = app->condition;
    }

    return true;
}

static bool narrate_system_event(struct narration_sink *sink, const struct state *before,
                                 const struct event *event) {
    struct stale_batch *pending = PRIVATE_DATA(struct narration_state, sink)->of_client;
    const enum system_event_kind kind = system_event_kind(event);
    if (system_state(before)->has_roles_by_work && narrate_service_event(sink, before, event))
        return true;

    if (kind == SYSTEM_EVENT_APP_STATUS)
        return narrate_app(sink, &system_state(before)->app, event->t_us);

    /* Only the first exit of a server is printed, and none that a command has caused. */
    if (kind == SYSTEM_EVENT_SERVER_EXIT && !sink->is_verbose && event->node < NODES_MAX)
        return health_of(before, event->node)->exit_count > 0 ||
               state_exit_is_expected(before, event);

    /* If a client keeps exiting, only the first exit is printed. */
    if (kind == SYSTEM_EVENT_CLIENT_EXIT && !sink->is_verbose) {
        const struct client_writes *client =
            &system_state(before)->writes.client[client_of_node(event->node)];
        return client->exited_us > client->last_us;
    }

    if (kind == SYSTEM_EVENT_STALE && !sink->is_verbose) {
        stale_batch_add(&pending[stale_interval_of(event).client], event);
        return true;
    }

    for (uint8_t client = 0; client < CLIENTS_MAX && kind == SYSTEM_EVENT_READ; client++) {
        if (pending[client].reads == 0)
            continue;

        struct text line = text_local(NARRATED_LINE_BYTES);
        stale_batch_describe(&pending[client], &line);
        sink->put_line(sink, event->t_us, line.data);
        pending[client] = (struct stale_batch){ .reads = 0 };
    }

    return false;
}

/* ---- subject tables ---- */

static void on_view_event(struct view *view, const struct event *event) {
    work_log_handle_event(&system_view(view)->work, &system_state(view->state)->work, event);
    log_lines_handle_event(&system_view(view)->logs, event);
}

const struct subject_describe system_describe = {
    .on_view_event = on_view_event,
    .step_kinds = system_steps,
    .on_incident_event = service_incident_handle_event,
    .on_incident_time = service_incident_handle_time,
    .describe_situation = system_status_line,
    .explain_node = log_lines_explain_node,
    .describe_node_faults = system_describe_node_faults,
    .narrate_setup = narrate_system_setup,
    .narrate_event = narrate_system_event,
};

const struct subject_describe service_describe = {
    .on_view_event = on_view_event,
    .step_kinds = system_steps,
    .on_incident_event = service_incident_handle_event,
    .on_incident_time = service_incident_handle_time,
    .describe_situation = service_status_line,
    .explain_node = log_lines_explain_node,
    .describe_node_faults = system_describe_node_faults,
    .narrate_setup = narrate_service_setup,
    .narrate_event = narrate_service_event,
};
