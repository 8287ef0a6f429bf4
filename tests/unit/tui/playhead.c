/* Tests that the playhead and the space-time diagram match the events, regardless of how a position
 * was reached. */
#include "core/base/calendar.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/elect.h"
#include "core/election/message.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/timers.h"
#include "core/describe/view.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/property.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/history.h"
#include "runtime/session/subject_builtin.h"
#include "tui/model/playhead.h"
#include "tui/pages/diagram.h"

#include "unit/test.h"

enum { MANY = 12000, MS = 1000 };

static struct trace_header header;
static struct playhead playhead;
static struct history *const history = &playhead.history;
static struct event added[MANY + 100], event;

AFTER_EACH_TEST {
    playhead_close(&playhead);
}

static void add(struct event next) {
    next.seq = history->count + 1;
    added[history->count] = next;
    playhead_add_event(&playhead, &next);
}

/* Adds an event such as "10ms A leads", "2ms A send 7 B", "2ms B drop 7 A partition", "20ms kill A"
 * or "9ms violation election-safety".  A message has its id and the other node, and `is_ack` makes
 * it a hop acknowledgement. */
static void put_event(const char *line) {
    struct event next = { .leader = NODE_NONE, .term = 1, .message = MESSAGE_HEARTBEAT };
    assert_true(consume_duration(&line, &next.t_us));
    next.node = consume_node(&line);
    if (consume(&line, "leads")) {
        next.kind = EVENT_ROLE;
        next.role = ROLE_LEADER;
        next.reason = REASON_QUORUM_VOTED;
        next.term = (uint32_t)history->count;
        add(next);
        next.kind = EVENT_LEASE;
        next.lease_until_us = next.t_us + US_PER_S;
    } else if (next.node == NODE_NONE && command_parse(line, 3, &next.command)) {
        next.kind = EVENT_COMMAND;
    } else {
        while (!consume(&line, event_name(&next)))
            assert_true(++next.kind < EVENT_CUSTOM);
    }
    if (next.kind == EVENT_VIOLATION)
        next.property = (uint8_t)property_by_name(line);
    if (next.kind == EVENT_VOTE)
        next.leader = 0;
    if (consume(&line, "until")) {
        int64_t *end_us = next.kind == EVENT_LEASE ? &next.lease_until_us : &next.vote_until_us;
        assert_true(consume_duration(&line, end_us));
    }
    if (next.kind == EVENT_SEND || next.kind == EVENT_DELIVER || next.kind == EVENT_DROP) {
        next.id = (uint64_t)consume_number(&line);
        const uint8_t other = consume_node(&line);
        next.from = next.kind == EVENT_SEND ? next.node : other;
        next.to = next.kind == EVENT_SEND ? other : next.node;
        if (consume(&line, "is_ack"))
            next.message = MESSAGE_ACKNOWLEDGEMENT;
        while (*line != '\0' && !consume(&line, drop_table[next.drop_reason].name))
            next.drop_reason++;
    }
    add(next);
}

/* Records the start of three nodes, followed by these comma-separated events. */
static void record(const char *events) {
    const struct timers expected = { .hop_us = MS, .drift_ppm = DRIFT_PPM_DEFAULT };
    playhead_close(&playhead);
    header = (struct trace_header){ .subject = &subject_builtin,
                                    .ring = { 0, 1, 2 },
                                    .cluster.policy = QUORUM_ACTIVE };
    elect_set_ring(&header.cluster, header.ring, 3);
    header.cluster.timers = timers_derive(3, QUORUM_ACTIVE, &expected);
    playhead_open(&playhead, &header, true);
    FOR_EACH (start, "0 A start", "0 B start", "0 C start")
        put_event(start);
    for (; *events != '\0'; events += strspn(events, ", ")) {
        put_event(text_temp("%.*s", (int)strcspn(events, ","), events));
        events += strcspn(events, ",");
    }
}

static void append_event(size_t number, struct text *out) {
    history_get(history, number, &event);
    text_appendf(out, "%s %s", node_name(event.node), event_name(&event));
    if (event.id != 0)
        text_appendf(out, " %d", (int)event.id);
}

/* ---- the playhead ---- */

/* Compares with a view that is folded from scratch. */
static void assert_view_is_correct(void) {
    static struct state ring;
    static struct view fresh;
    state_init(&ring, &header);
    view_init(&fresh, &header, &ring);
    for (size_t i = 0; i < playhead.event_count; i++) {
        view_handle_event(&fresh, &added[i]);
        state_apply_event(&ring, &added[i]);
    }
    const struct view *seen = playhead_view(&playhead);
    assert_true(seen->state->event_count == ring.event_count && seen->state->now_us == ring.now_us);
    assert_int_equal(seen->state->elections, ring.elections);
    assert_memory_equal(seen->state->node, ring.node, sizeof ring.node);
    assert_true(seen->unexpected_violations == fresh.unexpected_violations &&
                seen->log_total == fresh.log_total);
    assert_int_equal(view_log_count(seen), view_log_count(&fresh));
    for (int i = 0; i < view_log_count(&fresh); i++) {
        assert_int_equal(view_log_at(seen, i)->event.seq, view_log_at(&fresh, i)->event.seq);
        assert_int_equal(view_log_at(seen, i)->repeat_count, view_log_at(&fresh, i)->repeat_count);
    }
}

