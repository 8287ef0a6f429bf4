/* Implements a real system or a service as a node kind.  This file runs the cluster's thread, takes
 * its lock, and routes lines, frames and commands between these parts.  A member is one sandbox
 * with its processes (node/member.h).
 *
 *     node/      the members: their sandboxes, processes, roles and startup
 *     network/   their Ethernet frames, and the faults of links, ports and interfaces
 *     workload/  the clients that write and read back, or the instances of a service
 *     disk/      disk faults and the loss of unsynced writes, inside a member
 *     clock/     a separate wall clock, inside a member
 */
#include "systems/system.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/calendar.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/frame.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/network/virtual_network.h"
#include "systems/network/external_client.h"
#include "systems/network/forwarder.h"
#include "systems/node/actions.h"
#include "systems/node/backups.h"
#include "systems/node/node_config.h"
#include "systems/node/fencing.h"
#include "systems/node/impact_counter.h"
#include "systems/node/log_follower.h"
#include "systems/node/log_scanner.h"
#include "systems/node/members.h"
#include "systems/node/query.h"
#include "systems/node/resolver.h"
#include "systems/node/sandbox_io.h"
#include "systems/node/settings_query.h"
#include "systems/node/startup.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/addresses.h"
#include "systems/subject/trace/power_loss.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"
#include "systems/workload/application.h"
#include "systems/workload/job_history.h"
#include "systems/workload/clients.h"
#include "systems/workload/rollback.h"
#include "systems/workload/service.h"
#include "systems/workload/workload.h"

enum { FRAME_BATCH_MAX = 64, LINE_BATCH_MAX = 1024 };

/* The cluster's lock guards all mutable state. */
struct system {
    struct cluster base;
    struct host host; /* processes, roles and frames in flight, as for node programs */
    struct node_kind kind;
    const struct system_setup *setup; /* in the host's header */
    uint8_t node_count;

    struct members members;
    struct virtual_network network;
    struct workload workload;
    struct startup startup;
    struct actions actions;
    struct fencing fencing;
    struct backups backups;
    struct log_scanner logs;
    struct log_follower follower;
    struct impact_counter impacts;
    bool has_work_patterns; /* if false, `service` is zeroed */
    struct job_history app_jobs;
    struct service service;

    bool has_input[SANDBOXES_MAX]; /* frames or lines may be waiting */
    bool has_exec_notice;          /* the pipe of `ringleader exec` is readable */
    bool reports_leaders;          /* the state command has named a leader at least once */
    uint8_t app_leader; /* the leader for applications, or NODE_NONE; see track_app_leader() */
    int64_t app_leader_since_us;
    struct short_text published_address; /* as last sent to the application's sandbox */
    int64_t next_tick_us;
    int64_t paused_since_ns;      /* 0: not paused */
    int64_t wall_clock_origin_us; /* wall time at cluster time 0, as last noted; 0: not yet */
};

static struct system *system_of(struct network *network) {
    return (struct system *)((char *)network - offsetof(struct system, host.sim.network));
}

/* has_event_space() checks that this step has capacity for the events of one more frame, line or
 * tick.  A tick emits the most: those of the clients, the comparison and the lags, plus at most 8
 * of its own. */
static_assert((int)SERVICE_EVENTS_MAX <= (int)CLIENTS_EVENTS_MAX,
              "SERVICE_EVENTS_MAX must not exceed CLIENTS_EVENTS_MAX");
static bool has_event_space(const struct system *self) {
    return self->base.step_events + CLIENTS_EVENTS_MAX + 2 * NODES_MAX + 8 <= CLUSTER_STEP_EVENTS;
}

static void abort_run(struct system *self, enum err err, const struct err_info *info) {
    if (err == ERR_NONE || self->base.failure != ERR_NONE)
        return;

    self->base.failure = err;
    self->base.failure_info = *info;
}

/* Brings the next tick forward if the start or a health check waits for it.  With clients or work
 * patterns, the ticks set the pace of the measurements, and stay regular. */
static void hasten_tick(struct system *self) {
    const bool is_awaited =
        !self->startup.is_ready || !set_is_empty(workload_pending_statuses(&self->workload));
    if (is_awaited && !self->setup->has_clients && !self->has_work_patterns)
        self->next_tick_us =
            time_min(self->next_tick_us, self->host.sim.network.now_us + US_PER_MS);
}

/* ---- frames and lines from the members ---- */

/* Forwards some of a member's frames.  Returns true if there may be more. */
static bool send_frames(struct system *self, uint8_t from) {
    for (int i = 0; i < FRAME_BATCH_MAX && has_event_space(self); i++) {
        if (!virtual_network_forward(&self->network, from,
                                     workload_separated_leaders(&self->workload)))
            return false;
    }

    return true;
}

/* Handles a line from a member's state command.  When a member enters or leaves the leader or
 * starting role, the clients must read back. */
