#include <stdlib.h>

#include "run.h"
#include "run/nodes.h"

struct threads_engine {
    struct engine base;
    struct cluster *cluster;
};

static struct cluster *cluster_of(const struct engine *self) {
    return ((const struct threads_engine *)self)->cluster;
}

static void submit(struct engine *self, const struct command *commands, int count) {
    cluster_submit(cluster_of(self), commands, count);
}

static enum engine_answer ended(struct engine *self) {
    const struct ring *ring = cluster_of(self)->ring;
    self->err = ring->err;
    self->info = ring->info;
    return self->err == ERR_NONE ? ENGINE_END : ENGINE_FAILED;
}

/* Also returns ENGINE_IDLE after a timeout, so that the caller can look for signals. */
static enum engine_answer next(struct engine *self, int64_t until_us, bool wait,
                               struct event *out) {
    struct cluster *cluster = cluster_of(self);
    for (bool again = wait;; again = false) {
        switch (cluster_take(cluster, until_us, out)) {
        case CLUSTER_EVENT: return ENGINE_EVENT;
        case CLUSTER_TIME: return ENGINE_TIME;
        case CLUSTER_END: return ended(self);
        case CLUSTER_NOTHING: break;
        }
        self->own_clocks = cluster_has_own_clocks(cluster);
        if (!again || !cluster_wait(cluster, until_us)) return ENGINE_IDLE;
    }
}

static int64_t now_us(const struct engine *self) {
    return cluster_now_us(cluster_of(self));
}

static void set_pause(struct engine *self, bool paused) {
    cluster_pause(cluster_of(self), paused);
}

static void set_speed(struct engine *self, uint32_t permille, int64_t change_us, uint32_t then) {
    cluster_speed(cluster_of(self), permille, change_us, then);
}

static void let(struct engine *self, int64_t us) {
    cluster_run_for(cluster_of(self), us);
}

static void rest(struct engine *self) {
    cluster_rest(cluster_of(self));
}

static void stop(struct engine *self) {
    cluster_stop(cluster_of(self));
}

static void close_all(struct engine *self) {
    cluster_close(cluster_of(self));
    free(self);
}

static const struct engine_ops ops = {
    .submit = submit,
    .next = next,
    .now_us = now_us,
    .pause = set_pause,
    .speed = set_speed,
    .let = let,
    .rest = rest,
    .stop = stop,
    .close = close_all,
};

enum err engine_threads_open(const struct trace_header *header, struct engine **out,
                             struct err_info *info) {
    *out = NULL;
    struct threads_engine *self = calloc(1, sizeof *self);
    if (self == NULL) return err_say(info, ERR_NO_MEMORY, "out of memory for the engine");
    const enum err err = nodes_open_cluster(header, &self->cluster, info);
    if (err != ERR_NONE) {
        free(self);
        return err;
    }
    self->base.ops = &ops;
    self->base.ring = self->cluster->ring;
    self->base.fd = self->cluster->bell[0];
    *out = &self->base;
    return ERR_NONE;
}