/* Prints the playhead's new position, and the last event before it. */
static void move(const char *line, struct text *out) {
    int64_t from_us, to_us;
    if (consume(&line, "before the violation"))
        assert_true(playhead_seek_before_violation(&playhead));
    if (consume(&line, "next event"))
        assert_true(playhead_jump(&playhead, JUMP_EVENT, true, 0));
    if (consume(&line, "next mark"))
        assert_true(playhead_jump(&playhead, JUMP_MARK, true, 0));
    if (consume(&line, "click") && consume_duration(&line, &from_us) &&
        consume_duration(&line, &to_us))
        playhead_seek_mark(&playhead, from_us, to_us);
    assert_view_is_correct();
    text_appendf(out, "%s after ", short_duration(playhead.t_us).data);
    append_event(playhead.event_count - 1, out);
}

TEST(a_long_history_looks_the_same_from_both_directions) {
    static const int stops_ms[] = { 11000, 10990, 9000, 6500, 6499, 6600, 2, 0, 11999, 100, 5000 };
    record("");
    for (int i = 0; history->count < MANY; i++) {
        const char *event_name = i % 7 == 0 ? event_info[EVENT_PRE_VOTE].name : "vote";
        put_event(text_temp("%dms %c %s", i, 'A' + i % 3, i % 50 == 0 ? "leads" : event_name));
    }
    for (size_t i = 0; i < COUNT_OF(stops_ms); i++) {
        playhead_seek(&playhead, stops_ms[i] * MS);
        assert_view_is_correct();
        for (int step = 0; step < 3; step++) {
            if (playhead_jump(&playhead, JUMP_EVENT, false, 0))
                assert_view_is_correct();
        }
    }
    assert_false(playhead_seek_before_violation(&playhead));
}

#define FAILOVER "10ms A leads, 20ms kill A, 20ms A stop, 30ms B leads, "

TEST(the_playhead_goes_to_the_step_before_a_violation) {
    record(FAILOVER "40ms C vote, 40ms C violation election-safety, 50ms C start");
    SCRIPT(move, "before the violation => 30ms after B lease\n"
                 "next event           => 40ms after C violation\n");
    record("1ms kill A, 1ms A stop, 1ms violation channel");
    SCRIPT(move, "before the violation => 0s after C start");
}

/* Counterexamples of the model checker have such steps. */
TEST(steps_are_distinguished_even_if_all_have_the_same_time) {
    record("10ms A leads, "
           "10ms C deliver 1 B, 10ms C send 2 B is_ack, 10ms B deliver 2 C is_ack, 10ms C vote, "
           "10ms B deliver 3 C, 10ms B send 4 C is_ack, 10ms C deliver 4 B is_ack, 10ms B leads, "
           "10ms violation single-leader, 10ms B leader_write");
    SCRIPT(move, "before the violation => 10ms after C vote\n"
                 "next mark            => 10ms after B lease\n"
                 "next mark            => 10ms after nobody violation\n");
}

TEST(a_livelock_that_the_model_checker_has_found_opens_where_it_begins) {
    record("1ms note the loop begins");
    header.engine = ENGINE_CHECK;
    for (int ms = 2; ms < 32; ms++)
        put_event(text_temp("%dms B %s", ms, event_info[EVENT_PRE_VOTE].name));
    put_event("40ms violation recovery");
    SCRIPT(move, "before the violation => 0s after C start");
}

/* A mark belongs to the cell in which its bin of 5 ms begins. */
TEST(a_click_on_a_cell_of_the_timeline_goes_to_the_mark_that_it_shows) {
    record(FAILOVER "64999us C pause");
    SCRIPT(move, "click 15ms 35ms    => 20ms after A stop\n"
                 "click 5ms 25ms     => 20ms after A stop\n"
                 "click 20ms 21ms    => 20ms after A stop\n"
                 "click 21ms 30ms    => 21ms after A stop\n"
                 "click 58ms 60001us => 64999us after C pause\n"
                 "click 60001us 70ms => 60001us after B lease\n");
}

/* ---- the diagram ---- */

static struct diagram diagram;

static void append_arrow(const struct arrow *arrow, struct text *out) {
    static const char *const outcomes[] = { "due", "arrives", "lost", "ignored" };
    text_appendf(out, "%s%s %s %s", out->length > 0 ? "; " : "",
                 short_duration(arrow->sent.sent_us).data, outcomes[arrow->outcome],
                 short_duration(arrow->end_us).data);
    if (arrow->outcome >= ARROW_LOST)
        text_appendf(out, " %s", drop_table[arrow->reason].name);
}

/* Parses "FROM TO at NOW" into a window with one row per millisecond. */
static void set_window(const char **line) {
    static struct history_cursor cache;
    int64_t bottom_us = 0;
    assert_true(consume_duration(line, &diagram.top_us) && consume_duration(line, &bottom_us));
    assert_true(consume(line, "at") && consume_duration(line, &diagram.now_us));
    diagram.row_us = MS;
    diagram.rows = (int)((bottom_us - diagram.top_us) / MS);
    diagram_fill(&diagram, history, history_count_until(history, diagram.now_us), &cache);
}

