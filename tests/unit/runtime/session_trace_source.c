/* Tests the two sources of past events: a trace file, which must be in order, and the in-memory
 * history. */
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/describe/view.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"
#include "runtime/session/history.h"
#include "runtime/session/subject_builtin.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/cluster.h"

#include "unit/test.h"

/* ---- a trace file ---- */

#define HEADER                                                                                     \
    "{'type':'header','v':2,'program':'ringleader 0.1.0','engine':'sim','scenario':'t',"           \
    "'nodes':['A','B'],'ring':['A','B'],'quorum':'majority','seed':'1','timers_us':{'hop':1000,"   \
    "'hop_timeout':25000,'heartbeat':106000,'lease':265000,'vote_timeout':270354,"                 \
    "'pre_vote_interval':106000},"                                                                 \
    "'drift_ppm':10000,'broken':[]};"
#define LINE(t, seq) "{'type':'event','t_us':" #t ",'seq':" #seq ",'event':'resume','node':'A'}"
#define EVENT(t, seq) LINE(t, seq) ";"
#define VERDICT                                                                                    \
    "{'type':'verdict','exit':0,'events':2,'violations':0,'expectations':{'met':0,'failed':0},"    \
    "'elections':7,'messages':{'pre-vote':0,'heartbeat':0,'acknowledgement':0,'resignation':0}};"

static struct trace_source trace_source;
static struct event event;

static void read_path(const char *path, struct text *out) {
    struct err_info info;
    enum err err = trace_source_open(&trace_source, path, &info);
    if (err == ERR_NONE) {
        enum engine_status status;
        int count = 0;
        while ((status = trace_source_next(&trace_source, &event, &err, &info)) == ENGINE_EVENT)
            count++;
        assert_int_equal(status, err == ERR_TRACE ? ENGINE_FAILED : ENGINE_END);
        text_appendf(out, "%d read, ", count);
        if (err == ERR_NONE) {
            assert_int_equal(trace_source.lines.consumed_bytes, trace_source.lines.file_bytes);
            text_appendf(out, "%d nodes, %s, %d elections", trace_source.header.cluster.node_count,
                         short_duration(trace_source.last_t_us).data,
                         (int)trace_source.verdict.elections);
        }
        trace_source_close(&trace_source);
    }
    if (err == ERR_NONE)
        return;
    text_append(out, err == ERR_TRUNCATED ? "cut short" : err_text(err));
    text_append(out, info.text + (text_starts_with(info.text, path) ? strlen(path) : 0));
}

/* ' is a double quote, ; a newline, and * a million letters. */
static void read_trace(const char *text, struct text *out) {
    char path[] = "/tmp/run_recording.XXXXXX";
    FILE *file = fdopen(mkstemp(path), "w");
    for (; *text != '\0'; text++) {
        if (*text == '*')
            fprintf(file, "%01000000d", 0);
        else
            fputc(*text == '\'' ? '"' : *text == ';' ? '\n' : *text, file);
    }
    assert_int_equal(fclose(file), 0);
    read_path(path, out);
    unlink(path);
}

static void reads_as(const char *trace, const char *expected) {
    struct text out = text_local(500);
    read_trace(trace, &out);
    EXPECT_TEXT(out.data, expected);
}

TEST(a_trace_is_read_to_its_verdict_past_empty_lines_gaps_and_long_unknown_fields) {
    reads_as(HEADER EVENT(5, 1) "\r;" EVENT(5, 3) VERDICT ";", "2 read, 2 nodes, 5us, 7 elections");
    reads_as(HEADER
             "{'type':'event','more':'*','t_us':5,'seq':1,'event':'resume','node':'A'};" VERDICT,
             "1 read, 2 nodes, 5us, 7 elections");
}

