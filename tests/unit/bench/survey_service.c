/* The survey of a service, without a cluster: how long its faults last, what fails a row, and what
 * it then says to change.
 *
 * A row is written as its fault and what the nodes do, with times in seconds since the fault began:
 *
 *     partition: A works 0..7, B works 5, A waits 1..13, C succeeds 5
 *
 * A holds the lock before the fault, and D is the store, or leads it.  A copy prints ten lines a
 * second in the time in which it `works`, unless it is down or paused; it `limps` with one in two
 * seconds.  `succeeds` is like `works`, but counts from the last step.  The other verbs are `waits`
 * for the store, `exits`, `ends` for a line of --ends, and for the store `starts` and `leads`.
 * A copy that `counts` has the fencing token 1 in its lines.
 * With `every`, a copy that works finishes one job in each period, and none while it `skips`.
 * With `belief`, a copy that `ticks` begins a job every 20 s, and ends it 0.1 s later.
 * A node that is shut down stops at once, unless it `lingers`.
 * Without a node, a word sets an option or what earlier rows have shown: `for 8`, `lease 5`. */
#include <stdio.h>
#include <stdlib.h>

#include "bench/survey/survey_faults.h"
#include "bench/survey/survey_trial.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/judge/monitor.h"
#include "core/ring/make_event.h"
#include "core/scenario/player.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "systems/subject/subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/setup.h"
#include "systems/subject/trace/state.h"
#include "systems/subject/trace/work.h"

#include "unit/survey_rig.h"
#include "unit/test.h"

#define READY_US (3 * US_PER_S)
#define TICK_US (100 * US_PER_MS)
enum { FACTS_MAX = 12 };

static uint8_t copies = 3;
static struct trace_header header;
static const struct entry *entry;
static int64_t now_us;
static const char *after_job; /* statements that wait for one */
static bool is_busy, touches_nothing, loses_writes;

static int fact_count;
static struct fact {
    uint8_t node;
    char verb[16];
    int64_t from_us, until_us;
} facts[FACTS_MAX];

/* ---- the rig ---- */

static void put(struct event event) {
    event.t_us = now_us;
    monitor_event(&monitor, &event);
    survey_row_event(&row, &monitor, &event);
}

static struct event event_of(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    return event;
}

static struct event own_event_of(enum system_event_kind kind, uint8_t node) {
    struct event event;
    system_event_make(&event, now_us, kind, node);
    return event;
}

/* Returns the fact that says this of the node now, or NULL. */
static const struct fact *fact_now(uint8_t node, const char *verb) {
    const bool is_last = text_equal(verb, "succeeds");
    if (is_last && row.trial.stage < TRIAL_LAST_STEP)
        return NULL;

    const int64_t t_us = now_us - (is_last ? row.trial.last_step.from_us : READY_US);
    for (const struct fact *fact = facts; fact < facts + fact_count; fact++) {
        if (fact->node == node && text_equal(fact->verb, verb) && t_us >= fact->from_us &&
            t_us <= fact->until_us)
            return fact;
    }

    return NULL;
}

static bool begins_now(uint8_t node, const char *verb) {
    const struct fact *fact = fact_now(node, verb);
    return fact != NULL && fact->from_us == now_us - READY_US;
}

static void set_role(uint8_t node, const char *role) {
    struct event event = event_of(EVENT_ROLE, node);
    if (text_equal(monitor.state.node[node].role_name, role))
        return;

    event.role = text_equal(role, "leader") ? ROLE_LEADER : ROLE_FOLLOWER;
    text_copy(event.role_name, sizeof event.role_name, role);
    put(event);
    if (event.role != ROLE_LEADER)
        return;

    event = event_of(EVENT_LEASE, node);
    event.lease_until_us = TIME_NEVER;
    put(event);
}

static void print_line(uint8_t node, enum system_event_kind kind, enum work_kind work_kind) {
    struct event event = own_event_of(kind, node);
    system_event(&event)->printed_us = now_us;
    system_event(&event)->work_kind = (uint8_t)work_kind;
    text_copy(event.own_text, sizeof event.own_text,
              kind == SYSTEM_EVENT_EXIT ? "READONLY" : "job");
    if (header_is_scheduled(&header))
        text_format(work_line(&event)->job, WORK_JOB_BYTES, "%d", (int)(now_us / TICK_US));
    if (fact_now(node, "counts") != NULL) {
        system_state(&monitor.state)->work.groups.has_token = true;
        text_copy(work_line(&event)->token, EVENT_WORD_BYTES, "1");
    }

    put(event);
}

static bool is_job_due(void) {
    const int64_t every_us = row.plan.times.every_us;
    return every_us == 0 || now_us % every_us == US_PER_S;
}

