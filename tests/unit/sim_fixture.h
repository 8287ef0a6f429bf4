/* A fixture that runs a ring in virtual time.  A script is the expected trace, in the notation of
 * trace_fixture.h.  Its commands are executed at their times, and a bare time runs the ring until
 * then:
 *
 *     ring_of(3, QUORUM_ACTIVE);
 *     show("stop membership");
 *     EXPECT_TRACE("60 kill A\n"
 *                  "60 A stops\n"
 *                  "60 list 2 BC\n"
 *                  "1000\n");
 *
 * A hop takes 1.  With three nodes and quorum active, H is 106, L is 265 and P is 270.354.
 */
#pragma once

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/election/elect.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/subject_builtin.h"

#include "unit/notation.h"

static struct sim sim;
static struct state seen;         /* the state folded from the events */
static struct text *actual_trace; /* the output so far, while a script runs */
static char shown_kinds[200];
/* An optional hook, called before `seen` is updated. */
static void (*on_event)(const struct event *event);

static inline void show_message(struct text *out, const struct event *event) {
    const bool sends = event->kind == EVENT_SEND;
    text_appendf(out, " %s's %s #%d %s %s", node_name(event->origin), message_names[event->message],
                 (int)event->id, sends ? "to" : "from", node_name(sends ? event->to : event->from));
    if (sends && event->duplicate_of != 0)
        text_appendf(out, ", copy %d", (int)event->duplicate_of);
    if (event->kind == EVENT_DROP)
        text_appendf(out, ", reason %s", drop_table[event->drop_reason].name);
}

static inline void show_event(struct text *out, const struct event *event) {
    static const char *const verbs[EVENT_COUNT] = {
        [EVENT_START] = "starts",     [EVENT_STOP] = "stops",          [EVENT_PAUSE] = "pauses",
        [EVENT_RESUME] = "resumes",   [EVENT_PRE_VOTE] = "campaigns",  [EVENT_ROLE] = "is",
        [EVENT_VOTE] = "votes for",   [EVENT_LEASE] = "leases",        [EVENT_FOLLOW] = "follows",
        [EVENT_RELEASE] = "releases", [EVENT_LEADER_WRITE] = "writes", [EVENT_WRITE] = "passes",
        [EVENT_SEND] = "sends",       [EVENT_DELIVER] = "gets",        [EVENT_DROP] = "drops",
        [EVENT_SKIP] = "skips",
    };
    const bool bounces = event->kind == EVENT_WRITE && !event->accepted;
    if (verbs[event->kind] != NULL) {
        text_appendf(out, "%s %s", node_name(event->node),
                     bounces ? "bounces" : verbs[event->kind]);
    }
    switch (event->kind) {
    case EVENT_START:
        assert_int_equal(event->revived, event->t_us > 0);
        if (event->voted_for == NODE_NONE)
            return;
        text_appendf(out, " in term %u, voted %s, until %s", event->term,
                     node_name(event->voted_for), ms_of(event->vote_until_us).data);
        return;
    case EVENT_ROLE:
        text_appendf(out, " %s in term %u", role_names[event->role], event->term);
        if (event->reason == REASON_LEASE_EXPIRED)
            text_append(out, ": its lease is over");
        return;
    case EVENT_VOTE:
        text_appendf(out, " %s in term %u until %s", node_name(event->leader), event->term,
                     ms_of(event->vote_until_us).data);
        return;
    case EVENT_LEASE:
        text_appendf(out, " term %u by %s until %s", event->term, letters(event->votes).data,
                     ms_of(event->lease_until_us).data);
        if (sim.network.config.policy == QUORUM_ACTIVE)
            text_appendf(out, ", list %u", event->membership_version);
        return;
    case EVENT_FOLLOW:
    case EVENT_RELEASE:
        text_appendf(out, " %s in term %u", node_name(event->leader), event->term);
        return;
    case EVENT_LEADER_WRITE:
    case EVENT_WRITE:
        text_appendf(out, " in term %u", event->term);
        if (bounces)
            text_appendf(out, ": the fence is at %u", event->highest_token);
        return;
    case EVENT_SEND:
    case EVENT_DELIVER:
    case EVENT_DROP:
        show_message(out, event);
        return;
    case EVENT_SKIP:
        text_appendf(out, " %s", node_name(event->skipped));
        return;
    case EVENT_MEMBERSHIP:
        text_appendf(out, "list %u %s", event->membership_version, letters(event->members).data);
        if (!set_is_empty(event->joining))
            text_appendf(out, " joining %s", letters(event->joining).data);
        if (!set_is_empty(event->leaving))
            text_appendf(out, " leaving %s", letters(event->leaving).data);
        return;
    case EVENT_COMMAND:
        command_print(&event->command, out);
        return;
    default:
        return;
    }
}

