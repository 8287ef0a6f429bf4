/* Selects the clients that write and read, and describes what they are waiting for. */
#include "systems/workload/workload.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/cuts.h"
#include "core/trace/event.h"
#include "core/trace/kinds.h"
#include "core/trace/voters.h"
#include "runtime/program/host.h"
#include "systems/network/virtual_network.h"
#include "systems/node/members.h"
#include "systems/node/query.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/health.h"
#include "systems/subject/trace/lag.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/clients.h"
#include "systems/workload/lag_meter.h"
#include "systems/workload/lookups.h"
#include "systems/workload/replica_comparison.h"

/* A read round waits this many failover times for a restarted node. */
enum { REJOIN_WAIT_FAILOVERS = 4 };
/* While the external client is not served, a fresh one is started this often. */
#define FRESH_CLIENT_INTERVAL_US (5 * US_PER_S)

void workload_init(struct workload *self, struct members *members,
                   const struct virtual_network *network, struct event_sink *sink) {
    self->host = members->host;
    self->setup = members->setup;
    self->members = members;
    self->network = network;
    self->clients.sink = sink;
    self->comparison.clients = &self->clients;
    self->comparison.is_by_status = setup_checks_status_only(self->setup);
    if (self->comparison.is_by_status)
        replica_comparison_request(&self->comparison); /* the start depends on it */
    self->clients.stores_nothing = self->setup->stores_nothing;
    self->clients.is_multi_primary = header_is_multi_primary(&self->host->header);
}

void workload_close(struct workload *self) {
    clients_free(&self->clients);
    lag_meter_free(&self->lag_meter);
}

/* Returns the clients, with their clock set to the present. */
static struct clients *clients_of(struct workload *self) {
    self->clients.now_us = self->host->sim.network.now_us;
    return &self->clients;
}

static struct node_set data_members(const struct host *host) {
    struct node_set found = SET_EMPTY;
    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (health_role_holds_data(host->node[id].reported.role))
            found = set_with(found, id);
    }

    return set_minus(found, kinds_non_members(&host->header.programs.kinds));
}

void workload_handle_node_down(struct workload *self, uint8_t id) {
    clients_handle_node_down(clients_of(self), id);
    replica_comparison_handle_node_down(&self->comparison, id);
    lag_meter_record(&self->lag_meter, id, (struct lag_report){}, self->clients.now_us);
    self->client_error[id][0] = '\0';

    const struct host *host = self->host;
    struct node_set live = SET_EMPTY;
    for (uint8_t node = 0; node < host->header.cluster.node_count; node++)
        live = host->sim.network.node[node].alive ? set_with(live, node) : live;
    const struct node_set store = header_store_nodes(&host->header);
    rollback_handle_stop(&self->rollback, set_is_empty(store) ? data_members(host) : store, live);
}

struct consumed_path {
    char data[PATH_MAX];
};

static struct consumed_path consumed_path(const struct workload *self) {
    struct consumed_path path;
    ENSURE(
        text_format_exact(path.data, sizeof path.data, "%s/consumed", self->members->shared_dir));
    return path;
}

void workload_handle_backup(struct workload *self) {
    struct stat status;
    self->consumed_bytes = lstat(consumed_path(self).data, &status) == 0 ? status.st_size : 0;
}

