/* `survey`: ten kinds of fault happen to a real system, and a table tells what each costs.
 *
 * Each fault gets a fresh cluster: systems remember an earlier one for minutes. */

#include <string.h>
#include <time.h>

#include "commands.h"
#include "systems.h"

#define BEFORE_US (3 * US_PER_S)
#define AFTER_US (20 * US_PER_S) /* and on, until the writes are read back */

/* name, the statement that begins it, the one that ends it */
#define SURVEY_FAULTS(X)                                                                           \
    X("kill", "kill leader", "revive all")                                                         \
    X("clean-stop", "shutdown leader", "revive all")                                               \
    X("cut", "isolate leader", "heal")                                                             \
    X("mute", "cut leader > others", "heal")                                                       \
    X("deaf", "cut others > leader", "heal")                                                       \
    X("frozen", "stall leader", "wake all")                                                        \
    X("hung-disk", "hang disk leader", "free disk all")                                            \
    X("follower-cut", "isolate next", "heal")                                                      \
    X("link-cut", "cut leader next", "heal")                                                       \
    X("kill-all", "kill all", "revive all")

#define X(name, begin, end) name,
static const char *const fault_names[] = { SURVEY_FAULTS(X) NULL };
#undef X

static const struct survey_fault {
    const char *name, *begin, *end;
} faults[] = {
#define X(name, begin, end) { name, begin, end },
    SURVEY_FAULTS(X)
#undef X
};
enum { FAULT_COUNT = sizeof faults / sizeof faults[0] };

/* The phases of a row. */
enum phase { BEFORE, DURING, AFTER, OVER };
enum figure { NO_WRITES, TWO_LEAD, TWO_WRITE, NO_LEADER, FIGURE_COUNT };

struct row {
    enum phase phase;
    struct mark { /* how things stood when a phase began */
        int64_t t_us;
        struct availability spent;
        struct write_cost cost; /* since the start, as it was known then */
    } mark[OVER + 1];
    uint8_t old, next;                     /* leaders; NODE_NONE: there was no next one */
    int64_t next_us;                       /* after the fault; TIME_NEVER */
    int64_t figure_us[OVER][FIGURE_COUNT]; /* TIME_NEVER: not measured */
    bool disk_unused, read_back;
    uint64_t confirmed, gone, elections;
    char remark[EVENT_TEXT_BYTES];
};

/* ---- one fault -------------------------------------------------------------------------- */

static void begin_phase(struct row *row, enum phase phase, const struct session *session) {
    row->phase = phase;
    row->mark[phase] =
        (struct mark){ session->now_us,
                       state_availability(&session->monitor.state, session->now_us),
                       writes_cost(&session->monitor.state.writes, 0, session->now_us) };
}

static void take(struct row *row, const struct session *session, const struct event *event) {
    const struct command *command = &event->command;
    const bool failed = event->kind == EVENT_ERROR || (event->kind == EVENT_EXPECT && !event->met);
    if (failed && row->remark[0] == '\0') text_copy(row->remark, sizeof row->remark, event->text);
    row->elections += event->kind == EVENT_LEASE && row->phase != BEFORE;
    if (event->kind == EVENT_LEASE && row->phase == DURING && event->node != row->old) {
        if (row->next == NODE_NONE) row->next_us = event->t_us - row->mark[DURING].t_us;
        row->next = event->node;
    }
    if (event->kind != EVENT_COMMAND) return;
    if (!command_disturbs(command->kind)) {
        row->disk_unused &= strstr(command->note, MEMBER_WAITS) == NULL;
    } else if (row->phase == BEFORE) {
        begin_phase(row, DURING, session);
        row->old = state_leader(&session->monitor.state, event->t_us);
        row->disk_unused = command->hangs;
    } else if (command->kind != COMMAND_CUT) { /* which is one command a link */
        begin_phase(row, AFTER, session);
    }
}

