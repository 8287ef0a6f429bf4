/* Runs the `scripted` cases of tests/oracles/expectations/inputs.table in virtual time: exactly the
 * marked lines must fail.  The table describes the notation.
 *
 * A revived node starts for 0.3 s.  Clients are served while A runs, and only A's log has a line,
 * `batch`.  The action `stumble` fails, `shoot` fences A, and any other succeeds.
 */
#include <stdio.h>
#include <string.h>

#include "core/base/time.h"
#include "core/checker/monitor.h"
#include "core/network/make_event.h"
#include "core/network/network.h"
#include "core/scenario/runner.h"
#include "core/scenario/scenario.h"
#include "core/trace/jsonl.h"
#include "runtime/program/host.h"
#include "systems/node/state_line.h"
#include "systems/subject/trace/events.h"
#include "systems/subject/trace/log_search.h"
#include "systems/subject/trace/operator_action.h"
#include "systems/subject/trace/system_commands.h"
#include "systems/subject/trace/system_setup.h"
#include "systems/subject/trace/system_state.h"
#include "systems/subject/trace/work.h"

#include "unit/test.h"

#define TICK_US (100 * US_PER_MS)
#define START_US (300 * US_PER_MS)
#define READY_US (3 * US_PER_S)
enum { LINES_MAX = 32, LINE_BYTES = 256, RUNNERS_MAX = 8 };

static struct host host;
static struct network *const network = &host.sim.network;
static struct monitor monitor;
static struct scenario scenario;

/* The first runs the scenario, and each of the others one of its lines in the background. */
static struct runner runners[RUNNERS_MAX];
static struct scenario_line background_lines[RUNNERS_MAX];
static int runner_count;

static char failures[LINES_MAX][EVENT_TEXT_BYTES]; /* by line number */

static struct scripted_node {
    char state[64], trait[16];
    int64_t started_us;
} nodes[NODES_MAX];
static bool is_read_requested;
static uint32_t write_count;
static int64_t forgotten_until_us;

/* ---- the cluster ---- */

static void put(struct event_sink *sink, const struct event *event) {
    for (int i = 0; i < runner_count; i++)
        runner_handle_time(&runners[i], event->t_us);
    monitor_handle_event(&monitor, event);
    for (int i = 0; i < runner_count; i++)
        runner_handle_event(&runners[i], event);
}

static struct event event_of(enum system_event_kind kind, uint8_t node) {
    struct event event;
    system_event_init(&event, network->now_us, kind, node);
    return event;
}

static void report(uint8_t node, const char *state) {
    struct state_line line;
    assert_true(state_line_parse(&host, node, text_temp(" %s", state), &line));
    (void)state_line_emit_changes(&host, node, &line, line.has_leader);
}

static bool start_node(struct network *unused, uint8_t node, struct event *start) {
    network_emit(network, start);
    nodes[node].started_us = network->now_us;
    host.node[node].reported = reported_state_initial();
    report(node, ROLE_NAME_STARTING);
    return true;
}

static void stop_node(struct network *unused, uint8_t node) {
    if (text_equal(nodes[node].trait, "forgets"))
        forgotten_until_us = network->now_us;
}

static void run_action(uint8_t node, const char *name) {
    struct event event = event_of(SYSTEM_EVENT_ACTION, node);
    text_copy(event.custom_name, sizeof event.custom_name, name);
    system_event(&event)->action_status = 3;
    if (!network->node[node].alive)
        system_event(&event)->action_stage = ACTION_NOT_RUN;
    else
        system_event(&event)->action_stage =
            text_equal(name, "stumble") ? ACTION_FAILED : ACTION_DONE;
    network_emit(network, &event);
    if (!text_equal(name, "shoot"))
        return;

    event = event_of(SYSTEM_EVENT_FENCE, 0);
    system_event(&event)->fenced_by = node;
    system_event(&event)->fence_action = FENCE_OFF;
    network_emit(network, &event);
    network_kill(network, 0);
}

