/* real time: it runs on threads. */
/* threads: it runs under ThreadSanitizer, too. */
/* Runs random commands on real threads at ten times normal speed, and checks every event.
 *
 *     chaos [COMMANDS [FIRST_SEED [SEEDS]]]     defaults: 60 1 6
 *
 * The seed determines the nodes, the policy and the commands, but not the thread schedule, so a
 * failure prints the preceding events.  Safety is checked throughout.  Then all faults are
 * repaired, and the nodes must agree on one leader.  The output is TAP, with one line per seed.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "unit/all_subjects.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/checker/monitor.h"
#include "core/describe/event_text.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/node_threads.h"
#include "runtime/threads/cluster_clock.h"

enum { TAIL_EVENTS = 60 };
#define SETTLE_US (60 * US_PER_S) /* cluster time allowed for the final agreement */

struct chaos {
    struct rng chance;
    struct trace_header header;
    struct cluster *cluster;
    struct monitor monitor;
    struct event_sink checked;
    uint64_t events, violations, falls, elections;
    int64_t t_us, lease_us[NODES_MAX];
    uint8_t follows[NODES_MAX];
    struct node_set alive;
    struct event tail[TAIL_EVENTS];
};

static uint32_t random_below(struct chaos *self, uint32_t bound) {
    return rng_below(&self->chance, bound);
}

/* ---- commands ------------------------------------------------------------------- */

static struct node_set random_nodes(struct chaos *self) {
    struct node_set set = set_of((uint8_t)random_below(self, self->header.cluster.node_count));
    if (random_below(self, 4) == 0)
        set = set_with(set, (uint8_t)random_below(self, self->header.cluster.node_count));
    return set;
}

static void random_groups(struct chaos *self, struct command *out) {
    struct node_set left = set_all(self->header.cluster.node_count);
    out->group_count = (uint8_t)(1 + random_below(self, 2));
    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) {
        const uint32_t group = random_below(self, out->group_count + 1u);
        if (group < out->group_count)
            out->group[group] = set_with(out->group[group], i);
    }
    for (uint8_t i = 0; i < out->group_count; i++) {
        if (set_is_empty(out->group[i]))
            out->group[i] = left; /* all nodes in one group: no cut */
        left = set_minus(left, out->group[i]);
    }
}

/* Repairs are frequent enough for leaders to be elected. */
static struct command random_command(struct chaos *self) {
    static const enum command_kind often[] = { COMMAND_HEAL, COMMAND_REVIVE, COMMAND_RESUME,
                                               COMMAND_REVIVE, COMMAND_HEAL };
    const uint8_t nodes = self->header.cluster.node_count;
    struct command command;
    memset(&command, 0, sizeof command);
    command.kind = (enum command_kind)random_below(self, COMMAND_CUSTOM);
    if (random_below(self, 3) == 0)
        command.kind = often[random_below(self, 5)];
    command.nodes = random_nodes(self);
    if (command.kind == COMMAND_REVIVE && random_below(self, 2) == 0)
        command.nodes = set_all(nodes);
    command.from = command.to = NODE_NONE;
    if (command.kind == COMMAND_CUT || random_below(self, 3) == 0) {
        command.from = (uint8_t)random_below(self, nodes);
        command.to = (uint8_t)((command.from + 1u + random_below(self, nodes - 1u)) % nodes);
    }
    command.one_way = command.kind == COMMAND_CUT && random_below(self, 2) == 0;
    command.before_write = command.kind == COMMAND_PAUSE && random_below(self, 2) == 0;
    if (command.kind == COMMAND_DELAY)
        command.delay_us = random_below(self, 20000);
    command.ppm = random_below(self, 2) == 0 ? 0 : random_below(self, 200000);
    if (command.kind == COMMAND_DRIFT) {
        command.drift_ppm =
            (int32_t)random_below(self, 2 * DRIFT_PPM_DEFAULT + 1) - DRIFT_PPM_DEFAULT;
    }
    if (command.kind == COMMAND_PARTITION)
        random_groups(self, &command);
    if (command.kind == COMMAND_NOTE)
        snprintf(command.note, sizeof command.note, "chaos");
    return command;
}

static void submit(struct chaos *self, const char *text) {
    struct command command;
    if (!command_parse(text, self->header.cluster.node_count, &command))
        abort();
    cluster_submit(self->cluster, &command, 1);
}

