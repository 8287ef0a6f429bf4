/* Draws the headline, status line, write bars and title of a real system, such as Redis. */
#include "systems/subject/tui/system_tui.h"

#include <string.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/describe/view.h"
#include "core/trace/availability.h"
#include "core/trace/failovers.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/summary.h"
#include "systems/adapters.h"
#include "core/trace/node_names.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/app_connections.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/lag.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/writes.h"
#include "systems/subject/tui/sandbox_tui.h"
#include "systems/subject/tui/service_tui.h"
#include "tui/draw/strip.h"
#include "tui/draw/style.h"
#include "tui/pages/bars.h"
#include "tui/pages/panel_lines.h"
#include "tui/pages/panel_format.h"
#include "tui/subject_tui.h"

/* Reports an outage of the application while the cluster itself takes writes. */
static enum style append_headline(const struct view *view, int64_t now_us, struct text *out) {
    const int64_t stopped_us = writes_current_outage_us(&system_state(view->state)->writes, now_us);
    const struct app *app = &system_state(view->state)->app;
    if (stopped_us == 0 && app_is_down(app) && app->lag_us > WRITES_LAG_US &&
        !state_availability(view->state, now_us).has_conflict)
        text_appendf(out, "APP %s\nfor %s\n", app->condition == APP_STOPPED ? "OUTAGE" : "DEGRADED",
                     panel_format_outage(app->last.length_us).data);
    return STYLE_BAD;
}

/* Returns "695 acknowledged, 194 lost". */
static struct bar_counter format_write_count(uint64_t acknowledged, uint64_t lost) {
    struct bar_counter count = { .style = lost > 0 ? STYLE_BAD : STYLE_PLAIN };
    text_format(count.text, sizeof count.text,
                lost > 0 ? "%s acknowledged, %s lost" : "%s acknowledged",
                short_count(acknowledged).data, short_count(lost).data);
    return count;
}

static void add_app_status(const struct app_evidence *evidence, struct strip *strip) {
    struct text connection = text_local(32);
    app_connections_append_brief(&evidence->connections, &connection);

    if (connection.length > 0)
        strip_add(strip, 17, STYLE_BAD, "app %s", connection.data);
    else if (evidence->error[0] != '\0')
        strip_add(strip, 17, STYLE_BAD, "app: %s", text_excerpt(evidence->error, 40));
}

static void add_status(const struct view *view, int64_t now_us, struct strip *strip) {
    const struct system_state *system = system_state(view->state);
    /* The hint matters most while the user waits for a failover. */
    const bool is_waiting =
        failovers_pending_since_us(&view->state->availability.failovers) != TIME_DISTANT_PAST;
    if (system_setup(&view->header)->has_slow_timeouts)
        strip_add(strip, is_waiting && view->unexpected_violations == 0 ? 15 : 12, STYLE_DIM,
                  "--timeouts short is faster");
    sandbox_add_access_status(&view->header, strip);
    if (system->app.has_outage)
        add_app_status(&system->app.evidence, strip);
    if (!system->has_clients)
        return;

    const int64_t stopped_us = writes_current_outage_us(&system->writes, now_us);
    if (stopped_us > 0)
        strip_add(strip, 17, STYLE_BAD, "write outage for %s",
                  panel_format_outage(stopped_us).data);

    /* Lost writes outrank the verdict (priority 13 or 15); a count without losses ranks below a
     * violation. */
    const struct bar_counter count =
        format_write_count(system->writes.acknowledged, system->writes.lost);
    strip_add(strip, system->writes.lost > 0 ? 16 : 14, count.style, "%s", count.text);

    const struct system_setup *setup = system_setup(&view->header);
    if (setup->driver[0] != '\0' && setup->driver_timeout_us > 0)
        strip_add(strip, 7, STYLE_DIM, "%s, timeout %s", setup->driver,
                  summary_time(setup->driver_timeout_us).data);

    const uint64_t stale = system->stale.count;
    if (stale > 0)
        strip_add(strip, 15, STYLE_BAD, "%s stale read%s", short_count(stale).data, plural(stale));
}

/* ---- write bars ---- */

enum { CELL_DURABLE, CELL_LOST, CELL_NONE, CELL_UNKNOWN, CELL_UNSERVED };

static int app_cell(const struct app *app, int64_t from_us, int64_t to_us) {
    if (app_was_down(app, from_us, to_us))
        return CELL_UNSERVED;
    if (app->served_us == 0 || to_us <= app->baseline.all.first_us)
        return CELL_NONE;
    return from_us <= app->served_us ? CELL_DURABLE : CELL_UNKNOWN;
}

static void describe_app_bar(const struct state *state, struct bars *out) {
    const struct app *app = &system_state(state)->app;
    const struct summary summary = summary_of_app(&(struct summary){ .app = app_measure(state) });
    struct bar_counter *count = &out->counters[BAR_EXTRA];
    struct text text = text_init(count->text, sizeof count->text);
    out->extra_name = APP_NAME;
    out->marks[CELL_UNSERVED] = (struct bar_mark){ "░", NULL, STYLE_BAD, "app down or degraded" };
    count->style = app_is_down(app) ? STYLE_BAD : STYLE_PLAIN;

    if (app->served_us == 0)
        text_append(&text, "not served yet");
    else if (!app_is_checked(app))
        text_append(&text, app->condition == APP_STARTING ? "measuring baseline" : "no baseline");
    else
        text_appendf(&text, SUMMARY_APP_NAME " %s", summary_cell(&summary, SUMMARY_DOWNTIME).data);
    if (app->exit_count > 0)
        text_appendf(&text, ", %s exit%s", short_count(app->exit_count).data,
                     plural(app->exit_count));
}