static void command_node(struct network *unused, uint8_t node, const struct command *command) {
    if (command_kills(command->kind))
        network_kill(network, node);
    else if (command->kind == COMMAND_REVIVE && !network->node[node].alive)
        network_start(network, node);
    else if (command_action(command) != NULL)
        run_action(node, command_action(command));
}

static void search_logs(const struct command *command) {
    const struct system_command *search = system_command(command);
    const bool is_found = set_has(command->nodes, 0) && text_equal(search->search_text, "batch");
    struct event event = event_of(SYSTEM_EVENT_SEARCHED, is_found ? 0 : NODE_NONE);
    system_event(&event)->search_result = is_found ? SEARCH_FOUND : SEARCH_ABSENT;
    text_copy(event.custom_text, sizeof event.custom_text, is_found ? "batch" : "");
    if (is_found || search->is_since_start)
        network_emit(network, &event);
}

static void command_cluster(struct network *unused, const struct command *command) {
    is_read_requested |= system_command_kind(command) == SYSTEM_COMMAND_READ;
    if (system_command_kind(command) == SYSTEM_COMMAND_SEARCH_LOG)
        search_logs(command);
}

static void emit_span(enum system_event_kind kind, uint8_t node, uint32_t count, int64_t from_us,
                      int64_t until_us) {
    struct event event = event_of(kind, node);
    event.span_from_us = from_us;
    event.span_until_us = until_us;
    if (kind == SYSTEM_EVENT_STALE) {
        system_event(&event)->read_count = count;
        system_event(&event)->server = node;
    } else {
        system_event(&event)->write_count = count;
        system_event(&event)->by_leader = kind != SYSTEM_EVENT_SERVED;
        system_event(&event)->requested_us = until_us;
    }

    network_emit(network, &event);
}

static void run_clients(void) {
    const int64_t now_us = network->now_us, wrote_us = now_us - US_PER_MS;
    if (!text_equal(host.node[0].reported.role, "leader") || !network_is_running(network, 0))
        return;

    emit_span(SYSTEM_EVENT_ACKNOWLEDGED, 0, 1, wrote_us, wrote_us);
    write_count += forgotten_until_us == 0;
    for (uint8_t node = 0; node < network->config.node_count; node++) {
        if (network_is_running(network, node))
            emit_span(SYSTEM_EVENT_SERVED, node, 1, wrote_us, wrote_us);
        if (is_read_requested && text_equal(nodes[node].trait, "lags"))
            emit_span(SYSTEM_EVENT_STALE, node, 1, now_us - TICK_US, now_us);
    }

    if (!is_read_requested)
        return;
    if (forgotten_until_us > 0 && write_count > 0) {
        emit_span(SYSTEM_EVENT_LOST, 0, write_count, START_US, forgotten_until_us);
        write_count = 0;
    }

    struct event event = event_of(SYSTEM_EVENT_READ, NODE_NONE);
    system_event(&event)->checked_until_us = now_us;
    system_event(&event)->read_count = system_setup(&host.header)->has_lookups;
    network_emit(network, &event);
    is_read_requested = false;
}

static void run_instance(uint8_t node) {
    if (text_equal(nodes[node].state, "works")) {
        struct event event = event_of(SYSTEM_EVENT_WORK, node);
        system_event(&event)->printed_us = network->now_us;
        network_emit(network, &event);
    }

    const struct work *work = &system_state(&monitor.state)->work;
    report(node, set_has(work_leaders(work, network->now_us), node) ? "leader" : ROLE_NAME_STANDBY);
}

static void tick(void) {
    for (uint8_t node = 0; node < network->config.node_count; node++) {
        const struct scripted_node *script = &nodes[node];
        if (!network_is_running(network, node) || network->now_us < script->started_us + START_US)
            continue;

        if (!set_has(header_system_nodes(&host.header), node))
            run_instance(node);
        else if (script->started_us > 0 && text_equal(script->trait, "breaks"))
            report(node, "broken");
        else
            report(node, script->state);
    }

    if (system_setup(&host.header)->has_clients)
        run_clients();
    if (network->now_us == READY_US)
        network_emit_node(network, EVENT_READY, NODE_NONE);
}

