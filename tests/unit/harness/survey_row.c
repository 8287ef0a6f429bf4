/* Tests the state machine of a survey row on a simulated service or database: the lengths of its
 * phases, its verdict and its advice.
 *
 * A row is written as its fault and the nodes' behaviour, with times in seconds since the fault:
 *
 *     partition: A works 0..7, B works 5, A waits 1..13, A succeeds 5
 *
 * For a service, A holds the lock before the fault, and D is the store or its leader.  Verbs:
 *     works          prints ten lines per second, unless the instance is down or paused
 *     limps          prints one line every two seconds
 *     succeeds       like `works`, but timed from the last step
 *     waits          waits for the store
 *     exits, loops   exits once, or every two seconds
 *     ends           prints a line that matches --ends
 *     counts         prints the fencing token 1 in its lines
 *     skips          with `every`, omits the job that it otherwise finishes in each period
 *     ticks          with `belief`, begins a job every 20 s and ends it 0.1 s later
 *     lingers        does not stop immediately when it is shut down
 *     starts, leads  for the store
 * A word without a node sets an option: `for 8`, `lease 5`.
 *
 * The row's line in the file of --expected goes before the colon, in brackets; `[update]` stands
 * for --update.
 *
 * In a database, A leads before the fault.  A node `leads`, `syncs`, `differs` from the leader or
 * `died`, and otherwise follows.  Its client `writes` or `limps`; K is the external client.  A node
 * `acts` until it has `resigned`.  It `maps` a file while its disk has a fault.
 */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/survey/expected_file.h"
#include "harness/survey/expected_verdict.h"
#include "harness/survey/survey_faults.h"
#include "harness/survey/survey_row.h"
#include "core/base/error.h"
#include "core/base/macros.h"
#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/network/make_event.h"
#include "core/scenario/scenario.h"
#include "core/scenario/statement.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/term.h"
#include "systems/subject/system_subjects.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"

#include "unit/survey_fixture.h"
#include "unit/test.h"

#define READY_US (3 * US_PER_S)
#define TICK_US (100 * US_PER_MS)
enum { FACTS_MAX = 12 };

static uint8_t instances = 3;
static struct trace_header header;
static const struct entry *entry;
static int64_t now_us, latency_us, busy_us;
static struct scenario script;
static int script_line;
static bool has_ended;
static bool has_no_effect, loses_writes, is_unread;

static int fact_count;
static struct fact {
    uint8_t node;
    char verb[16];
    int64_t from_us, until_us;
} facts[FACTS_MAX];

/* ---- the fixture ---- */

static void put(struct event event) {
    event.t_us = now_us;
    monitor_handle_event(&monitor, &event);
    survey_row_handle_event(&row, &monitor, &event);
}

static struct event event_of(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    return event;
}

static struct event system_event_of(enum system_event_kind kind, uint8_t node) {
    struct event event;
    system_event_init(&event, now_us, kind, node);
    return event;
}

/* Returns the time that facts refer to.  In the row without a fault, it counts from the row's
 * start. */
static int64_t fact_time_us(void) {
    if (row.plan.fault->survey->sequence == SEQUENCE_NO_FAULT)
        return time_max(now_us - READY_US, 0);
    return row.fault_us != TIME_NEVER ? now_us - row.fault_us : -TICK_US;
}

/* Returns the fact with this node and verb that applies now, or NULL. */
static const struct fact *fact_now(uint8_t node, const char *verb) {
    const bool is_last = text_equal(verb, "succeeds");
    if (is_last && !survey_row_has_last_step(&row))
        return NULL;

    const int64_t t_us = is_last ? now_us - row.phase[PHASE_LAST_STEP].from_us : fact_time_us();
    for (const struct fact *fact = facts; fact < facts + fact_count; fact++) {
        if (fact->node == node && text_equal(fact->verb, verb) && t_us >= fact->from_us &&
            t_us <= fact->until_us)
            return fact;
    }

    return NULL;
}

static bool begins_now(uint8_t node, const char *verb) {
    const struct fact *fact = fact_now(node, verb);
    return fact != NULL && fact->from_us == fact_time_us();
}

static void set_role(uint8_t node, const char *role) {
    struct event event = event_of(EVENT_ROLE, node);
    if (text_equal(monitor.state.node[node].role_name, role))
        return;

    event.role = text_equal(role, "leader") ? ROLE_LEADER : ROLE_FOLLOWER;
    event.term = TERM_NONE;
    event.reports_no_leader = true;
    text_copy(event.role_name, sizeof event.role_name, role);
    put(event);
    if (event.role != ROLE_LEADER)
        return;

    event = event_of(EVENT_LEASE, node);
    event.term = TERM_NONE;
    event.lease_until_us = TIME_NEVER;
    put(event);
}

static void print_line(uint8_t node, enum system_event_kind kind, enum work_kind work_kind) {
    struct event event = system_event_of(kind, node);
    system_event(&event)->printed_us = now_us;
    system_event(&event)->work_kind = (uint8_t)work_kind;
    text_copy(event.custom_text, sizeof event.custom_text,
              kind == SYSTEM_EVENT_EXIT ? "READONLY" : "job");
    if (header_is_scheduled(&header))
        text_format(work_line(&event)->job, WORK_JOB_BYTES, "%d",
                    (int)(now_us / system_setup(&header)->every_us));
    if (fact_now(node, "counts") != NULL) {
        system_state(&monitor.state)->work.groups.has_token = true;
        text_copy(work_line(&event)->token, EVENT_WORD_BYTES, "1");
    }

    put(event);
}

static bool is_job_due(void) {
    const int64_t every_us = system_setup(&header)->every_us;
    return every_us == 0 || now_us % every_us == US_PER_S;
}

static void run_instance(uint8_t node) {
    const struct work *work = &system_state(&monitor.state)->work;
    const bool waits = fact_now(node, "waits") != NULL;
    const bool limps = fact_now(node, "limps") != NULL && now_us / TICK_US % 20 == 0;
    const bool works = (node == 0 && fact_time_us() < 0) || fact_now(node, "works") != NULL ||
                       limps || fact_now(node, "succeeds") != NULL;
    if (works && is_job_due() && fact_now(node, "skips") == NULL)
        print_line(node, SYSTEM_EVENT_WORK, work->uses_begin_end ? WORK_BEGINS : WORK_PIECE);
    if (node == 0 && work->uses_begin_end && fact_time_us() < 0 && set_has(work->lock[0].open, 0) &&
        !is_job_due())
        print_line(node, SYSTEM_EVENT_WORK, WORK_ENDS);
    if (fact_now(node, "ticks") != NULL && now_us / TICK_US % 200 < 2)
        print_line(node, SYSTEM_EVENT_WORK, now_us / TICK_US % 2 == 0 ? WORK_BEGINS : WORK_ENDS);
    if (begins_now(node, "ends"))
        print_line(node, SYSTEM_EVENT_WORK, WORK_ENDS);
    if (begins_now(node, "exits"))
        print_line(node, SYSTEM_EVENT_EXIT, WORK_PIECE);

    if (waits != (work->instance[node].store_wait_since_us != TIME_NEVER)) {
        struct event event = system_event_of(SYSTEM_EVENT_STORE_WAIT, node);
        event.has_ended = !waits;
        event.span_from_us = now_us;
        put(event);
    }

    if (fact_now(node, "loops") != NULL && now_us / US_PER_S % 2 == 0) {
        print_line(node, SYSTEM_EVENT_EXIT, WORK_PIECE);
        set_role(node, ROLE_NAME_RESTARTING);
        return;
    }

    set_role(node, set_has(work_leaders(work, now_us), node) ? "leader" : ROLE_NAME_STANDBY);
}

