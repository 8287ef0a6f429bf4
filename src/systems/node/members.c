/* Controls the members by writing request lines to their stdin.  member.c lists the requests. */
#include "systems/node/members.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/network/network.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/kinds.h"
#include "core/trace/node_names.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/program/redact_file.h"
#include "runtime/threads/sys.h"
#include "systems/clock/member_clock.h"
#include "systems/network/external_client.h"
#include "systems/node/environment.h"
#include "systems/node/member.h"
#include "systems/node/member_exec.h"
#include "systems/node/node_config.h"
#include "systems/node/sandbox.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/app.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/writes.h"

#define TERMINATE_TIMEOUT_NS INT64_C(1500000000) /* for the kernel to empty a sandbox */

void members_init(struct members *self, struct host *host, const struct trace_header *header,
                  const struct system_config *config, struct launcher *launcher) {
    /* The host runs this in a shell, where /proc/self would be the shell. */
    char command[64];
    ENSURE(text_format_exact(command, sizeof command, "exec /proc/%ld/exe " MEMBER_ARGUMENT,
                             (long)getpid()));
    host_init(host, header, command, launcher);

    self->host = host;
    self->setup = system_setup(&host->header);
    self->node_count = header->cluster.node_count;
    self->config = *config;
    self->resolver =
        (struct resolver){ &host->header, self->config.store_name, .leader = NODE_NONE };
    self->exec_pipe[0] = -1;
    self->exec_pipe[1] = -1;
    self->external = (struct process){ .stdin_fd = -1, .stdout_fd = -1 };
    self->app = self->external;
}

enum err members_open_exec_pipe(struct members *self, struct err_info *info) {
    if (!sys_pipe(self->exec_pipe))
        return err_describe(info, ERR_NO_FD, "cannot create a pipe: %s", strerror(errno));
    return ERR_NONE;
}

enum err members_create_shared_dir(struct members *self, struct err_info *info) {
    struct launcher *launcher = self->host->launcher;

    /* dir_count grows with each process that the launcher starts, so each run gets its own
     * directory. */
    ENSURE(text_format_exact(self->shared_dir, sizeof self->shared_dir, "%s/shared-%u",
                             launcher->dir, atomic_load(&launcher->dir_count)));
    if (mkdir(self->shared_dir, 0700) != 0)
        return err_describe(info, ERR_WRITE, "cannot create %s: %s", self->shared_dir,
                            strerror(errno));

    char dir[sizeof self->resolver.dir];
    ENSURE(text_format_exact(dir, sizeof dir, "%s.etc", self->shared_dir));
    if (!resolver_open(&self->resolver, dir))
        return err_describe(info, ERR_WRITE, "cannot write to %s: %s", dir, strerror(errno));

    return ERR_NONE;
}

void members_update_hosts(struct members *self) {
    if (!resolver_write(&self->resolver))
        host_report_error(self->host, NODE_NONE,
                          text_temp("cannot update the nodes' /etc/hosts: %s", strerror(errno)));
}

enum err members_save_logs(struct members *self, struct err_info *info) {
    const char *logs = self->setup->log_dir;
    for (uint8_t id = 0; logs[0] != '\0' && id < SANDBOXES_MAX; id++) {
        /* With several application processes, the sandbox opens a log for each. */
        const bool is_app = id == EXTERNAL_APP && self->setup->app_count == 1;
        if (id >= self->node_count && !is_app)
            continue;

        char path[sizeof self->setup->log_dir + 16];
        ENSURE(text_format_exact(path, sizeof path, "%s/%s.log", logs,
                                 is_app ? APP_NAME : node_name(id)));
        FILE *file = fopen(path, "ae"); /* creates it with the user's usual permissions */
        if (file == NULL || fclose(file) != 0 ||
            !process_set_persistent_log(members_process(self, id), self->host->launcher, path))
            return err_describe(info, ERR_WRITE, "cannot write %s: %s", path, strerror(errno));
    }

    return ERR_NONE;
}

struct process *members_process(struct members *self, uint8_t id) {
    if (id == EXTERNAL_APP)
        return &self->app;
    return id == CLIENT_EXTERNAL ? &self->external : &self->host->node[id].process;
}

