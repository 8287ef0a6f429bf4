/* The part of struct state that is specific to real systems and services.  It is computed from the
 * events of a run. */
#pragma once

#include <stdint.h>

#include "core/base/node.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "core/trace/subject_trace.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/addresses.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/component.h"
#include "systems/subject/trace/failure_context.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/jobs.h"
#include "systems/subject/trace/lag.h"
#include "systems/subject/trace/log_quotes.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/packet_rules.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/stale.h"
#include "systems/subject/trace/tokens.h"
#include "systems/subject/trace/work.h"
#include "systems/subject/trace/configuration.h"
#include "systems/subject/trace/procedures.h"
#include "systems/subject/trace/writes.h"

extern const struct subject_trace system_trace, service_trace;

struct system_node_state {
    bool has_running_action;
    bool is_powered_on_by_peer; /* another node powered this one on since its last `revive` */
    uint32_t fence_count;       /* includes fencings while the node was down */
    uint8_t component[COMPONENT_COUNT]; /* enum component_status */
    bool has_measured_lag;              /* at any time in the run */
    struct lag lag;
};

struct system_state {
    /* Copied from the trace header; see system_setup.h.  has_work means that the nodes print their
     * work (work.h). */
    bool has_clients, has_store, has_work, has_roles_by_work, has_manager;
    struct node_set system_nodes, client_nodes;
    char leader_role_name[EVENT_WORD_BYTES];
    struct failure_detector detector;
    int64_t configured_wait_timeout_us, declared_failover_us;

    struct availability store; /* leaders and failovers of a service's lock store */
    struct system_node_state node[NODES_MAX];
    struct addresses addresses;
    /* Added by the `block` command; state.obstructed holds their nodes. */
    struct packet_rules packet_rules;
    bool had_firewall_rule;
    struct writes writes;
    struct power_losses power;
    struct health health;
    struct stale_reads stale;
    struct log_search log_search;
    struct log_quotes quotes;
    struct failure_context failure;
    struct server_settings settings;
    struct last_call last_call;
    struct procedures procedures;
    struct app app;
    struct work work; /* only with has_work */
    struct tokens tokens;
    struct jobs jobs;
};
PRIVATE_DATA_FITS(struct system_state, struct state);
#define system_state(state) PRIVATE_DATA(struct system_state, state)

/* Returns true if downtime and split brain are measured by the work that the nodes print.  If a
 * custom system also has clients, their writes are measured instead. */
bool state_is_measured_by_work(const struct state *state);

/* Returns the expected failover time, which is the time unit `P` of scenarios.  After startup, it
 * reflects the settings that the nodes reported. */
static inline int64_t state_failover_us(const struct state *state) {
    return state->cluster.timers.vote_timeout_us;
}

/* Returns how long a failover or recovery may take: `wait-timeout` if set, otherwise 4 *
 * state_failover_us() + 30 s. */
int64_t state_recovery_timeout_us(const struct state *state);

struct node_set state_nodes_with_action(const struct state *state);
/* Returns true if a SYSTEM_EVENT_SERVER_EXIT was caused by a fault or an action. */
bool state_exit_is_expected(const struct state *state, const struct event *event);
/* Returns the longest period since from_us in which the clients could not write. */
struct outage state_longest_write_outage(const struct state *state, int64_t from_us,
                                         int64_t now_us);

/* Returns the leaders and failovers of a real system.  For a service, returns those of its lock
 * store. */
const struct availability *state_system_availability(const struct state *state);

static inline struct node_set state_store_nodes(const struct state *state) {
    return state->voters.by_status[VOTER_STATUS_STORE];
}

/* Returns the nodes outside the lock store.  For a service, these are its instances. */
static inline struct node_set state_instances(const struct state *state) {
    return set_minus(set_all(state->cluster.node_count), state_store_nodes(state));
}

/* Returns true if the run has a lock store, but the store has no running leader that accepts the
 * instances' packets. */
bool state_store_is_unavailable(const struct state *state);