static void run_copy(uint8_t node) {
    const struct work *work = &system_state(&monitor.state)->work;
    const bool waits = fact_now(node, "waits") != NULL;
    const bool limps = fact_now(node, "limps") != NULL && now_us / TICK_US % 20 == 0;
    const bool works = (node == 0 && now_us <= READY_US && !work->is_belief) ||
                       fact_now(node, "works") != NULL || limps ||
                       fact_now(node, "succeeds") != NULL;
    if (works && is_job_due() && fact_now(node, "skips") == NULL)
        print_line(node, SYSTEM_EVENT_WORK, work->is_belief ? WORK_BEGINS : WORK_PIECE);
    if (fact_now(node, "ticks") != NULL && now_us / TICK_US % 200 < 2)
        print_line(node, SYSTEM_EVENT_WORK, now_us / TICK_US % 2 == 0 ? WORK_BEGINS : WORK_ENDS);
    if (begins_now(node, "ends"))
        print_line(node, SYSTEM_EVENT_WORK, WORK_ENDS);
    if (begins_now(node, "exits"))
        print_line(node, SYSTEM_EVENT_EXIT, WORK_PIECE);

    if (waits != (work->copy[node].unanswered_us != TIME_NEVER)) {
        struct event event = own_event_of(SYSTEM_EVENT_UNANSWERED, node);
        event.ended = !waits;
        event.span_from_us = now_us;
        put(event);
    }

    set_role(node, set_has(work_leaders(work, now_us), node) ? "leader" : ROLE_NAME_STANDBY);
}

static void run_store(uint8_t node) {
    const bool leads = fact_now(node, "leads") != NULL ||
                       (node == copies && monitor.state.node[node].revived_us == TIME_PAST);
    if (fact_now(node, "starts") != NULL)
        set_role(node, ROLE_NAME_STARTING);
    else
        set_role(node, leads && system_setup(&header)->store_nodes > 1 ? "store-leader" : "store");
}

static void carry_out(const struct command *command) {
    struct event event = event_of(EVENT_COMMAND, NODE_NONE);
    event.command = *command;
    put(event);

    event = own_event_of(SYSTEM_EVENT_IMPACT, 0);
    system_event(&event)->impact = (uint8_t)row.plan.fault->survey->proof;
    system_event(&event)->impact_count = touches_nothing ? 0 : 1;
    if (row.plan.fault->survey->proof > IMPACT_DISKS_WIPED)
        put(event);

    for (uint8_t i = 0; i < header.elect.nodes; i++) {
        const struct state_node *node = &monitor.state.node[i];
        if (!set_has(command->who, i))
            continue;

        if (command->kind == COMMAND_REVIVE && node->live && node->stop_cause != STOP_EXIT)
            put(event_of(EVENT_STOP, i));

        event = event_of(EVENT_START, i);
        event.revived = true;
        if (command_kills(command->kind))
            put(event_of(EVENT_STOP, i));
        else if (command->kind == COMMAND_REVIVE && node->stop_cause != STOP_EXIT)
            put(event);
        else if (command->kind == COMMAND_PAUSE)
            put(event_of(EVENT_PAUSE, i));
        else if (command->kind == COMMAND_RESUME && node->paused)
            put(event_of(EVENT_RESUME, i));
    }
}

static void play_statements(const char *lines) {
    static struct command commands[STATEMENT_COMMANDS_MAX];
    for (const char *at = lines, *end = at + strlen(at); at < end;) {
        struct statement statement;
        struct statement_error error;
        size_t length;
        const char *line = text_next_line(&at, end, &length);
        assert_true(statement_parse(line, length, header.elect.nodes, &statement, &error));

        const struct who_context who =
            who_context_now(&monitor.state, state_leader(&monitor.state, now_us));
        const int count = statement_commands(&statement, &who, commands);
        assert_true(count > 0);
        for (int i = 0; i < count; i++)
            carry_out(&commands[i]);
    }
}

static void tick(void) {
    const struct node_set awake = state_awake(&monitor.state);
    for (uint8_t i = 0; i < header.elect.nodes; i++) {
        const bool is_asked_to_stop = monitor.state.node[i].stop_cause == STOP_SHUTDOWN;
        if (set_has(awake, i) && is_asked_to_stop && fact_now(i, "lingers") == NULL)
            put(event_of(EVENT_STOP, i));
        else if (set_has(awake, i))
            (i < copies ? run_copy : run_store)(i);
    }

    if (now_us == READY_US)
        put(event_of(EVENT_READY, NODE_NONE));
    if (is_busy && now_us % US_PER_S == 0) {
        struct event event = event_of(EVENT_BUSY, NODE_NONE);
        event.span_from_us = now_us - US_PER_S;
        event.core_wait_us = US_PER_S * 3 / 4;
        put(event);
    }

    (void)monitor_time(&monitor, now_us);
    if (after_job != NULL && is_job_due()) {
        play_statements(after_job);
        after_job = NULL;
    }

    const char *statements = trial_next(&row.trial, &monitor, now_us);
    if (text_starts(statements, "wait job\n"))
        after_job = strchr(statements, '\n') + 1;
    else
        play_statements(statements);
}