static void measure(struct row *row, const struct session *session) {
    const struct writes *writes = &session->monitor.state.writes;
    const bool clients = session->header.elect.clients;
    struct text remark = text_local(sizeof row->remark);
    const struct write_cost *all = &row->mark[OVER].cost;
    bool named = false;
    begin_phase(row, OVER, session);
    for (int i = 0; i < writes->span_count; i++) named |= writes->span[i].by_leader;
    for (int phase = DURING; phase < OVER; phase++) {
        const struct mark *from = &row->mark[phase], *to = from + 1;
        struct write_cost cost = writes_cost(writes, from->t_us, to->t_us);
        if (writes->past.until_us >= from->t_us) { /* too many pauses to look back */
            cost.paused_us = to->cost.paused_us - from->cost.paused_us;
            cost.two_us = to->cost.two_us - from->cost.two_us;
        }
        int64_t *figure_us = row->figure_us[phase];
        figure_us[NO_LEADER] = to->spent.leaderless_us - from->spent.leaderless_us;
        figure_us[NO_WRITES] = clients ? cost.paused_us : TIME_NEVER;
        figure_us[TWO_LEAD] = to->spent.split_us - from->spent.split_us;
        figure_us[TWO_WRITE] = named ? cost.two_us : TIME_NEVER;
    }
    row->confirmed = writes->confirmed;
    row->gone = writes->gone;
    row->read_back = writes_read_back(writes);
    if (clients && !row->read_back)
        text_addf(&remark, "no client could read back in the %s after it",
                  short_seconds(session->now_us - row->mark[AFTER].t_us).at);
    else if (session->monitor.warning[0] != '\0') text_add(&remark, session->monitor.warning);
    else if (row->mark[DURING].cost.paused_us > BEFORE_US / 2)
        text_add(&remark, "writes took more than half a second before the fault, too");
    else if (row->disk_unused) text_add(&remark, "the leader did not use its disk");
    else if (row->elections > 2)
        text_addf(&remark, "a node came to lead %d times", (int)row->elections);
    else if (all->paused_us > all->pause_us + 5 * US_PER_S)
        text_addf(&remark, "writes stopped more than once, for %s at most",
                  short_seconds(all->pause_us).at);
    if (row->remark[0] == '\0') text_copy(row->remark, sizeof row->remark, remark.at);
}

