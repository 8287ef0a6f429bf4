/* Goal: the answers to "why?" agree with the protocol they explain.
 * Method: runs under random faults in virtual time; every event of them is asked about.  Which
 * guards held is told by the event's reason; it is compared with what the state before it says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>
#include <string.h>

#include "run.h"

enum { EVENTS_MOST = 6000 };

static struct trial trial;
static struct fault_plan plan;
static struct trace_header header;
static struct history history, untold; /* the other without reasons for signatures and messages */
static struct why why;

static void keep(struct event_sink *self, const struct event *event) {
    (void)self;
    struct event other = *event;
    if (history.count == EVENTS_MOST) return;
    if (other.kind == EVENT_SIGN || other.kind == EVENT_SEND) other.why = WHY_NONE;
    history_add(&history, event);
    history_add(&untold, &other);
}
static struct event_sink sink = { keep };

static void forget(void) {
    history_close(&history);
    history_close(&untold);
}

static struct rule_set broken;

static void run(uint64_t seed, enum quorum_policy policy) {
    const struct plan_options wish = { .nodes_min = 2,
                                       .nodes_max = 5,
                                       .policy = policy,
                                       .broken = broken,
                                       .timers = { .drift_ppm = DRIFT_PPM_DEFAULT } };
    plan_draw(&plan, &wish, seed);
    header = plan_header(&plan, "test");
    assert_true(history_open(&history, &header) && history_open(&untold, &header));
    (void)trial_run(&trial, &plan, &sink);
    assert_true(history.count > 40);
}

static bool has(enum why_kind kind) {
    for (int i = 0; i < why.count; i++) {
        if (why.line[i].kind == kind && why.line[i].text[0] != '\0') return true;
    }
    return false;
}

static void fail_about(const struct event *event, const char *what) {
    char words[400];
    struct text text = text_in(words, sizeof words);
    event_say(event, &text);
    print_error("seed %llu, event %llu at %lld us: %s: %s\n", (unsigned long long)plan.seed,
                (unsigned long long)event->seq, (long long)event->t_us, words, what);
    for (int i = 0; i < why.count; i++) {
        print_error("  %-8s %s\n", why_kind_label(why.line[i].kind), why.line[i].text);
    }
    fail();
}

/* Is the same asked in both answers, and once said to have held, once not? */
static bool contradicts(const struct why_line *one, const struct why_line *other) {
    const char *colon = strstr(one->text, ": ");
    const bool guards = (one->kind == WHY_IS_HELD || one->kind == WHY_IS_FAILED) &&
                        (other->kind == WHY_IS_HELD || other->kind == WHY_IS_FAILED);
    return guards && one->kind != other->kind && colon != NULL &&
           strncmp(one->text, other->text, (size_t)(colon - one->text) + 1) == 0;
}

static int compared;

/* `why` is the answer by the event's reason; without one the guards tell the facts. */
static void compare(const struct history *told, const struct event *event, size_t number) {
    static struct why facts;
    why_look(told, number, &facts);
    for (int i = 0; i < why.count; i++) {
        for (int j = 0; j < facts.count; j++) {
            compared += why.line[i].kind == facts.line[j].kind;
            if (contradicts(&why.line[i], &facts.line[j])) fail_about(event, facts.line[j].text);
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
    } else if ((event->kind == EVENT_SIGN || event->kind == EVENT_SEND) && number % 4 == 0) {
        compare(&untold, event, number);
    }
}

/* Of a long run some hundreds, spread over all of it. */
static void ask_all(void) {
    static struct event event;
    for (size_t i = 0; i < history.count; i += 1 + history.count / 700) {
        history_get(&history, i, &event);
        why_look(&history, i, &why);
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
}

/* A tenth of the seeds, unless ALL=1. */
static uint64_t some(uint64_t seeds) {
    const char *all = getenv("ALL");
    return all != NULL && all[0] != '\0' ? seeds : (seeds + 9) / 10;
}

static void guards_do_not_contradict_the_facts(void **state) {
    static const enum quorum_policy policies[] = { QUORUM_ACTIVE, QUORUM_MAJORITY, QUORUM_NONE };
    for (uint64_t seed = 1; seed <= some(60); seed++) {
        compared = 0;
        run(seed, policies[seed % 3]);
        ask_all();
        assert_true(compared > 10);
        forget();
    }
}

/* What a broken rule no longer asks for must not stand between the guards and what they say. */
static void guards_do_not_contradict_the_facts_in_broken_runs(void **state) {
    for (unsigned rule = 0; rule < RULE_COUNT; rule++) {
        broken = rule_break((struct rule_set){ 0 }, (enum rule)rule);
        for (uint64_t seed = 1; seed <= some(4); seed++) {
            compared = 0;
            run(seed, QUORUM_MAJORITY);
            ask_all();
            assert_true(compared > 10);
            forget();
        }
    }
    broken = (struct rule_set){ 0 };
}

static void the_order_of_questions_changes_no_answer(void **state) {
    static struct why first;
    run(3, QUORUM_MAJORITY);
    for (size_t i = 1; i < history.count; i += 97) {
        why_look(&history, i, &first);
        why_look(&history, history.count - 1, &why);
        why_look(&history, i / 2, &why);
        why_look(&history, i, &why);
        assert_int_equal(first.count, why.count);
        for (int line = 0; line < why.count; line++) {
            assert_string_equal(first.line[line].text, why.line[line].text);
        }
    }
    forget();
}

static void another_history_is_another_fold(void **state) {
    static struct why first;
    run(4, QUORUM_MAJORITY);
    why_look(&history, 400, &first);
    forget();
    run(5, QUORUM_ACTIVE);
    why_look(&history, 400, &why);
    forget();
    run(4, QUORUM_MAJORITY);
    why_look(&history, 400, &why);
    assert_int_equal(first.count, why.count);
    for (int i = 0; i < why.count; i++) assert_string_equal(first.line[i].text, why.line[i].text);
    forget();
}

int main(void) {
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(guards_do_not_contradict_the_facts),
        cmocka_unit_test(guards_do_not_contradict_the_facts_in_broken_runs),
        cmocka_unit_test(the_order_of_questions_changes_no_answer),
        cmocka_unit_test(another_history_is_another_fold),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
