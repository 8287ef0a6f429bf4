/* deep: more random cases. */
/* The answers to "why?" agree with the protocol.  In runs with random faults, the answer that an
 * event's recorded reason gives is compared with the one derived from the state before it. */
#include "harness/random_faults/fault_plan.h"
#include "harness/test_suite/trial.h"
#include "core/base/text.h"
#include "core/election/quorum.h"
#include "core/election/reasons.h"
#include "core/election/rules.h"
#include "core/election/timers.h"
#include "core/describe/event_text.h"
#include "core/describe/explanation.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "runtime/session/history.h"
#include "runtime/session/explanation_search.h"

#include "unit/test.h"

enum { EVENTS_MAX = 6000 };

static struct trial trial;
static struct run_result result;
static struct fault_plan plan;
static struct trace_header header;
static struct history history, no_reasons; /* the second has none for votes and messages */
static struct why why;
static struct moment cursor;

static void keep(struct event_sink *self, const struct event *event) {
    struct event other = *event;
    if (history.count == EVENTS_MAX)
        return;
    if (other.kind == EVENT_VOTE || other.kind == EVENT_SEND)
        other.why = WHY_NONE;
    history_add(&history, event);
    history_add(&no_reasons, &other);
}
static struct event_sink sink = { keep };

AFTER_EACH_TEST {
    history_close(&history);
    history_close(&no_reasons);
}

static void run(uint64_t seed, enum quorum_policy policy, struct rule_set broken) {
    const struct plan_options options = { .nodes_min = 2,
                                          .nodes_max = 5,
                                          .policy = policy,
                                          .broken = broken,
                                          .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
    clean_up();
    plan_draw(&plan, &options, seed);
    header = plan_header(&plan, "test");
    assert_true(history_open(&history, &header) && history_open(&no_reasons, &header));
    trial_play(&trial, &plan, &(struct run_spec){ 0 }, &sink, &result);
    assert_true(history.count > 40);
}

static bool has(enum why_kind kind) {
    for (int i = 0; i < why.count; i++) {
        if (why.line[i].kind == kind && why.line[i].text[0] != '\0')
            return true;
    }
    return false;
}

static void fail_about(const struct event *event, const char *what) {
    char words[400];
    struct text text = text_in(words, sizeof words);
    event_describe(event, &(struct elect_config){ 0 }, &text);
    print_error("seed %llu, event %llu at %lld us: %s: %s\n", (unsigned long long)plan.seed,
                (unsigned long long)event->seq, (long long)event->t_us, words, what);
    for (int i = 0; i < why.count; i++) {
        print_error("  %-8s %s\n", why_kind_info[why.line[i].kind].label, why.line[i].text);
    }
    fail();
}

/* Do they name the same guard, once as held and once as failed? */
static bool contradicts(const struct why_line *one, const struct why_line *other) {
    const char *colon = strstr(one->text, ": ");
    const bool guards = (one->kind == WHY_IS_HELD || one->kind == WHY_IS_FAILED) &&
                        (other->kind == WHY_IS_HELD || other->kind == WHY_IS_FAILED);
    return guards && one->kind != other->kind && colon != NULL &&
           strncmp(one->text, other->text, (size_t)(colon - one->text) + 1) == 0;
}

static int compared;

/* `why` is the answer from the event's reason; in `events` it must be derived. */
static void compare(const struct history *events, const struct event *event, size_t number) {
    static struct why facts;
    why_look(events, &cursor, number, &facts);
    for (int i = 0; i < why.count; i++) {
        for (int j = 0; j < facts.count; j++) {
            compared += why.line[i].kind == facts.line[j].kind;
            if (contradicts(&why.line[i], &facts.line[j]))
                fail_about(event, facts.line[j].text);
        }
    }
}

/* As if the trace ended with the message, or came from a program that gave no reasons. */
static void compare_with_facts(const struct event *event, size_t number) {
    static struct event next;
    const size_t count = history.count;
    const bool answers = event->direct && event->origin != event->to; /* unless bound */
    if (event->kind == EVENT_DELIVER && !answers && number + 1 < count) {
        /* rule 6 comes first, and belongs to the state before */
        history_get(&history, number + 1, &next);
        const bool stepped = next.kind == EVENT_ROLE && reason_gives_up(next.why);
        history.count = number + (stepped ? 2 : 1);
        compare(&history, event, number);
        history.count = count;
    } else if ((event->kind == EVENT_VOTE || event->kind == EVENT_SEND) && number % 4 == 0) {
        compare(&no_reasons, event, number);
    }
}

/* Some hundreds of events, spread over the run. */
static void ask_all(void) {
    static struct event event;
    const size_t stride = 1 + history.count / 700;
    compared = 0;
    for (size_t i = 0; i < history.count; i += stride) {
        history_get(&history, i, &event);
        why_look(&history, &cursor, i, &why);
        if (!has(WHY_IS_SAYS) || !has(WHY_IS_RULE) || !has(WHY_IS_WHAT_IF) || !has(WHY_IS_SOURCE)) {
            fail_about(&event, "something is missing");
        }
        if (!has(WHY_IS_HELD) && !has(WHY_IS_FAILED) && !has(WHY_IS_SO)) {
            fail_about(&event, "nothing is said");
        }
        if (event.why != WHY_NONE && event.why != WHY_CLOCK && event.kind != EVENT_SEND &&
            why.rule != reason_table[event.why].rule) {
            fail_about(&event, "another rule");
        }
        compare_with_facts(&event, i);
    }
    assert_true(compared > 10);
}

TEST(no_answer_contradicts_the_state) {
    for (int seed = 1; seed <= unless_all(6, 60); seed++) {
        run((uint64_t)seed, (enum quorum_policy)(seed % QUORUM_COUNT), (struct rule_set){ 0 });
        ask_all();
    }
}

TEST(no_answer_contradicts_the_state_when_a_rule_is_broken) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        for (int seed = 1; seed <= unless_all(1, 4); seed++) {
            run((uint64_t)seed, QUORUM_MAJORITY, rule_break((struct rule_set){ 0 }, rule));
            ask_all();
        }
    }
}

static void assert_same_answer(const struct why *first) {
    assert_int_equal(why.count, first->count);
    for (int i = 0; i < why.count; i++)
        EXPECT_TEXT(why.line[i].text, first->line[i].text);
}

TEST(an_answer_does_not_depend_on_earlier_questions_even_about_another_run) {
    static struct why first;
    run(3, QUORUM_MAJORITY, (struct rule_set){ 0 });
    for (size_t i = 1; i < history.count; i += 97) {
        why_look(&history, &cursor, i, &first);
        why_look(&history, &cursor, history.count - 1, &why);
        why_look(&history, &cursor, i / 2, &why);
        why_look(&history, &cursor, i, &why);
        assert_same_answer(&first);
    }
    why_look(&history, &cursor, 400, &first);
    run(5, QUORUM_ACTIVE, (struct rule_set){ 0 });
    why_look(&history, &cursor, 400, &why);
    run(3, QUORUM_MAJORITY, (struct rule_set){ 0 });
    why_look(&history, &cursor, 400, &why);
    assert_same_answer(&first);
}