void members_send(struct members *self, uint8_t id, const char *line) {
    (void)process_write_line(members_process(self, id), line, strlen(line));
}

/* ---- starting and terminating ---- */

static void append_network_variables(const struct members *self, uint8_t id, struct text *out) {
    const uint8_t generation = id < self->node_count ? self->resolver.addresses.generation[id] : 0;
    char hosts_path[RESOLVER_PATH_BYTES];
    resolver_hosts_path(&self->resolver, id, hosts_path);

    environment_append(out, RESOLVER_HOSTS_VARIABLE, hosts_path);
    environment_append(out, MEMBER_GENERATION_VARIABLE, text_temp("%u", generation));
    if (id < self->node_count)
        environment_append(out, "IP", node_address(id, generation).data);
}

enum err members_start(struct members *self, uint8_t id, int *packet_fd, struct err_info *info) {
    struct process *process = members_process(self, id);
    struct text variables = text_local_exact(ENVIRONMENT_BYTES);
    struct text reason = err_info_begin(info);
    if (id == CLIENT_EXTERNAL)
        environment_append_for_external_client(&self->host->header, &self->config, self->shared_dir,
                                               &variables);
    else if (id == EXTERNAL_APP)
        environment_append_for_app(&self->host->header, &self->config,
                                   self->resolver.app_entry_node, self->shared_dir, &variables);
    else
        environment_append_for_node(&self->host->header, &self->config, id, self->shared_dir,
                                    &variables);
    append_network_variables(self, id, &variables);
    environment_append(&variables, "RINGLEADER_DIR", self->host->launcher->dir);
    environment_append(&variables, MEMBER_PARENT_VARIABLE, self->host->launcher->parent_dir);
    environment_append(&variables, MEMBER_EXEC_PIPE_VARIABLE, text_temp("%d", self->exec_pipe[1]));

    environment_append(&variables, MEMBER_CLOCK_VARIABLE,
                       self->setup->movable_clocks && id < self->node_count
                           ? text_temp("%" PRId64, self->host->sim.network.node[id].clock_offset_us)
                           : "");

    if (variables.truncated)
        return err_describe(
            info, ERR_USAGE,
            "the variables of a node are too long: at most %d bytes after expanding placeholders",
            ENVIRONMENT_BYTES - 1);

    /* Its stdin is a socket, so that it can pass a descriptor back to us. */
    process->stdin_is_socket = true;
    const enum err err = process_start_with_env(process, self->host->launcher, self->host->command,
                                                variables.data, info);
    if (err != ERR_NONE)
        return err;

    *packet_fd = sandbox_receive_fd(process->stdin_fd);
    if (*packet_fd >= 0)
        return ERR_NONE;

    process_append_error_line(process, &reason);
    return ERR_UNSUPPORTED;
}

void members_handle_node_down(struct members *self, uint8_t id) {
    self->requested[id].is_paused = false;
    self->requested[id].is_stopping = false;
}

void members_terminate(struct members *self, struct node_set targets) {
    const int64_t until_ns = sys_real_ns() + TERMINATE_TIMEOUT_NS;
    /* A member kills its sandbox and exits when its stdin closes. */
    for (uint8_t id = 0; id < self->node_count; id++) {
        if (set_has(targets, id))
            process_close_pipes(&self->host->node[id].process);
    }

    for (uint8_t id = 0; id < self->node_count; id++) {
        if (set_has(targets, id))
            process_shut_down(&self->host->node[id].process, until_ns - sys_real_ns());
    }
}

/* Returns 0 or an errno.  A member that has just exited by itself does not reply, and has kept its
 * files. */
static int await_power_loss(const struct process *member, struct power_loss *out) {
    const int64_t until_ns = sys_real_ns() + PROCESS_EXIT_TIMEOUT_S * NS_PER_S;
    struct pollfd reply = { member->stdin_fd, POLLIN, 0 };
    while (reply.fd >= 0 && reply.revents == 0) {
        if (sys_real_ns() >= until_ns)
            return ETIMEDOUT;
        (void)sys_poll(&reply, 1, until_ns - sys_real_ns());
    }

    struct member_last_report report;
    if (reply.fd < 0 || recv(reply.fd, &report, sizeof report, 0) != (ssize_t)sizeof report)
        report = (struct member_last_report){ .loss.untested = UNTESTED_UNSEEN };
    *out = report.loss;
    return report.error;
}