/* A node could have put a link there, which must not be followed outside its sandbox. */
static void roll_back_consumed(struct workload *self) {
    const int fd = open(consumed_path(self).data, O_WRONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
    if (fd < 0 ? errno != ENOENT : ftruncate(fd, self->consumed_bytes) != 0)
        network_emit_note(&self->host->sim.network, NOTE_WARNING,
                          text_temp("cannot roll back $SHARED_DIR/consumed: %s", strerror(errno)));
    if (fd >= 0)
        close(fd);
}

void workload_handle_restart(struct workload *self, uint8_t id, struct job_history *jobs) {
    struct network *network = &self->host->sim.network;
    struct node_set to_restore = SET_EMPTY;
    for (uint8_t node = 0; node < network->config.node_count; node++)
        to_restore = network->node[node].is_restored ? set_with(to_restore, node) : to_restore;
    if (!rollback_handle_start(&self->rollback, id, to_restore, network->now_us))
        return;

    struct event event;
    system_event_init(&event, network->now_us, SYSTEM_EVENT_RESTORED, NODE_NONE);
    event.span_from_us = self->rollback.from_us;
    system_event(&event)->job_count = job_history_roll_back(jobs, self->rollback.from_us);
    clients_roll_back(&self->clients, self->rollback.from_us, self->rollback.until_us);
    network_emit(network, &event);
    roll_back_consumed(self);
}

/* ---- results ---- */

/* `details` holds the status and last line of a client that has exited, or "".  During startup,
 * client_error reports this instead. */
static void emit_client_failure(struct workload *self, enum system_event_kind kind, uint8_t client,
                                const char *details) {
    if (!self->is_measuring)
        return;

    struct network *network = &self->host->sim.network;
    struct event event;
    char *line;
    system_event_init(&event, network->now_us, kind, node_of_client(client));
    system_event(&event)->exit_status = (uint8_t)strtoul(details, &line, 10);
    text_copy(event.custom_text, sizeof event.custom_text, line + strspn(line, " "));
    network_emit(network, &event);
}

/* `reply` is the external client's: `yes`, or `no` or `unknown` with an optional reason. */
static void on_external_reply(struct workload *self, const char *reply) {
    const char *reason = reply + strcspn(reply, " ");
    reason += strspn(reason, " ");
    if (text_starts_with(reply, "yes")) {
        self->external_error[0] = '\0';
        self->fresh_client_us = self->host->sim.network.now_us;
        self->served_fresh_clients = 0;
    } else if (reason[0] != '\0') {
        text_copy(self->external_error, sizeof self->external_error, reason);
    }
}

/* The first fresh client may only have been quicker than the running one. */
static void on_fresh_client_served(struct workload *self) {
    struct network *network = &self->host->sim.network;
    if (++self->served_fresh_clients < 2)
        return;

    struct event event;
    system_event_init(&event, network->now_us, SYSTEM_EVENT_CLIENT_STUCK, NODE_NONE);
    text_copy(event.custom_text, sizeof event.custom_text, self->external_error);
    network_emit(network, &event);
}

bool workload_handle_client_line(struct workload *self, uint8_t client, const char *line) {
    char result_word[24] = "", node[24] = "";
    (void)sscanf(line, "%*s %23s %23s", result_word, node);

    if (text_starts_with(line, "wrote ")) {
        /* "wrote yes [LEADER]" is an acknowledged write; LEADER is the node that took it. */
        clients_complete_write(clients_of(self), client, text_equal(result_word, "yes"),
                               query_find_node(self->host, node));
        if (text_equal(result_word, "yes"))
            self->client_error[client][0] = '\0';
        if (client == CLIENT_EXTERNAL)
            on_external_reply(self, line + strlen("wrote "));
    } else if (text_equal(line, "fresh-client-served")) {
        on_fresh_client_served(self);
    } else if (text_starts_with(line, "looked-up ")) {
        const enum lookup_result result = text_equal(result_word, "found")     ? LOOKUP_FOUND
                                          : text_equal(result_word, "missing") ? LOOKUP_MISSING
                                                                               : LOOKUP_UNKNOWN;
        clients_complete_lookup(clients_of(self), client, result,
                                query_find_node(self->host, node));
    } else if (text_starts_with(line, "client-exits ")) {
        emit_client_failure(self, SYSTEM_EVENT_CLIENT_EXIT, client, line + strlen("client-exits "));
    } else if (text_equal(line, "client-silent")) {
        emit_client_failure(self, SYSTEM_EVENT_CLIENT_SILENT, client, "");
    } else if (text_starts_with(line, "client-error ")) {
        text_copy(self->client_error[client], sizeof self->client_error[client],
                  line + strlen("client-error "));
        if (client == CLIENT_EXTERNAL)
            text_copy(self->external_error, sizeof self->external_error,
                      line + strlen("client-error "));
    } else {
        return false;
    }

    return true;
}

static void handle_found(struct workload *self, uint8_t id, const char *printed) {
    char first[24] = "", second[24] = "";
    uint64_t number;
    (void)sscanf(printed, "%23s %23s", first, second);

    if (second[0] == '\0' && text_parse_uint(first, strlen(first), &number)) {
        clients_record_found(clients_of(self), id, number);
    } else if (first[0] != '\0') {
        struct text shown = text_local(61);
        text_append_redacted(&shown, printed, strlen(printed));
        host_report_protocol_error(self->host, id, PROTOCOL_ERROR_LINE,
                                   "'s client read `%s`; expected one number per line", shown.data);
    }
}

bool workload_handle_node_line(struct workload *self, uint8_t id, const char *line) {
    if (text_starts_with(line, "read ")) {
        /* "read complete" ends a read without error.  Once a client has printed something other
         * than a number, its reads no longer count. */
        clients_complete_read(clients_of(self), id,
                              text_equal(line, "read complete") &&
                                  self->host->node[id].protocol_errors == 0);
    } else if (text_starts_with(line, "found ")) {
        handle_found(self, id, line + strlen("found "));
    } else if (text_starts_with(line, "replica-line ")) {
        replica_comparison_handle_line(&self->comparison, id, line + strlen("replica-line "));
    } else if (text_starts_with(line, "replica-fails ")) {
        replica_comparison_end_read(&self->comparison, id, line + strlen("replica-fails "));
    } else if (text_equal(line, "replica-done")) {
        replica_comparison_end_read(&self->comparison, id, NULL);
    } else {
        return workload_handle_client_line(self, id, line);
    }

    return true;
}

void workload_emit_events(struct workload *self) {
    struct clients *clients = clients_of(self);
    const struct node_set failed = clients_emit_events(clients);

    if (!set_is_empty(failed)) {
        struct text log = text_local(NOTE_BYTES);
        query_append_log_tail(self->host, set_first(failed), &log);
        network_emit_note(&self->host->sim.network, NOTE_WARNING,
                          text_temp("reading back through %s failed, or found no recent write%s",
                                    short_set(failed).data, log.data));
    }

    /* The user's request expires once no read round is pending. */
    self->is_read_forced &= clients->read_requested_us != 0;
}

/* ---- writing ---- */

/* Starts a second client beside an external client that is not served, to tell a cluster that is
 * down from a driver that refuses it. */
static void drive_fresh_client(struct workload *self) {
    const int64_t now_us = self->host->sim.network.now_us;
    if (now_us < self->fresh_client_us + FRESH_CLIENT_INTERVAL_US ||
        set_is_empty(query_leaders(self->host)))
        return;

    self->fresh_client_us = now_us;
    const size_t number = clients_allocate_spare_number(clients_of(self));
    if (number != 0)
        members_send(self->members, CLIENT_EXTERNAL, text_temp("fresh-client %zu", number));
}

void workload_drive_client(struct workload *self, uint8_t client, bool is_ready) {
    self->is_measuring = is_ready;
    if (client != CLIENT_EXTERNAL && !set_has(header_client_nodes(&self->host->header), client))
        return;

    const size_t to_write = clients_begin_write(clients_of(self), client);
    if (to_write != 0)
        members_send(self->members, client, text_temp("write %zu", to_write));
    if (is_ready && client == CLIENT_EXTERNAL)
        drive_fresh_client(self);
    if (!is_ready || !self->setup->has_lookups)
        return;

    const size_t to_look_up = clients_begin_lookup(&self->clients, client);
    if (to_look_up != 0)
        members_send(self->members, client, text_temp("lookup %zu", to_look_up));
}

/* Returns the invocation time of the newest acknowledged write that counts for the start, or 0.  If
 * there is an external client, only its writes count. */
static int64_t newest_at_start_us(const struct workload *self) {
    const size_t number = self->clients.client[CLIENT_EXTERNAL].last_acknowledged;
    if (!self->setup->has_external_client)
        return self->clients.newest_invoked_us;
    return number != 0 ? self->clients.writes[number - 1].invoked_us : 0;
}

/* Returns true if there are no clients, or a write invoked in the last 3 s has succeeded. */
static bool writes_succeed(const struct workload *self, int64_t newest_us) {
    return !self->setup->has_clients ||
           (newest_us > 0 && self->host->sim.network.now_us - newest_us < 3 * US_PER_S);
}

/* Returns the first client that has reported an error, or NODE_NONE.  Once a node's client has
 * succeeded, only the external client can delay the start. */
static uint8_t failing_client(const struct workload *self) {
    const bool only_external =
        self->setup->has_external_client && self->clients.newest_invoked_us != 0;
    for (uint8_t id = only_external ? CLIENT_EXTERNAL : 0; id < CLIENTS_MAX; id++) {
        if (self->client_error[id][0] != '\0')
            return id;
    }

    return NODE_NONE;
}

struct node_set workload_pending_statuses(const struct workload *self) {
    const struct replica_comparison *comparison = &self->comparison;
    return comparison->is_by_status && comparison->is_active
               ? set_minus(data_members(self->host), comparison->matched)
               : SET_EMPTY;
}

bool workload_has_started(const struct workload *self) {
    return writes_succeed(self, newest_at_start_us(self)) &&
           set_is_empty(set_intersect(workload_pending_statuses(self), query_running(self->host)));
}

bool workload_has_startup_error(const struct workload *self) {
    return newest_at_start_us(self) == 0 && failing_client(self) != NODE_NONE;
}

uint8_t workload_describe_startup_delay(const struct workload *self, struct text *out) {
    const uint8_t failing = failing_client(self);
    const uint8_t unhealthy = set_first(workload_pending_statuses(self));
    if (unhealthy != NODE_NONE) {
        const char *reason = self->comparison.nodes[unhealthy].last_error;
        text_appendf(out, "%s has not passed the replica check%s%s", node_name(unhealthy),
                     reason[0] != '\0' ? ": " : "", reason);
        return unhealthy;
    }

    if (self->setup->has_external_client && self->clients.newest_invoked_us != 0) {
        text_append(out, "the external client, which does not run on a node, cannot write (--set "
                         "external-client=no runs without it)");
        if (failing != NODE_NONE)
            text_appendf(out, "; it %s", self->client_error[CLIENT_EXTERNAL]);
        return NODE_NONE;
    }

    if (failing != NODE_NONE) {
        text_appendf(out, "no write succeeds (--client none runs without a client); %s %s",
                     client_name(failing).data, self->client_error[failing]);
        return NODE_NONE;
    }

    text_append(out, "no client replies `yes` to a write (--client none runs without a client)");
    return set_first(header_client_nodes(&self->host->header));
}

/* ---- comparing replicas ---- */

static struct replica_comparison *comparison_of(struct workload *self) {
    (void)clients_of(self);
    return &self->comparison;
}

/* Returns the leader and the running nodes with working links to it in both directions, or the
 * empty set if they are not a majority of the running voters. */
static struct node_set majority_side_of(const struct host *host, uint8_t leader) {
    const struct node_set reachable =
        set_intersect(query_running(host), cuts_two_way_peers(&host->sim.network.cuts, leader));
    const struct node_set voters = query_running_voters(host, leader);
    return set_is_empty(voters) ||
                   2 * set_count(set_intersect(reachable, voters)) > set_count(voters)
               ? reachable
               : SET_EMPTY;
}

/* Returns the leaders whose data counts.  Of competing leaders, that is the one with a majority. */
static struct node_set reference_leaders(const struct host *host) {
    struct node_set leaders = query_leaders(host);
    if (set_count(query_distinct_leaders(host)) == 1)
        return leaders;

    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (set_has(leaders, id) && set_is_empty(majority_side_of(host, id)))
            leaders = set_without(leaders, id);
    }

    return set_count(leaders) == 1 || header_is_multi_primary(&host->header) ? leaders : SET_EMPTY;
}