/* Fills in `nodes`, and returns their number. */
static int read_nodes(const char *at) {
    int count = 0;
    for (; *at == ':' || *at == '|'; at += 1 + strcspn(at + 1, "|{"), count++) {
        nodes[count] = (struct scripted_node){};
        assert_true(
            sscanf(at + 1, " %63[^/|{\n]/ %15[a-z]", nodes[count].state, nodes[count].trait) > 0);
        for (char *end = strchr(nodes[count].state, '\0'); end[-1] == ' '; end--)
            end[-1] = '\0';
    }

    return count;
}

/* `line` begins with "scripted SUBJECT:". */
static void start_cluster(const char *line) {
    static const struct node_kind kind = { .start = start_node,
                                           .stop = stop_node,
                                           .handle_command = command_node,
                                           .handle_custom_command = command_cluster };
    static struct event_sink sink = { put };
    static const struct trace_header no_header;
    static struct trace_line parsed;

    struct text names = text_local(64), json = text_local(1024);
    const int node_count = read_nodes(strchr(line, ':'));
    for (int i = 0; i < node_count; i++)
        text_appendf(&names, "%s\"%s\"", i > 0 ? "," : "", node_name((uint8_t)i));
    text_appendf(&json,
                 "{\"type\":\"header\",\"v\":2,\"program\":\"ringleader\",\"engine\":\"threads\","
                 "\"scenario\":\"\",\"nodes\":[%s],\"ring\":[%s],\"quorum\":\"none\","
                 "\"seed\":\"1\",\"timers_us\":{\"hop\":1000,\"hop_timeout\":25000,"
                 "\"heartbeat\":1000000,\"lease\":3000000,\"vote_timeout\":3000000,"
                 "\"pre_vote_interval\":106000},\"drift_ppm\":10000,\"broken\":[],"
                 "\"program_of_nodes\":\"./node\",\"timeouts\":\"default\"",
                 names.data, names.data);
    if (text_starts_with(line, "scripted service"))
        text_append(&json, ",\"works\":\"batch\",\"store_nodes\":1,\"overlap_us\":1000000");
    const char *more = strchr(line, '{');
    text_appendf(&json, "%s%s", more != NULL ? "," : "}", more != NULL ? more + 1 : "");

    struct err_info info;
    int column;
    if (jsonl_read_line(json.data, json.length, &no_header, &parsed, &column, &info) != ERR_NONE)
        fail_msg("%s: %s", line, info.text);
    const int64_t failover_us = system_setup(&parsed.header)->declared_failover_us;
    if (failover_us > 0)
        timers_from_failover(failover_us, &parsed.header.cluster.timers);

    host_init(&host, &parsed.header, "", NULL);
    network->kind = &kind;
    network->sink = &sink;
    monitor_init(&monitor, &host.header, NULL);
    runner_count = 0;
    is_read_requested = false;
    forgotten_until_us = write_count = 0;
    for (int i = 0; i < node_count; i++)
        network_start(network, (uint8_t)i);
}

/* ---- the scenario ---- */

static void record(const struct runner_action *result) {
    if (!result->is_met)
        text_copy(failures[result->line], sizeof failures[0], result->text);
}

/* Executes what is due, and lowers *until_us to the next action.  Returns false at the end. */
static bool advance(struct runner *runner, int64_t *until_us) {
    static struct runner_action action;
    for (;;) {
        runner_next(runner, network->now_us, &action);
        switch (action.kind) {
        case RUNNER_SUBMIT:
            for (int i = 0; i < action.command_count; i++)
                network_command(network, &action.commands[i]);
            break;
        case RUNNER_EXPECT:
            record(&action);
            break;
        case RUNNER_BACKGROUND:
            assert_true(runner_count < RUNNERS_MAX);
            runner_start_background(&runners[runner_count], &background_lines[runner_count],
                                    action.background, runner, network->now_us);
            runner_count++;
            break;
        case RUNNER_WAIT:
            *until_us = time_min(*until_us, action.until_us);
            return true;
        case RUNNER_DONE:
            return false;
        }
    }
}