static int64_t us_of(const char *seconds) {
    return (int64_t)(atof(seconds) * 10 + 0.5) * TICK_US;
}

/* A trial beside this one ends its fault after shown_us, and has then seen this lease, or none. */
static int64_t shown_us, shown_lease_us;

static void read_setting(const char *word, int64_t us) {
    const struct {
        const char *word;
        int64_t *us;
    } settings[] = {
        { "for", &row.plan.times.for_us },
        { "failover", &row.plan.times.failover_us },
        { "patience", &row.plan.times.patience_us },
        { "max-downtime", &row.plan.times.max_downtime_us },
        { "every", &row.plan.times.every_us },
        { "lease", &row.plan.times.lease_us },
        { "handover", &row.plan.times.handover_us },
        { "shown", &shown_us },
        { "shown-lease", &shown_lease_us },
        { "overlap", &header.programs.overlap_us },
    };

    if (text_equal(word, "belief"))
        system_setup(&header)->works[0] = '\0';
    loses_writes |= text_equal(word, "loses");
    is_busy |= text_equal(word, "busy");
    touches_nothing |= text_equal(word, "void");
    for (size_t i = 0; i < COUNT_OF(settings); i++) {
        if (text_equal(word, settings[i].word))
            *settings[i].us = time_max(us, OVERLAP_ANY_US);
    }
}

static void read_facts(const char *at) {
    for (fact_count = 0, is_busy = loses_writes = touches_nothing = false; *at != '\0';
         at += strcspn(at, ",")) {
        char first[16] = "", second[16] = "", times[16] = "";
        at++;
        (void)sscanf(at, " %15[^ ,] %15[^ ,] %15[^ ,]", first, second, times);
        if (first[1] != '\0') {
            read_setting(first, us_of(second));
            continue;
        }

        const char *dots = strstr(times, "..");
        struct fact *fact = &facts[fact_count++];
        *fact = (struct fact){ .node = (uint8_t)(first[0] - 'A'),
                               .from_us = us_of(times),
                               .until_us = dots != NULL ? us_of(dots + 2) : TIME_NEVER };
        text_copy(fact->verb, sizeof fact->verb, second);
    }
}

static void begin_survey(uint8_t store_nodes) {
    begin_results();
    memset(&row, 0, sizeof row);
    header = (struct trace_header){
        .engine = ENGINE_THREADS,
        .subject = &subject_service,
        .elect = { .nodes = copies + store_nodes, .timers.vote_timeout_us = 10 * US_PER_S },
        .programs = { .command = "./service", .overlap_us = WORK_OVERLAP_US }
    };
    *system_setup(&header) = (struct system_setup){ .works = "job",
                                                    .store_nodes = store_nodes,
                                                    .failover_us = 10 * US_PER_S };
    for (uint8_t i = 0; i < header.elect.nodes; i++) {
        header.ring[i] = i;
        header.elect.next[i] = (uint8_t)((i + 1) % header.elect.nodes);
    }
}

/* A player must find at once that it is not met. */
static void play_missed_expectation(void) {
    struct text text = text_local(SURVEY_STATEMENTS_BYTES);
    trial_add_missed_expectation(&row.trial, "A", &text);
    if (text.length == 0)
        return;

    struct scenario_line line = { .relative = true };
    struct statement_error error;
    assert_true(statement_parse(text.data, text.length, NODES_MAX, &line.statement, &error));

    static struct player player;
    static struct player_action action;
    player_begin(&player, &line, 1, &monitor.state, now_us);
    condition_forget_outages(&player.watch, 0);
    player_next(&player, now_us, &action);
    if (action.kind == PLAYER_WAIT)
        player_next(&player, now_us += TICK_US, &action);
    assert_true(action.kind == PLAYER_EXPECT && !action.met);

    struct event event = event_of(EVENT_EXPECT, NODE_NONE);
    event.span_from_us = action.span.from_us;
    event.span_until_us = action.span.until_us;
    event.lacks_leader = action.span.lacks_leader;
    put(event);
}

