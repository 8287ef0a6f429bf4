/* Tests that programs in virtual time are deterministic byte for byte: with the same seed, in
 * reused processes, and when driven by a recording.  Nondeterministic programs must be reported.
 * The last tests cover the assumptions of `test --only model -- PROGRAM`. */
#include "harness/program_model/cache.h"
#include "core/base/error.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "harness/program_model/model.h" /* struct explorer */
#include "harness/program_model/program_check.h"
#include "harness/model_checker/search.h"
#include "core/sim/sim.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/jsonl.h"
#include "core/trace/subject.h"
#include "runtime/program/lockstep.h"
#include "runtime/program/pool.h"
#include "runtime/session/subject_program.h"

#include "unit/program_fixture.h"

enum { A, NODES = 3, EVENTS_MAX = 4000, MS = 1000 };

/* On a wake-up, the node stores its seed and sends it to B and C.  `first` runs before that, $more
 * is added to its state, and $after runs last. */
#define NODE(first)                                                                                \
    SHELL "while read -r line; do\n"                                                               \
          "  seed=${line#*'\"seed\":'} seed=${seed%%,*}\n" first "\n"                              \
          "  if has '\"wake\"'; then\n"                                                            \
          "    send ringleader store '\"value\":'$seed\n"                                          \
          "    send B beat '\"seed\":'$seed; send C beat '\"seed\":'$seed\n"                       \
          "  fi\n"                                                                                 \
          "  wake='\"wake_in_ms\":'$((20 + seed % 50))\n"                                          \
          "  send ringleader state \"$wake\"',\"why\":\"'$seed'\"'\"$more\"\n"                     \
          "  $after\n"                                                                             \
          "done"
#define WITH_MEMORY "more=',\"memory\":null'; "
static const char plain[] = NODE(""), with_memory[] = NODE(WITH_MEMORY);

static const char faults[] = "100 loss 30% A > B; 100 kill A; 150 revive A; 150 kill B mid-answer; "
                             "250 revive B; 250 pause C; 300 resume C; 400";

struct record {
    struct event_sink sink;
    int count;
    struct event event[EVENTS_MAX];
};

static struct trace_header header;
static struct sim *sim;
static struct record first, second;
static struct program_check check;

AFTER_EACH_TEST {
    program_check_close(&check);
    check = (struct program_check){};
    pool_close(launcher.pool);
    launcher.pool = NULL;
    close_launcher();
    launcher.dir_count = 0;
}

static void put(struct event_sink *sink, const struct event *event) {
    struct record *self = (struct record *)sink;
    assert_true(self->count < EVENTS_MAX);
    self->event[self->count++] = *event;
}

static void begin(struct record *record, const char *node, uint64_t seed, enum lockstep_kind kind) {
    header = header_of_programs(NODES, 5 * MS, seed);
    header.engine = ENGINE_SIM;
    record->sink.put = put;
    record->count = 0;
    if (lockstep_open(&header, node, the_launcher(), kind, &record->sink, &sim, &info))
        fail_msg("%s", info.text);
}

/* Runs steps such as "100 kill A; 400": commands with their times in ms, then the end time. */
static void finish(const char *steps) {
    for (;;) {
        const int64_t until_us = consume_number(&steps) * MS;
        while (sim_step(sim, until_us, sim->network.sink))
            continue;
        if (*steps == '\0')
            break;
        struct command command;
        const int length = (int)strcspn(steps, ";");
        assert_true(command_parse(text_temp("%.*s", length, steps), NODES, &command));
        sim_command(sim, &command, sim->network.sink);
        steps += length + 1;
    }
    sim->network.kind->close(&sim->network);
    free(sim);
}

static void run_node(struct record *record, const char *node, uint64_t seed,
                     enum lockstep_kind kind) {
    begin(record, node, seed, kind);
    finish(faults);
}

static void assert_second_begins_like_first(void) {
    assert_true(second.count >= first.count);
    for (int i = 0; i < first.count; i++) {
        struct text is = text_local(TRACE_LINE_BYTES), was = text_local(TRACE_LINE_BYTES);
        jsonl_write_event(&second.event[i], &header, &is);
        jsonl_write_event(&first.event[i], &header, &was);
        EXPECT_TEXT(is.data, was.data);
    }
}

static void assert_same_runs(void) {
    assert_second_begins_like_first();
    assert_int_equal(second.count, first.count);
}