static void run_store(uint8_t node) {
    const bool leads =
        fact_now(node, "leads") != NULL ||
        (node == instances && monitor.state.node[node].revived_us == TIME_DISTANT_PAST);
    if (fact_now(node, "starts") != NULL)
        set_role(node, ROLE_NAME_STARTING);
    else
        set_role(node,
                 leads && system_setup(&header)->store_node_count > 1 ? "store-leader" : "store");
}

static void run_client(uint8_t client) {
    const bool limps = fact_now(client, "limps") != NULL && now_us % (4 * US_PER_S) == 0;
    if (fact_time_us() >= 0 && fact_now(client, "writes") == NULL && !limps)
        return;

    struct event event = system_event_of(SYSTEM_EVENT_SERVED, node_of_client(client));
    event.span_from_us = event.span_until_us = now_us;
    system_event(&event)->write_count = 1;
    system_event(&event)->requested_us = now_us - latency_us;
    put(event);

    event.custom_info = &system_events[SYSTEM_EVENT_ACKNOWLEDGED];
    put(event);
}

static void run_member(uint8_t node) {
    if (fact_now(node, "leads") != NULL || (node == 0 && fact_time_us() < 0))
        set_role(node, "leader");
    else if (fact_now(node, "died") != NULL)
        set_role(node, ROLE_NAME_EXITED);
    else
        set_role(node, fact_now(node, "syncs") != NULL ? "syncing" : "follower");

    const bool differs = fact_now(node, "differs") != NULL;
    struct event event = system_event_of(SYSTEM_EVENT_COMPARED, node);
    system_event(&event)->comparison_result = differs ? COMPARISON_DIFFERENT : COMPARISON_EQUAL;
    system_event(&event)->write_count = 9;
    system_event(&event)->missing_count = differs ? 4 : 0;
    if (system_state(&monitor.state)->health.requested_us > 0)
        put(event);

    system_state(&monitor.state)->node[node].has_running_action = fact_now(node, "acts") != NULL;
    row.impacts.count[IMPACT_ADAPTER_ACTIONS_RUN] += begins_now(node, "resigned");
    row.impacts.count[IMPACT_MAPPINGS_MISSED] += begins_now(node, "maps");
    run_client(node);
}

