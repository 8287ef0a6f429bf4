/* Failover time over real threads: from the kill of the leader until every
 * survivor follows the new one, in multiples of the vote timeout P.
 *
 * The cluster's clock runs at four times real time, so scheduling delays count
 * four times; the figures are upper bounds for that reason, too.
 *
 * A step that takes PATIENCE times what the protocol promises ends the measurement,
 * said in the row: such a run measured a defect, not a cost.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/engine.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/threads/cluster.h"

enum { KILLS = 200, NODES = 5, PATIENCE = 10, SPEED_PERMILLE = 4000 };

static struct trace_header header;
static struct engine engine[1];
static struct state state; /* a fold of events: who leads, who follows whom */

static void set_up(void) {
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    header.elect.policy = QUORUM_MAJORITY;
    for (uint8_t i = 0; i < NODES; i++)
        header.ring[i] = i;
    elect_ring(&header.elect, header.ring, NODES);
    header.elect.timers = timers_derive(NODES, header.elect.policy, &wanted);
    header.subject = &subject_builtin;
    header.seed = 1;
    if (engine_open(engine, &header, CLOCK_PACED) != ERR_NONE) {
        fprintf(stderr, "%s\n", engine->info.text);
        exit(4);
    }
    engine_speed(engine, SPEED_PERMILLE, TIME_NEVER, 0);
    state_init(&state, &header);
}

/* The next event's time.  Up to until_us of the cluster's time: later is too late. */
static int64_t step(int64_t until_us, const char *awaited) {
    static struct event event;
    for (;;) {
        switch (engine_next(engine, until_us, ENGINE_BLOCK, &event)) {
        case ENGINE_EVENT:
            state_event(&state, &event);
            return event.t_us;
        case ENGINE_TIME:
            printf("failover, 5 nodes, majority | not measured | gave up waiting for %s\n",
                   awaited);
            exit(0);
        case ENGINE_FAILED:
            fprintf(stderr, "%s\n", engine->info.text);
            exit(4);
        case ENGINE_END:
            fprintf(stderr, "the engine ended\n");
            exit(4);
        case ENGINE_IDLE:
            break;
        }
    }
}

static int64_t patience_us(void) {
    const struct timers *timers = &header.elect.timers;
    return engine_now_us(engine) + PATIENCE * (timers_recovery_us(timers) + timers_join_us(timers));
}

static int64_t run_to_agreement(uint8_t alive, uint8_t *leader) {
    const int64_t until_us = patience_us();
    int64_t now_us = 0;
    do
        now_us = step(until_us, "an agreed leader");
    while (set_count(state_live(&state)) != alive ||
           state_agreed(&state, set_all(NODES), now_us) == NODE_NONE);
    *leader = state_agreed(&state, set_all(NODES), now_us);
    return now_us;
}

static void submit(enum command_kind kind, uint8_t node) {
    const struct command command = {
        .kind = kind, .who = set_of(node), .from = NODE_NONE, .to = NODE_NONE
    };
    engine_submit(engine, &command, 1);
}

static int rising(const void *a, const void *b) {
    const double x = *(const double *)a, y = *(const double *)b;
    return x < y ? -1 : x > y;
}

int main(void) {
    static double times[KILLS];
    set_up();
    const double vote_timeout_us = (double)header.elect.timers.vote_timeout_us;
    for (int i = 0; i < KILLS; i++) {
        uint8_t leader, next;
        int64_t now_us = run_to_agreement(NODES, &leader);
        /* a kill at any point of a heartbeat: let a different part of one pass */
        const int64_t until_us = now_us + (int64_t)i * header.elect.timers.heartbeat_us / KILLS;
        while (now_us < until_us)
            now_us = step(patience_us(), "a heartbeat");
        submit(COMMAND_KILL, leader);
        while (state.node[leader].live)
            now_us = step(patience_us(), "the kill");
        times[i] = (double)(run_to_agreement(NODES - 1, &next) - now_us) / vote_timeout_us;
        submit(COMMAND_REVIVE, leader);
    }
    engine_stop(engine, ENGINE_CUT_SHORT);
    engine_close(engine);
    qsort(times, KILLS, sizeof times[0], rising);
    const double bound = (double)timers_crash_recovery_us(&header.elect.timers) / vote_timeout_us;
    printf("failover, 5 nodes, majority, in vote timeouts P | "
           "median %.2f, 90%% %.2f, 99%% %.2f, max %.2f | "
           "%d kills at %dx speed; L1 allows %.2f\n",
           times[KILLS / 2], times[KILLS * 9 / 10], times[KILLS * 99 / 100], times[KILLS - 1],
           KILLS, SPEED_PERMILLE / 1000, bound);
    return 0;
}