static int count(const struct record *record, enum event_kind kind) {
    int found = 0;
    for (int i = 0; i < record->count; i++)
        found += record->event[i].kind == kind;
    return found;
}

static const char *errors(const struct record *record) {
    static char bytes[4000];
    struct text out = text_init(bytes, sizeof bytes);
    for (const struct event *event = record->event; event < record->event + record->count; event++)
        if (event->kind == EVENT_ERROR)
            text_appendf(&out, "%s\n", event->detail);
    return bytes;
}

/* ---- determinism ---- */

TEST(the_same_seed_gives_the_same_events_and_another_seed_others) {
    run_node(&first, plain, 1, LOCKSTEP_CHECK_DETERMINISM);
    EXPECT_TEXT(errors(&first), "");
    assert_true(count(&first, EVENT_DELIVER) > 10);
    run_node(&second, plain, 1, LOCKSTEP_PLAIN);
    assert_same_runs();
    run_node(&second, plain, 2, LOCKSTEP_PLAIN);
    assert_int_not_equal(first.event[first.count / 2].t_us, second.event[first.count / 2].t_us);
}

TEST(a_node_may_ignore_resign) {
    static const char unresponsive[] = NODE("has '\"resign\"' && continue");
    begin(&first, unresponsive, 4, LOCKSTEP_PLAIN);
    finish("100 resign A; 200 resign A; 300 resign A; 400");
    EXPECT_TEXT(errors(&first), "");
}

/* ---- reused processes ---- */

/* Executes the same run twice with a process pool, and returns the pool. */
static struct process_pool *run_twice(const char *node) {
    the_launcher()->pool = pool_open();
    run_node(&first, node, 1, LOCKSTEP_PLAIN);
    run_node(&second, node, 1, LOCKSTEP_PLAIN);
    EXPECT_TEXT(errors(&second), "");
    assert_same_runs();
    return launcher.pool;
}

TEST(a_process_is_reused_but_not_within_its_run) {
    assert_int_equal(pool_reuse_blocker(run_twice(plain)), BLOCKER_NONE);
    assert_true(count(&first, EVENT_START) > NODES);
    assert_int_equal(launcher.dir_count, count(&first, EVENT_START));
}

TEST(a_probe_excludes_a_process_that_retains_state) {
    struct process_pool *pool = run_twice(NODE("n=$((n + 1)) seed=$n"));
    assert_int_equal(pool_reuse_blocker(pool), BLOCKER_LEAKED_STATE);
    assert_false(pool_is_tainted(pool));
}

TEST(a_process_may_exit_at_a_second_init) {
    static const char node[] = NODE("has '\"init\"' && [ $((n += 1)) = 2 ] && exit 1");
    assert_int_equal(pool_reuse_blocker(run_twice(node)), BLOCKER_LEAKED_STATE);
}

TEST(a_process_may_hang_at_a_second_init) {
    static const char node[] = NODE("has '\"init\"' && [ $((n += 1)) = 2 ] && sleep 600");
    assert_int_equal(pool_reuse_blocker(run_twice(node)), BLOCKER_LEAKED_STATE);
}

TEST(a_process_that_leaks_memory_is_replaced) {
    static const char node[] = NODE("has '\"init\"' && [ $((n += 1)) = 2 ] && leak=$(seq 2000000)");
    the_launcher()->pool = pool_open();
    for (int run = 0; run < 10; run++) {
        begin(&first, node, 1, LOCKSTEP_PLAIN);
        finish("1");
    }
    assert_true(launcher.dir_count > NODES);
}

TEST(files_stay_with_their_node_and_end_all_reuse) {
    static const char node[] =
        NODE("has '\"life\":1' && : > $NODE_DIR/file; [ -e $NODE_DIR/file ] || exit 1");
    assert_int_equal(pool_reuse_blocker(run_twice(node)), BLOCKER_FILES);
}

TEST(an_audit_sees_a_variable_that_only_an_earlier_incarnation_has_set) {
    static const char node[] = NODE("has '\"wake\"' && woke=1; has '\"resign\"' && seed=1$woke");
    the_launcher()->pool = pool_open();
    for (uint64_t seed = 1; seed <= 2; seed++) {
        begin(&first, node, seed, LOCKSTEP_PLAIN);
        finish("300 resign A; 400");
    }
    assert_false(pool_is_tainted(launcher.pool));

    begin(&first, node, 1, LOCKSTEP_PLAIN);
    finish("1 resign A; 2");
    assert_true(pool_is_tainted(launcher.pool));
}

