/* Tests the detection of the protocol steps that can trigger a fault, on hand-written traces of
 * programs. */
#include "harness/random_faults/triggers.h"
#include "harness/random_faults/schedule.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/trace/event.h"
#include "core/trace/state.h"
#include "core/trace/state_fold.h"

#include "unit/trace_fixture.h"

static struct state seen;
static struct triggers triggers;

static void put(const struct event *event) {
    state_apply_event(&seen, event);
    (void)triggers_on_event(&triggers, &seen, event);
}

/* Prints and clears the steps that each node has taken. */
static void print_steps(struct text *out) {
#define X(symbol, description, ...) [TRIGGER_##symbol] = description,
    static const char *const names[TRIGGER_COUNT] = { STEP_TRIGGERS(X) };
#undef X
    const struct triggers before = triggers;

    for (enum fault_trigger trigger = TRIGGER_WITH_PREVIOUS + 1; trigger < TRIGGER_COUNT;
         trigger++) {
        triggers = before;
        const struct node_set nodes = triggers_consume(&triggers, &seen, trigger);
        if (!set_is_empty(nodes))
            text_appendf(out, "%s%s: %s", out->length > 0 ? "; " : "", names[trigger],
                         letters(nodes).data);
    }

    text_append(out, out->length == 0 ? "none" : "");
}

/* Accepts the lines of trace_fixture.h, `timer X` and `steps`. */
static void step(const char *text, struct text *out) {
    const char *line = consume_time(text);
    if (consume(&line, "timer")) {
        const struct event alarm = blank_event(EVENT_ALARM, node_of(line));
        put(&alarm);
    } else if (consume(&line, "steps")) {
        print_steps(out);
    } else {
        put_line(line);
    }
}

static void three_followers(void) {
    trace_begin_programs(put);
    state_init(&seen, &trace.header);
    memset(&triggers, 0, sizeof triggers);
    SCRIPT(step, "0 ABC start\n"
                 "ABC is follower in term 1\n"
                 "steps => none\n");
}

static void a_leads(const char *lease) {
    three_followers();
    SCRIPT(step, text_temp("10 A gets from B\n"
                           "A leads term 1 %s\n"
                           "BC follow A\n"
                           "steps => elections: A\n",
                           lease));
}

TEST(a_round_on_a_timer_is_a_request_for_votes_only_if_it_commits_its_sender) {
    three_followers();
    SCRIPT(step, "timer A\n"
                 "steps => none\n"
                 "timer A\n"
                 "A sends to B\n"
                 "steps => timeouts: A\n"
                 "timer A\n"
                 "A sends to B\n"
                 "A is candidate in term 2\n"
                 "timer B\n"
                 "B stores\n"
                 "B sends to A\n"
                 "steps => timeouts: AB; requests for votes: AB\n");
}

TEST(a_reply_to_all_is_a_request_for_votes_and_a_reply_to_the_sender_is_a_vote) {
    three_followers();
    SCRIPT(step, "A gets from B\n"
                 "A sends to B\n"
                 "A sends to C\n"
                 "B gets from A\n"
                 "B sends to A\n"
                 "B sends to A, copy 3\n"
                 "steps => requests for votes: A; votes: B\n");
}

TEST(the_reply_of_a_follower_is_a_vote_only_if_it_commits_the_follower) {
    a_leads("");
    SCRIPT(step, "B gets from A\n"
                 "B sends to A\n"
                 "C gets from B\n"
                 "C stores\n"
                 "C sends to B\n"
                 "steps => votes: C\n");
}

TEST(a_renewal_is_a_new_lease_or_else_a_heartbeat) {
    a_leads("until 500");
    SCRIPT(step, "timer A\n"
                 "A sends to B\n"
                 "steps => none\n"
                 "A gets from B\n"
                 "A leases term 1 until 600\n"
                 "steps => renewals: A\n");

    a_leads("");
    SCRIPT(step, "timer A\n"
                 "A sends to B\n"
                 "steps => renewals: A\n");
}

TEST(a_handover_is_a_message_after_the_request_to_resign_or_a_step_down) {
    a_leads("until 500");
    SCRIPT(step, "A gets from B\n"
                 "A sends to B\n"
                 "steps => none\n"
                 "resign A\n"
                 "timer A\n"
                 "A sends to B\n"
                 "steps => none\n"
                 "A gets from B\n"
                 "A sends to B\n"
                 "steps => handovers: A\n"
                 "timer A\n"
                 "A is follower in term 1\n"
                 "steps => handovers: A\n");
}

TEST(a_step_counts_although_another_follows_but_not_once_its_node_is_down) {
    three_followers();
    SCRIPT(step, "timer A\n"
                 "A sends to B\n"
                 "A gets from C\n"
                 "timer B\n"
                 "B sends to A\n"
                 "B stops\n"
                 "steps => timeouts: A\n");
}
