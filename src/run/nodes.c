#include "run/nodes.h"

#include <stdlib.h>

#include "run.h"

static enum err open_programs(const struct trace_header *header, bool past, struct event_sink *sink,
                              struct sim **out, struct err_info *info) {
    char command[PROGRAM_COMMAND_BYTES];
    struct launcher *launcher;
    const enum lockstep_kind kind = past                               ? LOCKSTEP_PAST
                                    : programs_first_run(header->seed) ? LOCKSTEP_TWINS
                                                                       : LOCKSTEP_PLAIN;
    const enum err err = programs_prepare(header, &launcher, command, info);
    if (err != ERR_NONE) return err;
    return lockstep_open(header, command, launcher, kind, sink, out, info);
}

enum err nodes_open_sim(const struct trace_header *header, bool past, struct event_sink *sink,
                        struct sim **out, struct err_info *info) {
    *out = NULL;
    if (header->elect.programs) return open_programs(header, past, sink, out, info);
    struct sim *sim = calloc(1, sizeof *sim);
    if (sim == NULL) return err_say(info, ERR_NO_MEMORY, "out of memory for the simulator");
    sim_init(sim, &header->elect, header->seed, false);
    sim_start(sim, sink);
    *out = sim;
    return ERR_NONE;
}

void nodes_close_sim(struct sim *self) {
    const struct node_kind *kind = self->ring.kind;
    if (kind->close != NULL) kind->close(&self->ring);
    free(self);
}

enum err nodes_open_cluster(const struct trace_header *header, struct cluster **out,
                            struct err_info *info) {
    char command[PROGRAM_COMMAND_BYTES];
    struct launcher *launcher;
    *out = NULL;
    if (!header->elect.programs) return threads_open(header, out, info);
    if (header->elect.system) return systems_open(header, out, info);
    const enum err err = programs_prepare(header, &launcher, command, info);
    return err == ERR_NONE ? live_open(header, command, launcher, out, info) : err;
}
