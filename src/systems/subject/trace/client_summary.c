/* Computes and formats the metrics that come from the clients' writes. */
#include "systems/subject/trace/client_summary.h"

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/trace/availability.h"
#include "core/trace/kinds.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/summary.h"
#include "core/trace/summary_source.h"
#include "runtime/io/writer.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/writes.h"

/* ---- metrics ---- */

static bool ends_in_outage(const struct write_metrics *metrics) {
    return metrics->until_us - metrics->last_durable_us > WRITES_GAP_US;
}

/* Fills in the downtime of each client and the stale reads.  Zero stale reads are reported only
 * after a read-back. */
static void measure_clients(struct summary *self, const struct state *state, int64_t now_us) {
    struct client_summary *clients = client_summary(self);
    const struct writes *writes = &system_state(state)->writes;
    const struct stale_reads *stale = &system_state(state)->stale;
    const struct node_set with_client = system_state(state)->client_nodes;

    for (uint8_t client = 0; client < CLIENTS_MAX && writes->client_span_count > 0; client++) {
        if (!set_has(with_client, client) &&
            (client != CLIENT_EXTERNAL || !writes->has_external_client))
            continue;

        const struct write_metrics metrics = writes_metrics_of_client(writes, client, 0, now_us);
        clients->client_downtime_us[client] = metrics.downtime_us;
        clients->is_client_down[client] = ends_in_outage(&metrics);
    }

    if (stale->count > 0 || (stale->lookups > 0 && writes_are_checked(writes)))
        clients->stale_reads = (int64_t)stale->count;
    clients->longest_stale = stale->longest;
}

/* Fills in the write metrics.  They stay unmeasured if no write was ever acknowledged, because the
 * clients themselves may be broken. */
static void measure_writes(struct summary *self, const struct state *state, int64_t now_us) {
    const struct writes *writes = &system_state(state)->writes;
    if (writes->acknowledged == 0)
        return;

    const struct write_metrics metrics = writes_metrics(writes, 0, now_us);
    self->downtime_us = metrics.downtime_us;
    self->longest_outage = state_longest_write_outage(state, 0, now_us);
    self->is_ongoing[SUMMARY_DOWNTIME] = ends_in_outage(&metrics);
    self->is_longest_outage_ongoing = self->is_ongoing[SUMMARY_DOWNTIME] &&
                                      metrics.longest_gap_from_us >= metrics.last_durable_us;
    self->split_brain_us = metrics.split_brain_us;
    self->split_brain_nodes = metrics.split_brain_nodes;

    const bool are_checked = writes_are_checked(writes) && !writes->stores_nothing;
    if (writes->lost > 0 || are_checked)
        self->lost_writes = (int64_t)writes->lost;
    if (writes->repeated > 0 || are_checked)
        self->repeated_writes = (int64_t)writes->repeated;
    measure_clients(self, state, now_us);
}

static void measure(struct summary *self, const struct state *state, int64_t now_us) {
    const struct system_state *system = system_state(state);
    if (!system->has_clients)
        return;

    self->counts_writes = true;
    self->stores_nothing = system->writes.stores_nothing;
    self->acknowledged_writes = system->writes.acknowledged;
    self->downtime_place = system->writes.has_external_client ? "external" : NULL;

    struct client_summary *clients = client_summary(self);
    clients->has_external_client = system->writes.has_external_client;
    clients->client_restarts = system->writes.client_restarts;
    clients->slow_writes = system->writes.slow_writes;
    clients->rolled_back_writes = system->writes.rolled_back;
    clients->stale_reads = SUMMARY_UNMEASURED;
    for (uint8_t client = 0; client < CLIENTS_MAX; client++)
        clients->client_downtime_us[client] = SUMMARY_UNMEASURED;

    if (self->leadership != LEADERSHIP_NEVER)
        measure_writes(self, state, now_us);

    /* Two working leaders are a split brain, even if only one of them accepts writes. */
    const struct work_metrics work = work_metrics(&system->work, now_us);
    if (!system->has_store && work.split_brain_us > time_max(self->split_brain_us, 0)) {
        self->split_brain_us = work.split_brain_us;
        self->split_brain_nodes = work.longest_overlap.nodes;
    }

    /* It is unknown whether a blocked port separated the primaries. */
    if (self->is_multi_primary && system->had_firewall_rule && self->split_brain_us == 0)
        self->split_brain_us = SUMMARY_UNMEASURED;
}

static struct node_set split_brain_at(const struct state *state, int64_t now_us) {
    const struct availability *now = state_system_availability(state);
    if (!now->has_conflict)
        return SET_EMPTY;

    /* now->since_us is when these nodes began to claim the leadership together. */
    return writes_metrics(&system_state(state)->writes, now->since_us, now_us).split_brain_nodes;
}

/* ---- intervals ---- */

static void report_intervals(const struct state *state, int64_t now_us,
                             const struct interval_listener *listener) {
    writes_report_intervals(&system_state(state)->writes, now_us, listener);
}

static void on_write_interval(void *context, bool is_gap, int64_t from_us, int64_t until_us) {
    summary_intervals_add(context, is_gap ? SUMMARY_DOWNTIME : SUMMARY_SPLIT_BRAIN, from_us,
                          until_us);
}

/* Intervals are final only at the end of the run, because a write may still turn out to be lost.
 * The state keeps only the latest spans, so the intervals of evicted spans are taken from the
 * previous copy of the state. */
