/* A ring of three with its events recorded, for the tests of the shell in virtual time. */
#ifndef TESTS_UNIT_SIM_SCENE_H
#define TESTS_UNIT_SIM_SCENE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#include "sim.h"

enum { RECORD_MAX = 20000 };

struct scene_events {
    struct event_sink sink;
    int count;
    struct event event[RECORD_MAX];
};

static inline void recorder_put(struct event_sink *sink, const struct event *event) {
    struct scene_events *self = (struct scene_events *)sink;
    assert_true(self->count < RECORD_MAX);
    self->event[self->count++] = *event;
}

struct scene {
    struct sim sim;
    struct scene_events told;
};

static inline struct elect_config scene_config(uint8_t nodes, enum quorum_policy policy) {
    static const uint8_t order[NODES_MAX] = { 0, 1, 2, 3, 4, 5, 6, 7, 8, 9 };
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    struct elect_config config;
    memset(&config, 0, sizeof config);
    config.policy = policy;
    elect_ring(&config, order, nodes);
    config.timers = timers_derive(nodes, policy, &wanted);
    return config;
}

/* At time 0, everybody started. */
static inline void scene_open(struct scene *self, uint8_t nodes, enum quorum_policy policy) {
    const struct elect_config config = scene_config(nodes, policy);
    sim_init(&self->sim, &config, 42, false);
    self->told.sink.put = recorder_put;
    self->told.count = 0;
    sim_start(&self->sim, &self->told.sink);
}

static inline void sim_run(struct sim *sim, int64_t until_us, struct event_sink *sink) {
    while (sim_step(sim, until_us, sink)) continue;
}

static inline void scene_run(struct scene *self, int64_t until_us) {
    sim_run(&self->sim, until_us, &self->told.sink);
}

/* A command as people write it. */
static inline void scene_do(struct scene *self, const char *text) {
    struct command command;
    assert_true(command_parse(text, self->sim.ring.config.nodes, &command));
    sim_command(&self->sim, &command, &self->told.sink);
}

static inline const struct event *scene_next(const struct scene *self, int from,
                                             enum event_kind kind, uint8_t node) {
    for (int i = from; i < self->told.count; i++) {
        const struct event *event = &self->told.event[i];
        if (event->kind == kind && (node == NODE_NONE || event->node == node)) return event;
    }
    return NULL;
}

/* How often the kind was told from there on. */
static inline int scene_count(const struct scene *self, int from, enum event_kind kind) {
    int count = 0;
    for (int i = from; i < self->told.count; i++) count += self->told.event[i].kind == kind;
    return count;
}

static inline struct ring_node *scene_node(struct scene *self, char name) {
    return &self->sim.ring.node[name - 'A'];
}

/* ---- what the nodes themselves know, whatever their events tell ------------------------- */

static inline struct node_set sim_running(const struct sim *self) {
    struct node_set set = SET_EMPTY;
    for (uint8_t i = 0; i < self->ring.config.nodes; i++) {
        if (ring_runs(&self->ring, i)) set = set_with(set, i);
    }
    return set;
}

/* Running, LEADER, lease unexpired now. */
static inline bool sim_leads(const struct sim *self, uint8_t node) {
    return ring_runs(&self->ring, node) &&
           elect_leads(&self->ring.node[node].elect, ring_local_us(&self->ring, node));
}

/* The leader that every running node acknowledges now and that leads; NODE_NONE. */
static inline uint8_t sim_agreed(const struct sim *self) {
    const struct node_set running = sim_running(self);
    for (uint8_t leader = 0; leader < self->ring.config.nodes; leader++) {
        if (!sim_leads(self, leader)) continue;
        bool all = true;
        for (uint8_t node = 0; node < self->ring.config.nodes; node++) {
            if (!set_has(running, node)) continue;
            all = all && elect_acknowledges(&self->ring.node[node].elect, leader,
                                            ring_local_us(&self->ring, node));
        }
        if (all) return leader;
    }
    return NODE_NONE;
}

#endif