/* Adds a row to the survey, and runs it. */
static void run_row(const char *line) {
    const int length = (int)strcspn(line, ":");
    const struct fault_form *fault = survey_fault_find(text_temp("%.*s", length, line), &header);
    assert_non_null(fault);
    shown_us = shown_lease_us = 0;
    read_facts(line + length);
    survey_row_begin(&row, (struct survey_plan){ fault, .times = row.plan.times });

    header.max_downtime_us = row.plan.times.max_downtime_us;
    system_setup(&header)->every_us = row.plan.times.every_us;
    system_setup(&header)->groups.has_job = row.plan.times.every_us > 0;
    monitor_init(&monitor, &header, NULL);
    now_us = 0;
    for (uint8_t i = 0; i < header.elect.nodes; i++)
        put(event_of(EVENT_START, i));

    while (row.trial.stage != TRIAL_OVER) {
        now_us += TICK_US;
        assert_true(now_us < 600 * US_PER_S);
        row.plan.times.is_lease_coming =
            shown_us > 0 && now_us < row.trial.began_us[TRIAL_FAULT] + shown_us;
        if (!row.plan.times.is_lease_coming)
            row.plan.times.lease_us = time_max(row.plan.times.lease_us, shown_lease_us);
        tick();
    }

    play_missed_expectation();
    system_state(&monitor.state)->writes.lost = loses_writes;
    entry = add_entry(fault->name);
}

static void run_alone(const char *line) {
    begin_survey(text_starts(line, "store-failover") || text_starts(line, "store-partition") ? 3
                                                                                             : 1);
    run_row(line);
}

/* The output is how many seconds the fault, the recovery and the last step have lasted. */
static void lengths(const char *line, struct text *out) {
    run_alone(line);
    for (enum trial_stage stage = TRIAL_FAULT; stage < TRIAL_OVER; stage++)
        text_addf(out, "%s%s", stage > TRIAL_FAULT ? " " : "",
                  short_decimal(trial_stage_us(&row.trial, stage), US_PER_S).data);
}

/* The output is the row of the table. */
static void cells(const char *line, struct text *out) {
    run_alone(line);
    for (enum summary_number number = 0; number < SUMMARY_TIMES; number++)
        text_addf(out, "%s | ", summary_cell(&entry->summary, number).data);

    if (entry->figure[SURVEY_SUCCESSORS] > 0)
        text_addf(out, "%d after %s | ", (int)entry->figure[SURVEY_SUCCESSORS],
                  summary_time(entry->figure[SURVEY_LAST_STEP_US]).data);
    text_add(out, entry_verdict_word(entry));
}

/* The output is the verdict, the reason of a failure, the remarks, and after ">" each remedy. */
static void says(const char *line, struct text *out) {
    run_alone(line);
    text_add(out, entry_verdict_word(entry));
    if (entry->exit != EXIT_HOLDS)
        text_addf(out, ": %s", entry->reason);

    struct text words = text_local(1000);
    for (const char *at = entry->remarks; results_next_line(&at, &words);)
        text_addf(out, "; %s", words.data);
    for (const char *at = entry->advice; results_next_line(&at, &words);)
        text_addf(out, " > %s", words.data);
}

/* ---- how long ---- */

TEST(a_fault_of_the_holder_lasts_until_another_copy_has_worked_for_a_while) {
    STORY(lengths, "partition: B works 5, C succeeds 5   => 9.2 4.3 9.2\n"
                   "partition: B works 60, C succeeds 60 => 64.2 4.3 64.2\n"
                   "kill: B works 30, C succeeds 1       => 34.2 4.3 5.2\n"
                   "partition: for 20, B works 5, C succeeds 5 => 20 4.3 9.2\n"
                   /* One batch after the takeover may be the first of many. */
                   "partition: overlap 30, B works 5, A limps 0..8, C succeeds 5 => 137.8 [...]\n");
}

TEST(the_other_faults_outlast_the_lease_that_is_known) {
    STORY(lengths, "store-pause: A works 0, B succeeds 5              => 15 15 9.2\n"
                   "store-pause: lease 5, A works 0, B succeeds 5     => 10 10 9.2\n"
                   "store-kill: lease 60, A works 0, B succeeds 5     => 93 93.1 9.2\n"
                   "store-pause: handover 30, A works 0, B succeeds 5 => 48 48 9.2\n"
                   "store-pause: failover 30, A works 0, B succeeds 5 => 48 48 9.2\n"
                   "standby-partition: lease 5, A works 0, B succeeds 5 => 10 4.3 9.2\n"
                   "reset: lease 5, A works 0, B succeeds 5           => 0.1 10 9.2\n"
                   /* The watch begins when the store serves. */
                   "store-restart: lease 5, D starts 0..8, A works 0, B succeeds 5 => 0.1 18 9.2\n"
                   "store-failover: lease 5, E leads 30, A works 0, B succeeds 5 => 40 4.3 9.2\n");
}

TEST(a_store_gets_the_time_to_shut_down_gracefully) {
    STORY(lengths, "store-restart: D lingers 0..4, A works 0, B succeeds 5 => 4.1 [...]\n"
                   "store-wipe: D lingers 0..4, A works 0, B succeeds 5    => 4.1 [...]\n");
    STORY(says, "store-restart: D lingers 0, A works 0, B succeeds 5 => PASS; the store had not "
                "stopped 30.0 s after SIGTERM, and was killed\n");
}