static void repair_all(struct chaos *self) {
    static const char *const links[] = { "heal", "delay 0", "loss 0", "duplicate 0", "reorder 0" };
    for (size_t i = 0; i < sizeof links / sizeof links[0]; i++)
        submit(self, links[i]);
    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) {
        char text[32];
        const char name = node_letter(i);
        snprintf(text, sizeof text, "drift %c 0", name);
        submit(self, text);
        snprintf(text, sizeof text, "resume %c", name);
        submit(self, text);
        snprintf(text, sizeof text, "revive %c", name);
        submit(self, text);
    }
}

/* ---- events ------------------------------------------------------------------------ */

static void print_tail(const struct chaos *self) {
    const uint64_t count = self->events < TAIL_EVENTS ? self->events : TAIL_EVENTS;
    for (uint64_t i = self->events - count; i < self->events; i++) {
        const struct event *event = &self->tail[i % TAIL_EVENTS];
        char line[512];
        struct text text = text_init(line, sizeof line);
        event_describe(event, &(struct cluster_config){}, &text);
        printf("#   %10" PRId64 " us %-8s %s\n", event->t_us, event_name(event), line);
    }
}

static void follow_views(struct chaos *self, const struct event *event) {
    const uint8_t node = event->node;
    if (event->kind == EVENT_START)
        self->alive = set_with(self->alive, node);
    if (event->kind == EVENT_STOP) {
        self->alive = set_without(self->alive, node);
        self->lease_us[node] = TIME_DISTANT_PAST;
    }
    if (event->kind == EVENT_START || event->kind == EVENT_PRE_VOTE)
        self->follows[node] = NODE_NONE;
    if (event->kind == EVENT_FOLLOW)
        self->follows[node] = event->leader;
    if (event->kind == EVENT_LEASE) {
        if (self->lease_us[node] <= event->t_us)
            self->elections++;
        self->lease_us[node] = event->lease_until_us;
    }
    if (event->kind == EVENT_ROLE && event->role != ROLE_LEADER)
        self->lease_us[node] = TIME_DISTANT_PAST;
}

static void check_event(struct event_sink *sink, const struct event *event) {
    struct chaos *self = (struct chaos *)((char *)sink - offsetof(struct chaos, checked));
    if (event->kind != EVENT_VIOLATION) {
        if (event->t_us < self->t_us)
            self->falls++;
        self->t_us = event->t_us;
        self->tail[self->events++ % TAIL_EVENTS] = *event;
        follow_views(self, event);
        return;
    }
    if (property_is_liveness(event->property))
        return; /* depends on real-time scheduling */
    if (!property_applies(event->property, self->header.subject, self->header.cluster.policy) ||
        self->violations++ > 0)
        return;
    printf("# %s\n", event->detail);
    print_tail(self);
}

static bool consume_event(struct chaos *self, int64_t until_us) {
    for (;;) {
        struct event event;
        switch (cluster_next_event(self->cluster, until_us, &event)) {
        case ENGINE_EVENT:
            monitor_handle_event(&self->monitor, &event);
            return true;
        case ENGINE_TIME:
        case ENGINE_FAILED:
        case ENGINE_END:
            return false;
        case ENGINE_IDLE:
            (void)cluster_wait(self->cluster, until_us);
        }
    }
}

static bool agreed(const struct chaos *self) {
    uint8_t leader = NODE_NONE;
    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) {
        if (self->lease_us[i] > self->t_us)
            leader = i;
    }
    if (leader == NODE_NONE || set_count(self->alive) != self->header.cluster.node_count)
        return false;
    for (uint8_t i = 0; i < self->header.cluster.node_count; i++) {
        if (i != leader && self->follows[i] != leader)
            return false;
    }
    return true;
}

/* ---- one seed ------------------------------------------------------------------------ */