/* A full disk or a crash leaves such a trace. */
TEST(a_trace_that_ends_anywhere_is_read_up_to_its_last_whole_line) {
    reads_as(HEADER, "0 read, cut short:1:1: the trace ends here without a verdict[...]");
    reads_as(HEADER EVENT(5, 1), "1 read, cut short:2:1: the trace ends here without a [...]");
    reads_as(HEADER LINE(5, 1), "1 read, cut short:2:1: the trace ends here without a [...]");
    reads_as(HEADER EVENT(5, 1) "{'type':'ev\xe2\x82", "1 read, cut short:3:1: [...]");
    for (int length = 1; length < (int)strlen(LINE(6, 2)); length++) {
        reads_as(text_temp(HEADER EVENT(5, 1) "%.*s", length, LINE(6, 2)),
                 "1 read, cut short:3:1: the trace ends in the middle of this line[...]");
    }
}

TEST(a_trace_that_is_out_of_order_is_rejected_at_that_line) {
    reads_as("", "bad trace:1:1: the file is empty[...]");
    reads_as(EVENT(1, 1), "bad trace:1:1: expected the trace's header line first[...]");
    reads_as(HEADER EVENT(5, 1) EVENT(4, 2), "1 read, bad trace:3:[...]t_us 4 after 5[...]");
    reads_as(HEADER EVENT(5, 2) EVENT(6, 1), "1 read, bad trace:3:[...]seq 1 after 2[...]");
    reads_as(HEADER EVENT(5, 2) EVENT(6, 2), "1 read, bad trace:3:[...]seq 2 after 2[...]");
    reads_as(HEADER EVENT(5, 1) HEADER, "1 read, bad trace:3:[...]duplicate header[...]");
    reads_as(HEADER VERDICT EVENT(6, 2), "0 read, bad trace:3:[...]after the verdict[...]");
}

TEST(a_bad_line_is_rejected_with_its_location) {
    reads_as(HEADER EVENT(5, 1) "{'type':'ev;" EVENT(6, 2), "1 read, bad trace:3:[...]");
    reads_as(HEADER EVENT(5, 1) "{'type':!", "1 read, bad trace:3:9: [...]");
    reads_as(HEADER VERDICT "{'type':'ev", "0 read, bad trace:3:[...]");
    FOR_EACH (node, "", ",'node':'C'")
        reads_as(text_temp(HEADER "{'type':'event','t_us':5,'seq':1,'event':'resume'%s};", node),
                 "0 read, bad trace:2:[...]node[...]");
}

TEST(a_line_without_end_is_rejected) {
    SCRIPT(read_path, "/dev/zero => bad trace:1:1: the line is longer than 1 MiB[...]");
}

TEST(a_missing_file_is_rejected) {
    SCRIPT(read_path, "/nonexistent/t => bad trace[...]cannot read /nonexistent/t: [...]");
}

/* ---- the history ---- */

enum { MANY = 20 * HISTORY_BLOCK_EVENTS + 100, START_EVERY = 3000 };

static const struct trace_header header = { .subject = &subject_builtin,
                                            .cluster = { .node_count = 3, .next = { 1, 2, 0 } },
                                            .ring = { 0, 1, 2 } };
static struct history history;
static struct history_cursor cursor;

AFTER_EACH_TEST {
    history_close(&history);
}

/* Returns the n-th event.  There are two events every 10 us: occasionally a node starts, and the
 * rest are votes. */
static const struct event *nth(size_t number) {
    static struct event made; /* static, so that its padding is zero */
    made.kind = number % START_EVERY == 0 ? EVENT_START : EVENT_VOTE;
    made.node = (uint8_t)(number % 3);
    made.leader = NODE_NONE;
    made.seq = number + 1;
    made.t_us = (int64_t)(number / 2) * 10;
    made.term = (uint32_t)(number / START_EVERY);
    return &made;
}

static void fill(size_t bytes_max) {
    history_close(&history);
    history_open(&history, &header);
    history.bytes_max = bytes_max;
    for (size_t i = 0; i < MANY; i++)
        history_add(&history, nth(i));
}