static void on_state(struct system *self, uint8_t id, const char *text) {
    struct state_line line;
    if (!state_line_parse(&self->host, id, text, &line))
        return;

    if (!text_equal(state_line_role(&line), self->host.node[id].reported.role))
        workload_handle_role_change(&self->workload, id);

    const bool is_store_node = set_has(self->service.store, id);
    if (!is_store_node)
        workload_record_position(&self->workload, id, &line);
    self->reports_leaders |= line.has_leader && !is_store_node;
    const bool has_changed =
        is_store_node ? service_handle_store_state(&self->service, id, &line)
                      : state_line_emit_changes(&self->host, id, &line, self->reports_leaders);
    if (!self->startup.is_ready)
        startup_track_leader(&self->startup);
    else if (has_changed && set_is_empty(workload_separated_leaders(&self->workload)))
        workload_request_read(&self->workload);
}

/* Dispatches a member's line.  An unrecognized line is an error. */
static void on_line(struct system *self, uint8_t id, const char *line) {
    if (startup_handle_line(&self->startup, id, line))
        return;
    if (self->has_work_patterns && service_handle_line(&self->service, id, line))
        return;
    if (actions_handle_line(&self->actions, id, line))
        return;
    if (fencing_handle_line(&self->fencing, id, line))
        return;
    if (impact_counter_handle_line(&self->impacts, id, line))
        return;
    if (workload_handle_node_line(&self->workload, id, line))
        return;

    const char *rest = line + strcspn(line, " ");
    if (text_starts_with(line, "state ")) {
        on_state(self, id, actions_has_pending_setup(&self->actions) ? ROLE_NAME_STARTING : rest);
        return;
    }

    struct text text = text_local(EVENT_TEXT_BYTES);
    text_appendf(&text, "%s%s", node_name(id), rest);
    if (text_starts_with(line, "note "))
        network_emit_note(&self->host.sim.network, NOTE_PLAIN, text.data);
    else if (text_starts_with(line, "warning "))
        network_emit_note(&self->host.sim.network, NOTE_WARNING, text.data);
    else
        host_report_error(&self->host, id, text.data);
}

/* Returns true if the member's output should be read now.  A paused service instance must still
 * deliver what it printed just before the pause. */
static bool should_read_from(const struct system *self, uint8_t id) {
    const struct network *network = &self->host.sim.network;
    return network_is_running(network, id) ||
           (network->node[id].alive && set_has(self->service.instances, id));
}

/* Handles a member's frames, lines and exit.  Returns true if there may be more. */
static bool receive(struct system *self, uint8_t id) {
    struct host *host = &self->host;

    /* Forward a member's last frames before handling its exit. */
    if (network_is_running(&host->sim.network, id) && send_frames(self, id) &&
        host->node[id].process.pid == 0)
        return true;

    for (int i = 0;; i++) {
        struct text text = text_local(SANDBOX_LINE_BYTES);
        const char *line;
        size_t length;
        if (i == LINE_BATCH_MAX || !has_event_space(self) || !service_has_space(&self->service))
            return true;

        /* PROCESS_EXITED comes only after all lines have been read. */
        const enum process_read_result result =
            process_read_line(&host->node[id].process, &line, &length);
        if (result == PROCESS_EXITED)
            break;
        if (result != PROCESS_LINE)
            return false;

        text_append_n(&text, line, length);
        on_line(self, id, text.data);
        hasten_tick(self);
    }

    struct err_info info;
    abort_run(
        self,
        members_handle_exit(&self->members, id, startup_is_in_progress(&self->startup), &info),
        &info);
    return false;
}

static bool is_external_running(const struct system *self, uint8_t id) {
    return id == EXTERNAL_APP ? self->startup.application.stage == APPLICATION_RUNNING
                              : self->setup->has_external_client;
}

/* Handles the frames and lines of an external sandbox.  Returns true if there may be more. */
static bool receive_external(struct system *self, uint8_t id) {
    struct process *process = members_process(&self->members, id);
    const char *name = id == EXTERNAL_APP ? "application's sandbox" : "external client";
    bool has_frames = true;
    for (int i = 0; i < FRAME_BATCH_MAX && has_frames; i++)
        has_frames = virtual_network_forward_external(&self->network, id);

    for (int i = 0; i < LINE_BATCH_MAX && has_event_space(self); i++) {
        struct text text = text_local(SANDBOX_LINE_BYTES);
        struct err_info info;
        const char *line;
        size_t length;
        const enum process_read_result result = process_read_line(process, &line, &length);
        if (result == PROCESS_EXITED)
            abort_run(self, err_describe(&info, ERR_UNSUPPORTED, "the %s exited", name), &info);
        if (result != PROCESS_LINE)
            return has_frames;

        text_append_n(&text, line, length);
        if (id == EXTERNAL_APP)
            application_handle_line(&self->startup.application, text.data, self->startup.is_ready);
        else
            (void)workload_handle_client_line(&self->workload, CLIENT_EXTERNAL, text.data);
    }

    return true;
}

/* ---- ticks ---- */

/* Logs use the time of day, the trace uses cluster time, which can pause.  A note relates the two
 * at the start and whenever they have drifted apart. */