TEST(a_fault_that_touched_nothing_is_skipped_unless_the_service_fails) {
    STORY(says, "reset: A works 0, B succeeds 5       => PASS\n"
                "reset: void, A works 0, B succeeds 5 => SKIP\n"
                "reset: void, A works 0, B works 5    => FAIL: [...]\n");
}

TEST(the_last_step_waits_until_no_copy_waits_for_tcp) {
    STORY(lengths,
          "standby-partition: lease 5, A works 0, B waits 0..13, B succeeds 5 => 10 7.3 9.2\n");
}

TEST(no_wait_is_without_a_limit) {
    STORY(lengths, "kill: lease 5                                  => 30 0 0\n"
                   "kill: handover 1                               => 70 0 0\n"
                   "kill: lease 5, patience 200                    => 200 0 0\n"
                   "partition: A works 0, B works 5                => 9.2 10 0\n"
                   "partition: A works 0, B works 5, A waits 1     => 9.2 39.2 0\n"
                   "store-wipe: lease 5                            => 0.1 40 0\n"
                   "reset: lease 5, A works 0                      => 0.1 10 30\n");
}

TEST(a_row_tells_the_next_ones_what_it_has_learnt) {
    begin_survey(1);
    run_row("partition: B works 20, C succeeds 1");
    run_row("store-kill: A works 0, B succeeds 1");
    assert_int_equal(trial_stage_us(&row.trial, TRIAL_FAULT), 33 * US_PER_S);

    /* A lock that a partition has not moved is not waited for again. */
    begin_survey(1);
    run_row("partition: A works 0, B succeeds 1");
    assert_int_equal(trial_stage_us(&row.trial, TRIAL_FAULT), 70 * US_PER_S);
    run_row("pause: A works 0, B succeeds 1");
    assert_int_equal(trial_stage_us(&row.trial, TRIAL_FAULT), TRIAL_GUESS_US);

    /* But one that a short --set fault-time has not moved may still have a lease. */
    begin_survey(1);
    run_row("partition: for 2, A works 0, B succeeds 5");
    assert_false(row.plan.times.is_lock_kept);
}

static void beside_another(const char *line, struct text *out) {
    lengths(line, out);
    text_add(out, row.trial.is_overlong ? ", overlong" : ", fine");
}

TEST(a_row_waits_for_the_lease_that_one_beside_it_is_about_to_show) {
    STORY(beside_another,
          "store-kill: shown 4, shown-lease 4, A works 0, B succeeds 1   => 9 [...], fine\n"
          "store-kill: shown 20, shown-lease 20, A works 0, B succeeds 1 => 33 [...], fine\n"
          "reset: shown 20, shown-lease 20, A works 0, B succeeds 1      => [...] 33[...], fine\n"

          /* The lock has not moved, so alone they would have lasted 15 s. */
          "store-kill: shown 70, A works 0, B succeeds 1 => 70 [...], overlong\n"
          "reset: shown 70, A works 0, B succeeds 1      => [...], overlong\n");
}

/* ---- the table ---- */

TEST(the_last_step_has_its_own_column) {
    STORY(cells,
          "kill: B works 5, C succeeds 20 => 5.0 s | 5.0 s | 0 | 1 after 20.0 s | PASS\n"
          "reset: A works 0, B succeeds 5 => none | 0 | 0 | 1 after 5.0 s | PASS\n"
          "reset: lease 5, A works 0 => none | 0 | 0 | FAIL\n"
          "reset: A works 0, B succeeds 5, C succeeds 7 => none | 0 | 0 | 2 after 5.0 s | FAIL\n"
          "partition: A works 0, B works 5 => 5.0 s | 0 | 14.2 s+ | FAIL\n"
          "kill: lease 5 => >30.0 s | 30.0 s+ | 0 | FAIL\n");
}

/* ---- the sentences ---- */