TEST(the_history_returns_every_event_and_counts_their_memory) {
    fill(HISTORY_BYTES_MAX);
    for (size_t i = 0; i < MANY; i += 97)
        assert_memory_equal(history_get(&history, i, &event), nth(i), sizeof event);
    assert_uint_in_range(history.bytes, (MANY - HISTORY_BLOCK_EVENTS) * sizeof event,
                         2 * MANY * sizeof event);
}

TEST(a_cursor_includes_all_events_of_its_instant) {
    fill(HISTORY_BYTES_MAX);
    assert_int_equal(history_count_until(&history, -1), 0);
    for (int64_t t_us = 0; t_us < MANY / 2 * 10; t_us += 1229)
        assert_int_equal(history_count_until(&history, t_us), 2 * (t_us / 10 + 1));
    assert_int_equal(history_count_until(&history, INT64_MAX), MANY);
}

/* Counts the events folded by a seek.  tests/tests.mk makes the linker wrap this call. */
static uint64_t folded;
static const struct event *last_folded;
typeof(state_apply_event) __real_state_apply_event, __wrap_state_apply_event;

void __wrap_state_apply_event(struct state *state, const struct event *next) {
    folded++;
    last_folded = next;
    __real_state_apply_event(state, next);
}

TEST(seeking_to_any_time_restores_its_state_and_folds_less_than_a_block) {
    static struct state cluster_state;
    static struct view expected;
    fill(HISTORY_BYTES_MAX);
    for (size_t number = MANY; number > 3000; number = number * 2 / 3) {
        const uint64_t before = folded;
        const struct view *view = history_view(&history, &cursor, number);
        assert_uint_in_range(folded - before, 1, HISTORY_BLOCK_EVENTS - 1);
        state_init(&cluster_state, &header);
        view_init(&expected, &header, &cluster_state);
        for (size_t i = 0; i < number; i++) {
            view_handle_event(&expected, nth(i));
            state_apply_event(&cluster_state, nth(i));
        }
        assert_true(view->state->event_count == number && view->log_total == expected.log_total);
        assert_memory_equal(view->state->node, cluster_state.node, sizeof cluster_state.node);
    }
}

TEST(a_search_does_not_read_blocks_of_routine_events) {
    const size_t from = 2 * START_EVERY, next = 3 * START_EVERY;
    fill(HISTORY_BYTES_MAX);

    /* This loss bypasses the block's index, so only a search that reads the block can find it. */
    history_view(&history, &cursor, 100);
    ((struct event *)(uintptr_t)last_folded)->kind = EVENT_SKIP;
    assert_int_equal(history_kind(history_get(&history, 99, &event)), HISTORY_LOSSES);

    assert_int_equal(history_find(&history, HISTORY_LOSSES, 5, HISTORY_FORWARD, &event), MANY);
    assert_int_equal(history_find(&history, HISTORY_LOSSES, MANY, HISTORY_BACKWARD, &event), MANY);
    assert_int_equal(history_find(&history, HISTORY_CHANGES, from, HISTORY_FORWARD, &event), from);
    assert_int_equal(history_find(&history, HISTORY_CHANGES, from + 1, HISTORY_FORWARD, &event),
                     next);
    assert_int_equal(history_find(&history, HISTORY_CHANGES, next, HISTORY_BACKWARD, &event), from);
}

TEST(at_the_limit_the_oldest_events_are_discarded_and_the_rest_is_unchanged) {
    fill(HISTORY_BYTES_MAX);
    const size_t limit = history.bytes / 3;
    fill(limit);
    const size_t oldest = history.first_retained;
    assert_uint_in_range(history.bytes, 1, limit);
    assert_true(oldest >= MANY / 2 && oldest < MANY && !history_has(&history, oldest - 1));
    assert_memory_equal(history_get(&history, oldest, &event), nth(oldest), sizeof event);
    assert_int_equal(history_earliest_us(&history), event.t_us);
    assert_int_equal(history_count_until(&history, 0), oldest);
    const struct state *then = history_view(&history, &cursor, oldest)->state;
    /* Although its start event was discarded. */
    assert_true(then->event_count == oldest && then->node[0].live);
}