static void note_time_of_day(struct system *self) {
    enum { DRIFT_MAX_US = 100000 };
    struct text date = text_local(32), time = text_local(32);
    const int64_t wall_clock_us = sys_wall_clock_us(),
                  drift_us =
                      wall_clock_us - self->host.sim.network.now_us - self->wall_clock_origin_us;
    /* Without a log directory the logs are not saved, so no note is needed. */
    if (self->setup->log_dir[0] == '\0' || llabs(drift_us) < DRIFT_MAX_US)
        return;

    self->wall_clock_origin_us += drift_us;
    calendar_append_date(&date, wall_clock_us, DATE_WITH_YEAR);
    calendar_append_time(&time, wall_clock_us, 3);
    network_emit_note(&self->host.sim.network, NOTE_TIME,
                      text_temp("the time is %sT%sZ", date.data, time.data));
}

static void tick_actions(struct system *self) {
    actions_tick(&self->actions);
    if (self->actions.error.text[0] != '\0')
        abort_run(self, ERR_USAGE, &self->actions.error);
    if (self->actions.has_finished_action && !self->startup.is_switchover_pending)
        workload_request_read(&self->workload);
    self->actions.has_finished_action = false;

    while (!set_is_empty(self->actions.to_shut_down))
        members_shut_down(&self->members, set_pop(&self->actions.to_shut_down));
}

/* Runs ten times a second: reports on the clients, checks whether the cluster has started, and
 * requests the next writes and reads. */
static void tick(struct system *self) {
    struct network *network = &self->host.sim.network;
    struct err_info info;
    note_time_of_day(self);
    tick_actions(self);
    workload_emit_events(&self->workload);
    workload_tick_comparison(&self->workload);
    workload_emit_lags(&self->workload);

    const bool was_ready = self->startup.is_ready;
    abort_run(self, startup_tick(&self->startup, &info), &info);
    if (self->startup.is_ready && !was_ready) {
        log_scanner_handle_cluster_start(&self->logs);
        /* The new cluster stands for one that was set up long ago. */
        members_sync_disks(&self->members);
    }

    self->next_tick_us = clients_next_tick_us(network->now_us, self->startup.is_ready);
    const bool ends_second = self->next_tick_us % US_PER_S < WRITE_INTERVAL_US;

    /* The clients that must start a read now. */
    const struct node_set reads = workload_begin_reads(&self->workload);

    /* Clients write once no member is starting, and always after READY.  There are no guarantees
     * while a cluster forms.  The tick of READY itself is left free for a fault at time 0. */
    const bool writes =
        self->setup->has_clients && !self->startup.is_switchover_pending &&
        (self->startup.is_ready ? was_ready
                                : set_is_empty(query_with_role(&self->host, ROLE_NAME_STARTING)));

    for (uint8_t id = 0; id < self->node_count; id++) {
        if (!network_is_running(network, id))
            continue;

        if (writes)
            workload_drive_client(&self->workload, id, self->startup.is_ready);
        if (set_has(reads, id))
            members_send(&self->members, id, "read");

        /* A closed stdout cannot be polled, so check for the exit at each tick.  Once a second,
         * truncate logs that have grown too large. */
        self->has_input[id] |= self->host.node[id].process.stdout_fd < 0;
        if (ends_second && process_trim_log(&self->host.node[id].process))
            log_scanner_handle_truncation(&self->logs, id);
    }

    if (writes && self->setup->has_external_client)
        workload_drive_client(&self->workload, CLIENT_EXTERNAL, self->startup.is_ready);

    for (uint8_t id = CLIENT_EXTERNAL; id < SANDBOXES_MAX; id++) {
        if (!is_external_running(self, id))
            continue;

        self->has_input[id] |= members_process(&self->members, id)->stdout_fd < 0;
        if (ends_second)
            process_trim_log(members_process(&self->members, id));
    }
}

/* ---- the thread ---- */

/* Pauses the sandboxes of paused nodes, or all sandboxes while the run's clock is stopped, and
 * resumes the others. */
static void sync_pause_state(struct network *network) {
    struct system *self = system_of(network);
    /* The cluster clock is also paused before time begins, which must not freeze the members.
     * paused_since_ns lets do_pending_work() measure the pause afterwards. */
    const bool paused = self->base.has_started && self->base.clock.paused;
    if (paused && self->paused_since_ns == 0)
        self->paused_since_ns = sys_real_ns();

    for (uint8_t id = 0; id < self->node_count; id++) {
        if (network->node[id].alive)
            members_set_paused(&self->members, id, paused || network->node[id].paused);
    }

    for (uint8_t id = CLIENT_EXTERNAL; id < SANDBOXES_MAX; id++) {
        if (is_external_running(self, id))
            members_set_paused(&self->members, id, paused);
    }
}

/* Tells the application's sandbox where new connections to a published port must go. */
static void sync_published_address(struct system *self) {
    if (self->setup->published_ports.count == 0 || !is_external_running(self, EXTERNAL_APP))
        return;

    const uint8_t leader = self->app_leader;
    const struct short_text address = leader != NODE_NONE
                                          ? resolver_address(&self->members.resolver, leader)
                                          : (struct short_text){};
    if (!text_equal(address.data, self->published_address.data))
        members_send(&self->members, EXTERNAL_APP, text_temp("leader %s", address.data));
    self->published_address = address;
}

/* Points LEADER_HOST_NAME at a leader that has led for the setting `leader-name-delay`.  Until
 * then, and while there is no leader, it names the previous one. */