void workload_request_comparison(struct workload *self) {
    if (self->setup->compares_members)
        replica_comparison_request(comparison_of(self));
}

void workload_handle_role_change(struct workload *self, uint8_t id) {
    replica_comparison_handle_role_change(comparison_of(self), id);
}

void workload_tick_comparison(struct workload *self) {
    const struct host *host = self->host;
    const struct node_set silent =
        set_union(query_without_role(host), query_with_role(host, ROLE_NAME_EXITED));
    const struct node_set readable =
        set_minus(set_intersect(data_members(host), query_running(host)), silent);
    const struct node_set reads = replica_comparison_step(
        comparison_of(self), readable, set_intersect(reference_leaders(host), readable));

    for (uint8_t id = 0; id < host->header.cluster.node_count; id++) {
        if (set_has(reads, id))
            members_send(self->members, id, "replica");
    }
}

/* ---- replication lag ---- */

void workload_record_position(struct workload *self, uint8_t id, const struct state_line *line) {
    const struct lag_report report = {
        .is_leader = line->is_leader,
        .is_replicating = role_is_follower(line->role) || text_equal(line->role, "learner") ||
                          text_equal(line->role, "observer"),
        .leader = line->leader,
        .has_position = line->has_position,
        .position = line->position,
    };
    lag_meter_record(&self->lag_meter, id, report, self->host->sim.network.now_us);
}