/* Returns the exit code of its run; row->phase is OVER if it was measured. */
static int play(const struct options *options, struct trace_header *header,
                const struct survey_fault *fault, int64_t lasts_us, struct row *row) {
    static struct session session; /* large, all three */
    static struct scenario scenario;
    static struct event event;
    const char *trace = options_text(options, "trace");
    struct text text = text_local(200), path = text_local(4096);
    struct scenario_error error;
    text_addf(&text, "+%ldus %s\n+%ldus %s\n+%ldus end\n", (long)BEFORE_US, fault->begin,
              (long)lasts_us, fault->end, (long)AFTER_US);
    ENSURE(scenario_parse(text.at, text.length, fault->name, &scenario, &error, 1) == 0);
    text_copy(header->scenario, sizeof header->scenario, fault->name);
    *row = (struct row){ .next = NODE_NONE, .next_us = TIME_NEVER };
    const enum err err = output_open_logs(options, fault->name, header, &session.info);
    if (err != ERR_NONE) return setup_fail(err, &session.info);
    const struct session_options opening = { .header = header, .scenario = &scenario };
    if (session_open(&session, &opening) == ERR_NONE && trace != NULL) {
        output_trace_name(trace, fault->name, &path);
        FILE *file = output_open(options, path.at, OUTPUT_TRACE, &session.info);
        if (file != NULL) session_write(&session, file);
        else session.err = ERR_WRITE;
    }
    while (!session.ended) {
        if (session_next(&session, true, &event) == ENGINE_EVENT) take(row, &session, &event);
    }
    if (session_close(&session) != ERR_NONE) return setup_fail(session.err, &session.info);
    if (signals_pending() != 0) return EXIT_SIGNAL_BASE + signals_pending();
    if (row->phase != AFTER) return setup_refuse("survey: %s: %s", fault->name, row->remark);
    measure(row, &session);
    if (options_has(options, "strict") && session.monitor.verdict.exit != EXIT_HOLDS)
        return EXIT_VIOLATED;
    return header->elect.clients && !row->read_back ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

/* ---- the table -------------------------------------------------------------------------- */

static const char *last_leader(const struct row *row) {
    const struct node_set leaders = row->mark[OVER].spent.leaders;
    if (set_count(leaders) != 1) return set_is_empty(leaders) ? "none" : "two";
    return set_has(leaders, row->old) ? "old" : set_has(leaders, row->next) ? "next" : "other";
}

static void print_seconds(int64_t us) {
    if (us == TIME_NEVER || us < 50 * US_PER_MS) print(stdout, "%7s", us == TIME_NEVER ? "-" : "0");
    else print(stdout, "%7.1f", (double)us / US_PER_S);
}

static void print_row(const char *name, const struct row *row, bool clients) {
    print(stdout, "%-12s", name);
    print_seconds(row->next_us);
    for (int phase = DURING; phase < OVER; phase++) {
        print_seconds(row->figure_us[phase][clients ? NO_WRITES : NO_LEADER]);
        print_seconds(row->figure_us[phase][TWO_LEAD]);
        print_seconds(row->figure_us[phase][TWO_WRITE]);
    }
    print(stdout, "%7s%8s\n", last_leader(row),
          row->read_back || row->gone > 0 ? short_count(row->gone).at : "-");
    if (row->remark[0] != '\0') print(stdout, "             %s\n", row->remark);
}

static void put_us(struct writer *out, const char *key, int64_t us) {
    if (us == TIME_NEVER) writer_string(out, key, NULL, NULL);
    else writer_put(out, key, us);
}

static void put_row(struct writer *out, const char *name, const struct row *row) {
    static const char *const keys[] = { "no_writes_us", "two_leaders_us", "two_writers_us",
                                        "no_leader_us" };
    writer_begin(out, NULL, '{');
    writer_put(out, "fault", name);
    put_us(out, "next_leader_us", row->next_us);
    for (int phase = DURING; phase < OVER; phase++) {
        writer_begin(out, phase == DURING ? "during" : "after", '{');
        for (int i = 0; i < FIGURE_COUNT; i++) put_us(out, keys[i], row->figure_us[phase][i]);
        writer_end(out);
    }
    writer_put(out, "leader", last_leader(row));
    writer_put(out, "confirmed", row->confirmed);
    writer_put(out, "gone", row->gone);
    writer_put(out, "read_back", row->read_back);
    writer_string(out, "remark", row->remark, NULL);
    writer_end(out);
}

/* json: NULL for text. */
static void begin_table(const struct trace_header *header, int64_t lasts_us, struct writer *json) {
    const char *none = header->elect.clients ? "writes" : "leader";
    const time_t now = time(NULL);
    struct text system = text_local(100);
    char date[16] = "";
    struct tm day;
    if (gmtime_r(&now, &day) != NULL) (void)strftime(date, sizeof date, "%Y-%m-%d", &day);
    if (json != NULL) {
        writer_begin(json, NULL, '{');
        writer_put(json, "version", program_version);
        writer_string(json, "date", date, NULL);
        writer_string(json, "program", header->programs.command, NULL);
        writer_string(json, "system", header->programs.system, NULL);
        writer_string(json, "timeouts", header->programs.timeouts, NULL);
        writer_put(json, "nodes", header->elect.nodes);
        writer_put(json, "fault_us", lasts_us);
        writer_begin(json, "faults", '[');
        return;
    }
    header_add_system(header, &system);
    print(stdout, "%s%s%s\n%d nodes, %s; each fault lasts %s; times in seconds\n",
          header->programs.command, system.length > 0 ? ": " : "", system.at, header->elect.nodes,
          date, short_seconds(lasts_us).at);
    print(stdout,
          "             ---- during the fault ----- -------- after it ---------\n"
          "               next     no    two    two     no    two    two    who  writes\n"
          "             leader %s   lead  write %s   lead  write  leads    gone\n",
          none, none);
}

/* ---- all of it -------------------------------------------------------------------------- */

static int prepare(const struct options *options, struct trace_header *header) {
    const char *trace = options_text(options, "trace");
    struct settings settings = options->settings;
    struct statement_error error;
    struct complaints wrong;
    if (options->operand_count > 0 && options->program != NULL)
        return setup_refuse(
            "survey: the system stands before its options: ringleader survey -- %.60s OPTION...",
            options->operands[0]);
    if (options->operand_count > 0)
        (void)settings_set_program(&settings, options->operands[0], &error);
    if (!systems_meant(&settings.programs))
        return setup_refuse("survey: expected a real system (ringleader list systems), or --state "
                            "COMMAND -- START (ringleader help systems)");
    if (trace != NULL && strchr(trace, '%') == NULL)
        return setup_refuse("--trace: FILE must contain %%, which becomes the fault's name");
    if (!settings_have(&settings, SETTING_TIMEOUTS))
        (void)settings_set(&settings, SETTING_TIMEOUTS, "shipped", strlen("shipped"), &error);
    (void)setup_header(&settings, NULL, NULL, header, &wrong);
    return setup_say(&wrong);
}

static int survey_main(const struct options *options) {
    const uint64_t chosen = options_number(options, "only", UINT64_MAX);
    struct writer *json =
        options_json(options) ? &(struct writer){ .out = stdout, .json = true } : NULL;
    struct trace_header header = { .seed = 0 };
    struct err_info info;
    struct row row;
    int code = prepare(options, &header);
    for (int i = 0; i < FAULT_COUNT && code == EXIT_HOLDS; i++) { /* not only after ten minutes */
        if ((chosen >> i & 1) != 0)
            code = setup_fail(output_check_logs(options, faults[i].name, &header, &info), &info);
    }
    if (code != EXIT_HOLDS) return code;
    const int64_t lasts_us =
        options_us(options, "for", header.programs.failover_us + 15 * US_PER_S);
    signals_install();
    begin_table(&header, lasts_us, json);
    for (int i = 0; i < FAULT_COUNT && fflush(stdout) == 0; i++) {
        if ((chosen >> i & 1) == 0) continue;
        code = exit_code_worse(code, play(options, &header, &faults[i], lasts_us, &row));
        if (row.phase != OVER) break;
        if (json != NULL) put_row(json, faults[i].name, &row);
        else print_row(faults[i].name, &row, header.elect.clients);
    }
    output_note(stdout);
    if (json != NULL) writer_end(json);
    if (json != NULL) writer_end(json);
    return code;
}

static const struct option_row survey_options[] = {
    { "for", "DUR", "how long each fault lasts (default: a failover and 15s)", TAKES_DURATION,
      .min = 1 },
    { "only", "FAULT", "only this row: kill, cut, frozen, hung-disk, ... (repeatable)", TAKES_WORDS,
      .words = fault_names },
    TRACE_OPTION,
    LOGS_OPTION,
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "strict", "", "exit 1 after a violation", .type = TAKES_NOTHING },
    { 0 },
};

const struct subcommand cmd_survey = {
    .name = "survey",
    .operands = "[SYSTEM]",
    .summary = "what ten kinds of fault cost a real system",
    .options = { survey_options },
    .notes =
        "Options of the system itself follow its name: ringleader survey -- SYSTEM OPTION...\n",
    .settings = SETTING_BIT(NODES) | SETTINGS_OF_SYSTEMS,
    .takes_program = true,
    .main = survey_main,
};