/* ---- disks and crashes ---- */

TEST(a_slow_store_delays_what_the_node_sends_after_it_and_what_it_receives) {
    int64_t stored_us[NODES] = {}, woken_us[NODES] = {};
    begin(&first, with_memory, 1, LOCKSTEP_CHECK_DETERMINISM);
    finish("0 disk A slow 30ms; 400");
    EXPECT_TEXT(errors(&first), "");
    for (const struct event *event = first.event; event < first.event + first.count; event++) {
        const int64_t slow_us = event->node == A ? 30 * MS : 0;
        if (event->kind == EVENT_ALARM)
            woken_us[event->node] = event->t_us;
        if (event->kind == EVENT_STORE) {
            stored_us[event->node] = event->t_us;
            assert_int_equal(event->t_us, woken_us[event->node] + slow_us);
        }
        if (event->kind == EVENT_SEND)
            assert_int_equal(event->t_us, stored_us[event->from]);
        if (event->kind == EVENT_DELIVER && event->to == A)
            assert_false(event->t_us > woken_us[A] && event->t_us < woken_us[A] + slow_us);
    }
    assert_true(stored_us[A] > 0);
}

TEST(a_kill_during_a_store_loses_the_value_and_the_messages_after_it) {
    begin(&first, with_memory, 1, LOCKSTEP_PLAIN);
    finish("0 disk A B C slow 200ms; 100 kill A B C; 400");
    assert_int_equal(count(&first, EVENT_ALARM), NODES);
    assert_int_equal(count(&first, EVENT_STORE) + count(&first, EVENT_SEND), 0);
}

TEST(a_kill_mid_answer_comes_after_any_line_but_the_last) {
    static const char *const responses[] = { "store stop", "store send stop",
                                             "store send send stop" };
    unsigned seen = 0;
    for (uint64_t seed = 1; seed <= 24; seed++) {
        struct text last = text_local(100);
        begin(&first, with_memory, seed, LOCKSTEP_PLAIN);
        finish("0 kill B C; 0 kill A mid-answer; 3000");
        for (const struct event *event = first.event; event < first.event + first.count; event++) {
            if (event->kind == EVENT_ALARM)
                last = text_init(last.data, last.capacity);
            else if (event->node == A && event->kind != EVENT_DROP)
                text_appendf(&last, "%s%s", last.length > 0 ? " " : "", event_name(event));
        }
        unsigned which = 0;
        while (which < 2 && !text_equal(last.data, responses[which]))
            which++;
        EXPECT_TEXT(last.data, responses[which]);
        seen |= 1u << which;
    }
    assert_int_equal(seen, 7);
}

/* ---- nondeterministic programs ---- */

TEST(unseeded_randomness_is_reported_once) {
    run_node(&first, NODE("seed=$$"), 1, LOCKSTEP_CHECK_DETERMINISM);
    EXPECT_TEXT(errors(&first), "A is not deterministic: at [...] of its \"state\" was [...]");
    assert_int_equal(count(&first, EVENT_ERROR), 1);
}

TEST(a_counter_that_is_missing_from_the_memory_is_reported) {
    run_node(&first, NODE(WITH_MEMORY "has memory && n=0; n=$((n + 1)) seed=$n"), 1,
             LOCKSTEP_CHECK_DETERMINISM);
    EXPECT_TEXT(errors(&first), "[...]from its \"memory\" alone[...]");
}

/* A late second state counts as the next response, so there may be other errors. */
TEST(a_second_state_is_reported_once) {
    run_node(&first, NODE("after='send ringleader state'"), 1, LOCKSTEP_CHECK_DETERMINISM);
    const char *found = strstr(errors(&first), "wrote more output after its \"state\"");
    assert_non_null(found);
    assert_null(strstr(found + 1, "wrote more output after its \"state\""));
}

/* ---- the search ---- */