static void sync_leader_name(struct system *self) {
    struct network *network = &self->host.sim.network;
    const int64_t delay_us = self->startup.is_ready ? self->setup->leader_name_delay_us : 0;
    if (self->app_leader == NODE_NONE || self->app_leader == self->members.resolver.leader ||
        network->now_us < self->app_leader_since_us + delay_us)
        return;

    self->members.resolver.leader = self->app_leader;
    members_update_hosts(&self->members);
    if (delay_us > LIMIT_ZERO_US)
        network_emit_note(network, NOTE_PLAIN,
                          text_temp("$LEADER_HOST now names %s", node_name(self->app_leader)));
}

/* Of several leaders, applications get one that they can reach. */
static void track_app_leader(struct system *self) {
    const struct external_client_reachability reach = self->network.external.reach;
    const uint8_t leader = query_current_leader(&self->host, set_intersect(reach.to, reach.from));
    if (leader != self->app_leader)
        self->app_leader_since_us = self->host.sim.network.now_us;
    self->app_leader = leader;

    sync_published_address(self);
    sync_leader_name(self);
}

/* Does all that is due: the tick, frames that arrive, and what the members have sent.  Returns
 * how long to wait for the next round, in nanoseconds. */
static int64_t do_pending_work(struct system *self) {
    struct cluster *cluster = &self->base;
    struct sim *sim = &self->host.sim;
    bool more = false;
    sync_pause_state(&sim->network);
    if (cluster->clock.paused)
        return 1000 * WRITE_INTERVAL_US;
    /* Add a note after a pause of more than a second. */
    if (self->paused_since_ns != 0 && sys_real_ns() - self->paused_since_ns > 1000 * US_PER_S)
        network_emit_note(
            &self->host.sim.network, NOTE_PLAIN,
            "the nodes' clocks kept running during the pause, so timeouts may have expired");

    self->paused_since_ns = 0;

    /* A command from `ringleader exec` can have the same impact as a fault. */
    while (self->has_exec_notice && has_event_space(self) && members_emit_exec(&self->members))
        workload_request_read(&self->workload);

    virtual_network_report_resets(&self->network);
    const int64_t search_us = log_scanner_poll(&self->logs);
    if (sim->network.now_us >= self->next_tick_us) {
        tick(self);
        log_follower_poll(&self->follower);
    }
    while (sim_next_us(sim) <= sim->network.now_us && has_event_space(self))
        (void)sim_step(sim, sim->network.now_us, &cluster->sink);

    for (uint8_t id = 0; id < self->node_count; id++) {
        if (!should_read_from(self, id) || !self->has_input[id])
            continue;
        self->has_input[id] = receive(self, id);
        more |= self->has_input[id];
    }

    track_app_leader(self);
    if (fencing_has_due_request(&self->fencing) ||
        !set_is_empty(actions_due_restarts(&self->actions)) ||
        self->startup.application.stage == APPLICATION_REQUESTED)
        cluster_request_owner(cluster);

    for (uint8_t id = CLIENT_EXTERNAL; id < SANDBOXES_MAX; id++) {
        if (self->has_input[id])
            self->has_input[id] = receive_external(self, id);
        more |= self->has_input[id];
    }

    while (self->has_work_patterns && has_event_space(self) && service_emit_line(&self->service))
        continue;
    while (has_event_space(self) && impact_counter_emit(&self->impacts, &sim->network))
        continue;
    while (has_event_space(self) && log_follower_emit(&self->follower))
        continue;

    /* Wake up at the cluster clock's limit, too, so that the members are frozen when it pauses. */
    const int64_t next_us = time_min(time_min(sim_next_us(sim), self->next_tick_us),
                                     time_min(search_us, cluster->clock.pause_at_us));
    return more || next_us < sim->network.now_us ? 0 : 1000 * (next_us - sim->network.now_us);
}

/* Runs one iteration of the cluster's thread, and registers two descriptors per member (packets and
 * lines) after the task's own in task->fds.  Returns how long to wait, in nanoseconds. */
static int64_t run_iteration(struct task *task) {
    struct system *self = (struct system *)task->cluster;
    /* fds[0] is the pipe that wakes the task.  The rest are the results of the last sleep, in
     * the order of the task_watch() calls below; -1 keeps a place and is ignored by poll(). */
    for (int i = 0; i < 2 * self->node_count; i++)
        self->has_input[i / 2] |= task->fds[1 + i].revents != 0;
    const struct pollfd *external_fds = &task->fds[1 + 2 * self->node_count];
    for (int i = 0; i < 2 * (SANDBOXES_MAX - CLIENT_EXTERNAL); i++)
        self->has_input[CLIENT_EXTERNAL + i / 2] |= external_fds[i].revents != 0;
    self->has_exec_notice = external_fds[2 * (SANDBOXES_MAX - CLIENT_EXTERNAL)].revents != 0;
    const int64_t wait_ns = do_pending_work(self);

    for (uint8_t id = 0; id < self->node_count; id++) {
        const bool watched = should_read_from(self, id) && !self->base.clock.paused;
        task_watch(task,
                   watched && network_is_running(self->base.network, id)
                       ? virtual_network_socket(&self->network, id)
                       : -1,
                   POLLIN);
        task_watch(task, watched ? self->host.node[id].process.stdout_fd : -1, POLLIN);
    }

    for (uint8_t id = CLIENT_EXTERNAL; id < SANDBOXES_MAX; id++) {
        const bool watched = is_external_running(self, id) && !self->base.clock.paused;
        task_watch(task, watched ? virtual_network_socket(&self->network, id) : -1, POLLIN);
        task_watch(task, watched ? members_process(&self->members, id)->stdout_fd : -1, POLLIN);
    }

    task_watch(task, self->base.clock.paused ? -1 : self->members.exec_pipe[0], POLLIN);
    return wait_ns;
}