static void prepare(struct chaos *self, uint64_t seed) {
    const struct timers expected = { .drift_ppm = DRIFT_PPM_DEFAULT };
    memset(self, 0, sizeof *self);
    rng_init(&self->chance, seed);
    struct trace_header *header = &self->header;
    const uint8_t nodes = (uint8_t)(seed % 3 == 0 ? NODES_MAX : NODES_MIN + random_below(self, 9));
    header->subject = &subject_builtin;
    header->engine = ENGINE_THREADS;
    header->seed = seed;
    for (uint8_t i = 0; i < nodes; i++)
        header->ring[i] = (uint8_t)((i * 3u + seed) % nodes);
    if (nodes % 3 == 0) {
        for (uint8_t i = 0; i < nodes; i++)
            header->ring[i] = i;
    }
    elect_set_ring(&header->cluster, header->ring, nodes);
    header->cluster.policy = seed % 2 == 0 ? QUORUM_MAJORITY : QUORUM_ACTIVE;
    header->cluster.timers = timers_derive(nodes, header->cluster.policy, &expected);
    for (int i = 0; i < NODES_MAX; i++)
        self->lease_us[i] = TIME_DISTANT_PAST;
    memset(self->follows, NODE_NONE, sizeof self->follows);
    self->checked.put = check_event;
    monitor_init(&self->monitor, header, &self->checked);
}

static void run_commands(struct chaos *self, int commands) {
    int64_t at_us = 0;
    cluster_set_speed(self->cluster, SPEED_PERMILLE_MAX, TIME_NEVER, 0);
    for (int i = 0; i < commands; i++) {
        at_us += random_below(self, 3) == 0 ? random_below(self, 2000) : random_below(self, 400000);
        while (consume_event(self, at_us)) {
        }
        const struct command command = random_command(self);
        cluster_submit(self->cluster, &command, 1);
        if (random_below(self, 10) == 0) { /* also pause the clock */
            cluster_pause(self->cluster, true);
            cluster_run_for(self->cluster, 1 + random_below(self, 5000));
            cluster_pause(self->cluster, false);
        }
    }
    cluster_set_speed(self->cluster, 1000, TIME_NEVER, 0);
    repair_all(self);
}

/* Returns a description of the failure, or NULL on success. */
static const char *run(struct chaos *self, uint64_t seed, int commands) {
    struct err_info info;
    prepare(self, seed);
    if (threads_open(&self->header, &self->cluster, &info) != ERR_NONE) {
        printf("# %s\n", info.text);
        return "the cluster did not open";
    }
    run_commands(self, commands);
    const int64_t until_us = cluster_now_us(self->cluster) + SETTLE_US;
    /* Wait until the commands of repair_all() have taken effect. */
    while (self->alive.bits != set_all(self->header.cluster.node_count).bits &&
           consume_event(self, until_us)) {
    }
    bool settled;
    while (!(settled = agreed(self)) && consume_event(self, until_us)) {
    }
    cluster_stop(self->cluster);
    while (consume_event(self, TIME_NEVER)) {
    }
    const bool whole = self->events >= self->cluster->network->event_count;
    const enum err err = self->cluster->network->err;
    cluster_close(self->cluster);
    if (self->violations > 0)
        return "a property was violated";
    if (self->falls > 0)
        return "time went backwards";
    if (!whole)
        return "events were lost";
    if (err != ERR_NONE)
        return "the cluster failed";
    if (!settled) {
        print_tail(self);
        return "no agreement once faults had stopped";
    }
    return NULL;
}

static long argument(int argc, char **argv, int at, long fallback) {
    return argc > at ? strtol(argv[at], NULL, 10) : fallback;
}

int main(int argc, char **argv) {
    static struct chaos chaos;
    const int commands = (int)argument(argc, argv, 1, 60);
    const uint64_t first = (uint64_t)argument(argc, argv, 2, 1);
    const uint64_t seeds = (uint64_t)argument(argc, argv, 3, 6);
    int status = 0;
    printf("1..%" PRIu64 "\n", seeds);
    for (uint64_t i = 0; i < seeds; i++) {
        const char *reason = run(&chaos, first + i, commands);
        printf("%s %" PRIu64 " - chaos with seed %" PRIu64 ": %d nodes, %s, %" PRIu64
               " events, %" PRIu64 " elections%s%s\n",
               reason == NULL ? "ok" : "not ok", i + 1, first + i, chaos.header.cluster.node_count,
               quorum_table[chaos.header.cluster.policy].name, chaos.events, chaos.elections,
               reason == NULL ? "" : ": ", reason == NULL ? "" : reason);
        fflush(stdout);
        if (reason != NULL)
            status = 1;
    }
    return status;
}