TEST(a_split_brain_gets_the_remedy_that_fits_what_was_seen) {
    STORY(says,
          "partition: A works 0, B works 5 => FAIL: A went on working for 14.2 s after B had begun "
          "to work; A never noticed that it had lost the lock, or ignored it > check the lock "
          "before each batch, and stop working when that fails\n"

          "partition: A works 0..28, A waits 0..28, B works 5, C succeeds 5 => FAIL: A went on "
          "working for 23.0 s after B had begun to work; A waited 28.1 s for an answer from the "
          "store > give the client a timeout below the lease, counting the time between two "
          "renewals, and stop working when one fails\n"

          "partition: A works 0, A waits 1, B works 5 => FAIL: [...]; A has waited 47.4 s for an "
          "answer from the store > give [...]\n"

          "partition: A works 0, A ends 3, B works 5 => FAIL: [...]; A worked on after a line that "
          "matches --ends > stop the work itself when the lock is lost\n"

          "partition: A limps 0, B works 5 => FAIL: A went on working for [...]\n"

          "partition: A works 0..8, C waits 0..9, B works 5, C succeeds 5 => FAIL: [...] begun to "
          "work > check the lock before each batch, and stop working when that fails\n"

          "pause: A works 0..12, B works 5, C succeeds 5 => FAIL: A resumed and went on working "
          "[...] > check the lock before each batch, and stop working when that fails "
          "> " WORK_FENCING_ADVICE "\n"

          "pause: overlap 0, A works 0..8.4, B works 5, C succeeds 5 => FAIL: A finished the batch "
          "that was under way when it was paused, after B had begun to work > " WORK_FENCING_ADVICE
          "\n"

          "store-wipe: A works 0..4, B works 1, C succeeds 5 => FAIL: [...]; the store had lost "
          "all its data\n"

          "reset: A works 0, A ends 19, B works 5 => FAIL: [...] begun to work > check [...]\n"

          "pause: B works 5..12, C works 8 => FAIL: B went on working for 4.0 s after C had begun "
          "to work\n"

          "store-partition: loses, E leads 3, A works 0..12, B works 6, C succeeds 5 => FAIL: "
          "[...] > keep the lock in a store whose failover loses no writes, such as etcd\n"

          "store-partition: E leads 3, A works 0..12, B works 6, C succeeds 5 => FAIL: [...]; the "
          "store had changed its leader\n");
}

TEST(work_that_does_not_go_on_gets_the_remedy_that_fits_what_was_seen) {
    STORY(says,
          "kill: => FAIL: no copy took over from A within 70.0 s > give the lock a lease, and let "
          "the waiting copies ask for it again > to wait longer, give --set patience=DUR\n"

          "shutdown: A lingers 0, A works 0 => FAIL: [...]; A had not exited after SIGTERM > "
          "release the lock on SIGTERM, and exit[...]\n"

          "kill: handover 0.1 => FAIL: [...]; a copy took over after a crash[...] > give the lock "
          "a lease, or let the store end silent connections[...]\n"

          "store-kill: lease 5, B waits 2 => FAIL: no copy worked at the end, 40.0 s after the "
          "repair; B has waited 48.0 s for an answer from the store > give the client a timeout "
          "below the lease\n"

          "store-restart: lease 5 => FAIL: [...] repair\n"

          "store-failover: lease 5, E leads 3, A exits 20, B exits 21, A exits 22..22 => FAIL: "
          "[...]; the store had changed its leader\n"

          "store-wipe: lease 5, A exits 20, B exits 21, C exits 22 => FAIL: [...]; the copies "
          "exited 3 times after the repair, last with: READONLY; the store had lost all its data > "
          "let the service create anew [...]\n");
}

TEST(a_wrong_token_is_laid_to_the_store_only_if_that_has_lost_data) {
    STORY(says, "store-wipe: A works 0, A counts 0, B counts 0, B succeeds 5 => FAIL: B took over "
                "with token 1 after A had used token 1; the store had lost all its data > take the "
                "tokens from [...]\n"
                "reset: A works 0, A counts 0, B counts 0, B succeeds 5 => FAIL: B took over with "
                "token 1 after A had used token 1\n");
}

TEST(a_token_that_is_the_same_after_a_wipe_needs_another_in_the_last_step) {
    const struct tokens *tokens = &system_state(&monitor.state)->tokens;
    STORY(says, "store-wipe: A works 0, A counts 0, B succeeds 5 => PASS[...]\n");
    assert_int_equal(tokens->wiped_us, row.trial.last_step.from_us);

    STORY(says, "store-wipe: A works 0, B succeeds 5 => PASS[...]\n");
    assert_true(tokens->wiped_us < row.trial.last_step.from_us);
}

TEST(the_last_step_finds_waiting_copies_that_are_broken) {
    STORY(
        says,
        "store-kill: lease 5, A works 0 => FAIL: no copy took over within 30.0 s when A was "
        "crashed in the last step; earlier takeovers took at most 5.0 s[...] > to wait longer, "
        "give --set "
        "patience=DUR\n"

        "store-kill: A works 0 => FAIL: [...] within 70.0 s [...] > give the lock a lease, [...]\n"

        "reset: A works 0, B succeeds 5..6 => FAIL: B took over in the last step, but then the "
        "work stopped\n"

        "standby-partition: A works 0, B succeeds 5, C succeeds 7 => FAIL: B and C worked at once "
        "when A was crashed in the last step\n");
}

TEST(downtime_fails_only_with_a_limit_and_while_the_store_serves) {
    STORY(says,
          "kill: B works 20, C succeeds 20 => PASS\n"

          "kill: max-downtime 6, B works 5, C succeeds 5 => PASS\n"

          "kill: max-downtime 6, B works 5, C succeeds 20 => FAIL: [...]\n"

          "store-refusal: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

          "store-pause: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

          "kill: max-downtime 3, B works 5, C succeeds 5 => FAIL: no copy worked for 5.0 s, and "
          "--max-downtime is 3.0 s > shorten the lease[...]\n"

          "store-kill: max-downtime 2, A waits 0..28, A works 28, B succeeds 5 => FAIL: no copy "
          "worked for 13.0 s after the store was back, and --max-downtime is 2.0 s; A waited 28.1 "
          "s for an answer from the store > give the client a timeout below the lease\n");
}