static void update_intervals(struct summary_intervals *self, const struct state *state,
                             int64_t now_us, bool is_end) {
    const struct interval_listener listener = { on_write_interval, self };
    if (is_end) {
        report_intervals(state, now_us, &listener);
        return;
    }

    PRIVATE_DATA_FITS(struct writes, struct summary_intervals);
    struct writes *before = PRIVATE_DATA(struct writes, self);
    if (before->acknowledged > 0)
        writes_report_evicted_intervals(before, system_state(state)->writes.evicted.until_us,
                                        &listener);
    *before = system_state(state)->writes;
}

/* ---- formatting ---- */

static bool has_client_with_downtime(const struct summary *self) {
    const struct client_summary *clients = client_summary(self);
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (clients->client_downtime_us[client] > 0)
            return true;
    }

    return false;
}

void summary_describe_clients(const struct summary *self, struct text *out) {
    const struct client_summary *clients = client_summary(self);
    if (!has_client_with_downtime(self))
        return;

    const char *before = "downtime of each client: ";
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (clients->client_downtime_us[client] == SUMMARY_UNMEASURED)
            continue;

        text_appendf(out, "%s%s%s", before, clients->is_client_down[client] ? "at least " : "",
                     summary_time(clients->client_downtime_us[client]).data);
        if (client == CLIENT_EXTERNAL)
            text_append(out, " outside the cluster");
        else
            text_appendf(out, " on %s", node_name(client));
        before = ", ";
    }
}

void summary_describe_client_anomalies(const struct summary *self, const char *prefix,
                                       struct text *out) {
    const struct client_summary *clients = client_summary(self);
    if (!self->counts_writes)
        return;

    if (self->repeated_writes > 0) {
        text_append(out, prefix);
        writes_describe_repeated((uint64_t)self->repeated_writes, out);
        text_append_char(out, '\n');
    }

    if (clients->rolled_back_writes > 0) {
        text_append(out, prefix);
        writes_describe_rolled_back(clients->rolled_back_writes, out);
        text_append_char(out, '\n');
    }

    if (clients->client_restarts > 0)
        text_appendf(out, "%s%s client%s exited and had to be restarted\n", prefix,
                     short_count(clients->client_restarts).data, plural(clients->client_restarts));
    if (clients->slow_writes > 0)
        text_appendf(out, "%s%s write%s kept a client waiting for more than %s\n", prefix,
                     short_count(clients->slow_writes).data, plural(clients->slow_writes),
                     short_seconds(SLOW_WRITE_US).data);
}

void summary_describe_stale(const struct summary *self, struct text *out) {
    const struct client_summary *clients = client_summary(self);
    if (!self->counts_writes || clients->stale_reads == SUMMARY_UNMEASURED)
        text_append(out, "stale reads not measured");
    else
        stale_describe((uint64_t)clients->stale_reads, &clients->longest_stale, out);
}

/* ---- JSON ---- */

static const char *client_key(uint8_t client) {
    return client == CLIENT_EXTERNAL ? EXTERNAL_CLIENT_NAME : node_name(client);
}

/* Writes the JSON member `clients`: per-client downtime and stale reads. */
static void write_clients(struct writer *self, const struct summary *summary) {
    const struct client_summary *clients = client_summary(summary);
    const struct stale_interval *longest = &clients->longest_stale;
    writer_begin(self, "clients", '{');
    writer_put(self, "downtime_of", clients->has_external_client ? EXTERNAL_CLIENT_NAME : "all");
    writer_begin(self, "downtime_us", '{');
    for (uint8_t client = 0; client < CLIENTS_MAX; client++) {
        if (clients->client_downtime_us[client] != SUMMARY_UNMEASURED)
            writer_put(self, client_key(client), clients->client_downtime_us[client]);
    }

    writer_end(self);
    writer_put(self, "restarts", clients->client_restarts);
    if (clients->rolled_back_writes > 0)
        writer_put(self, "rolled_back_writes", clients->rolled_back_writes);
    writer_measured(self, "stale_reads", clients->stale_reads);
    if (clients->stale_reads > 0) {
        writer_begin(self, "longest_stale", '{');
        writer_put(self, "from_us", longest->from_us);
        writer_put(self, "length_us", stale_length_us(longest));
        writer_put(self, "client", client_key(longest->client));
        if (longest->server != NODE_NONE)
            writer_put(self, "server", node_name(longest->server));
        writer_end(self);
    }

    writer_end(self);
}

void client_summary_write_missing_writes(struct writer *self, const struct writes *writes) {
    if (set_is_empty(writes->read_separately))
        return;

    writer_begin(self, "missing_writes", '{');
    for (uint8_t node = 0; node < NODES_MAX; node++) {
        const struct missing_writes *missing = &writes->node[node].missing;
        if (!set_has(writes->read_separately, node))
            continue;

        writer_begin(self, node_name(node), '{');
        writer_put(self, "count", missing->count);
        if (missing->count > 0) {
            writer_put(self, "from_us", missing->from_us);
            writer_put(self, "until_us", missing->until_us);
        }
        writer_end(self);
    }

    writer_end(self);
}

/* ---- summary source ---- */

static const struct summary_source by_writes = {
    .measure = measure,
    .split_brain_at = split_brain_at,
    .collect_intervals = update_intervals,
    .longest_outage = state_longest_write_outage,
    .list_intervals = report_intervals,
    .write_json = write_clients,
};

const struct summary_source *client_summary_source(const struct state *state) {
    return system_state(state)->has_clients ? &by_writes : NULL;
}

bool client_summary_of_store(const struct state *state, int64_t now_us, struct summary *out) {
    if (!system_state(state)->has_store || !state_is_ready(state))
        return false;

    struct availability leaders = system_state(state)->store;
    availability_accumulate(&leaders, state->separated_us, now_us);
    *out = summary_from_source(&by_writes, state, &leaders, now_us);
    out->source = client_summary_source(state);
    return true;
}
