/* What looking back costs after a day: ten nodes for 24 hours in virtual time, the leader killed
 * and revived every ten minutes and one message in a hundred lost, through the dashboard's own
 * playhead.  Then moments drawn at random, steps from mark to mark, and the answer to "why?". */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "unit/all_subjects.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/rng.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/quorum.h"
#include "core/election/timers.h"
#include "core/tell/why.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "runtime/session/engine.h"
#include "runtime/session/history.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/why_look.h"
#include "runtime/threads/cluster.h"
#include "tui/model/playhead.h"

enum { NODES = 10, LOOKS = 1000, HOURS = 24, KILL_EVERY_S = 600 };

static struct trace_header header;
static struct engine engine[1];
static struct playhead playhead;

/* Of this thread: other programs do not count. */
static double now_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

static void submit(struct command command) {
    command.from = command.to = NODE_NONE;
    engine_submit(engine, &command, 1);
}

static void run_to(int64_t t_us) {
    static struct event event;
    while (engine_next(engine, t_us, ENGINE_POLL, &event) == ENGINE_EVENT) {
        event.seq++;
        playhead_add(&playhead, &event);
    }
}

static void live_through_a_day(void) {
    const struct timers wanted = { .drift_ppm = DRIFT_PPM_DEFAULT };
    header.engine = ENGINE_SIM;
    header.subject = &subject_builtin;
    header.seed = 1;
    header.elect.nodes = NODES;
    header.elect.policy = QUORUM_MAJORITY;
    header.elect.timers = timers_derive(NODES, QUORUM_MAJORITY, &wanted);
    for (uint8_t i = 0; i < NODES; i++)
        header.ring[i] = i;
    elect_ring(&header.elect, header.ring, NODES);
    if (engine_open(engine, &header, CLOCK_ASKED) != ERR_NONE ||
        !playhead_open(&playhead, &header, false)) {
        exit(1);
    }
    submit((struct command){ .kind = COMMAND_LOSS, .ppm = 10000 });
    for (int64_t at_us = 0; at_us < HOURS * 3600 * US_PER_S; at_us += KILL_EVERY_S * US_PER_S) {
        run_to(at_us + KILL_EVERY_S * US_PER_S);
        const uint8_t leader = state_leader(history_newest(&playhead.history)->state, at_us);
        if (leader == NODE_NONE)
            continue;
        submit((struct command){ .kind = COMMAND_KILL, .who = set_of(leader) });
        submit((struct command){ .kind = COMMAND_REVIVE, .who = set_of(leader) });
    }
}

static double most(double a, double b) {
    return a > b ? a : b;
}

int main(void) {
    static struct why why;
    static struct moment cursor;
    struct rng chance;
    live_through_a_day();
    const struct history *history = &playhead.history;
    double moment_ms = 0, jump_ms = 0, why_ms = 0;
    rng_init(&chance, 1);
    const int64_t from_us = history_from_us(history);
    const uint32_t kept_s = (uint32_t)((playhead.last_us - from_us) / US_PER_S);
    for (int i = 0; i < LOOKS; i++) {
        const int64_t t_us = from_us + (int64_t)rng_below(&chance, kept_s) * US_PER_S;
        double start = now_ms();
        playhead_to(&playhead, t_us);
        (void)playhead_view(&playhead);
        moment_ms = most(moment_ms, now_ms() - start);
        start = now_ms();
        (void)playhead_jump(&playhead, JUMP_MARK, false, t_us);
        (void)playhead_view(&playhead);
        jump_ms = most(jump_ms, now_ms() - start);
        start = now_ms();
        const size_t end = playhead.folded;
        const size_t last =
            why_find(history, end, end, (uint8_t)(i % NODES), HISTORY_BACKWARD, WHY_STEPS_TURNS);
        if (last < end)
            why_look(history, &cursor, last, &why);
        why_ms = most(why_ms, now_ms() - start);
    }
    printf("the past of ten nodes after %d hours | %.1f MB in memory, %.2f bytes an event | "
           "%zu events, the last %.1f hours are kept; no file\n",
           HOURS, (double)history->bytes / 1e6,
           (double)history->bytes / (double)(history->count - history->first), history->count,
           kept_s / 3600.0);
    printf(
        "to look back from there, the slowest of %d | any moment %.1f ms, a mark earlier %.1f ms, "
        "why? %.1f ms | without drawing\n",
        LOOKS, moment_ms, jump_ms, why_ms);
    playhead_close(&playhead);
    engine_close(engine);
    return 0;
}