void workload_emit_lags(struct workload *self) {
    struct network *network = &self->host->sim.network;
    /* This includes the nodes that are down, but they have no position. */
    const struct node_set paused =
        set_minus(set_all(self->host->header.cluster.node_count), query_running(self->host));

    for (uint8_t id = 0; id < self->host->header.cluster.node_count; id++) {
        const struct lag lag = lag_meter_measure(&self->lag_meter, id, paused, network->now_us);
        struct lag *emitted = &self->emitted_lag[id];
        if (lag.status == emitted->status && lag.since_us == emitted->since_us)
            continue;

        struct event event;
        system_event_init(&event, network->now_us, SYSTEM_EVENT_LAG, id);
        system_event(&event)->lag_status = (uint8_t)lag.status;
        system_event(&event)->behind_since_us = lag.since_us;
        network_emit(network, &event);
        *emitted = lag;
    }
}

/* ---- reading back ---- */

void workload_request_read(struct workload *self) {
    clients_request_read(clients_of(self));
}

void workload_handle_command(struct workload *self, const struct command *command) {
    const enum system_command_kind kind = system_command_kind(command);
    self->is_read_forced |= kind == SYSTEM_COMMAND_READ;
    if (command_disturbs(command))
        replica_comparison_end_if_complete(&self->comparison, data_members(self->host));

    if (kind == SYSTEM_COMMAND_READ)
        clients_request_read_without_fault(clients_of(self));
    else
        workload_request_read(self);
}