static void run_scenario(const struct text *text) {
    struct statement_error error;
    if (scenario_parse(text->data, text->length, "", &scenario, &error, 1) > 0 ||
        scenario_validate(&scenario, &host.header, &error, 1) > 0)
        fail_msg("%s%s", text->data, error.message);
    scenario_resolve_durations(&scenario, &host.header.cluster.timers);

    const bool has_end = scenario_has_end(&scenario, host.header.subject);
    memset(failures, 0, sizeof failures);
    runner_start(&runners[runner_count++], scenario.line, scenario.count, &monitor.state, 0);
    for (;;) {
        const int64_t tick_us = (network->now_us / TICK_US + 1) * TICK_US;
        int64_t until_us = tick_us;
        bool is_running = advance(&runners[0], &until_us);
        for (int i = 1; i < runner_count; i++)
            is_running |= advance(&runners[i], &until_us) && !has_end;
        if (!is_running)
            break;

        assert_true(until_us > network->now_us && until_us < 1000 * US_PER_S);
        network->now_us = until_us;
        if (until_us == tick_us)
            tick();
    }

    for (int i = 1; i < runner_count; i++) {
        static struct runner_action result;
        if (runners[i].line_index == runners[i].line_count)
            continue;

        runner_finish(&runners[i], network->now_us, network->now_us, &result);
        record(&result);
    }
}

/* ---- the table ---- */

/* Returns true if exactly the marked lines fail, with the marked text. */
static bool check_case(const char *title, const char *cluster, const struct text *lines) {
    start_cluster(cluster);
    run_scenario(lines);

    bool is_good = true;
    int number = 1;
    for (const char *at = lines->data; *at != '\0'; at = strchr(at, '\n') + 1, number++) {
        struct text line = text_local(LINE_BYTES);
        text_append_n(&line, at, strcspn(at, "\n"));
        assert_true(number < LINES_MAX);

        const char *mark = strstr(line.data, "# fails"), *failure = failures[number];
        const char *words = mark != NULL && strchr(mark, ':') != NULL ? strchr(mark, ':') + 2 : "";
        if ((mark != NULL) == (failure[0] != '\0') && strstr(failure, words) != NULL)
            continue;

        fprintf(stderr, "%s\n  line: %s\n  actual: %s\n", title, line.data,
                failure[0] != '\0' ? failure : "it holds");
        is_good = false;
    }

    return is_good;
}

static void check_table(const char *prefix) {
    FILE *table = fopen("tests/oracles/expectations/inputs.table", "r");
    REQUIRE(table != NULL);

    char line[LINE_BYTES], title[LINE_BYTES] = "", cluster[LINE_BYTES] = "";
    struct text lines = text_local(LINES_MAX * LINE_BYTES);
    int count = 0, good_count = 0;
    for (bool has_line = true; has_line;) {
        has_line = fgets(line, sizeof line, table) != NULL;
        line[has_line ? strcspn(line, "\n") : 0] = '\0';
        if (text_starts_with(line, "== ")) {
            text_copy(title, sizeof title, line);
        } else if (text_starts_with(line, prefix)) {
            text_copy(cluster, sizeof cluster, line);
        } else if (line[0] == '\0') {
            count += cluster[0] != '\0';
            good_count += cluster[0] != '\0' && check_case(title, cluster, &lines);
            cluster[0] = '\0';
            lines = text_init(lines.data, LINES_MAX * LINE_BYTES);
        } else if (!text_starts_with(line, "on ") && !text_starts_with(line, "scripted ")) {
            text_appendf(&lines, "%s\n", line);
        }
    }

    assert_int_equal(fclose(table), 0);
    assert_true(count > 0);
    assert_int_equal(good_count, count);
}

TEST(exactly_the_marked_lines_fail_for_a_real_system) {
    check_table("scripted system:");
}

TEST(exactly_the_marked_lines_fail_for_a_service) {
    check_table("scripted service:");
}
