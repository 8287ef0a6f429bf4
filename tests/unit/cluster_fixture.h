/* A scripted service or database, on which the rows of a survey run in virtual time.
 *
 * A row is written as its fault and the nodes' behaviour, with times in seconds since the fault:
 *
 *     partition: A works 0..7, B works 5, A waits 1..13, A succeeds 5
 *
 * For a service, A holds the lock before the fault, and D is the store or its leader.  Verbs:
 *     works          prints ten lines per second, unless the instance is down or paused
 *     limps          prints one line every two seconds
 *     succeeds       like `works`, but timed from the last step
 *     assumes        gets no reply from the store between its lines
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
 * `acts` until it has `resigned`.  It `maps` a file while its disk has a fault.  Further verbs:
 *     forgets        the client's writes of that time are lost
 *     sticks         K is not served, although a fresh client beside it is
 *     rejects        exits with the error "unknown format"
 *     stays          with `upgrades`, still runs release 1 after its upgrade to release 2
 * With `many`, it has several primaries, and with `dataless`, it stores nothing.  With `clients`,
 * the nodes of a store have clients, too.  With `pair`, a database has two nodes, and with
 * `quorum`, it needs a majority.
 *
 * With `app`, P is a process of an application, and with `worker`, so is Q.  Before the fault, each
 * succeeds ten times a second.  Verbs:
 *     works, limps   succeeds at that rate, or at a quarter of it
 *     pretends       like `works`, but no node replies
 *     errs           keeps printing an error
 *     hangs, idles   its connection to A is blocked, or idle
 * While a node that `hosts` the application's data is down, no process succeeds.
 */
#pragma once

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
#include "systems/subject/trace/app_baseline.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"

#include "unit/survey_fixture.h"
#include "unit/test.h"

#define READY_US (3 * US_PER_S)
#define TICK_US (100 * US_PER_MS)
enum { FACTS_MAX = 12, FIRST_PROCESS = 'P' - 'A' };

static uint8_t instances = 3;
static struct trace_header header;
static const struct entry *entry;
static int64_t now_us, latency_us, busy_us;
static struct scenario script;
static int script_line;
static bool has_ended;
static struct node_set upgraded;
static bool has_no_effect, loses_writes, is_unread;

static int fact_count;
static struct fact {
    uint8_t node;
    char verb[16];
    int64_t from_us, until_us;
} facts[FACTS_MAX];

static inline void put(struct event event) {
    event.t_us = now_us;
    monitor_handle_event(&monitor, &event);
    survey_row_handle_event(&row, &monitor, &event);
}

static inline struct event event_of(enum event_kind kind, uint8_t node) {
    struct event event;
    make_event(&event, now_us, kind, node);
    return event;
}

static inline struct event system_event_of(enum system_event_kind kind, uint8_t node) {
    struct event event;
    system_event_init(&event, now_us, kind, node);
    return event;
}

/* Returns the time that facts refer to.  In the row without a fault, it counts from the row's
 * start.  Upgrades that only prepare a fault come before it. */
static inline int64_t fact_time_us(void) {
    if (row.plan.fault->survey->sequence == SEQUENCE_MIXED_VERSIONS && row.is_rolling)
        return -TICK_US;
    if (row.plan.fault->survey->sequence == SEQUENCE_NO_FAULT)
        return time_max(now_us - READY_US, 0);
    return row.fault_us != TIME_NEVER ? now_us - row.fault_us : -TICK_US;
}