void workload_read_leaders_separately(struct workload *self) {
    const struct node_set leaders = query_distinct_leaders(self->host);
    if (set_count(leaders) > 1) {
        network_emit_note(
            &self->host->sim.network, NOTE_SEPARATED,
            text_temp("%s are read back separately, and are now partitioned from each other",
                      short_names(leaders).data));
        clients_read_separately(clients_of(self), leaders);
    }
}

struct node_set workload_separated_leaders(const struct workload *self) {
    return self->clients.separated_leaders;
}

/* Returns the nodes whose clients may read back now, or none.  Reading needs a single leader that
 * most running voters can reach.  Unless a `read` command forces it, no link may be cut and no port
 * blocked.  It is delayed for a while if a node is starting, since that node may turn out to be a
 * second leader. */
static struct node_set readers(const struct workload *self) {
    const struct network *network = &self->host->sim.network;
    const struct node_set leaders = query_distinct_leaders(self->host);
    const struct node_set starting = query_with_role(self->host, ROLE_NAME_STARTING);
    const int64_t waited_us = network->now_us - self->clients.read_requested_us;
    const bool needs_heal = virtual_network_needs_heal(self->network);
    if (set_count(leaders) != 1 || (needs_heal && !self->is_read_forced) ||
        (!set_is_empty(starting) &&
         waited_us < REJOIN_WAIT_FAILOVERS * network->config.timers.vote_timeout_us))
        return SET_EMPTY;

    const struct node_set reachable = majority_side_of(self->host, set_first(leaders));

    /* One of many primaries that has lost that role may refuse to be read. */
    const struct node_set available =
        set_intersect(reachable, header_client_nodes(&self->host->header));
    if (header_is_multi_primary(&self->host->header))
        return set_intersect(available, query_leaders(self->host));

    /* In these roles, a client's local server may have no data to read. */
    static const char *const idle_roles[] = { ROLE_NAME_EXITED, "stopped", "spare",
                                              "removed",        "learner", "observer" };
    struct node_set idle = query_without_role(self->host);
    for (size_t i = 0; i < COUNT_OF(idle_roles); i++)
        idle = set_union(idle, query_with_role(self->host, idle_roles[i]));
    return set_minus(available, idle);
}

struct node_set workload_begin_reads(struct workload *self) {
    return clients_begin_reads(clients_of(self), readers(self), query_leaders(self->host));
}

void workload_describe_read_delay(const struct workload *self, struct text *out) {
    const struct clients *clients = &self->clients;
    if (!set_is_empty(clients->read_round.readers)) {
        const struct node_set pending =
            set_minus(clients->read_round.readers, clients->read_round.fresh);
        text_appendf(out, "no `read` through %s has found the latest writes",
                     short_names(pending).data);
        if (!set_is_empty(pending))
            query_append_log_tail(self->host, set_first(pending), out);
        return;
    }

    if (query_describe_leader_problem(self->host, out))
        return;

    if (!writes_succeed(self, clients->newest_invoked_us))
        text_append(out, "no write succeeds");
    else if (!query_describe_nodes("", query_with_role(self->host, ROLE_NAME_STARTING),
                                   "still `starting`", out))
        text_append(out, set_is_empty(readers(self)) ? "the leader cannot reach a majority"
                                                     : "the reads are about to start");
}