TEST(a_row_that_passes_tells_of_a_remarkable_cost) {
    STORY(says,
          "pause: A works 0..9.3, B works 5, C succeeds 5 => PASS; A finished the batch that was "
          "under way when it was paused, after B had begun to work > " WORK_FENCING_ADVICE "\n"

          "partition: A works 0..5.7, B works 5, C succeeds 5 => PASS; A went on working for "
          "[...], which --overlap allows\n"

          "store-kill: A waits 0..28, A works 28, B succeeds 5 => PASS; the downtime outlasted the "
          "fault by 13.0 s; A waited 28.1 s for an answer from the store > give the client a "
          "timeout, since TCP tries less and less often\n"

          "shutdown: B works 5, C succeeds 5 => PASS > for a quicker handover[...]\n"

          "shutdown: B works 0.2, C succeeds 5 => PASS\n");
}

TEST(a_wait_is_blamed_only_if_an_outage_of_the_fault_has_ended_with_it) {
    STORY(says, "store-kill: B waits 0..40, A works 28, B succeeds 5                 => PASS\n"
                "store-kill: A waits 0..16, A works 28, B succeeds 5                 => PASS\n"
                "store-kill: D starts 0..27, A waits 0..28, A works 28, B succeeds 5 => PASS\n"
                "store-kill: A waits 0..19, A works 0..19, A works 21, B succeeds 5  => PASS\n");
}

TEST(a_fault_that_is_too_short_never_passes_in_silence) {
    STORY(says, "store-pause: A works 0, B succeeds 30 => PASS; this proves little: the fault "
                "lasted 15.0 s, but a takeover can take 30.0 s > give --set fault-time=48s\n"

                "reset: A works 0, B succeeds 30 => PASS; this proves little: the service was "
                "watched for 15.0 s, but a takeover can take 30.0 s > give --set fault-time=48s\n"

                "partition: for 3, A works 0, B succeeds 5 => PASS; this proves little: the fault "
                "lasted 3.0 s, but a takeover can take 5.0 s > give --set fault-time=10s\n"

                "partition: A works 0, B succeeds 0.1 => PASS; no copy took over in the 70.0 s of "
                "the fault, so this proves little about a longer one (--set fault-time)\n"

                "store-failover: for 8, D leads 8, A works 0, B succeeds 5 => PASS; the store got "
                "no new leader in the 8.0 s of the fault, so this proves little[...]\n");
}

TEST(a_busy_machine_excuses_a_missed_limit_but_no_split_brain_that_lasts) {
    STORY(says, "kill: busy, max-downtime 4, B works 5, C succeeds 5 => OPEN: no copy worked "
                "[...], but waiting for a core can explain that > [...]\n"
                "kill: busy => OPEN: [...]\n"
                "partition: busy, A works 0..6.3, B works 5, C succeeds 5 => OPEN: [...]\n"
                "partition: busy, A works 0, B works 5 => FAIL: [...]\n");
}

TEST(a_store_that_does_not_come_back_is_not_the_fault_of_the_service) {
    STORY(lengths, "store-kill: D starts 0 => 15 120 0\n");
    assert_true(row.trial.is_store_lost && !row.trial.lacks_worker);
}

/* ---- the row without a fault ---- */

TEST(the_row_without_a_fault_waits_a_minute_and_restarts_a_waiting_copy) {
    STORY(says, "no-fault: A works 0, C succeeds 5 => PASS\n");
    assert_int_equal(row.trial.began_us[TRIAL_FAULT], READY_US + 60 * US_PER_S);
    assert_string_equal(node_name(row.trial.restarted), "B");

    STORY(says, "no-fault: for 2, A works 0, C succeeds 5 => PASS; the copies were left alone for "
                "only 2.0 s[...]\n"
                "no-fault: A works 0, B works 61 => FAIL: split brain of A and B[...] when the "
                "waiting copy B had been restarted\n");
}

TEST(the_restarted_copy_hides_neither_old_standbys_nor_an_outage) {
    STORY(says, "no-fault: handover 3, A works 0, B succeeds 3 => FAIL: no old standby took over "
                "from A within 30.0 s, although new ones took at most 3.0 s > let [...]\n"
                "no-fault: A works 0..30 => FAIL: the work stopped for at least 70.0 s\n");
    assert_int_equal(row.trial.restarted, NODE_NONE);
}

TEST(the_only_standby_grows_old_again_after_its_restart) {
    copies = 2;
    STORY(lengths, "no-fault: A works 0, B succeeds 5 => 0.1 60 9.2\n");
    copies = 3;
}