static inline void put_event(struct event_sink *self, const struct event *event) {
    assert_true(event->t_us >= seen.now_us);
    if (on_event != NULL)
        on_event(event);
    state_apply_event(&seen, event);
    if (actual_trace == NULL)
        return;
    const char *word = text_temp(" %s ", event_name(event));
    const bool is_shown = shown_kinds[0] == '\0' || strstr(text_temp(" %s ", shown_kinds), word);
    if (!is_shown && event->kind != EVENT_COMMAND)
        return;
    text_appendf(actual_trace, "%s ", ms_of(event->t_us).data);
    show_event(actual_trace, event);
    text_append(actual_trace, "\n");
}
static struct event_sink sink = { put_event };

/* Limits the output to commands and these event kinds, given by their trace names.  "" shows
 * all. */
static inline void show(const char *kinds) {
    text_copy(shown_kinds, sizeof shown_kinds, kinds);
}

/* Initializes the simulator at time 0, before any node has started. */
static inline void prepare(struct cluster_config config, uint64_t seed) {
    memset(&sim, 0x5a, sizeof sim); /* exposes uninitialized fields */
    sim_init(&sim, &config, seed);
    state_init(&seen, &(struct trace_header){ .subject = &subject_builtin, .cluster = config });
    actual_trace = NULL;
    on_event = NULL;
    show("");
}

static inline void ring_of(uint8_t nodes, enum quorum_policy policy) {
    prepare(config_of(nodes, policy, (struct timers){}), 42);
    sim_start(&sim, &sink);
}

static inline void run_until(int64_t until_us) {
    while (sim_step(&sim, until_us, &sink))
        continue;
}

static inline void run_for(int64_t us) {
    run_until(sim.network.now_us + us);
}

static inline void command(const char *text) {
    struct command parsed;
    if (!command_parse(text, sim.network.config.node_count, &parsed))
        fail_msg("what is `%s`?", text);
    sim_command(&sim, &parsed, &sink);
}

static inline void expect_trace(const char *expected, const char *file, int line) {
    static char buffer[8000];
    static struct text actual;
    actual = text_init(buffer, sizeof buffer);
    actual_trace = &actual;
    for (const char *at = expected; *at != '\0'; at += strcspn(at, "\n") + 1) {
        char *rest = text_temp("%.*s", (int)strcspn(at, "\n"), at);
        const int64_t t_us = next_time(&rest);
        struct command parsed;
        if (*rest == '\0') {
            run_until(t_us);
            text_appendf(actual_trace, "%s\n", ms_of(t_us).data);
        } else if (command_parse(rest, sim.network.config.node_count, &parsed)) {
            run_until(t_us);
            command(rest);
        }
    }
    actual_trace = NULL;
    if (!compare_text("the trace", buffer, expected, file, line))
        fail();
}
#define EXPECT_TRACE(expected) expect_trace(expected, __FILE__, __LINE__)

/* ---- the nodes' internal state, independent of their events ---- */

static inline bool leads(uint8_t node) {
    return network_is_running(&sim.network, node) &&
           elect_is_leader(&sim.network.node[node].elect, network_local_us(&sim.network, node));
}

/* Returns the first node that leads, or NODE_NONE. */
static inline uint8_t leader(void) {
    for (uint8_t node = 0; node < sim.network.config.node_count; node++) {
        if (leads(node))
            return node;
    }
    return NODE_NONE;
}

/* Returns the leader if every running node follows it. */
static inline uint8_t agreed(void) {
    const uint8_t first = leader();
    for (uint8_t node = 0; node < sim.network.config.node_count && first != NODE_NONE; node++) {
        const int64_t now_us = network_local_us(&sim.network, node);
        if (!network_is_running(&sim.network, node))
            continue;
        if (!elect_accepts_leader(&sim.network.node[node].elect, first, now_us))
            return NODE_NONE;
    }
    return first;
}
