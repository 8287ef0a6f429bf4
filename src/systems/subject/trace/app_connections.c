/* Classifies snapshots of the application's connections, and times each symptom. */
#include "systems/subject/trace/app_connections.h"

#include "core/base/time.h"

#define NOTABLE_US (2 * US_PER_S) /* a shorter symptom is part of any failover */

/* Returns the nodes with which the application shows this symptom. */
static struct node_set nodes_with(enum connection_symptom symptom,
                                  const struct app_connections *snapshot,
                                  struct node_set old_primaries) {
    const struct node_set silent = set_minus(snapshot->connecting, snapshot->responding);
    const struct node_set retried =
        set_union(set_intersect(snapshot->connecting, old_primaries), silent);
    const bool has_other = !set_is_empty(set_minus(snapshot->responding, retried));

    switch (symptom) {
    case CONNECTION_PROXY_KEEPS:
        return set_intersect(snapshot->kept_by_proxy, old_primaries);
    case CONNECTION_BLOCKED:
        return snapshot->blocked;
    case CONNECTION_IN_USE:
        return set_intersect(snapshot->in_use, old_primaries);
    case CONNECTION_RETRIES:
        return !has_other && set_count(retried) == 1 ? retried : SET_EMPTY;
    case CONNECTION_IDLE:
        return set_intersect(snapshot->idle, old_primaries);
    case CONNECTION_ALSO_RETRIES:
        return has_other ? retried : SET_EMPTY;
    case CONNECTION_NONE:
        break;
    }

    return SET_EMPTY;
}

/* Counts a pause as part of CONNECTION_RETRIES once the same node is tried again. */
static void track_back_off(struct app_connection_history *self,
                           const struct app_connections *snapshot, struct app_cluster_view cluster,
                           int64_t step_us) {
    struct app_finding *finding = &self->finding[CONNECTION_RETRIES];
    const struct node_set active = set_union(snapshot->connecting, snapshot->responding);
    if (set_is_empty(active)) {
        self->pause_us += self->is_retrying ? step_us : 0;
        return;
    }

    const struct node_set retried = nodes_with(CONNECTION_RETRIES, snapshot, cluster.old_primaries);
    if (self->is_retrying && finding->duration_us > 0 && set_has(retried, finding->node)) {
        finding->duration_us += self->pause_us;
        self->wrong_node_us += self->pause_us;
        self->longest_pause_us = time_max(self->longest_pause_us, self->pause_us);
    }

    self->pause_us = 0;
    self->is_retrying = !set_is_empty(retried);
    if (cluster.is_available)
        self->contacted = set_union(self->contacted, active);
}

void app_connections_add_snapshot(struct app_connection_history *self,
                                  const struct app_connections *snapshot,
                                  struct app_cluster_view cluster, int64_t now_us) {
    if (self->first_us == 0)
        self->first_us = self->last_us = now_us;

    const int64_t step_us = cluster.is_available ? now_us - self->last_us : 0;
    const int64_t blocked_us = snapshot->blocked_ms * US_PER_MS;
    self->last_us = now_us;
    self->available_us += step_us;
    self->current_symptoms = 0;
    self->has_one_address = snapshot->has_one_address;
    track_back_off(self, snapshot, cluster, step_us);

    for (enum connection_symptom symptom = 0; symptom < CONNECTION_NONE; symptom++) {
        struct app_finding *finding = &self->finding[symptom];
        const struct node_set nodes = nodes_with(symptom, snapshot, cluster.old_primaries);
        const bool is_blocked = symptom == CONNECTION_BLOCKED;
        if (set_is_empty(nodes) || (!is_blocked && !cluster.is_available))
            continue;

        self->current_symptoms |= (uint8_t)(1 << symptom);
        if (is_blocked && blocked_us < finding->duration_us && set_has(nodes, finding->node))
            continue;

        /* Time counts for one node only. */
        if (finding->duration_us == 0 || !set_has(nodes, finding->node))
            *finding = (struct app_finding){ .node = set_first(nodes) };
        finding->is_silent = !set_has(snapshot->responding, finding->node);
        finding->is_old_primary = set_has(cluster.old_primaries, finding->node);
        finding->duration_us = is_blocked ? blocked_us : finding->duration_us + step_us;
    }

    if ((self->current_symptoms &
         (1 << CONNECTION_IN_USE | 1 << CONNECTION_RETRIES | 1 << CONNECTION_ALSO_RETRIES)) != 0)
        self->wrong_node_us += step_us;
    if (set_has(snapshot->open, self->finding[CONNECTION_IDLE].node))
        self->idle_closed_us = 0;
    app_connections_note_close(self, snapshot, now_us);
}

void app_connections_note_close(struct app_connection_history *self,
                                const struct app_connections *snapshot, int64_t now_us) {
    const struct app_finding *idle = &self->finding[CONNECTION_IDLE];
    if (idle->duration_us > 0 && self->idle_closed_us == 0 && !set_has(snapshot->open, idle->node))
        self->idle_closed_us = now_us;
}

bool app_connections_symptom_dominates(const struct app_connection_history *self,
                                       enum connection_symptom symptom) {
    const int64_t duration_us = self->finding[symptom].duration_us;
    /* A last pause that fits an exponential back-off is no evidence against the retries. */
    const int64_t back_off_us =
        symptom == CONNECTION_RETRIES ? time_min(self->pause_us, 2 * self->longest_pause_us) : 0;
    const int64_t total_us = symptom == CONNECTION_BLOCKED ? self->last_us - self->first_us
                                                           : self->available_us - back_off_us;
    const bool shares = (symptom == CONNECTION_IN_USE || symptom == CONNECTION_RETRIES) &&
                        duration_us >= self->wrong_node_us / 5;
    return duration_us >= NOTABLE_US &&
           (shares ? self->wrong_node_us : duration_us) >= total_us / 2;
}

enum connection_symptom app_connections_main_symptom(const struct app_connection_history *self) {
    enum connection_symptom longest = CONNECTION_NONE;
    int64_t longest_us = NOTABLE_US - 1;

    for (enum connection_symptom symptom = 0; symptom < CONNECTION_NONE; symptom++) {
        if (app_connections_symptom_dominates(self, symptom))
            return symptom;
        if (self->finding[symptom].duration_us > longest_us) {
            longest = symptom;
            longest_us = self->finding[symptom].duration_us;
        }
    }

    return longest;
}

bool app_connections_have_symptom(const struct app_connection_history *self) {
    return app_connections_main_symptom(self) != CONNECTION_NONE;
}

void app_connections_append_brief(const struct app_connection_history *self, struct text *out) {
    static const char *const phrases[CONNECTION_NONE] = {
        [CONNECTION_PROXY_KEEPS] = "is proxied to", [CONNECTION_BLOCKED] = "waits on",
        [CONNECTION_IN_USE] = "still uses",         [CONNECTION_RETRIES] = "retries",
        [CONNECTION_IDLE] = "is idle on",           [CONNECTION_ALSO_RETRIES] = "also tries",
    };

    for (enum connection_symptom symptom = 0; symptom < CONNECTION_NONE; symptom++) {
        if ((self->current_symptoms >> symptom & 1) != 0 &&
            self->finding[symptom].duration_us >= NOTABLE_US) {
            text_appendf(out, "%s %s", phrases[symptom], node_name(self->finding[symptom].node));
            return;
        }
    }
}
