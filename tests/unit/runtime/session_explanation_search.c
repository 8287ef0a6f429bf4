/* deep: more random cases. */
/* Tests that explanations agree with the protocol.  In runs with random faults, the explanation
 * from an event's recorded reason is compared with the explanation derived from the preceding
 * state. */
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
static struct history history, no_reasons; /* no_reasons: none on votes and messages */
static struct explanation explanation;
static struct history_cursor cursor;

static void record_event(struct event_sink *self, const struct event *event) {
    struct event other = *event;
    if (history.count == EVENTS_MAX)
        return;
    if (other.kind == EVENT_VOTE || other.kind == EVENT_SEND)
        other.reason = REASON_NONE;
    history_add(&history, event);
    history_add(&no_reasons, &other);
}
static struct event_sink sink = { record_event };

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
    plan_generate(&plan, &options, seed);
    header = plan_trace_header(&plan, "test");
    history_open(&history, &header);
    history_open(&no_reasons, &header);
    trial_execute(&trial, &plan, &(struct run_spec){}, &sink, &result);
    assert_true(history.count > 40);
}

static bool has(enum explanation_kind kind) {
    for (int i = 0; i < explanation.count; i++) {
        if (explanation.line[i].kind == kind && explanation.line[i].text[0] != '\0')
            return true;
    }
    return false;
}

static void fail_about(const struct event *event, const char *problem) {
    char line_text[400];
    struct text text = text_init(line_text, sizeof line_text);
    event_describe(event, &(struct cluster_config){}, &text);
    print_error("seed %llu, event %llu at %lld us: %s: %s\n", (unsigned long long)plan.seed,
                (unsigned long long)event->seq, (long long)event->t_us, line_text, problem);
    for (int i = 0; i < explanation.count; i++) {
        print_error("  %-8s %s\n", explanation_kind_info[explanation.line[i].kind].label,
                    explanation.line[i].text);
    }
    fail();
}

/* Returns true if both lines name the same guard, but it holds in one and fails in the other. */
static bool contradicts(const struct explanation_line *one, const struct explanation_line *other) {
    const char *colon = strstr(one->text, ": ");
    const bool guards = (one->kind == EXPLANATION_HELD || one->kind == EXPLANATION_FAILED) &&
                        (other->kind == EXPLANATION_HELD || other->kind == EXPLANATION_FAILED);
    return guards && one->kind != other->kind && colon != NULL &&
           strncmp(one->text, other->text, (size_t)(colon - one->text) + 1) == 0;
}

static int compared;

/* Compares `explanation`, which comes from the event's reason, with the one derived from
 * `events`. */
static void compare(const struct history *events, const struct event *event, size_t number) {
    static struct explanation facts;
    explanation_from_history(events, &cursor, number, &facts);
    for (int i = 0; i < explanation.count; i++) {
        for (int j = 0; j < facts.count; j++) {
            compared += explanation.line[i].kind == facts.line[j].kind;
            if (contradicts(&explanation.line[i], &facts.line[j]))
                fail_about(event, facts.line[j].text);
        }
    }
}

/* Compares as if the trace ended with the message, or came from a program that gives no reasons. */
static void compare_with_facts(const struct event *event, size_t number) {
    static struct event next;
    const size_t count = history.count;
    const bool answers = event->direct && event->origin != event->to; /* unless bound */
    if (event->kind == EVENT_DELIVER && !answers && number + 1 < count) {
        /* Rule 6 applies first, and belongs to the preceding state. */
        history_get(&history, number + 1, &next);
        const bool stepped = next.kind == EVENT_ROLE && reason_is_step_down(next.reason);
        history.count = number + (stepped ? 2 : 1);
        compare(&history, event, number);
        history.count = count;
    } else if ((event->kind == EVENT_VOTE || event->kind == EVENT_SEND) && number % 4 == 0) {
        compare(&no_reasons, event, number);
    }
}

/* Explains a few hundred events, spread over the run. */
static void explain_all(void) {
    static struct event event;
    const size_t stride = 1 + history.count / 700;
    compared = 0;
    for (size_t i = 0; i < history.count; i += stride) {
        history_get(&history, i, &event);
        explanation_from_history(&history, &cursor, i, &explanation);
        if (!has(EXPLANATION_SUMMARY) || !has(EXPLANATION_RULE) || !has(EXPLANATION_WHAT_IF) ||
            !has(EXPLANATION_REFERENCE)) {
            fail_about(&event, "something is missing");
        }
        if (!has(EXPLANATION_HELD) && !has(EXPLANATION_FAILED) && !has(EXPLANATION_EFFECT)) {
            fail_about(&event, "nothing is said");
        }
        if (event.reason != REASON_NONE && event.reason != REASON_CLOCK_RATE_CHANGED &&
            event.kind != EVENT_SEND && explanation.rule != reason_table[event.reason].rule) {
            fail_about(&event, "another rule");
        }
        compare_with_facts(&event, i);
    }
    assert_true(compared > 10);
}

TEST(no_explanation_contradicts_the_state) {
    for (int seed = 1; seed <= case_count(6, 60); seed++) {
        run((uint64_t)seed, (enum quorum_policy)(seed % QUORUM_COUNT), (struct rule_set){});
        explain_all();
    }
}

TEST(no_explanation_contradicts_the_state_when_a_rule_is_broken) {
    for (enum rule rule = 0; rule < RULE_COUNT; rule++) {
        for (int seed = 1; seed <= case_count(1, 4); seed++) {
            run((uint64_t)seed, QUORUM_MAJORITY, rule_set_with((struct rule_set){}, rule));
            explain_all();
        }
    }
}

static void assert_same_explanation(const struct explanation *first) {
    assert_int_equal(explanation.count, first->count);
    for (int i = 0; i < explanation.count; i++)
        EXPECT_TEXT(explanation.line[i].text, first->line[i].text);
}

TEST(an_explanation_does_not_depend_on_earlier_queries_even_about_another_run) {
    static struct explanation first;
    run(3, QUORUM_MAJORITY, (struct rule_set){});
    for (size_t i = 1; i < history.count; i += 97) {
        explanation_from_history(&history, &cursor, i, &first);
        explanation_from_history(&history, &cursor, history.count - 1, &explanation);
        explanation_from_history(&history, &cursor, i / 2, &explanation);
        explanation_from_history(&history, &cursor, i, &explanation);
        assert_same_explanation(&first);
    }
    explanation_from_history(&history, &cursor, 400, &first);
    run(5, QUORUM_ACTIVE, (struct rule_set){});
    explanation_from_history(&history, &cursor, 400, &explanation);
    run(3, QUORUM_MAJORITY, (struct rule_set){});
    explanation_from_history(&history, &cursor, 400, &explanation);
    assert_same_explanation(&first);
}
