/* A fixture that runs a cluster in real time.  Tests submit commands and wait for events, which
 * they specify as text. */
#pragma once

#include <dirent.h>
#include <pthread.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/node_threads.h"
#include "runtime/threads/sys.h"

#include "unit/test.h"

/* Real-time limits that only a failing test reaches.  They are long because sanitizers slow down
 * large transfers. */
#define TIMEOUT_NS (240 * NS_PER_S)
#define SILENCE_NS (60 * NS_PER_S)
enum { A, B, C };

static struct cluster *cluster;
static struct state ring;
static struct event event;                          /* the latest event */
static unsigned counts[EVENT_COUNT][NODES_MAX + 1]; /* by node; [NODES_MAX] is the sum */
static unsigned drops[DROP_COUNT];
static int64_t skipped_us; /* total time excluded as suspension, including machine stalls */
#define TOTAL(kind) counts[kind][NODES_MAX]

static inline void watch(const struct trace_header *header) {
    state_init(&ring, header);
    event = (struct event){};
    memset(counts, 0, sizeof counts);
    memset(drops, 0, sizeof drops);
    skipped_us = 0;
}

static inline struct trace_header header_of(uint8_t nodes, enum quorum_policy policy,
                                            struct timers requested) {
    struct trace_header header = { .subject = &subject_builtin,
                                   .engine = ENGINE_THREADS,
                                   .seed = 42 };
    for (uint8_t i = 0; i < nodes; i++)
        header.ring[i] = i;
    elect_set_ring(&header.cluster, header.ring, nodes);
    header.cluster.policy = policy;
    requested.drift_ppm = DRIFT_PPM_DEFAULT;
    header.cluster.timers = timers_derive(nodes, policy, &requested);
    return header;
}

static inline void start_with(struct trace_header header) {
    struct err_info reason;
    watch(&header);
    assert_int_equal(threads_open(&header, &cluster, &reason), ERR_NONE);
}

static inline void start(uint8_t nodes) {
    start_with(header_of(nodes, QUORUM_ACTIVE, (struct timers){}));
}

/* Formats the latest event, as in "A start", "B send ping", "A error TEXT" or "kill B".  The result
 * is valid until the next call. */
static inline const char *last_event(void) {
    static char bytes[400];
    struct text out = text_init(bytes, sizeof bytes);
    const enum event_kind kind = event.kind;
    if (kind == EVENT_COMMAND) {
        command_print(&event.command, &out);
        return bytes;
    }
    text_appendf(&out, "%s %s", node_name(event.node), event_info[kind].name);
    if (kind == EVENT_START && event.revived)
        text_append(&out, " again");
    if (kind == EVENT_SEND || kind == EVENT_DELIVER)
        text_appendf(&out, " %s", event.message_type);
    if (kind == EVENT_ERROR)
        text_appendf(&out, " %s", event.detail);
    if (kind == EVENT_STORE)
        text_appendf(&out, " %s", event.stored_value);
    if (kind == EVENT_WRITE)
        text_append(&out, event.accepted ? " accepted" : " refused");
    return bytes;
}

/* Consumes the next event before until_us.  Returns false if there is none or the cluster has
 * stopped. */
static inline bool next_before(int64_t until_us) {
    const int64_t deadline_ns = sys_real_ns() + SILENCE_NS;
    enum engine_status status;
    struct event taken;
    while ((status = cluster_next_event(cluster, until_us, &taken)) == ENGINE_IDLE) {
        if (sys_real_ns() > deadline_ns)
            fail_msg("nothing happens after %s", last_event());
        (void)cluster_wait(cluster, until_us);
    }
    if (status != ENGINE_EVENT)
        return false;

    assert_true(taken.t_us >= event.t_us);
    event = taken;
    state_apply_event(&ring, &event);
    TOTAL(event.kind)++;
    if (event.node < NODES_MAX)
        counts[event.kind][event.node]++;
    if (event.kind == EVENT_DROP)
        drops[event.drop_reason]++;
    if (event.kind == EVENT_CLOCK)
        skipped_us += event.skipped_us;
    return true;
}

static inline void run_to(int64_t until_us) {
    while (next_before(until_us))
        continue;
}

static inline void run_for(int64_t us) {
    run_to(cluster_now_us(cluster) + us);
}

#define RUN_UNTIL(condition)                                                                       \
    for (const int64_t deadline_ns = sys_real_ns() + TIMEOUT_NS; !(condition);)                    \
        if (sys_real_ns() > deadline_ns || !next_before(TIME_NEVER))                               \
    fail_msg("never: %s", #condition)

static inline const char *next_event(void) {
    assert_true(next_before(TIME_NEVER));
    return last_event();
}

static inline void wait_for(const char *expected) {
    const int64_t deadline_ns = sys_real_ns() + TIMEOUT_NS;
    while (!text_matches(next_event(), expected)) {
        if (sys_real_ns() > deadline_ns)
            fail_msg("never: %s", expected);
    }
}

static inline void submit(const char *text) {
    struct command command;
    assert_true(command_parse(text, ring.cluster.node_count, &command));
    cluster_submit(cluster, &command, 1);
}

static inline uint8_t leader(void) {
    return state_leader(&ring, event.t_us);
}

static inline bool all_agree(void) {
    return state_agreed_leader(&ring, set_all(ring.cluster.node_count), event.t_us) != NODE_NONE;
}

static inline void sleep_ms(int64_t ms) {
    (void)sys_poll(NULL, 0, ms * NS_PER_MS);
}

static inline void close_cluster(void) {
    if (cluster != NULL)
        cluster_close(cluster);
    cluster = NULL;
}

/* Ends the run, and checks that there was no error and that no event was lost. */
static inline void finish(void) {
    if (cluster == NULL)
        return;
    cluster_stop(cluster);
    run_to(TIME_NEVER);
    const enum err err = cluster->network->err;
    const uint64_t events = cluster->network->event_count + TOTAL(EVENT_CLOCK);
    close_cluster();
    assert_int_equal(err, ERR_NONE);
    assert_int_equal(ring.event_count, events);
}

/* ---- leaks ---- */

struct resources {
    int fds, threads; /* -1 without /proc */
};

static inline int entries_of(const char *path) {
    DIR *dir = opendir(path);
    if (dir == NULL)
        return -1;
    int entries = 0;
    while (readdir(dir) != NULL)
        entries++;
    closedir(dir);
    return entries;
}

static inline void *do_nothing(void *argument) {
    return argument;
}

static inline struct resources resources_now(void) {
    pthread_t thread; /* a sanitizer starts its own thread along with the first one */
    assert_int_equal(pthread_create(&thread, NULL, do_nothing, NULL), 0);
    assert_int_equal(pthread_join(thread, NULL), 0);
    sleep_ms(20);
    return (struct resources){ entries_of("/proc/self/fd"), entries_of("/proc/self/task") };
}

static inline void assert_no_leak(struct resources before) {
    assert_int_equal(entries_of("/proc/self/fd"), before.fds);
    /* A joined thread may stay listed briefly, both now and when `before` was counted. */
    for (int i = 0; i < 3000 && entries_of("/proc/self/task") > before.threads; i++)
        sleep_ms(10);
    assert_true(entries_of("/proc/self/task") <= before.threads);
}
