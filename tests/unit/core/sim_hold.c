/* Tests how the simulator handles messages on a held link.  A hop takes 1. */
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/cluster_config.h"
#include "core/election/message.h"
#include "core/network/frame.h"
#include "core/network/node_kind.h"
#include "core/network/network.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"

#include "unit/notation.h"

static struct sim sim;
static struct text *output;

static void print_arrival(struct event_sink *self, const struct event *event) {
    if (event->kind != EVENT_DELIVER && event->kind != EVENT_DROP)
        return;

    text_appendf(output, "%s#%d %s %s", output->length > 0 ? ", " : "", (int)event->id,
                 event->kind == EVENT_DELIVER ? "at" : "lost at", ms_of(event->t_us).data);
}

static struct event_sink sink = { print_arrival };

/* ---- nodes that do nothing ---- */

static bool on_start(struct network *network, uint8_t node, struct event *event) {
    return true;
}

static int64_t never(const struct network *network, uint8_t node) {
    return TIME_NEVER;
}

static void on_stop(struct network *network, uint8_t node) {}
static void ignore_frame(struct network *network, uint8_t node, const struct frame *frame) {}
static void ignore_command(struct network *network, uint8_t node, const struct command *command) {}

static void silent_nodes(void) {
    static const struct node_kind silent = { .start = on_start,
                                             .stop = on_stop,
                                             .receive = ignore_frame,
                                             .next_timer_local_us = never,
                                             .handle_command = ignore_command,
                                             .links_changed = sim_links_changed };
    const struct cluster_config config =
        config_of(3, QUORUM_NONE, (struct timers){ .hop_us = MS(1) });

    sim_init(&sim, &config, 1);
    sim.network.kind = &silent;
    sim_start(&sim, &sink);
}

/* Takes a command, `send X Y`, or `until T`, which prints the arrivals.  Messages are numbered from
 * 1. */
static void step(const char *line, struct text *out) {
    struct command command;
    output = out;

    if (consume(&line, "send")) {
        (void)network_send(&sim.network, node_of(line + 2),
                           &(struct message){ .from = node_of(line) }, NULL);
    } else if (consume(&line, "until")) {
        const int64_t until_us = MS(consume_number(&line));
        while (sim_step(&sim, until_us, &sink))
            continue;
    } else {
        assert_true(command_parse(line, 3, &command));
        sim_command(&sim, &command, &sink);
    }
}

/* ---- tests ---- */

TEST(held_messages_arrive_in_order_with_those_that_were_in_flight) {
    silent_nodes();
    SCRIPT(step, "send A B\n"
                 "hold A > B\n"
                 "send A B\n"
                 "send C B\n"
                 "send B A\n"
                 "until 50 => #3 at 1, #4 at 1\n"
                 "send A B\n"
                 "heal\n"
                 "until 60 => #1 at 50, #2 at 50, #5 at 51\n");
}

TEST(nothing_is_due_while_all_messages_are_held) {
    silent_nodes();
    SCRIPT(step, "send A B\n"
                 "reorder 100\n"
                 "send A B\n"
                 "hold A B\n");

    assert_true(sim_next_us(&sim) == TIME_NEVER);
    assert_false(sim_deliver(&sim, 1));
}

TEST(held_messages_outlast_a_restart_but_need_a_receiver_at_the_heal) {
    silent_nodes();
    SCRIPT(step, "hold A B\n"
                 "hold A C\n"
                 "send A B\n"
                 "send A C\n"
                 "until 10\n"
                 "kill A B C\n"
                 "until 20\n"
                 "revive B\n"
                 "heal\n"
                 "until 30 => #1 at 20, #2 lost at 20\n");
}

TEST(a_cut_after_the_heal_loses_held_messages_and_another_hold_keeps_them) {
    silent_nodes();
    SCRIPT(step, "hold A B\n"
                 "hold A C\n"
                 "send A B\n"
                 "send A C\n"
                 "until 10\n"
                 "heal\n"
                 "cut A B\n"
                 "hold A C\n"
                 "until 20 => #1 lost at 10\n"
                 "heal\n"
                 "until 30 => #2 at 20\n");
}