TEST(a_lock_that_moves_without_a_fault_is_told_with_its_rhythm) {
    STORY(says,
          "no-fault: A works 0..8, B works 6..14, C works 12..20, A works 18 => FAIL: the lock "
          "moved every 6.0 s: [...] > see that the holder's renewal extends the lease\n"
          "no-fault: A works 0..5, B works 6..11, C works 12..39, A works 40, C succeeds 1 => "
          "PASS; the lock moved 3 times without any fault\n");
}

TEST(moves_without_an_overlap_say_nothing_about_the_renewal) {
    STORY(says, "no-fault: A works 0..5, B works 6..11, C works 12..17, A works 18..23 => FAIL: "
                "the lock moved every 6.0 s: the work stopped for at least 70.0 s\n");
}

/* ---- scheduled jobs ---- */

TEST(short_jobs_without_a_lock_fail_before_their_overlaps_add_up) {
    STORY(says, "no-fault: belief, A ticks 0, B ticks 0 => FAIL: split brain of A and B\n");
}

TEST(a_job_that_is_dropped_at_a_shutdown_gets_advice) {
    STORY(says, "shutdown: belief, every 2, A works 0..2, B works 3 => FAIL: [...] nobody finished "
                "it[...] > "
                "on SIGTERM, finish the running job or hand it back\n");
}

TEST(a_scheduled_service_is_watched_until_its_next_job) {
    STORY(lengths, "crash: every 60, B works 100, C succeeds 0       => 68 52 68\n"
                   "store-pause: every 60, A works 0, B succeeds 0 => 93 93 62\n"
                   /* The job in which it is cut off may go to another copy much later. */
                   "partition: every 2, B works 3, C succeeds 0    => 60 [...]\n"
                   "no-fault: every 60, A works 0, C succeeds 0    => 0.1 59.9 68\n");
    assert_int_equal(row.trial.began_us[TRIAL_FAULT], 181 * US_PER_S);
}

TEST(a_skipped_job_is_counted_and_judged_before_the_last_step) {
    STORY(says, "crash: every 2, B works 5, C succeeds 0    => PASS\n"
                "no-fault: every 2, A works 0, A skips 63..65, C succeeds 0 => FAIL: [...] skipped "
                "[...] B had been restarted[...]\n"
                "shutdown: every 2, B works 5, C succeeds 0 => FAIL: [...] skipped [...]\n");
    EXPECT_TEXT(told(RESULTS_TEXT, FOR_TERMINAL),
                "[...]repeated jobs  skipped jobs[...]  0             2  [...]");
}

/* ---- the whole survey ---- */

/* The output is the faults of a service whose store has so many nodes. */
static void faults(const char *line, struct text *out) {
    begin_survey((uint8_t)atoi(line));
    for (int i = 0; survey_fault_at(i) != NULL; i++) {
        if (survey_fault_find(survey_fault_at(i)->name, &header) == survey_fault_at(i))
            text_addf(out, "%s%s", out->length > 0 ? " " : "", survey_fault_at(i)->name);
    }
}

TEST(the_faults_depend_on_the_store) {
    STORY(faults, "1 => no-fault partition reset pause kill store-kill store-pause store-refusal "
                  "store-wipe store-restart "
                  "standby-partition crash shutdown clock-forward clock-back\n"
                  "3 => [...] store-wipe store-partition store-failover store-switchover "
                  "store-restart [...]\n");
}

static const char *told_rows(enum results_format format) {
    begin_survey(1);
    run_row("kill: B works 5, C succeeds 5");
    run_row("reset: A works 0..8, B works 5, C succeeds 5");
    run_row("partition: A works 0, B works 5");
    return told(format, FOR_TERMINAL);
}

TEST(the_text_has_each_piece_of_advice_once) {
    EXPECT_TEXT(told_rows(RESULTS_TEXT),
                "It, 3 nodes\n"
                "  fault      failover  downtime  split brain  last step  verdict\n"
                "  kill          5.0 s     5.0 s            0      5.0 s  PASS\n[...]"
                "- reset: A went on working for 3.0 s after B had begun to work.\n"
                "- partition: A never noticed that it had lost the lock, or ignored it.\n"
                "FAIL  survey: with a partition, A went on working for 14.2 s after B had begun to "
                "work; check the lock before each batch, and stop working when that fails\n");
}

TEST(json_and_junit_have_the_verdict_and_the_remedy) {
    EXPECT_TEXT(told_rows(RESULTS_JSON),
                "[...]\"name\":\"partition\",[...]\"exit\":1,[...]\"last_step_us\":null,[...]"
                "\"advice\":[\"check the lock[...]");
    EXPECT_TEXT(
        told_rows(RESULTS_JUNIT),
        "[...]failures=\"2\"[...]<failure message=\"A went on working[...]check the lock[...]");
}