/* ---- node lifecycle ---- */

/* Starts the sandbox of a node that is down, or of CLIENT_EXTERNAL.  Call without the lock. */
static enum err start_member(struct system *self, uint8_t id, struct err_info *info) {
    int packet_fd;
    const enum err err = members_start(&self->members, id, &packet_fd, info);
    if (err == ERR_NONE)
        virtual_network_attach(&self->network, id, packet_fd);
    return err;
}

/* Starts a new incarnation of a member whose process is running: emits its START `event`, restores
 * its disk and cable faults, and sets its role to "starting". */
static bool on_node_start(struct network *network, uint8_t id, struct event *event) {
    struct system *self = system_of(network);
    self->host.node[id].is_init_sent = true; /* it gets no `init` */
    /* The callback for programs resets the node's reports and emits the event. */
    (void)program_nodes.start(network, id, event);
    members_send_disk_fault(&self->members, id);
    virtual_network_sync_carriers(&self->network);
    actions_handle_node_start(&self->actions, id);
    log_follower_handle_node_start(&self->follower, id);
    settings_query_handle_node_start(&self->startup.settings, &self->host, id);
    on_state(self, id, ROLE_NAME_STARTING);
    service_sync_nodes(&self->service);
    return true;
}

/* Clears the state of a member that goes down, except its disk fault. */
static void on_node_stop(struct network *network, uint8_t id) {
    struct system *self = system_of(network);
    virtual_network_detach(&self->network, id);
    members_handle_node_down(&self->members, id);
    self->has_input[id] = false;
    actions_handle_node_down(&self->actions, id);
    workload_handle_node_down(&self->workload, id);
    service_sync_nodes(&self->service);
}

/* Takes down the running nodes among `targets`, so that their peers get no FIN or RST.  Returns
 * those that have something to lose in a power loss, which is none while the cluster is set up. */
static struct node_set end_incarnations(struct system *self, struct node_set targets) {
    struct node_set ended = SET_EMPTY;
    for (uint8_t id = 0; id < self->node_count; id++) {
        if (!set_has(targets, id) || !self->base.network->node[id].alive)
            continue;

        host_end_incarnation(&self->host, id);
        ended = set_with(ended, id);
    }

    return self->startup.is_ready ? ended : SET_EMPTY;
}

/* Ends the processes of the nodes that are `down`.  Those in `unpowered` lose their unsynced
 * writes.  Call without the lock. */
static void terminate(struct system *self, struct node_set down, struct node_set unpowered) {
    struct network *network = self->base.network;
    struct power_loss losses[NODES_MAX];
    const enum err err = members_cut_power(&self->members, unpowered, losses, &network->info);
    members_terminate(&self->members, down);
    if (err != ERR_NONE)
        network->err = err;
    if (err != ERR_NONE || set_is_empty(unpowered) || !cluster_begin_step(&self->base))
        return;

    while (!set_is_empty(unpowered)) {
        const uint8_t id = set_pop(&unpowered);
        /* No check relies on what an instance of a service has stored. */
        if (!set_has(header_system_nodes(&self->host.header), id))
            losses[id].untested = UNTESTED_NONE;
        if (losses[id].lost_bytes == 0 && losses[id].untested == UNTESTED_NONE)
            continue;

        struct event event;
        system_event_init(&event, network->now_us, SYSTEM_EVENT_POWER_LOSS, id);
        power_loss_store(&losses[id], &event);
        network_emit(network, &event);
    }

    cluster_end_step(&self->base);
}

/* Stops `targets` for the command `kill` or `crash`.  For `revive`, stops only those that are
 * shutting down.  Returns the targets that are now down. */
static struct node_set stop_nodes(struct system *self, struct node_set targets,
                                  enum command_kind kind) {
    if (!cluster_begin_step(&self->base))
        return SET_EMPTY;

    const struct node_set stopped =
        kind == COMMAND_REVIVE ? set_intersect(targets, members_stopping_nodes(&self->members))
                               : targets;
    for (struct node_set rest = stopped; kind == COMMAND_REVIVE && !set_is_empty(rest);)
        network_emit_note(&self->host.sim.network, NOTE_WARNING,
                          text_temp("%s was still shutting down at `revive`, and was powered off",
                                    node_name(set_pop(&rest))));

    const struct node_set ended = end_incarnations(self, stopped);
    struct node_set down = SET_EMPTY;
    for (uint8_t id = 0; id < self->node_count; id++) {
        if (set_has(targets, id) && !self->base.network->node[id].alive)
            down = set_with(down, id);
    }

    cluster_end_step(&self->base);
    terminate(self, down, kind == COMMAND_CRASH ? SET_EMPTY : ended);
    return self->base.network->err == ERR_NONE ? down : SET_EMPTY;
}

