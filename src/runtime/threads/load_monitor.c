/* Reads the CPU meter a few times a second, and reports CPU waits as cluster events.
 *
 * A reading takes about a millisecond, and is made without the cluster's lock.  There are no events
 * on an idle machine or during a pause.  Waits during startup are reported at time 0.
 */
#include "runtime/threads/load_monitor.h"

#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/require.h"
#include "core/network/make_event.h"
#include "core/trace/event.h"
#include "runtime/threads/cluster.h"
#include "runtime/threads/cpu_meter.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"

#define READ_EVERY_NS (200 * NS_PER_MS)
#define TIMER_NS (20 * NS_PER_MS)  /* period of the fallback timer, whose lateness is measured */
#define NOTABLE_NS (2 * NS_PER_MS) /* minimum wait per reading for an event */

struct load_monitor {
    struct cluster *cluster;
    pthread_t thread;
    int quit_pipe[2]; /* becomes readable to stop the thread */
    struct cpu_meter meter;
    int64_t last_read_us; /* cluster time */
};

/* Sleeps until the next reading is due.  Returns false if the thread must stop after it. */
static bool sleep_until_due(struct load_monitor *self) {
    const int64_t sleep_ns = self->meter.has_schedstat ? READ_EVERY_NS : TIMER_NS;
    struct pollfd quit = { .fd = self->quit_pipe[0], .events = POLLIN };

    for (int64_t slept_ns = 0; slept_ns < READ_EVERY_NS && quit.revents == 0;) {
        const int64_t from_ns = sys_real_ns();
        (void)sys_poll(&quit, 1, sleep_ns);
        const int64_t took_ns = sys_real_ns() - from_ns;
        cpu_meter_add_lateness(&self->meter, took_ns - sleep_ns);
        slept_ns += took_ns;
    }

    return quit.revents == 0;
}

static void report_waiting(struct load_monitor *self) {
    struct cluster *cluster = self->cluster;
    const int64_t waited_ns = cpu_meter_read_contention_ns(&self->meter);
    if (!cluster_begin_step(cluster))
        return;

    const int64_t now_us = cluster->network->now_us;
    if (waited_ns >= NOTABLE_NS && (now_us > self->last_read_us || !cluster->has_started)) {
        struct event event;
        make_event(&event, now_us, EVENT_BUSY, NODE_NONE);
        event.span_from_us = self->last_read_us;
        /* In slow motion a wait costs less cluster time. */
        event.cpu_wait_us = waited_ns * cluster->clock.speed_permille / NS_PER_MS;
        cluster->sink.put(&cluster->sink, &event);
    }

    self->last_read_us = now_us;
    cluster_end_step(cluster);
}

static void *run_monitor(void *argument) {
    struct load_monitor *self = argument;
#ifdef __linux__
    (void)pthread_setname_np(pthread_self(), "load monitor");
#endif
    for (bool is_running = true; is_running;) {
        is_running = sleep_until_due(self);
        report_waiting(self);
    }

    return NULL;
}

static void free_monitor(struct load_monitor *self) {
    cpu_meter_close(&self->meter);
    sys_close(&self->quit_pipe[0]);
    sys_close(&self->quit_pipe[1]);
    free(self);
}

enum err load_monitor_open(struct cluster *cluster, struct load_monitor **out,
                           struct err_info *info) {
    struct load_monitor *self = xcalloc(1, sizeof *self);
    *out = NULL;

    enum err err = ERR_NONE;
    self->cluster = cluster;
    cpu_meter_open_process(&self->meter, getpid());
    if (!sys_pipe(self->quit_pipe))
        err = cluster_descriptor_error(info, "measuring the load");
    else if (!sys_start_thread(&self->thread, run_monitor, self))
        err = cluster_thread_error(info, "measuring the load");

    if (err == ERR_NONE)
        *out = self;
    else
        free_monitor(self);
    return err;
}

void load_monitor_close(struct load_monitor *self) {
    if (self == NULL)
        return;

    (void)!write(self->quit_pipe[1], "", 1);
    ENSURE(pthread_join(self->thread, NULL) == 0);
    free_monitor(self);
}