/* Prints the arrows in a window, or the arrow of event number N in the last window. */
static void arrows(const char *line, struct text *out) {
    if (consume(&line, "pick")) {
        history_get(history, (size_t)consume_number(&line), &event);
        const struct arrow *picked = diagram_find_arrow(&diagram, &event);
        if (picked != NULL)
            append_arrow(picked, out);
        return;
    }
    set_window(&line);
    for (int i = 0; i < diagram.arrow_count; i++)
        append_arrow(&diagram.arrows[i], out);
}

TEST(a_message_is_shown_whole_if_any_part_of_it_is_in_the_window) {
    record("1ms A send 7 B, 3ms B deliver 7 A");
    SCRIPT(arrows, "0 10ms at 9ms  => 1ms arrives 3ms\n"
                   "2ms 7ms at 9ms => 1ms arrives 3ms\n"
                   "0 2ms at 9ms   => 1ms arrives 3ms\n"
                   "4ms 9ms at 9ms =>\n");
}

TEST(a_message_that_is_lost_or_ignored_keeps_its_first_reason) {
    record("1ms A send 1 B, 1ms B send 2 C, 2ms B drop 1 A partition, "
           "2ms C deliver 2 B, 2ms C drop 2 B worse, 4ms B drop 1 A unanswered");
    SCRIPT(arrows, "0 10ms at 4ms => 1ms lost 2ms partition; 1ms ignored 2ms worse\n"
                   "pick 7        => 1ms ignored 2ms worse\n"
                   "pick 0        =>\n");
}

TEST(a_message_that_its_sender_gives_up_on_still_shows_its_arrival) {
    record("1ms A send 1 B, 2ms B drop 1 A unanswered, 5ms B deliver 1 A");
    SCRIPT(arrows, "0 10ms at 5ms => 1ms arrives 5ms\n"
                   "pick 3        => 1ms arrives 5ms\n");
}

TEST(a_message_in_flight_ends_in_the_future_even_if_the_history_has_its_arrival) {
    record("1ms A send 1 B, 9ms B deliver 1 A");
    SCRIPT(arrows, "0 10ms at 1400us => 1ms due 2ms\n"
                   "0 10ms at 5ms    => 1ms due 5[...]us\n");
}

/* Prints one letter per row: f follower, p follower with a valid vote, L leader, l expired leader,
 * x down. */
static void lanes(const char *line, struct text *out) {
    static const char letters[STATUS_COUNT] = { [STATUS_FOLLOWER] = 'f',
                                                [STATUS_LEADER] = 'L',
                                                [STATUS_LEASE_EXPIRED] = 'l',
                                                [STATUS_DOWN] = 'x' };
    set_window(&line);
    for (uint8_t node = 0; node < 3; node++) {
        text_appendf(out, "%s%s ", node > 0 ? ", " : "", node_name(node));
        for (int row = 0; row < diagram.rows; row++) {
            const struct lane_cell cell = diagram.cell[node][row];
            text_append_char(out, cell.has_active_vote ? 'p' : letters[cell.status]);
        }
    }
}

TEST(a_lane_shows_a_lease_and_a_vote_until_they_expire_and_nothing_of_the_future) {
    record("2ms A leads until 6ms, 2ms B vote until 5ms, 9ms C stop");
    SCRIPT(lanes, "0 10ms at 12ms   => A ffLLLLllll, B ffpppfffff, C fffffffffx\n"
                  "8ms 12ms at 12ms => A llll, B ffff, C fxxx\n"
                  "8ms 12ms at 8ms  => A llll, B ffff, C ffff\n");
}

TEST(a_new_history_at_the_same_address_is_not_mistaken_for_the_old_one) {
    record("1ms A stop");
    SCRIPT(lanes, "5ms 9ms at 9ms => A xxxx, B ffff, C ffff");
    record("2ms B stop");
    SCRIPT(lanes, "5ms 9ms at 9ms => A ffff, B xxxx, C ffff");
}

static void pick_on_lane_b(const char *line, struct text *out) {
    static size_t number;
    if (consume(&line, "from the end"))
        number = history->count;
    if (consume(&line, "from the start"))
        number = history->first_retained;
    const bool forward = consume(&line, "down"), acks = consume(&line, "with acks");
    if (diagram_find_adjacent_event(history, history->count, 1, acks, forward, &number))
        append_event(number, out);
}

TEST(picking_steps_through_the_events_of_a_lane_and_skips_hidden_acks) {
    record("0 A send 1 B, 1ms B deliver 1 A, 1ms B vote, 1ms B send 9 A is_ack, 1ms B send 2 C, "
           "2ms C deliver 2 B, 2ms C vote");
    SCRIPT(pick_on_lane_b, "from the end up   => B send 2\n"
                           "up                => B vote\n"
                           "down with acks    => B send 9\n"
                           "from the start up =>\n");
}