enum err members_cut_power(struct members *self, struct node_set targets,
                           struct power_loss out[static NODES_MAX], struct err_info *info) {
    /* Nobody reads its stdout any more, so it must not block there. */
    for (struct node_set rest = targets; !set_is_empty(rest);) {
        const uint8_t id = set_pop(&rest);
        members_send(self, id, "power-loss");
        sys_close(&self->host->node[id].process.stdout_fd);
    }

    for (struct node_set rest = targets; !set_is_empty(rest);) {
        const uint8_t id = set_pop(&rest);
        const int error = await_power_loss(&self->host->node[id].process, &out[id]);
        if (error != 0)
            return err_describe(info, ERR_WRITE, "cannot drop the unsynced writes of %s: %s",
                                node_name(id), strerror(error));
    }

    return ERR_NONE;
}

void members_sync_disks(struct members *self) {
    for (uint8_t id = 0; id < self->node_count; id++) {
        if (self->host->sim.network.node[id].alive)
            members_send(self, id, "sync");
    }
}

static void close_external(struct process *process) {
    if (process->launcher == NULL)
        return;

    process_shut_down(process, TERMINATE_TIMEOUT_NS);
    process_remove_node_dir(process);
    process_close(process);
}

void members_close(struct members *self) {
    process_close_pipes(&self->external);
    process_close_pipes(&self->app);
    members_terminate(self, set_all(self->node_count));
    close_external(&self->external);
    close_external(&self->app);

    for (uint8_t id = 0; id < self->node_count; id++)
        process_remove_node_dir(&self->host->node[id].process);

    redact_files(self->setup->log_dir);

    /* The members have ended, so there is nothing to wait for: the timeout is 0. */
    host_close(self->host, 0);
    sys_close(&self->exec_pipe[0]);
    sys_close(&self->exec_pipe[1]);
}

#define OTHER_RELEASE_HINT                                                                         \
    "If the file is for another release, select that release with programs=DIR after the "         \
    "system's name (ringleader help upgrade)."

/* Describes the end of a start command before the cluster has started, and returns ERR_USAGE. */
static enum err describe_start_failure(const struct members *self, uint8_t id,
                                       struct err_info *info) {
    const struct process *process = &self->host->node[id].process;
    const int status = process_shell_status(process->wait_status);
    struct text text = err_info_begin(info);
    struct text stderr_tail = text_local(sizeof info->text);
    process_append_error_line(process, &stderr_tail);
    if (self->setup->config_paths[0] != '\0' && status < SHELL_SIGNAL_BASE &&
        stderr_tail.length > 0) {
        /* Omit the node's name: which one exits first is random, and would make one error look like
         * several. */
        const bool is_proxy = set_has(self->host->header.programs.kinds.declared[KIND_PROXY], id);
        text_appendf(&text, "%s does not start with this configuration: %s",
                     is_proxy ? "the proxy" : self->setup->system_version, stderr_tail.data);
        if (!self->config.is_user_adapter && !is_proxy)
            err_info_add_detail(info, OTHER_RELEASE_HINT);
        return ERR_USAGE;
    }

    if (set_has(header_store_nodes(&self->host->header), id))
        text_appendf(&text, "the store on %s did not start: it ended with ", node_name(id));
    else
        text_appendf(&text, "the cluster cannot start: %s ended with ", node_name(id));
    process_describe_exit(process, &text);
    if (status == 0)
        err_info_add_detail(info, "A start command must stay in the foreground. To test a node "
                                  "program, use `ringleader test -- PROGRAM`.");
    else if (self->setup->has_roles_by_work && header_is_custom_system(&self->host->header))
        err_info_add_detail(info, STORE_HINT);
    return ERR_USAGE;
}