/* Starts a member that is down and whose processes have exited.  Returns false if the cluster
 * cannot continue. */
static bool power_on(struct system *self, uint8_t id) {
    struct network *network = self->base.network;
    if (!cluster_begin_step(&self->base))
        return false;

    if (addresses_handle_start(&self->members.resolver.addresses, id))
        members_update_hosts(&self->members);
    cluster_end_step(&self->base);

    network->err = host_prepare_disk(&self->host, id, &network->info);
    if (network->err == ERR_NONE && network->node[id].is_restored)
        network->err = backups_restore(&self->backups, id, &network->info);
    if (network->err == ERR_NONE)
        network->err = start_member(self, id, &network->info);
    if (network->err != ERR_NONE || !cluster_begin_step(&self->base))
        return false;

    workload_handle_restart(&self->workload, id, &self->app_jobs);
    network_start(network, id);
    sync_pause_state(network);
    cluster_end_step(&self->base);
    return true;
}

/* Executes the next due fencing request.  Call without the lock. */
static void execute_fence_request(struct network *network) {
    struct system *self = system_of(network);
    struct fence_request request;
    if (!cluster_begin_step(&self->base))
        return;

    if (!fencing_dequeue_due(&self->fencing, &request)) {
        cluster_end_step(&self->base);
        return;
    }

    const struct node_set ended =
        end_incarnations(self, request.action != FENCE_ON ? set_of(request.target) : SET_EMPTY);
    const bool is_off = !network->node[request.target].alive;
    cluster_end_step(&self->base);

    if (is_off)
        terminate(self, set_of(request.target), ended);
    if (network->err != ERR_NONE ||
        (is_off && request.action != FENCE_OFF && !power_on(self, request.target)))
        return;

    if (!cluster_begin_step(&self->base))
        return;

    fencing_reply(&self->fencing, &request);
    if (self->startup.is_ready)
        workload_request_read(&self->workload);
    cluster_end_step(&self->base);
}

/* Starts the application's sandbox, if that is due.  Call without the lock. */
static void start_application(struct system *self) {
    struct application *application = &self->startup.application;
    struct network *network = self->base.network;
    if (!cluster_begin_step(&self->base))
        return;

    const bool is_due = application->stage == APPLICATION_REQUESTED;
    if (is_due) {
        self->members.resolver.app_entry_node = application->entry_node;
        members_update_hosts(&self->members);
    }
    cluster_end_step(&self->base);
    if (!is_due)
        return;

    int packet_fd = -1;
    network->err = members_start(&self->members, EXTERNAL_APP, &packet_fd, &network->info);
    if (network->err != ERR_NONE || !cluster_begin_step(&self->base)) {
        sys_close(&packet_fd);
        return;
    }

    virtual_network_attach(&self->network, EXTERNAL_APP, packet_fd);
    application->stage = APPLICATION_RUNNING;
    self->next_tick_us = network->now_us; /* the startup may be waiting only for this */
    cluster_end_step(&self->base);
}

/* Restarts the nodes that have shut down for an action.  Call without the lock. */
static void finish_restarts(struct system *self) {
    if (!cluster_begin_step(&self->base))
        return;

    struct node_set due = actions_due_restarts(&self->actions);
    cluster_end_step(&self->base);
    members_terminate(&self->members, due);
    while (!set_is_empty(due) && power_on(self, set_pop(&due)))
        continue;
}

static void run_owner_tasks(struct network *network) {
    start_application(system_of(network));
    if (network->err == ERR_NONE)
        finish_restarts(system_of(network));
    if (network->err == ERR_NONE)
        execute_fence_request(network);
}

/* Kills the processes of `targets`, then forwards the frames with which their kernels close the
 * connections.  A member's network namespace exists as long as its packet socket is open. */
static void crash(struct system *self, struct node_set targets) {
    int packet_fds[NODES_MAX];
    if (!cluster_begin_step(&self->base))
        return;

    for (uint8_t id = 0; id < NODES_MAX; id++) {
        const bool crashes = set_has(targets, id) && self->base.network->node[id].alive;
        packet_fds[id] =
            crashes ? fcntl(virtual_network_socket(&self->network, id), F_DUPFD_CLOEXEC, 0) : -1;
        if (crashes && packet_fds[id] < 0)
            network_emit_note(&self->host.sim.network, NOTE_WARNING,
                              text_temp("cannot close the connections of %s: %s", node_name(id),
                                        strerror(errno)));
    }

    cluster_end_step(&self->base);
    (void)stop_nodes(self, targets, COMMAND_CRASH);

    for (uint8_t id = 0; id < NODES_MAX; id++) {
        for (bool more = packet_fds[id] >= 0; more && cluster_begin_step(&self->base);) {
            virtual_network_attach(&self->network, id, packet_fds[id]);
            more = send_frames(self, id);
            virtual_network_attach(&self->network, id, -1);
            cluster_end_step(&self->base);
        }
        sys_close(&packet_fds[id]);
    }
}