static int write_cell(const struct view *view, uint8_t node, int64_t from_us, int64_t to_us,
                      int64_t now_us) {
    if (node == BAR_EXTRA)
        return app_cell(&system_state(view->state)->app, from_us, to_us);

    const enum write_outcome outcome =
        writes_outcome(&system_state(view->state)->writes, node, from_us, to_us);
    if (outcome == WRITES_DURABLE)
        return CELL_DURABLE;
    if (outcome == WRITES_LOST)
        return CELL_LOST;

    /* The event of an acknowledged write may come up to WRITES_LAG_US late. */
    return from_us <= now_us - WRITES_LAG_US ? CELL_NONE : CELL_UNKNOWN;
}

static void describe_bars(const struct view *view, struct bars *out) {
    const struct writes *writes = &system_state(view->state)->writes;
    const struct declared_kinds *kinds = &view->state->voters.kinds;
    const struct system_setup *setup = system_setup(&view->header);
    if (state_is_measured_by_work(view->state))
        service_describe_bars(view, out);
    if (!setup->has_clients && !setup->has_app)
        return;

    *out = (struct bars){
        .nodes = setup->has_clients ? set_all(view->node_count) : SET_EMPTY,
        .span_us = 60 * US_PER_S,
        .marks[CELL_DURABLE] = { "━", NULL, STYLE_GOOD, "acknowledged" },
        .marks[CELL_LOST] = { "✗", NULL, STYLE_BAD, "lost" },
        .marks[CELL_NONE] = { "·", NULL, STYLE_DIM, NULL },
        .marks[CELL_UNKNOWN] = { " ", NULL, STYLE_PLAIN, NULL },
        .choose_mark = write_cell,
        .total = format_write_count(writes->acknowledged, writes->lost),
    };

    if (setup->has_app)
        describe_app_bar(view->state, out);

    const bool by_leader = writes->span_count > 0 && writes->span[0].by_leader;
    text_format(out->title, sizeof out->title,
                "writes %s, last minute:", by_leader ? "to each node" : "of each client");

    const struct node_set without_client =
        set_minus(kinds_non_members(kinds), header_client_nodes(&view->header));
    for (uint8_t node = 0; node < view->node_count; node++) {
        out->counters[node] =
            format_write_count(writes->node[node].acknowledged, writes->node[node].lost);
        if (set_has(without_client, node))
            out->empty_reason[node] = "no client";
    }
}

/* ---- names ---- */

static void describe_node(const struct state *state, uint8_t node, int64_t now_us,
                          struct node_appearance *out) {
    (void)state;
    (void)node;
    (void)now_us;
    out->log_name = "log";
}

/* Only a member is known to listen on the clients' port. */
static struct short_text format_address(const struct view *view, uint8_t node) {
    const struct trace_header *header = &view->header;
    const struct short_text address = node_address(node, view->state->address_generation[node]);
    const uint32_t port = system_setup(header)->client_port;
    if (port == 0 || kinds_of_node(&header->programs.kinds, node) != KIND_MEMBER)
        return address;
    return short_format("%s:%u", address.data, port);
}

static void set_lag(struct panel *panel) {
    const struct system_node_state *node = &system_state(panel->view->state)->node[panel->node];
    if (!node->has_measured_lag || panel->status == STATUS_DOWN || panel->status == STATUS_LEADER)
        return;

    panel->is_behind = node->lag.status == LAG_BEHIND;
    if (panel->is_behind)
        panel->lag = short_format(
            "lag %s", panel_format_outage(time_minus(panel->now_us, node->lag.since_us)).data);
    else if (node->lag.status == LAG_SMALL)
        panel->lag = short_format("lag < %d s", (int)(LAG_RESOLUTION_US / US_PER_S));
    else
        panel->lag = short_format("lag unknown");
}

static void add_panel_lines(struct panel *panel) {
    const struct server_settings *settings = &system_state(panel->view->state)->settings;
    if (versions_differ(settings->version))
        panel_add_line(panel, STYLE_PLAIN, settings->version[panel->node]);
    panel->address = format_address(panel->view, panel->node);
    set_lag(panel);
    sandbox_set_loss(panel);
}

static void describe_title(const struct trace_header *header, int cols, struct run_title *out) {
    out->product = system_setup(header)->system_version;
    out->verdict_name = out->product;
    if (out->product[0] == '\0')
        return;

    /* For a built-in system, show only the options of the command. */
    if (system_find(out->command) != NULL) {
        out->command += strcspn(out->command, " ");
        out->command += strspn(out->command, " ");
    }

    /* Shorten the system's name until the title is not truncated and fits with a margin of one
     * column. */
    struct trace_header shortened = *header;
    for (size_t bytes = strlen(out->product) + 1; bytes > 1; bytes--) {
        struct text name = text_init(out->name, sizeof out->name);
        text_copy(system_setup(&shortened)->system_version, bytes, out->product);
        header_describe_system(&shortened, &name);
        if (!name.truncated && text_columns(name.data) <= cols - 2)
            return;
    }
}

static void assume_setup(struct trace_header *header) {
    system_setup(header)->has_clients = true;
    system_setup(header)->has_lookups = true;
}

const struct subject_tui system_tui = {
    .append_headline = append_headline,
    .add_status = add_status,
    .describe_node = describe_node,
    .add_panel_lines = add_panel_lines,
    .describe_title = describe_title,
    .describe_bars = describe_bars,
    .glyphs = sandbox_glyphs,
    .help = sandbox_help,
    .offer_faults = sandbox_offer_faults,
    .invert_fault = sandbox_undo_fault,
    .exec = &sandbox_exec,
    .fill_most_capable_header = assume_setup,
    .phrases[PHRASE_OTHER_CLUSTER_HELP] =
        "Type it, with its options: redis --min-replicas-to-write 1",
};