enum err members_handle_exit(struct members *self, uint8_t id, bool is_starting,
                             struct err_info *info) {
    struct host *host = self->host;

    /* An exit is not an error after a `shutdown`, or while the disk fails or is full: a careful
     * database exits when it cannot write. */
    const bool is_full = self->requested[id].disk_delay_us == DISK_FULL;
    const bool has_disk_fault = is_full || self->requested[id].disk_delay_us == DISK_FAILS;
    if (has_disk_fault)
        network_emit_note(&self->host->sim.network, NOTE_PLAIN,
                          text_temp("%s exited while its disk was %s", node_name(id),
                                    is_full ? "full" : "failing"));
    if (has_disk_fault && !self->requested[id].is_stopping) {
        struct text error = text_local(EVENT_TEXT_BYTES);
        process_append_error_line(&host->node[id].process, &error);
        state_line_emit_exit(host, id,
                             (uint8_t)process_shell_status(host->node[id].process.wait_status),
                             error.data);
    }
    if (has_disk_fault || self->requested[id].is_stopping) {
        host_kill(host, id);
        return ERR_NONE;
    }

    if (is_starting)
        return describe_start_failure(self, id, info);

    /* With NULL, the error describes the exit of the process itself. */
    host_handle_exit(host, id, NULL);
    return ERR_NONE;
}

/* ---- requests ---- */

void members_set_paused(struct members *self, uint8_t id, bool is_paused) {
    if (is_paused != self->requested[id].is_paused)
        members_send(self, id, is_paused ? "freeze" : "thaw");
    self->requested[id].is_paused = is_paused;
}

void members_send_disk_fault(struct members *self, uint8_t id) {
    char line[32 + SEARCH_TEXT_BYTES];
    ENSURE(text_format_exact(line, sizeof line, "disk %" PRId64 " %s",
                             self->requested[id].disk_delay_us, self->requested[id].full_volume));
    members_send(self, id, line);
}

/* Sends a member its current clock offset.  A member that is down gets it when it starts. */
static void step_clock(struct members *self, uint8_t id) {
    const struct network_node *node = &self->host->sim.network.node[id];
    if (node->alive)
        members_send(self, id, text_temp("clock %" PRId64, node->clock_offset_us));
}

void members_shut_down(struct members *self, uint8_t id) {
    self->requested[id].is_stopping = true;
    members_send(self, id, "shutdown");
}

void members_handle_command(struct members *self, uint8_t id, const struct command *command) {
    const struct network *network = &self->host->sim.network;
    struct member_state *requested = &self->requested[id];
    if (command->kind == COMMAND_DISK) {
        requested->disk_delay_us = command->hangs     ? TIME_NEVER
                                   : command->is_full ? DISK_FULL
                                   : command->fails   ? DISK_FAILS
                                                      : command->delay_us;
        text_copy(requested->full_volume, sizeof requested->full_volume,
                  command_fills_volume(command) ? command->volume : "");
        if (network->node[id].alive)
            members_send_disk_fault(self, id);
    } else if (command->kind == COMMAND_CLOCK) {
        step_clock(self, id);
    } else if (command->kind == COMMAND_SHUTDOWN && network->node[id].alive) {
        members_shut_down(self, id);
    }
}

struct node_set members_stopping_nodes(const struct members *self) {
    struct node_set stopping_nodes = SET_EMPTY;
    for (uint8_t id = 0; id < self->node_count; id++) {
        if (self->requested[id].is_stopping)
            stopping_nodes = set_with(stopping_nodes, id);
    }

    return stopping_nodes;
}

bool members_emit_exec(struct members *self) {
    struct network *network = &self->host->sim.network;
    struct member_exec_notice notice;

    while (read(self->exec_pipe[0], &notice, sizeof notice) == (ssize_t)sizeof notice) {
        if (notice.node >= self->node_count)
            continue;

        struct event event;
        system_event_init(&event, network->now_us, SYSTEM_EVENT_EXEC, notice.node);
        notice.command_line[sizeof notice.command_line - 1] = '\0';
        text_copy(event.custom_text, sizeof event.custom_text, notice.command_line);
        network_emit(network, &event);
        return true;
    }

    return false;
}