/* Copies the directories of `nodes`.  The run's clock stands still meanwhile, which pauses all
 * sandboxes, so that the copies are of one instant and the pause is no downtime.  Call without the
 * lock. */
static void back_up(struct system *self, struct node_set nodes) {
    enum { HARMLESS_PAUSE_DIVISOR = 4 }; /* of the failover time */
    struct network *network = self->base.network;
    network->err = backups_make_space(&self->backups, nodes, &network->info);
    if (network->err != ERR_NONE)
        return;

    const bool was_paused = self->base.paused;
    const int64_t paused_ns = sys_real_ns();
    pid_t sandboxes[NODES_MAX] = {};
    cluster_pause(&self->base, true);
    if (!cluster_begin_step(&self->base))
        return;

    for (uint8_t id = 0; id < self->node_count; id++)
        sandboxes[id] = set_has(nodes, id) ? self->host.node[id].process.pid : 0;
    rollback_handle_backup(&self->workload.rollback, nodes, network->now_us);
    cluster_end_step(&self->base);

    network->err = backups_take(&self->backups, nodes, sandboxes, &network->info);
    if (network->err != ERR_NONE || !cluster_begin_step(&self->base))
        return;

    workload_handle_backup(&self->workload);
    const int64_t pause_us = (sys_real_ns() - paused_ns) / 1000;
    if (pause_us > network->config.timers.vote_timeout_us / HARMLESS_PAUSE_DIVISOR)
        network_emit_note(
            network, NOTE_WARNING,
            text_temp("the backup paused the nodes for %s, so timeouts may have expired",
                      short_seconds(pause_us).data));
    cluster_end_step(&self->base);
    cluster_pause(&self->base, was_paused);
}

/* Starts all members at time 0.  Always returns true, since there is nothing to wait for. */
static bool start_all_nodes(struct network *network) {
    struct system *self = system_of(network);
    if (!cluster_begin_step(&self->base))
        return true;

    for (uint8_t id = 0; id < self->node_count; id++)
        network_start(network, id);
    cluster_end_step(&self->base);
    return true;
}

/* ---- commands and other callbacks ---- */

static void read_leaders_separately(struct system *self) {
    if (!self->setup->has_clients || !cluster_begin_step(&self->base))
        return;

    workload_read_leaders_separately(&self->workload);
    cluster_end_step(&self->base);
}

/* Called for each command, without the lock.  Kills, revives or backs up members.  Any command
 * other than a note, a search or a comparison counts as a fault, after which the clients read back.
 */
static void apply_lifecycle_command(struct network *network, const struct command *command) {
    struct system *self = system_of(network);
    struct node_set revived = SET_EMPTY;
    if (command->kind == COMMAND_KILL)
        (void)stop_nodes(self, command->nodes, COMMAND_KILL);
    if (command->kind == COMMAND_CRASH)
        crash(self, command->nodes);
    if (command->kind == COMMAND_BACKUP)
        back_up(self, command->nodes);
    /* A member that is still shutting down is killed first.  A running member is left alone. */
    if (command->kind == COMMAND_REVIVE)
        revived = stop_nodes(self, command->nodes, COMMAND_REVIVE);

    for (uint8_t id = 0; id < self->node_count; id++) {
        if (set_has(revived, id) && !power_on(self, id))
            return;
    }

    self->startup.application.has_had_fault |= command_disturbs(command);
    if (command_is_note(command, NOTE_GAVE_UP))
        read_leaders_separately(self);
    if (command->kind == COMMAND_NOTE || command_compares_members(command) ||
        system_command_kind(command) == SYSTEM_COMMAND_SEARCH_LOG ||
        !cluster_begin_step(&self->base))
        return;

    virtual_network_sync_carriers(&self->network);
    startup_cancel_deadline(&self->startup);
    workload_handle_command(&self->workload, command);
    service_handle_command(&self->service, command);
    cluster_end_step(&self->base);
}

static void before_command(struct network *network, const struct command *command) {
    struct system *self = system_of(network);
    log_scanner_handle_command(&self->logs, command);
    if (addresses_apply_command(&self->members.resolver.addresses, command))
        members_update_hosts(&self->members);
}

static void handle_node_command(struct network *network, uint8_t id,
                                const struct command *command) {
    struct system *self = system_of(network);
    service_sync_nodes(&self->service);
    actions_handle_command(&self->actions, id, command);
    members_handle_command(&self->members, id, command);
}

static void sync_links(struct network *network, const struct command *command) {
    virtual_network_sync_links(&system_of(network)->network, command);
}

static void handle_system_command(struct network *network, const struct command *command) {
    if (system_command_kind(command) == SYSTEM_COMMAND_RESET)
        virtual_network_reset_connections(&system_of(network)->network, command->from, command->to);
    else if (command_changes_firewall(command))
        sync_links(network, command);
    else if (command_compares_members(command))
        workload_request_comparison(&system_of(network)->workload);
    hasten_tick(system_of(network));
}