/* Explores with one kill.  The nodes reply to each line with `response` and then a state. */
static struct cache *explore(uint8_t nodes, bool symmetry, const char *response) {
    static char script[600];
    const struct search_limits limits = { .jobs = 1,
                                          .states_max = 1000,
                                          .memory_max_bytes = SIZE_MAX };
    snprintf(script, sizeof script,
             "%swhile read -r line; do %s\nsend ringleader state '\"memory\":0'$more; done", SHELL,
             response);
    program_check_close(&check);
    check = (struct program_check){
        .header = { .engine = ENGINE_CHECK,
                    .subject = &subject_program,
                    .cluster = { .node_count = nodes },
                    .ring = { 0, 1, 2 } },
        .config = { .cluster = { .node_count = nodes },
                    .bound = { 1 },
                    .highest_term = 2,
                    .queue_capacity = 2,
                    .properties = UINT32_MAX,
                    .uses_symmetry = symmetry },
    };
    assert_int_equal(program_check_run(&check, script, the_launcher(), &limits, &info), ERR_NONE);
    return &check.explorer->cache;
}
#define STORE "send ringleader store '\"value\":1'"

/* Prints the first spelling seen of the same value.  ' is a double quote, and `renamed` maps A B C
 * to B C A. */
static void look_up(const char *line, struct text *out) {
    static const uint8_t rotation[NODES_MAX] = { 1, 2, 0 };
    const bool renamed = consume(&line, "renamed");
    char *json = text_temp("%s", line);
    for (char *at = json; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    struct cache *cache = &check.explorer->cache;
    const uint16_t index = cache_intern_value(cache, json, renamed ? rotation : NULL);
    text_append(out, cache->value[index]);
    for (char *at = out->data; (at = strchr(at, '"')) != NULL;)
        *at = '\'';
}

TEST(memories_are_equal_whatever_the_order_of_their_keys_and_only_names_are_renamed) {
    explore(3, false, ":");
    SCRIPT(look_up,
           "{'a': [1, 2], 'b': {'x': null, 'y': ''}} => {'a':[1,2],'b':{'x':null,'y':''}}\n"
           "{'b':{'y':'','x':null},'a':[1,2]}        => {'a':[1,2],'b':{'x':null,'y':''}}\n"
           "{'a':[2,1],'b':{'x':null,'y':''}}        => {'a':[2,1],'b':{'x':null,'y':''}}\n"
           "{'a':[1,2],'b':{'y':null,'x':''}}        => {'a':[1,2],'b':{'y':null,'x':''}}\n"
           "[]                                       => []\n"
           "{}                                       => {}\n"
           "renamed {'A':['B','AB','D'],'C':'A'}     => {'B':['C','AB','D'],'A':'B'}\n");
}

TEST(a_node_can_crash_between_any_two_things_that_it_does) {
    static const char *const done[] = { "to-B ", "store ", "to-B ", "to-C " };
    struct cache *cache = explore(3, false, "send B one; " STORE "; send B two; send C three");
    const struct cached_step *step = &cache->step[cache_first_step(cache, A)];
    struct text out = text_local(300);
    for (uint32_t i = 0; i < step->outcome_count; i++) {
        const struct local_state *after = &cache->local[step->outcome[i].local];
        for (int k = 0; k < 4; k++)
            text_append(&out, step->outcome[i].done_mask >> k & 1 ? done[k] : "");
        text_appendf(&out, "%s%s\n", after->is_alive ? "lives" : "dies",
                     after->stored ? ", stored" : "");
    }
    EXPECT_TEXT(out.data, "to-B store to-B to-C lives, stored\n"
                          "to-B dies\n"
                          "to-B store dies, stored\n"
                          "to-B store to-B dies, stored\n"
                          "to-B store to-C dies, stored\n");
}

/* The states are: both up, A down, B down, both up again. */
TEST(states_that_differ_only_in_names_count_once_unless_a_node_acts_on_its_name) {
    explore(2, false, ":");
    assert_int_equal(check.stats.states, 4);
    explore(2, true, ":");
    assert_true(check.used_symmetry && check.stats.states == 3);
    explore(2, true, "has '\"dest\":\"A\"' && " STORE);
    assert_true(!check.used_symmetry && check.stats.states == 4);
}

TEST(the_search_finds_a_counter_that_is_missing_from_the_memory) {
    explore(2, true,
            "more=',\"wake_in_ms\":1'; n=$((n + 1)); has init && n=0; [ $n != 2 ] || send B hello");
    assert_true(check.has_memory_gap);
    EXPECT_TEXT(check.gap.input, "\"wake\"");
}
