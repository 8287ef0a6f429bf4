/* Runs a probe member.  There is no thread and no network, so no lock is needed. */
#include "systems/node/probe.h"

#include <inttypes.h>
#include <stdlib.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/header.h"
#include "runtime/program/host.h"
#include "runtime/program/launcher.h"
#include "runtime/program/process.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "systems/node/members.h"
#include "systems/node/node_config.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/system_setup.h"

struct probe_member {
    struct host host;
    struct members members;
    int packet_fd; /* -1: none */
};

static struct probe_member *new_member(const struct trace_header *header,
                                       const struct system_config *config,
                                       struct launcher *launcher) {
    struct probe_member *self = xcalloc(1, sizeof *self);
    members_init(&self->members, &self->host, header, config, launcher);
    self->packet_fd = -1;
    return self;
}

static void free_member(struct probe_member *self) {
    members_close(&self->members);
    sys_close(&self->packet_fd);
    free(self);
}

int probe_run_command(const struct trace_header *header, const struct system_config *config,
                      const struct probe_options *options, struct launcher *launcher) {
    struct probe_member *self = new_member(header, config, launcher);
    struct err_info info;

    const uint8_t id = options->node;
    struct process *process = &self->host.node[id].process;
    const int64_t until_ns = sys_real_ns() + options->timeout_ns;
    const bool is_running = members_create_shared_dir(&self->members, &info) == ERR_NONE &&
                            members_start(&self->members, id, &self->packet_fd, &info) == ERR_NONE;
    if (is_running)
        members_send(&self->members, id, text_temp("disk %" PRId64, options->disk_delay_us));

    while (is_running && process->pid != 0 && sys_real_ns() < until_ns) {
        (void)sys_poll(NULL, 0, 5 * NS_PER_MS);
        process_reap(process);
    }

    const int status =
        is_running && process->pid == 0 ? process_shell_status(process->wait_status) : -1;
    if (is_running && options->last_line != NULL)
        process_append_last_stderr_line(process, options->last_line);
    free_member(self);
    return status;
}

enum err probe_movable_clocks(struct launcher *launcher, struct err_info *info) {
    struct trace_header header = { .subject = &subject_system, .cluster.node_count = NODES_MIN };
    system_setup(&header)->movable_clocks = true;
    struct probe_member *self =
        new_member(&header, &(struct system_config){ .command = { ":" } }, launcher);

    enum err err = members_create_shared_dir(&self->members, info);
    if (err == ERR_NONE)
        err = members_start(&self->members, 0, &self->packet_fd, info);
    free_member(self);
    return err;
}