static void deliver(struct network *network, uint8_t id, const struct frame *frame) {
    struct system *self = system_of(network);
    if (self->has_work_patterns)
        service_handle_frame(&self->service, id, frame->body->ethernet_frame, frame->body->length);
    virtual_network_deliver(&self->network, id, frame);
}

/* All members of a real system have their own clock. */
static struct node_set nodes_with_independent_clock(struct network *network,
                                                    struct node_set among) {
    (void)network;
    return among;
}

/* Appends what the cluster is waiting for.  Returns true if only failing clients keep it from
 * starting. */
static bool describe_delay(struct network *network, struct text *out) {
    struct system *self = system_of(network);
    if (!cluster_begin_step(&self->base))
        return false;

    if (!self->startup.is_ready) {
        text_append(out, ": ");
        startup_describe_delay(&self->startup, self->base.has_started, out);
    } else if (self->workload.is_read_forced) {
        text_append(out, ": ");
        workload_describe_read_delay(&self->workload, out);
    }

    query_describe_nodes("; ", members_stopping_nodes(&self->members), "still shutting down", out);
    const bool is_broken = startup_has_broken_command(&self->startup);
    cluster_end_step(&self->base);
    return is_broken;
}

/* ---- opening and closing ---- */

static void close_system(struct network *network) {
    struct system *self = system_of(network);
    backups_close(&self->backups);
    members_close(&self->members);
    virtual_network_close(&self->network);
    workload_close(&self->workload);
    log_follower_close(&self->follower);
}

/* Makes the shared directory and the logs, and starts all members and the thread.  After an error
 * the caller closes the cluster. */
static enum err open_all(struct system *self, struct err_info *info) {
    /* This fails only if descriptors run out, and then fills in *info. */
    if (cluster_init(&self->base, &self->host.sim.network, info) != ERR_NONE)
        return ERR_NO_FD;

    /* The members read the machine's clock, so the speed cannot be changed. */
    self->base.has_fixed_speed = true;

    enum err err = forwarder_check_published(&self->setup->published_ports, info);
    if (err == ERR_NONE)
        err = members_open_exec_pipe(&self->members, info);
    if (err == ERR_NONE)
        err = virtual_network_label_ports(&self->network, self->members.config.ports, info);
    if (err == ERR_NONE)
        err = members_create_shared_dir(&self->members, info);
    if (err == ERR_NONE)
        err = members_save_logs(&self->members, info);
    if (err == ERR_NONE)
        log_follower_open(&self->follower, &self->logs, self->members.config.name);

    for (uint8_t id = 0; err == ERR_NONE && id < self->node_count; id++)
        err = start_member(self, id, info);
    if (err == ERR_NONE && self->setup->has_external_client)
        err = start_member(self, CLIENT_EXTERNAL, info);
    if (err != ERR_NONE)
        return err;

    return task_start(&self->base.housekeeper, run_iteration, "the system", info);
}

static struct system *new_system(const struct trace_header *header,
                                 const struct system_config *config, struct launcher *launcher) {
    struct system *self = xcalloc(1, sizeof *self);
    members_init(&self->members, &self->host, header, config, launcher);
    /* Timers and the last line of stderr are handled as for nodes that are programs. */
    self->kind = (struct node_kind){
        .start = on_node_start,
        .stop = on_node_stop,
        .receive = deliver,
        .next_timer_local_us = program_nodes.next_timer_local_us,
        .on_timer = program_nodes.on_timer,
        .handle_command = handle_node_command,
        .handle_custom_command = handle_system_command,
        .before_command = before_command,
        .links_changed = sync_links,
        .start_all = start_all_nodes,
        .kill_or_revive = apply_lifecycle_command,
        .handle_node_requests = run_owner_tasks,
        .sync_pause_state = sync_pause_state,
        .independent_clocks = nodes_with_independent_clock,
        .describe_delay = describe_delay,
        .last_stderr = program_nodes.last_stderr,
        .close = close_system,
    };
    self->host.sim.network.kind = &self->kind;
    self->node_count = header->cluster.node_count;
    self->setup = self->members.setup;
    self->app_leader = NODE_NONE;

    self->has_work_patterns = programs_print_work(&header->programs);
    if (self->has_work_patterns)
        service_init(&self->service, &self->host);
    actions_init(&self->actions, &self->host, config);
    self->fencing.host = &self->host;
    self->backups.host = &self->host;
    self->logs.host = &self->host;
    virtual_network_init(&self->network, &self->host, &self->impacts);
    workload_init(&self->workload, &self->members, &self->network, &self->base.sink);
    startup_init(&self->startup, &self->host, &self->actions, &self->workload,
                 self->has_work_patterns ? &self->service : NULL);
    self->startup.application.jobs = &self->app_jobs;
    self->startup.application.flows = &self->network.app_flows;
    return self;
}

enum err system_open(const struct trace_header *header, const struct system_config *config,
                     struct launcher *launcher, struct cluster **out, struct err_info *info) {
    struct system *self = new_system(header, config, launcher);
    *out = NULL;

    const enum err err = open_all(self, info);
    if (err == ERR_NONE)
        *out = &self->base;
    else
        cluster_close(&self->base);

    return err;
}