/* Returns the fact with this node and verb that applies now, or NULL. */
static inline const struct fact *fact_now(uint8_t node, const char *verb) {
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

static inline bool begins_now(uint8_t node, const char *verb) {
    const struct fact *fact = fact_now(node, verb);
    return fact != NULL && fact->from_us == fact_time_us();
}

static inline void set_role(uint8_t node, const char *role) {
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

static inline void print_line(uint8_t node, enum system_event_kind kind, enum work_kind work_kind) {
    struct event event = system_event_of(kind, node);
    system_event(&event)->printed_us = now_us;
    system_event(&event)->work_kind = (uint8_t)work_kind;
    text_copy(event.custom_text, sizeof event.custom_text,
              kind == SYSTEM_EVENT_EXIT ? "READONLY" : "job");
    if (header_is_scheduled(&header))
        text_format(work_line(&event)->job, WORK_JOB_BYTES, "%d",
                    (int)(now_us / system_setup(&header)->every_us));
    work_line(&event)->is_offline = fact_now(node, "assumes") != NULL;
    if (fact_now(node, "counts") != NULL) {
        system_state(&monitor.state)->work.groups.has_token = true;
        text_copy(work_line(&event)->token, EVENT_WORD_BYTES, "1");
    }

    put(event);
}

static inline bool is_job_due(void) {
    const int64_t every_us = system_setup(&header)->every_us;
    return every_us == 0 || now_us % every_us == US_PER_S;
}

static inline void run_instance(uint8_t node) {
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

static inline void run_client(uint8_t client) {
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

static inline void run_store(uint8_t node) {
    const bool leads =
        fact_now(node, "leads") != NULL ||
        (node == instances && monitor.state.node[node].revived_us == TIME_DISTANT_PAST);
    if (fact_now(node, "starts") != NULL)
        set_role(node, ROLE_NAME_STARTING);
    else
        set_role(node,
                 leads && system_setup(&header)->store_node_count > 1 ? "store-leader" : "store");
    if (system_setup(&header)->has_clients)
        run_client(node);
}

static inline void report_version(uint8_t node) {
    if (set_has(system_state(&monitor.state)->settings.has_current_version, node))
        return;

    struct event event = system_event_of(SYSTEM_EVENT_VERSION, node);
    const bool is_new = set_has(upgraded, node) && fact_now(node, "stays") == NULL;
    text_copy(event.custom_text, sizeof event.custom_text, is_new ? "Release 2" : "Release 1");
    put(event);
}

static inline void exit_server(uint8_t node) {
    if (text_equal(monitor.state.node[node].role_name, ROLE_NAME_EXITED))
        return;

    struct event event = system_event_of(SYSTEM_EVENT_SERVER_EXIT, node);
    system_event(&event)->exit_status = 7;
    text_copy(event.custom_text, sizeof event.custom_text, "unknown format");
    put(event);
    set_role(node, ROLE_NAME_EXITED);
}

static inline void run_member(uint8_t node) {
    if (fact_now(node, "leads") != NULL || (node == 0 && fact_time_us() < 0))
        set_role(node, "leader");
    else if (fact_now(node, "died") != NULL)
        set_role(node, ROLE_NAME_EXITED);
    else if (fact_now(node, "rejects") != NULL)
        exit_server(node);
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
    if (system_setup(&header)->reports_settings)
        report_version(node);
    run_client(node);
}

static inline void run_external_client(void) {
    run_client(CLIENT_EXTERNAL);
    if (fact_now(CLIENT_EXTERNAL, "sticks") == NULL || now_us % US_PER_S != 0)
        return;

    struct event event = system_event_of(SYSTEM_EVENT_CLIENT_STUCK, NODE_NONE);
    text_copy(event.custom_text, sizeof event.custom_text, "the term has gone back");
    put(event);
}

static inline struct event app_event_of(enum system_event_kind kind, uint8_t source) {
    struct event event = system_event_of(kind, NODE_NONE);
    system_event(&event)->printed_us = now_us;
    system_event(&event)->app_source = source;
    system_event(&event)->app_count = 1;
    return event;
}

static inline bool is_host_down(void) {
    for (uint8_t i = 0; i < header.cluster.node_count; i++) {
        if (fact_now(i, "hosts") != NULL && !monitor.state.node[i].live)
            return true;
    }

    return false;
}

static inline void run_process(uint8_t source) {
    const uint8_t process = FIRST_PROCESS + source;
    const bool pretends = fact_now(process, "pretends") != NULL;
    const bool limps = fact_now(process, "limps") != NULL && now_us / TICK_US % 4 == 0;
    const bool works = fact_time_us() < 0 || fact_now(process, "works") != NULL;

    struct event event = app_event_of(SYSTEM_EVENT_APP_SERVED, source);
    system_event(&event)->matched_works = (uint8_t)(1 << source);
    system_event(&event)->lacks_reply = pretends;
    if ((works || limps || pretends) && !is_host_down())
        put(event);
}

static inline void report_app_status(void) {
    struct event event = app_event_of(SYSTEM_EVENT_APP_STATUS, NODE_NONE);
    struct app_connections *connections = &app_status(&event)->connections;
    const struct fact *hang = fact_now(FIRST_PROCESS, "hangs");
    const bool errs = fact_now(FIRST_PROCESS, "errs") != NULL;

    if (hang != NULL) {
        connections->blocked = set_of(0);
        connections->blocked_ms = (uint32_t)((fact_time_us() - hang->from_us) / US_PER_MS);
    }
    if (fact_now(FIRST_PROCESS, "idles") != NULL)
        connections->open = connections->idle = set_of(0);
    text_copy(app_status(&event)->error, APP_LINE_BYTES, errs ? "Error: READONLY" : "");
    put(event);

    event = app_event_of(SYSTEM_EVENT_APP_ERROR, 0);
    system_event(&event)->names_error = true;
    if (errs)
        put(event);
}

static inline void run_app(void) {
    for (uint8_t source = 0; source < system_setup(&header)->app_count; source++)
        run_process(source);
    if (now_us % (US_PER_S / 2) == 0)
        report_app_status();
}

static inline void run_action(uint8_t node, const char *name) {
    struct event event = system_event_of(SYSTEM_EVENT_ACTION, node);
    text_copy(event.custom_name, sizeof event.custom_name, name);
    if (text_equal(name, VERB_UPGRADE)) {
        struct event start = event_of(EVENT_START, node);
        start.revived = true;
        system_event(&event)->action_stage = ACTION_RESTARTS;
        put(event);
        put(event_of(EVENT_STOP, node));
        put(start);
        upgraded = set_with(upgraded, node);
    }

    system_event(&event)->action_stage = ACTION_DONE;
    put(event);
}

static inline void execute(const struct command *command) {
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

        if (system_command_kind(command) == SYSTEM_COMMAND_CALL)
            run_action(i, command_action(command));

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
static inline bool run_script(void) {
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
static inline void advance_row(void) {
    while (!has_ended && run_script()) {
        const struct survey_action action = survey_row_advance(&row, &monitor, now_us);
        const struct command compare = health_compare_command();
        if (action.kind == SURVEY_WAIT)
            return;

        has_ended = action.kind == SURVEY_END;
        if (action.kind == SURVEY_COMPARE)
            execute(&compare);
        if (action.kind == SURVEY_REPORT && row.phase[action.phase].result == PHASE_FAILED &&
            !survey_row_is_violation(&row, action.phase))
            put(event_of(EVENT_EXPECT, NODE_NONE));
        if (action.kind == SURVEY_RUN) {
            survey_statements_parse(action.statements, &script);
            script_line = 0;
        }
    }
}

static inline bool has_started(void) {
    const struct app *app = &system_state(&monitor.state)->app;
    return now_us >= READY_US && (!app->is_present || app_baseline_is_complete(&app->baseline));
}

static inline void tick(void) {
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
        run_external_client();
    if (system_setup(&header)->has_app)
        run_app();
    if (!state_is_ready(&monitor.state) && has_started())
        put(event_of(EVENT_READY, NODE_NONE));
    if (busy_us > 0 && now_us % US_PER_S == 0) {
        struct event event = event_of(EVENT_BUSY, NODE_NONE);
        event.span_from_us = now_us - US_PER_S;
        event.cpu_wait_us = busy_us;
        put(event);
    }

    (void)monitor_check_deadlines(&monitor, now_us);
    if (state_is_ready(&monitor.state))
        advance_row();
}

static inline int64_t us_of(const char *seconds) {
    return (int64_t)(strtod(seconds, NULL) * 10 + 0.5) * TICK_US;
}

static inline void read_feature(const char *word) {
    struct system_setup *setup = system_setup(&header);
    setup->has_clients |= text_equal(word, "clients");
    setup->max_lost.is_specified |= text_equal(word, "no-loss"); /* --max-lost 0 */
    setup->stores_nothing |= text_equal(word, "dataless");
    if (text_equal(word, "quorum"))
        text_copy(setup->advice[ADVICE_NO_MAJORITY], ADAPTER_ADVICE_BYTES, "add a member");
    if (text_equal(word, "pair"))
        header.cluster.node_count = 2;
    if (text_equal(word, "many"))
        text_copy(header.programs.leader_mode, sizeof header.programs.leader_mode, "many");

    if (text_equal(word, "app") || text_equal(word, "worker")) {
        setup->has_app = true;
        setup->app_count = text_equal(word, "worker") ? 2 : 1;
        text_copy(setup->works, sizeof setup->works,
                  setup->app_count == 2 ? "order saved\nmail sent" : "order saved");
        text_copy(setup->advice[ADVICE_APP_BLOCKED], ADAPTER_ADVICE_BYTES, "set timeouts");
    }

    if (text_equal(word, "upgrades")) {
        setup->reports_settings = true;
        text_copy(setup->actions, sizeof setup->actions, VERB_UPGRADE);
        text_copy(setup->system_version, sizeof setup->system_version, "Release 1");
        text_copy(setup->upgrade_version, sizeof setup->upgrade_version, "Release 2");
    }
}

static inline void read_setting(const char *word, int64_t us) {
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
        { "max-stale", &system_setup(&header)->max_stale_us },
    };

    read_feature(word);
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

static inline void read_facts(const char *at) {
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

static inline void begin_survey(uint8_t store_nodes) {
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

static inline void begin_database(void) {
    begin_survey(0);
    header.subject = &subject_system;
    header.programs.overlap_us = 0;
    *system_setup(&header) = (struct system_setup){ .system_version = "Database",
                                                    .has_clients = true,
                                                    .has_external_client = true,
                                                    .failover_us = 4 * US_PER_S };
}

static inline void lose_writes(const struct fact *fact) {
    struct event event = system_event_of(SYSTEM_EVENT_LOST, node_of_client(fact->node));
    event.span_from_us = row.fault_us + fact->from_us;
    event.span_until_us = row.fault_us + fact->until_us;
    system_event(&event)->write_count = (uint32_t)((fact->until_us - fact->from_us) / TICK_US);
    put(event);
}

static inline void end_run(void) {
    struct event read = system_event_of(SYSTEM_EVENT_READ, NODE_NONE);
    system_event(&read)->checked_until_us = now_us;
    if (system_setup(&header)->has_clients && !is_unread) {
        const struct command command = system_command_make(SYSTEM_COMMAND_READ);
        execute(&command);
        for (const struct fact *fact = facts; fact < facts + fact_count; fact++) {
            if (text_equal(fact->verb, "forgets"))
                lose_writes(fact);
        }
        put(read);
    }

    if (survey_row_failed_phase(&row) != SURVEY_PHASE_COUNT && monitor.verdict.exit == EXIT_PASS)
        execute(&(struct command){ .kind = COMMAND_NOTE, .note_kind = NOTE_GAVE_UP, .note = "-" });
    survey_statements_parse(row.script, &script);
}

static inline struct expected_row read_expected(const char *name, const char *terms) {
    static struct expected_file file;
    FILE *temp = tmpfile();
    REQUIRE(temp != NULL);
    fprintf(temp, "%s %.*s\n", name, (int)strcspn(terms, "]"), terms);
    assert_int_equal(fseek(temp, 0, SEEK_SET), 0);

    assert_int_equal(
        expected_file_read(&file, text_temp("/dev/fd/%d", fileno(temp)), &header, false),
        EXIT_PASS);
    fclose(temp);
    return expected_file_find(&file, name);
}

/* Adds a row to the survey, and runs it. */
static inline void run_row(const char *line) {
    read_facts(line + strcspn(line, ":"));
    const int length = (int)strcspn(line, " :");
    const struct fault_template *fault =
        survey_fault_find(text_temp("%.*s", length, line), &header);
    const char *terms = text_starts_with(line + length, " [") ? line + length + 2 : NULL;
    const bool is_update = terms != NULL && text_starts_with(terms, "update]");
    assert_non_null(fault);
    const struct expected_row expected =
        read_expected(fault->name, terms != NULL && !is_update ? terms : "");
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
    upgraded = SET_EMPTY;
    now_us = script.count = script_line = 0;
    for (uint8_t i = 0; i < header.cluster.node_count; i++)
        put(event_of(EVENT_START, i));

    for (has_ended = false; !has_ended; tick()) {
        now_us += TICK_US;
        assert_true(now_us < 2000 * US_PER_S);
    }

    end_run();
    system_state(&monitor.state)->writes.lost += loses_writes;
    struct entry *added = add_entry(fault->name);
    if (terms != NULL)
        expected_check_run(&expected, is_update, header.max_downtime_us, &row_run, &results, added);
    entry = added;
}

/* A line that begins with "db " is about a database. */
static inline void run_alone(const char *line) {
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

/* Prints the row of the table. */
static inline void cells(const char *line, struct text *out) {
    run_alone(line);
    for (enum summary_metric number = 0; number < SUMMARY_TIME_METRIC_COUNT; number++)
        text_appendf(out, "%s | ", summary_cell(&entry->summary, number).data);

    if (entry->metrics[SURVEY_LAST_STEP_US] >= 0)
        text_appendf(out, "%s | ", summary_time(entry->metrics[SURVEY_LAST_STEP_US]).data);
    text_append(out, entry_verdict_word(entry));
}

/* Prints the verdict, the reason for a failure, the notes, and each piece of advice after ">". */
static inline void describe_result(const char *line, struct text *out) {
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

static inline void describe_verdict(const char *line, struct text *out) {
    run_alone(line);
    text_append(out, entry_verdict_word(entry));
    if (entry->exit_code != EXIT_PASS || entry->expectation != EXPECTATION_NONE)
        text_appendf(out, ": %s", entry->reason);
}