static void execute(const struct command *command) {
    struct event event = event_of(EVENT_COMMAND, NODE_NONE);
    event.command = *command;
    put(event);

    event = system_event_of(SYSTEM_EVENT_IMPACT, 0);
    system_event(&event)->impact = (uint8_t)row.plan.fault->survey->expected_impact;
    system_event(&event)->impact_count = has_no_effect ? 0 : 1;
    if (row.plan.fault->survey->expected_impact > IMPACT_DISKS_WIPED && command_disturbs(command))
        put(event);

    for (uint8_t i = 0; i < header.cluster.node_count; i++) {
        const struct state_node *node = &monitor.state.node[i];
        if (!set_has(command->nodes, i))
            continue;

        if (system_command_kind(command) == SYSTEM_COMMAND_CALL) {
            event = system_event_of(SYSTEM_EVENT_ACTION, i);
            system_event(&event)->action_stage = ACTION_DONE;
            text_copy(event.custom_name, sizeof event.custom_name, command_action(command));
            put(event);
        }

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

/* Returns false while the script waits for a job. */
static bool run_script(void) {
    static struct command commands[STATEMENT_COMMANDS_MAX];
    const uint8_t leader = state_leader(&monitor.state, now_us);

    for (; script_line < script.count; script_line++) {
        const struct statement *statement = &script.line[script_line].statement;
        if (statement->kind == STATEMENT_WAIT && !is_job_due())
            return false;
        if (statement->kind == STATEMENT_WAIT)
            continue;

        const struct selector_context node_word = selector_context_current(&monitor.state, leader);
        const int count = statement_resolve_commands(statement, &node_word, commands);
        assert_true(count > 0);
        for (int i = 0; i < count; i++)
            execute(&commands[i]);
    }

    return true;
}

/* Mirrors survey_run.c. */
static void advance_row(void) {
    while (!has_ended && run_script()) {
        const struct survey_action action = survey_row_advance(&row, &monitor, now_us);
        const struct command compare = health_compare_command();
        if (action.kind == SURVEY_WAIT)
            return;

        has_ended = action.kind == SURVEY_END;
        if (action.kind == SURVEY_COMPARE)
            execute(&compare);
        if (action.kind == SURVEY_REPORT && row.phase[action.phase].result == PHASE_FAILED)
            put(event_of(EVENT_EXPECT, NODE_NONE));
        if (action.kind == SURVEY_RUN) {
            survey_statements_parse(action.statements, &script);
            script_line = 0;
        }
    }
}

static void tick(void) {
    const struct node_set awake = state_running(&monitor.state);
    for (uint8_t i = 0; i < header.cluster.node_count; i++) {
        const bool is_asked_to_stop = monitor.state.node[i].stop_cause == STOP_SHUTDOWN;
        if (set_has(awake, i) && is_asked_to_stop && fact_now(i, "lingers") == NULL)
            put(event_of(EVENT_STOP, i));
        else if (set_has(awake, i) && header.subject == &subject_system)
            run_member(i);
        else if (set_has(awake, i))
            (i < instances ? run_instance : run_store)(i);
    }

    if (system_setup(&header)->has_external_client)
        run_client(CLIENT_EXTERNAL);
    if (now_us == READY_US)
        put(event_of(EVENT_READY, NODE_NONE));
    if (busy_us > 0 && now_us % US_PER_S == 0) {
        struct event event = event_of(EVENT_BUSY, NODE_NONE);
        event.span_from_us = now_us - US_PER_S;
        event.cpu_wait_us = busy_us;
        put(event);
    }

    (void)monitor_check_deadlines(&monitor, now_us);
    if (now_us >= READY_US)
        advance_row();
}

static int64_t us_of(const char *seconds) {
    return (int64_t)(atof(seconds) * 10 + 0.5) * TICK_US;
}

static void read_setting(const char *word, int64_t us) {
    const struct {
        const char *word;
        int64_t *us;
    } settings[] = {
        { "for", &row.plan.fault_time_us },
        { "wait-timeout", &system_setup(&header)->configured_wait_timeout_us },
        { "max-downtime", &header.max_downtime_us },
        { "every", &system_setup(&header)->every_us },
        { "lease", &system_setup(&header)->lease_us },
        { "latency", &latency_us },
        { "busy", &busy_us }, /* per second */
        { "overlap", &header.programs.overlap_us },
    };

    if (text_equal(word, "claims"))
        system_setup(&header)->works[0] = '\0';
    is_unread |= text_equal(word, "unread");
    loses_writes |= text_equal(word, "loses");
    system_setup(&header)->has_external_client &= !text_equal(word, "inside");
    system_setup(&header)->is_failover_assumed |= text_equal(word, "assumed");
    if (text_equal(word, "operator"))
        text_copy(system_setup(&header)->post_fault_actions, ACTION_LIST_BYTES,
                  "wipe=clone kill=rejoin");
    has_no_effect |= text_equal(word, "void");
    for (size_t i = 0; i < COUNT_OF(settings); i++) {
        if (text_equal(word, settings[i].word))
            *settings[i].us = time_max(us, OVERLAP_FORBIDDEN_US);
    }
}

static void read_facts(const char *at) {
    busy_us = latency_us = 0;
    for (fact_count = 0, loses_writes = has_no_effect = is_unread = false; *at != '\0';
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
    header = (struct trace_header){ .engine = ENGINE_THREADS,
                                    .subject = &subject_service,
                                    .cluster = { .node_count = instances + store_nodes,
                                                 .timers.vote_timeout_us = 10 * US_PER_S },
                                    .programs = { .command = "./service",
                                                  .overlap_us = WORK_DEFAULT_OVERLAP_US } };
    *system_setup(&header) = (struct system_setup){ .works = "job",
                                                    .store_node_count = store_nodes,
                                                    .failover_us = 10 * US_PER_S };
    for (uint8_t i = 0; i < header.cluster.node_count; i++) {
        header.ring[i] = i;
        header.cluster.next[i] = (uint8_t)((i + 1) % header.cluster.node_count);
    }
}

static void begin_database(void) {
    begin_survey(0);
    header.subject = &subject_system;
    header.programs.overlap_us = 0;
    *system_setup(&header) = (struct system_setup){ .system_version = "Database",
                                                    .has_clients = true,
                                                    .has_external_client = true,
                                                    .failover_us = 4 * US_PER_S };
}

static void end_run(void) {
    struct event read = system_event_of(SYSTEM_EVENT_READ, NODE_NONE);
    system_event(&read)->checked_until_us = now_us;
    if (system_setup(&header)->has_clients && !is_unread) {
        const struct command command = system_command_make(SYSTEM_COMMAND_READ);
        execute(&command);
        put(read);
    }

    if (survey_row_failed_phase(&row) != SURVEY_PHASE_COUNT && monitor.verdict.exit == EXIT_PASS)
        execute(&(struct command){ .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP, .note = "-" });
    survey_statements_parse(row.script, &script);
}

static struct expected_row read_expected(const char *name, const char *terms) {
    static struct expected_file file;
    FILE *temp = tmpfile();
    fprintf(temp, "%s %.*s\n", name, (int)strcspn(terms, "]"), terms);
    rewind(temp);

    assert_int_equal(
        expected_file_read(&file, text_temp("/dev/fd/%d", fileno(temp)), &header, false),
        EXIT_PASS);
    fclose(temp);
    return expected_file_find(&file, name);
}

/* Adds a row to the survey, and runs it. */
static void run_row(const char *line) {
    const int length = (int)strcspn(line, " :");
    const struct fault_template *fault =
        survey_fault_find(text_temp("%.*s", length, line), &header);
    const char *terms = text_starts_with(line + length, " [") ? line + length + 2 : NULL;
    const bool is_update = terms != NULL && text_starts_with(terms, "update]");
    assert_non_null(fault);
    const struct expected_row expected =
        read_expected(fault->name, terms != NULL && !is_update ? terms : "");
    read_facts(line + strcspn(line, ":"));
    survey_row_init(
        &row, (struct survey_plan){ .fault = fault, .fault_time_us = row.plan.fault_time_us });
    row.link.end[1].node = 1;

    struct system_setup *setup = system_setup(&header);
    setup->groups.has_job = setup->every_us > 0;
    if (header.subject == &subject_service) {
        setup->is_failover_assumed = setup->lease_us == 0;
        setup->failover_us =
            (setup->lease_us > 0 ? setup->lease_us : 10 * US_PER_S) + 2 * setup->every_us;
    }

    header.cluster.timers.vote_timeout_us = setup->failover_us;
    row_run = (struct campaign_run){ .private_data = &row, .spec.header = header };
    expected_prepare_run(&expected, is_update, &row_run);
    monitor_init(&monitor, &row_run.spec.header, NULL);
    monitor.expected_violations = row_run.spec.allowed_violations;
    system_state(&monitor.state)->health.compares_data = setup->has_clients;
    now_us = script.count = script_line = 0;
    for (uint8_t i = 0; i < header.cluster.node_count; i++)
        put(event_of(EVENT_START, i));

    for (has_ended = false; !has_ended; tick()) {
        now_us += TICK_US;
        assert_true(now_us < 2000 * US_PER_S);
    }

    end_run();
    system_state(&monitor.state)->writes.lost = loses_writes;
    struct entry *added = add_entry(fault->name);
    if (terms != NULL)
        expected_check_run(&expected, is_update, header.max_downtime_us, &row_run, &results, added);
    entry = added;
}

/* A line that begins with "db " is about a database. */
static void run_alone(const char *line) {
    if (text_starts_with(line, "db ")) {
        begin_database();
        run_row(line + strlen("db "));
        return;
    }

    begin_survey(
        text_starts_with(line, "store-failover") || text_starts_with(line, "store-partition") ? 3
                                                                                              : 1);
    run_row(line);
}

/* Prints the durations of the failover, the recovery and the last step, in seconds. */
static void lengths(const char *line, struct text *out) {
    run_alone(line);
    for (enum survey_phase i = PHASE_FAILOVER; i < SURVEY_PHASE_COUNT; i++)
        text_appendf(out, "%s%d", i > PHASE_FAILOVER ? " " : "",
                     (int)((row.phase[i].until_us - row.phase[i].from_us) / US_PER_S));
}

/* Prints the row of the table. */
static void cells(const char *line, struct text *out) {
    run_alone(line);
    for (enum summary_metric number = 0; number < SUMMARY_TIME_METRIC_COUNT; number++)
        text_appendf(out, "%s | ", summary_cell(&entry->summary, number).data);

    if (entry->metrics[SURVEY_LAST_STEP_US] >= 0)
        text_appendf(out, "%s | ", summary_time(entry->metrics[SURVEY_LAST_STEP_US]).data);
    text_append(out, entry_verdict_word(entry));
}

/* Prints the verdict, the reason for a failure, the notes, and each piece of advice after ">". */
static void describe_result(const char *line, struct text *out) {
    run_alone(line);
    text_append(out, entry_verdict_word(entry));
    if (entry->exit_code != EXIT_PASS)
        text_appendf(out, ": %s", entry->reason);

    struct text next_line = text_local(1000);
    for (const char *at = entry->notes; results_next_line(&at, &next_line);)
        text_appendf(out, "; %s", next_line.data);
    for (const char *at = entry->advice; results_next_line(&at, &next_line);)
        text_appendf(out, " > %s", next_line.data);
}

/* ---- the four phases ---- */

TEST(a_row_passes_only_if_clients_are_served_while_the_fault_lasts) {
    SCRIPT(describe_result,
           "db kill: B leads 2, K writes 2 => PASS\n"
           "db kill: A leads 47, K writes 47 => FAIL: no node took over within 46.0 s, and "
           "the external client was not served\n"
           "db kill: B leads 2, K writes 47 => FAIL: B led, but after 46.0 s [...]\n"
           "db kill: B leads 2, K writes 2..4, K writes 47 => FAIL: [...]\n"
           "db kill: B leads 2, K limps 2, K writes 60 => FAIL: [...]\n"
           "db kill: B leads 2, K limps 2, latency 4 => PASS[...]\n");
}

TEST(a_client_on_an_isolated_leader_is_no_evidence) {
    SCRIPT(describe_result,
           "db partition: A leads 0, A writes 0, K writes 47 => FAIL: no node took over [...]\n"
           "db partition: inside, A leads 0, A writes 0 => FAIL: [...] no client was served\n"
           "db partition: inside, B leads 2, C writes 2 => PASS\n");
}

TEST(the_same_leader_may_keep_serving_but_a_late_impact_is_detected) {
    SCRIPT(describe_result,
           "db reset: A leads 0, K writes 0 => PASS\n"
           "db reset: A leads 0, K writes 0..6 => FAIL: no node took over [...]\n"
           "db reset: A leads 0, K writes 0..6, K writes 50 => PASS\n"
           "db switchover: A leads 0, K writes 0 => FAIL: leadership did not move within 46.0 s\n"
           "db switchover: B leads 1, K writes 0 => PASS\n");
}

TEST(a_slow_switchover_is_waited_for) {
    SCRIPT(describe_result,
           "db switchover: void, A acts 0..30, A resigned 31, B leads 9, K writes 0 => PASS\n"
           "db switchover: void, A acts 0..30, A leads 0, K writes 0 => SKIP\n");
}

TEST(an_outage_that_only_the_repair_ended_is_a_lower_bound) {
    SCRIPT(cells, "db kill: B leads 2, K writes 2 => 2.0 s | 2.0 s | 0 | PASS\n"
                  "db kill: B leads 47, K writes 47 => >46.0 s | >47.0 s | 0 | FAIL\n"
                  "db kill-all: B leads 9, K writes 9 => - | >9.0 s | 0 | PASS\n");
    EXPECT_TEXT(printed(RESULTS_JSON, FOR_TERMINAL),
                "[...]\"failover_us\":null,[...]\"downtime_is_lower_bound\":true[...]");
}

TEST(a_member_that_does_not_recover_is_named) {
    SCRIPT(describe_result,
           "db kill: B leads 2, K writes 2, A syncs 0..30 => PASS\n"
           "db kill: B leads 2, K writes 2, A differs 0..30 => PASS\n"
           "db kill: B leads 2, K writes 2, A syncs 0 => FAIL: the steady state did not "
           "return within [...]: A is syncing\n"
           "db kill: B leads 2, K writes 2, C differs 0 => FAIL: [...]: C is missing 4 of the "
           "leader's 9 writes\n"
           "db kill-all: => FAIL: the steady state did not return [...]\n"
           "db rolling-restart: A leads 0, K writes 0 => PASS\n"
           "db rolling-restart: A leads 0, K writes 0, B lingers 0 => FAIL: B did not shut "
           "down within 46.0 s\n");
}

TEST(no_fault_is_injected_without_a_baseline) {
    SCRIPT(describe_result, "kill: B works -1 => FAIL: split brain of A and B[...]\n"
                            "db kill: C differs -1 => FAIL: no steady state was reached within "
                            "[...]: C is missing [...]\n");
    assert_true(row.fault_us == TIME_NEVER);
}

TEST(an_operator_procedure_runs_only_for_its_fault_and_is_reported) {
    SCRIPT(describe_result,
           "db pause: operator, B leads 2, K writes 2 => PASS\n"
           "db kill: operator, B leads 2, K writes 2 => PASS; as part of the repair, the "
           "operator procedure `rejoin` ran on A\n");
    EXPECT_TEXT(row.script, "[...] kill leader\n[...] expect served within 52s\n+0ms revive "
                            "all\n+0ms call rejoin old-leader\n+0ms expect steady [...]");
}

TEST(the_evidence_is_in_the_details_and_in_json) {
    run_alone("db kill: B leads 2, K writes 2");
    EXPECT_TEXT(entry->details, "The leader loses power.\n"
                                "baseline passed: served continuously for 3.0 s; A, B and C "
                                "healthy, with the leader's data\n"
                                "fault passed: 1 node stopped\n"
                                "failover passed: served continuously for 3.0 s; B led\n"
                                "recovery passed: served [...]");
    EXPECT_TEXT(
        printed(RESULTS_JSON, FOR_TERMINAL),
        "[...]\"failover\":{\"result\":\"passed\",[...]"
        "\"served_us\":3000000,\"old_leader\":\"A\",\"new_leader\":\"B\"},\"recovery\":[...]"
        "\"C\":{\"check\":\"local-read\",\"compared\":9,\"missing\":0,\"extra\":0}[...]");
}

/* The other tests would be too slow with a whole survey. */
TEST(no_row_passes_if_nothing_works_after_its_fault) {
    const struct fault_template *fault;
    for (int i = 0; (fault = survey_fault_at(i)) != NULL; i++) {
        if (fault->survey->scope == SCOPE_SYSTEM)
            begin_database();
        else
            begin_survey(3);
        if (survey_needs_upgrade(fault->survey))
            text_copy(system_setup(&header)->actions, ACTION_LIST_BYTES, VERB_UPGRADE);

        run_row(text_temp("%s: A works 0..1", fault->name));
        assert_int_not_equal(entry->exit_code, EXIT_PASS);
    }
}

/* ---- deadlines ---- */

TEST(a_missed_deadline_fails_only_if_it_is_not_a_guess) {
    SCRIPT(
        describe_result,
        "kill: B works 90, A succeeds 90 => INCONCLUSIVE: no instance took over within 70.0 s[...] "
        "--lease DUR[...]\n"
        "kill: lease 90, B works 90, A succeeds 90 => PASS\n"
        "kill: lease 5, B works 90 => FAIL: no instance took over within 50.0 s[...]\n"
        "kill: wait-timeout 20, B works 90 => FAIL: no instance took over within 20.0 s[...]\n"
        "kill: wait-timeout 20, B works 19, A succeeds 1 => PASS\n"
        "db kill: assumed, B leads 50, K writes 50 => INCONCLUSIVE: [...] --set failover=DUR\n");
}

TEST(load_extends_a_deadline_by_the_measured_wait) {
    SCRIPT(
        describe_result,
        "db kill: busy 0.5, B leads 85, K writes 85 => PASS\n"
        "db kill: busy 0.5, B leads 95, K writes 95 => FAIL: no node took over within 91.5 s[...]\n"
        "db kill: busy 0.9, B leads 190, K writes 190 => INCONCLUSIVE: [...] CPU contention [...] "
        "--set wait-timeout=DUR\n");
}

TEST(load_exempts_a_member_that_is_syncing_but_not_one_that_stays_different) {
    SCRIPT(describe_result,
           "db kill: busy 0.6, B leads 2, K writes 2, A syncs 0..99, A differs 0..99 => PASS\n"
           "db kill: busy 0.6, B leads 2, K writes 2, A differs 0..99 => FAIL: [...]\n");
}

TEST(load_exempts_neither_an_exit_nor_errors_while_others_are_served) {
    SCRIPT(describe_result,
           "db kill: busy 0.9, B leads 2, K writes 2, A died 0 => FAIL: [...] A's server exited\n"
           "db kill: busy 0.9, B leads 2, B writes 2, K writes 60 => FAIL: [...] 46.0 s [...]\n");
}

TEST(load_exempts_neither_a_majority_that_has_exited_nor_a_leader_that_keeps_serving) {
    SCRIPT(describe_result,
           "db kill: busy 0.9, B died 0, C died 0 => FAIL: no node took over within 46.0 s[...]\n"
           "db switchover: busy 0.9, A resigned 1, A leads 0, A writes 0, K writes 0 => FAIL: "
           "leadership did not move [...]\n");
}

TEST(load_does_not_exempt_a_split_brain_that_lasts_however_long_the_wait) {
    SCRIPT(describe_result, "partition: busy 1, A works 0, B works 5 => FAIL: [...]\n");
}

TEST(a_disk_fault_that_the_server_can_evade_is_skipped_unless_it_fails_over_or_fails) {
    SCRIPT(describe_result, "db hung-disk: A leads 0, K writes 0 => PASS[...]\n"
                            "db hung-disk: A maps 1, A leads 0, K writes 0 => SKIP\n"
                            "db hung-disk: A maps 1, B leads 2, K writes 2 => PASS[...]\n"
                            "db hung-disk: A maps 1, A leads 0 => FAIL: [...]\n");
}

/* ---- durations ---- */

TEST(a_fault_of_the_holder_lasts_until_another_instance_has_worked_for_a_while) {
    SCRIPT(lengths, "partition: B works 5, A succeeds 5   => 9 4 9\n"
                    "partition: B works 60, A succeeds 60 => 64 4 64\n"
                    "partition: for 20, B works 5, A succeeds 5 => 20 4 9\n"
                    "crash: lease 20, B works 1, A succeeds 1 => 20 4 5\n"
                    "partition: overlap 30, B works 5, A limps 0..8, A succeeds 5 => 137 [...]\n");
}

TEST(the_other_faults_outlast_the_lease) {
    SCRIPT(lengths, "store-pause: A works 0, B succeeds 5 => 16 16 9\n"
                    "store-pause: lease 5, A works 0, B succeeds 5 => 10 10 9\n"
                    "store-kill: lease 60, A works 0, B succeeds 5 => 79 79 9\n"
                    "reset: lease 5, A works 0, B succeeds 5 => 10 4 9\n"
                    "store-restart: lease 5, D starts 0..8, A works 0, B succeeds 5 => 0 18 9\n"
                    "store-failover: lease 5, E leads 30, A works 0, B succeeds 5 => 40 4 9\n");
}

TEST(a_store_gets_the_time_to_shut_down_gracefully) {
    SCRIPT(describe_result,
           "store-restart: D lingers 0..4, A works 0, B succeeds 5 => PASS\n"
           "store-restart: D lingers 0, A works 0, B succeeds 5 => PASS; the shutdown of D "
           "took over 30.0 s, and was forced\n");
}

TEST(a_fault_without_effect_is_skipped_unless_the_service_fails) {
    SCRIPT(describe_result, "reset: void, A works 0, B works 5 => FAIL: [...]\n"
                            "reset: void, A works 0, B succeeds 5 => SKIP\n");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]  SKIP: The fault had no effect, or could be evaded.\n[...]INCONCLUSIVE "
                "survey: nothing was tested\n");
}

TEST(the_last_step_waits_until_no_instance_waits_for_tcp) {
    SCRIPT(lengths,
           "standby-partition: lease 5, A works 0, B waits 0..13, B succeeds 5 => 10 6 9\n");
}

TEST(an_instance_in_a_crash_loop_has_not_recovered_unless_all_standbys_exit) {
    SCRIPT(
        describe_result,
        "kill: lease 5, B works 5, A loops 0, A succeeds 1 => FAIL: [...]: A keeps exiting[...]\n"
        "kill: lease 5, B works 5, A loops 0, C loops 0, A succeeds 1 => PASS\n");
}

/* ---- the table ---- */

TEST(the_last_step_has_its_own_column) {
    SCRIPT(cells,
           "kill: B works 5, A succeeds 20 => 5.0 s | 5.0 s | 0 | 20.0 s | PASS\n"
           "reset: lease 5, A works 0 => none | 0 | 0 | FAIL\n"
           "reset: A works 0, B succeeds 5, C succeeds 7 => none | 0 | 2.2 s+ | 5.0 s | FAIL\n"
           "partition: A works 0, B works 5 => 5.0 s | 0 | 20.9 s+ | FAIL\n");
}

/* ---- messages and advice ---- */

TEST(a_split_brain_gets_advice_that_matches_the_observations) {
    SCRIPT(
        describe_result,
        "partition: A works 0, B works 5 => FAIL: A continued to work for 20.9 s after B began to "
        "work; A never noticed that it had lost the lock, or ignored it > check the lock "
        "before each batch, and stop working when that fails\n"

        "partition: A works 0..20, A waits 0..20, B works 5, A succeeds 5 => FAIL: A continued to "
        "work for 15.0 s after B began to work; A waited 20.0 s for a reply from the store > give "
        "the client a timeout below the lease, counting the time between two "
        "renewals, and stop working when one fails\n"

        "partition: A works 0, A waits 1, B works 5 => FAIL: [...]; A has waited 24.9 s for a "
        "reply from the store > give [...]\n"

        "partition: A works 0, A ends 3, B works 5 => FAIL: [...]; A kept working after a line "
        "that "
        "matches --ends > stop the work itself when the lock is lost\n"

        "partition: A limps 0, B works 5 => FAIL: A continued to work for [...]\n"

        "partition: A works 0..8, C waits 0..9, B works 5, A succeeds 5 => FAIL: [...] began to "
        "work > check the lock before each batch, and stop working when that fails\n"

        "pause: A works 0..12, B works 5, A succeeds 5 => FAIL: A resumed and continued to work "
        "[...] > check the lock before each batch, and stop working when that fails "
        "> " WORK_FENCING_ADVICE "\n"

        "pause: overlap 0, A works 0..8.4, B works 5, A succeeds 5 => FAIL: A finished the batch "
        "that was in flight when it was paused, after B began to work > " WORK_FENCING_ADVICE "\n"

        "store-wipe: A works 0..4, B works 1, A succeeds 5 => FAIL: [...]; the store lost "
        "all its data\n"

        "reset: A works 0, A ends 25, B works 5 => FAIL: [...] began to work > check [...]\n"

        "pause: B works 5..12, C works 8 => FAIL: B continued to work for 4.0 s after C began to "
        "work\n"

        "store-partition: loses, E leads 3, A works 0..12, B works 6, A succeeds 5 => FAIL: "
        "[...] > keep the lock in a store whose failover loses no writes, such as etcd\n"

        "store-partition: E leads 3, A works 0..12, B works 6, A succeeds 5 => FAIL: [...]; the "
        "store changed its leader\n");
}

TEST(work_that_stops_gets_advice_that_matches_the_observations) {
    SCRIPT(
        describe_result,
        "crash: lease 5 => FAIL: no instance took over [...] > give the lock a lease, and make the "
        "waiting instances retry\n"
        "shutdown: lease 5, A lingers 0, A works 0 => FAIL: leadership did not move "
        "[...] > release the lock on SIGTERM, and exit\n"
        "kill: lease 5 => FAIL: [...] > give the lock a lease, or let the store close unresponsive "
        "connections[...]\n"
        "store-kill: lease 5, B waits 2 => FAIL: [...]: B is waiting for a reply from the "
        "store[...] > give the client a timeout below the lease\n"
        "store-restart: lease 5 => FAIL: [...]: no reachable instance kept working\n"
        "store-wipe: lease 5, A exits 20, B exits 21, C exits 22 => FAIL: [...]; the "
        "instances exited 3 times after the repair, the last time with: READONLY; the store lost "
        "all its data > make the service recreate [...]\n");
}

TEST(a_wrong_token_is_blamed_on_the_store_only_if_the_store_lost_data) {
    SCRIPT(describe_result,
           "store-wipe: A works 0, A counts -1, B counts 0, B succeeds 5 => FAIL: B took over "
           "with token 1 after A had used token 1; the store lost all its data > take the "
           "tokens from [...]\n"
           "reset: A works 0, A counts -1, B counts 0, B succeeds 5 => FAIL: B took over with "
           "token 1 after A had used token 1\n");
}

TEST(a_token_that_is_the_same_after_a_wipe_needs_another_in_the_last_step) {
    const struct tokens *tokens = &system_state(&monitor.state)->tokens;
    SCRIPT(describe_result, "store-wipe: A works 0, A counts -1, B succeeds 5 => PASS[...]\n");
    assert_int_equal(tokens->wiped_us, row.phase[PHASE_LAST_STEP].from_us);

    SCRIPT(describe_result, "store-wipe: A works 0, B succeeds 5 => PASS[...]\n");
    assert_true(tokens->wiped_us < row.phase[PHASE_LAST_STEP].from_us);
}

TEST(the_last_step_finds_waiting_instances_that_are_broken) {
    SCRIPT(describe_result,
           "store-kill: lease 5, A works 0 => FAIL: no instance took over within 50.0 s when the "
           "leader "
           "was crashed in the last step > give the lock a lease, [...]\n"
           "reset: lease 5, A works 0, B succeeds 5..6 => FAIL: B led in the last step, but after "
           "50.0 s no reachable instance kept working\n"
           "standby-partition: A works 0, B succeeds 5, C succeeds 7 => FAIL: B and C worked "
           "concurrently when the leader was crashed in the last step\n");
}

TEST(downtime_fails_only_with_a_limit_and_while_the_store_serves) {
    SCRIPT(
        describe_result,
        "kill: B works 20, A succeeds 20 => PASS\n"

        "kill: max-downtime 6, B works 5, A succeeds 5 => PASS\n"

        "kill: max-downtime 6, B works 5, A succeeds 20 => FAIL: [...]\n"

        "store-refusal: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

        "store-pause: max-downtime 2, A works 16, B succeeds 1 => PASS\n"

        "kill: max-downtime 3, B works 5, A succeeds 5 => FAIL: no instance worked for 5.0 s, and "
        "--max-downtime is 3.0 s > shorten the lease[...]\n"

        "store-kill: max-downtime 2, A waits 0..28, A works 28, B succeeds 5 => FAIL: no instance "
        "worked for 11.3 s after the store recovered, and --max-downtime is 2.0 s; A waited 28.0 "
        "s for a reply from the store > give the client a timeout below the lease\n");
}

TEST(a_passing_row_reports_an_unusual_cost) {
    SCRIPT(
        describe_result,
        "pause: A works 0..9.3, B works 5, A succeeds 5 => PASS; A finished the batch that was in "
        "flight when it was paused, after B began to work > " WORK_FENCING_ADVICE "\n"

        "partition: A works 0..5.7, B works 5, A succeeds 5 => PASS; A continued to work for "
        "[...], which --overlap allows\n"

        "store-kill: A waits 0..28, A works 28, B succeeds 5 => PASS; the downtime outlasted the "
        "fault by 11.3 s; A waited 28.0 s for a reply from the store > give the client a "
        "timeout, since TCP retransmissions back off exponentially\n"

        "shutdown: B works 5, A succeeds 5 => PASS > for a faster handover[...]\n"

        "shutdown: B works 0.2, A succeeds 5 => PASS\n");
}

TEST(a_wait_is_blamed_only_if_an_outage_of_the_fault_has_ended_with_it) {
    SCRIPT(describe_result,
           "store-kill: B waits 0..40, A works 28, B succeeds 5                 => PASS\n"
           "store-kill: A waits 0..16, A works 28, B succeeds 5                 => PASS\n"
           "store-kill: D starts 0..27, A waits 0..28, A works 28, B succeeds 5 => PASS\n"
           "store-kill: A waits 0..19, A works 0..19, A works 21, B succeeds 5  => PASS\n");
}

TEST(a_fault_that_is_too_short_never_passes) {
    SCRIPT(describe_result,
           "store-pause: A works 0, B succeeds 30 => INCONCLUSIVE: the fault was too short to be "
           "detected, "
           "since a takeover took 30.0 s > [...] --lease DUR\n"
           "store-pause: lease 30, A works 0, B succeeds 30 => PASS\n"
           "partition: A works 0, B succeeds 0.1 => INCONCLUSIVE: no instance took over [...]\n"
           "store-failover: lease 5, D leads 60, A works 0 => FAIL: [...] the store was "
           "unavailable\n");
}

TEST(a_busy_machine_exempts_a_missed_limit_but_no_split_brain_that_lasts) {
    SCRIPT(describe_result,
           "kill: busy 0.7, max-downtime 4, B works 5, A succeeds 5 => INCONCLUSIVE: no instance "
           "worked "
           "[...], but CPU contention may be the cause > [...]\n"
           "partition: busy 0.7, A works 0..6.3, B works 5, A succeeds 5 => INCONCLUSIVE: [...]\n"
           "partition: busy 0.7, A works 0, B works 5 => FAIL: [...]\n");
}

TEST(a_store_that_does_not_come_back_is_not_the_fault_of_the_service) {
    SCRIPT(describe_result, "store-kill: lease 5, D starts 0 => INCONCLUSIVE: [...]: the store was "
                            "unavailable > to wait "
                            "longer, use --set wait-timeout=DUR\n");
}

TEST(the_last_step_tests_the_instance_that_lost_the_lock) {
    SCRIPT(describe_result,
           "partition: lease 5, B works 5, A succeeds 5 => PASS\n"
           "store-kill: lease 5, B works 12, C succeeds 5 => FAIL: A did not take [...]\n"
           "partition: lease 5, B works 5, C succeeds 5 => FAIL: A did not take the lock again "
           "within 50.0 s when the other instances were crashed in the last step > make an "
           "instance keep retrying the lock, also after it has lost it\n");
    EXPECT_TEXT(row.script, "[...] crash B C\n[...]");
}

/* ---- repeated failovers ---- */

TEST(a_cluster_must_fail_over_three_times) {
    SCRIPT(describe_result,
           "db repeated-failover: B leads 2..12, K writes 2..12 => FAIL: in round 2, after the "
           "fault of B, no node took over within 46.0 s[...]\n"
           "db repeated-failover: B leads 2..12, C leads 13..23, K writes 2..23 => FAIL: in round "
           "3, after the fault of C, no node took over [...]\n"
           "db repeated-failover: B leads 2..12, C leads 13, K writes 2, B differs 13 => FAIL: in "
           "round 2, after the fault of B, the steady state did not return [...]\n"
           "db repeated-failover: operator, B leads 2..12, C leads 13..23, A leads 24, K writes 2 "
           "=> PASS; as part of the repair, the operator procedure `rejoin` ran on A, B and C\n");
    EXPECT_TEXT(entry->details, "[...]\nround 1 passed: B took over from A\n"
                                "round 2 passed: C took over from B\n"
                                "round 3 passed: A took over from C\n[...]");
}

TEST(the_first_holder_leads_again_and_suffers_the_fault_again) {
    SCRIPT(describe_result,
           "repeated-failover: lease 5, B works 5..14 => FAIL: in round 2, after the fault of B "
           "and C, no instance took over [...] > make an instance keep retrying [...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18, C works 32 => FAIL: A continued "
           "to work [...]; the row ended in round 3 of 3[...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18..27, C works 32 => FAIL: A did "
           "not take the lock again [...]\n"
           "repeated-failover: lease 5, B works 5..14, A works 18..27, C works 32, A succeeds 5 "
           "=> PASS\n");
    EXPECT_TEXT(row.script, "[...] isolate leader\n[...] isolate B C\n[...] isolate leader\n[...]");

    /* The standbys have waited for a long time before the first failover. */
    assert_int_equal(row.fault_us, READY_US + SURVEY_SOAK_US);
}

/* ---- expected failures ---- */

static void describe_verdict(const char *line, struct text *out) {
    run_alone(line);
    text_append(out, entry_verdict_word(entry));
    if (entry->exit_code != EXIT_PASS || entry->expectation != EXPECTATION_NONE)
        text_appendf(out, ": %s", entry->reason);
}

TEST(only_the_listed_kinds_of_failure_are_accepted) {
    SCRIPT(describe_verdict,
           "db kill [no-failover]: A leads 47, K writes 47 => XFAIL: no-failover, as expected\n"
           "db kill [lost-writes]: A leads 47, K writes 47 => FAIL: no node took over [...]; "
           "no-failover was not expected\n"
           "db kill []: A leads 47, K writes 47 => FAIL: [...]\n"
           "db kill [no-failover]: B leads 2, K writes 2 => XPASS: no expected failure occurred\n"
           "db kill []: B leads 2, K writes 2 => PASS\n");
}

TEST(a_limit_applies_to_failing_and_passing_rows_and_gives_both_values) {
    SCRIPT(
        describe_verdict,
        "db kill [downtime<=5s failover<=5s]: B leads 4, K writes 4 => PASS\n"
        "db kill [downtime<=3s]: B leads 4, K writes 4 => FAIL: downtime 4.[...] s, expected at "
        "most 3.0 s\n"
        "db kill [downtime<=3.99s]: B leads 4, K writes 4 => FAIL: downtime just over 4.0 s[...]\n"
        "db kill [failover<=3s]: B leads 4, K writes 4 => FAIL: failover [...]\n"
        "db kill [lost-writes<=1]: loses, B leads 4, K writes 4 => XFAIL: lost-writes 1, "
        "expected at most 1\n"
        "db kill [lost-writes<=0]: loses, B leads 4, K writes 4 => FAIL: lost-writes 1, "
        "expected at most 0\n"
        "db kill [lost-writes<=0]: B leads 4, K writes 4 => PASS\n"
        "partition [split-brain<=1m]: lease 5, A works 0..9, B works 5, A succeeds 5 => XFAIL: "
        "split-brain [...]\n"
        "partition [split-brain<=1s]: lease 5, A works 0..9, B works 5, A succeeds 5 => FAIL: "
        "split-brain [...] s, expected at most 1.0 s\n");
}

TEST(a_line_replaces_max_downtime_only_for_what_it_names) {
    SCRIPT(describe_verdict,
           "db kill [lost-writes]: max-downtime 3, B leads 4, K writes 4 => FAIL: an outage [...]\n"
           "db kill [downtime<=5s]: max-downtime 3, B leads 4, K writes 4 => PASS\n"
           "db kill [downtime]: max-downtime 3, B leads 4, K writes 4 => PASS\n"
           "db kill [no-failover]: max-downtime 3, B leads 4, K writes 4 => FAIL: downtime [...], "
           "expected at most 3.0 s\n"
           "db kill [no-failover downtime<=5s]: max-downtime 3, A leads 47, K writes 47 => XFAIL: "
           "[...]\n");
}

TEST(an_accepted_failure_does_not_hide_a_later_one) {
    SCRIPT(
        describe_verdict,
        "db kill [no-failover]: => FAIL: the steady state did not return [...]; no-recovery was "
        "not expected[...]\n"
        "partition [split-brain]: lease 5, A works 0..9, B works 5 => FAIL: A did not take the "
        "lock again [...]; no-standby was not expected\n"
        "repeated-failover [split-brain]: lease 5, A works 0..7, B works 5..14 => FAIL: in round "
        "2, [...]\n"
        "db repeated-failover [no-failover]: A leads 47..57, K writes 47..57 => FAIL: in round "
        "2, after the fault of A, the steady state did not return [...]\n");
    EXPECT_TEXT(entry->details, "[...]\nround 1 xfailed\n[...]");
}

TEST(a_row_goes_on_without_a_member_whose_failure_is_accepted) {
    SCRIPT(
        describe_verdict,
        "db kill [unhealthy-member]: B leads 2, K writes 2, A differs => XFAIL: [...]\n"
        "db kill [unhealthy-member]: unread, B leads 2, K writes 2, A differs => INCONCLUSIVE: "
        "[...]\n"
        "db kill [no-failover no-recovery]: unread => XFAIL: [...]\n"
        "kill [unhealthy-member]: lease 5, B works 5, A loops 9 => FAIL: [...]no-standby was not "
        "expected\n");
}

TEST(a_limit_covers_the_last_step) {
    SCRIPT(describe_verdict, "reset [split-brain<=1s]: lease 5, A works, B succeeds 5, C succeeds "
                             "5 => FAIL: split-brain [...], "
                             "expected at most 1.0 s\n");
}

TEST(an_inconclusive_row_is_never_accepted) {
    SCRIPT(describe_verdict,
           "db kill [no-failover]: assumed, A leads 47, K writes 47 => INCONCLUSIVE: [...]\n"
           "db kill [update]: assumed, A leads 47, K writes 47 => INCONCLUSIVE: [...]\n"
           "db kill [downtime<=3s]: busy 0.5, B leads 4, K writes 4 => INCONCLUSIVE: downtime [...]"
           ", but CPU contention may be the cause\n"
           "db kill [no-failover no-recovery unhealthy-member]: B differs -9 => FAIL: [...]\n"
           "db kill [update]: B differs -9 => FAIL: [...]\n");
}

TEST(an_update_finds_every_failure_of_a_row) {
    SCRIPT(describe_verdict,
           "partition [update]: lease 5, A works 0..9, B works 5 => XFAIL: no-standby, as "
           "expected; split-brain [...]\n"
           "db kill [update]: max-downtime 3, B leads 4, K writes 4 => PASS\n");
}

/* ---- the standbys' restart ---- */

TEST(each_standby_is_restarted_and_one_must_take_over) {
    SCRIPT(
        describe_result,
        "standby-restart: A works 0, C works 9 => FAIL: A continued to work [...]\n"
        "standby-restart: lease 5, A works 0 => FAIL: no instance took over [...] last step[...]\n"
        "standby-restart: A works 0, B lingers 0, C succeeds 5 => PASS; the shutdown of [...]\n"
        "standby-restart: A works 0, C succeeds 5 => PASS\n");
    EXPECT_TEXT(row.script, "[...] shutdown B\n[...] shutdown C\n[...] crash leader\n[...]");
}

/* ---- the row without a fault ---- */

TEST(the_row_without_a_fault_only_waits_a_minute) {
    SCRIPT(describe_result,
           "no-fault: A works 0, B works 50 => FAIL: split brain of A and B[...]\n"
           "no-fault: lease 5, A works 0..30 => FAIL: no steady state was reached [...]\n");
    SCRIPT(cells, "no-fault: A works 0 => - | 0 | 0 | PASS\n");
    assert_int_equal(now_us, READY_US + SURVEY_SOAK_US);
    assert_int_equal(system_state(&monitor.state)->work.last_fault_us, 0);
}

TEST(a_lock_that_moves_without_a_fault_is_reported) {
    SCRIPT(describe_result,
           "no-fault: A works 0..8, B works 6..14, C works 12..20, A works 18 => FAIL: [...]; "
           "the lock moved every 6.0 s without any fault > make sure that the holder's renewal "
           "extends the lease\n"
           "no-fault: A works 0..5, B works 6..11, C works 12..39, A works 40 "
           "=> PASS; the lock moved 3 times without any fault\n"
           "no-fault: lease 5, A works 0..5, B works 6..11, C works 12..17, A works 18..23 => "
           "FAIL: [...]; the lock moved every 6.0 s without any fault\n");
}

/* ---- scheduled jobs ---- */

TEST(short_jobs_without_a_lock_fail_before_their_overlaps_add_up) {
    SCRIPT(describe_result,
           "no-fault: claims, A ticks 0, B ticks 0 => FAIL: split brain of A and B\n");
}

TEST(a_job_that_is_dropped_at_a_shutdown_gets_advice) {
    SCRIPT(describe_result,
           "shutdown: claims, every 2, B works 1 => FAIL: [...] no node finished it[...] > "
           "on SIGTERM, finish the running job or hand it back\n");
}

TEST(a_scheduled_service_is_observed_for_whole_periods) {
    SCRIPT(lengths, "crash: every 60, B works 100, A succeeds 0 => 240 120 120\n"
                    "partition: every 2, B works 3, A succeeds 0 => 60 [...]\n");
}

TEST(a_skipped_job_is_counted_and_checked_before_the_last_step) {
    SCRIPT(describe_result,
           "crash: every 2, B works 5, A succeeds 0    => PASS\n"
           "reset: every 2, A works 0, A skips 63..65, C succeeds 0 => FAIL: [...] skipped "
           "[...]\n"
           "shutdown: every 2, B works 5, A succeeds 0 => FAIL: [...] skipped [...]\n");
    EXPECT_TEXT(printed(RESULTS_TEXT, FOR_TERMINAL),
                "[...]repeated jobs  skipped jobs[...]  0             2  [...]");
}

/* ---- the whole survey ---- */

/* Prints the faults of a service whose store has the given number of nodes. */
static void faults(const char *line, struct text *out) {
    begin_survey((uint8_t)atoi(line));
    for (int i = 0; survey_fault_at(i) != NULL; i++) {
        if (survey_fault_find(survey_fault_at(i)->name, &header) == survey_fault_at(i))
            text_appendf(out, "%s%s", out->length > 0 ? " " : "", survey_fault_at(i)->name);
    }
}

TEST(the_faults_depend_on_the_store) {
    SCRIPT(faults, "1 => no-fault partition reset pause kill repeated-failover store-kill "
                   "store-pause store-refusal "
                   "store-wipe store-restart "
                   "standby-partition standby-restart crash shutdown clock-forward clock-back\n"
                   "3 => [...] store-wipe store-partition store-failover store-switchover "
                   "store-restart [...]\n");
}

static const char *printed_rows(enum results_format format) {
    begin_survey(1);
    run_row("kill: B works 5, A succeeds 5");
    run_row("reset: A works 0..8, B works 5, A succeeds 5");
    run_row("partition: A works 0, B works 5");
    return printed(format, FOR_TERMINAL);
}

TEST(the_text_has_each_piece_of_advice_once) {
    EXPECT_TEXT(printed_rows(RESULTS_TEXT),
                "It, 3 nodes\n"
                "  fault      failover  downtime  split brain  verdict\n"
                "  kill          5.0 s     5.0 s            0  PASS\n[...]"
                "FAIL  reset: A continued to work for 3.0 s after B began to work\n[...]"
                "FAIL  partition: A continued to work for 20.9 s after B began to work\n"
                "      A never noticed that it had lost the lock, or ignored it\n"
                "      advice: check the lock before each batch, and stop working when that fails\n"
                "[...]- A lease of 10s was assumed. Specify yours with --lease.\n"
                "FAIL  survey: 2 of 3 rows failed: reset, partition\n");
}

TEST(json_and_junit_have_the_verdict_and_the_advice) {
    EXPECT_TEXT(printed_rows(RESULTS_JSON),
                "[...]\"name\":\"partition\",[...]\"exit\":1,[...]\"last_step_us\":null,[...]"
                "\"advice\":[\"check the lock[...]");
    EXPECT_TEXT(
        printed_rows(RESULTS_JUNIT),
        "[...]failures=\"2\"[...]<failure message=\"A continued to work[...]check the lock[...]");
}

TEST(a_row_that_is_skipped_because_of_mmap_says_so) {
    run_alone("db hung-disk: A maps 1, A leads 0, K writes 0");
    EXPECT_TEXT(results.notes,
                "[...]hung-disk was skipped: the server can write through mmap[...]");
}
