/* `survey`: ten kinds of fault happen to a real system, and a table tells what each costs.
 *
 * Each fault is a row of the table, and is measured in three phases: before, during and after
 * it.  It gets a fresh cluster, because systems remember an earlier fault for minutes.  If the
 * system has clients, they write all the time, and read back at the end to find lost writes.
 *
 * A session is one run: session_next() waits for its next event, and its monitor judges the
 * events and sums them up in a state.  In that state, availability sums up the times without a
 * leader and with two (split_us).  A write_cost has the longest time without a durable write
 * (pause_us), all such times together (paused_us), and the time in which two leaders
 * acknowledged writes (two_us).  setup_header() lays settings over those of a scenario and
 * checks them, which gives the header that configures a run; diagnostics_print() prints the
 * errors and warnings, and returns the exit code of the first error.  setup_fail() prints an
 * error and returns its exit code, or EXIT_HOLDS (0) for ERR_NONE; setup_refuse() prints a usage
 * error and returns EXIT_USAGE.
 *
 * A writer prints text or JSON from the same calls: writer_text() only text, writer_put() only
 * JSON, and writer_show() both, with the value as the %s of its format.  writer_begin() and
 * writer_end() bracket a JSON object or list. */
#include <stdio.h>
#include <string.h>

#include "base/calendar.h"
#include "base/error.h"
#include "base/macros.h"
#include "base/node.h"
#include "base/reader.h"
#include "base/require.h"
#include "base/text.h"
#include "base/time.h"
#include "commands/option_row.h"
#include "commands/options.h"
#include "commands/subcommands.h"
#include "io/interrupt.h"
#include "io/output.h"
#include "io/version.h"
#include "io/writer.h"
#include "run/log_folder.h"
#include "run/session.h"
#include "run/setup.h"
#include "run/systems.h"
#include "scenario/scenario.h"
#include "scenario/setting.h"
#include "systems/member.h"
#include "threads/cluster.h"
#include "threads/sys.h"
#include "trace/command.h"
#include "trace/event.h"
#include "trace/header.h"
#include "trace/state.h"
#include "trace/writes.h"

/* Without --for, a fault lasts this much longer than the system may take to fail over. */
#define DEFAULT_MARGIN_S 15

#define BEFORE_US (3 * US_PER_S)
#define AFTER_US (20 * US_PER_S) /* and on, until the writes are read back */

/* name, the statement that begins it, the one that ends it */
#define SURVEY_FAULTS(X)                                                                           \
    X("kill", "kill leader", "revive all")                                                         \
    X("clean-stop", "shutdown leader", "revive all")                                               \
    X("cut", "isolate leader", "heal")                                                             \
    X("mute", "cut leader > others", "heal")                                                       \
    X("deaf", "cut others > leader", "heal")                                                       \
    X("frozen", "pause leader", "resume all")                                                      \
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
enum survey_figure { NO_WRITES, TWO_LEAD, TWO_WRITE, NO_LEADER, FIGURE_COUNT };

struct row {
    enum phase phase;
    struct survey_mark { /* how things stood when a phase began */
        int64_t t_us;
        struct availability spent;
        struct write_cost cost; /* since the start, as it was known then */
    } mark[OVER + 1];
    uint8_t old, next;                     /* leaders; NODE_NONE: there was no next one */
    int64_t next_us;                       /* after the fault; TIME_NEVER */
    int64_t figure_us[OVER][FIGURE_COUNT]; /* TIME_NEVER: not measured */
    bool disk_unused, read_back;
    uint64_t acknowledged, lost, elections;
    char remark[EVENT_TEXT_BYTES];
};

/* ---- one fault -------------------------------------------------------------------------- */

/* Enters a phase, and notes the time and the running totals, so that the phase can be measured
 * as a difference. */
static void begin_phase(struct row *row, enum phase phase, const struct session *session) {
    row->phase = phase;
    row->mark[phase] =
        (struct survey_mark){ session->now_us,
                              state_availability(&session->monitor.state, session->now_us),
                              writes_cost(&session->monitor.state.writes, 0, session->now_us) };
}

/* Updates the row with an event of its run: the first error, elections, the next leader, and the
 * commands that begin and end the fault, which change the phase. */
static void take_event(struct row *row, const struct session *session, const struct event *event) {
    const struct command *command = &event->command;
    const bool failed = event->kind == EVENT_ERROR || (event->kind == EVENT_EXPECT && !event->met);
    if (failed && row->remark[0] == '\0') {
        text_copy(row->remark, sizeof row->remark,
                  event->kind == EVENT_ERROR ? event->detail : event->statement);
    }

    /* In a real system, EVENT_LEASE says that a node has become the leader. */
    row->elections += event->kind == EVENT_LEASE && row->phase != BEFORE;
    /* next_us is when another node first took over, and `next` the last one that did. */
    if (event->kind == EVENT_LEASE && row->phase == DURING && event->node != row->old) {
        if (row->next == NODE_NONE)
            row->next_us = event->t_us - row->mark[DURING].t_us;
        row->next = event->node;
    }

    if (event->kind != EVENT_COMMAND)
        return;
    /* The first command that acts on nodes or links begins the fault, and a later one ends it.
     * A hung disk counts as unused until a note says that a member waits for it. */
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

/* Computes the row's figures once its run is over, and chooses the most important remark unless
 * an error has left one. */
static void measure(struct row *row, const struct session *session) {
    const struct writes *writes = &session->monitor.state.writes;
    const bool clients = session->header.has_clients;
    struct text remark = text_local(sizeof row->remark);
    /* begin_phase() fills this in below, with the cost of the whole run. */
    const struct write_cost *all = &row->mark[OVER].cost;
    bool knows_writers = false;
    begin_phase(row, OVER, session);
    /* Two writers can be told apart only if it is known which leader acknowledged a write. */
    for (int i = 0; i < writes->span_count; i++)
        knows_writers |= writes->span[i].by_leader;

    for (int phase = DURING; phase < OVER; phase++) {
        const struct survey_mark *from = &row->mark[phase], *to = from + 1;
        struct write_cost cost = writes_cost(writes, from->t_us, to->t_us);
        /* Only the latest spans of writes are kept.  If the phase began before those, take the
         * difference of the totals that were noted at its ends. */
        if (writes->past.until_us >= from->t_us) { /* too many pauses to look back */
            cost.paused_us = to->cost.paused_us - from->cost.paused_us;
            cost.two_us = to->cost.two_us - from->cost.two_us;
        }

        int64_t *figure_us = row->figure_us[phase];
        figure_us[NO_LEADER] = to->spent.leaderless_us - from->spent.leaderless_us;
        figure_us[NO_WRITES] = clients ? cost.paused_us : TIME_NEVER;
        figure_us[TWO_LEAD] = to->spent.split_us - from->spent.split_us;
        figure_us[TWO_WRITE] = knows_writers ? cost.two_us : TIME_NEVER;
    }

    row->acknowledged = writes->acknowledged;
    row->lost = writes->lost;
    row->read_back = writes_read_back(writes);
    /* The thresholds are rules of thumb: writes paused for half of the time before the fault;
     * more elections than one for the fault and one for its end; and over 5 s of pauses beside
     * the longest. */
    if (clients && !row->read_back)
        text_addf(&remark, "no client could read back in the %s after it",
                  short_seconds(session->now_us - row->mark[AFTER].t_us).data);
    else if (session->monitor.warning[0] != '\0')
        text_add(&remark, session->monitor.warning);
    else if (row->mark[DURING].cost.paused_us > BEFORE_US / 2)
        text_add(&remark, "writes took more than half a second before the fault, too");
    else if (row->disk_unused)
        text_add(&remark, "the leader did not use its disk");
    else if (row->elections > 2)
        text_addf(&remark, "a leader was elected %d times", (int)row->elections);
    else if (all->paused_us > all->pause_us + 5 * US_PER_S)
        text_addf(&remark, "writes stopped more than once, for %s at most",
                  short_seconds(all->pause_us).data);
    if (row->remark[0] == '\0')
        text_copy(row->remark, sizeof row->remark, remark.data);
}

/* Starts a fresh cluster, applies the fault for lasts_us, and measures it into *row.  Returns
 * the exit code of the run; row->phase is OVER if it was measured. */
static int play(const struct options *options, struct trace_header *header,
                const struct survey_fault *fault, int64_t lasts_us, struct row *row) {
    static struct session session; /* large, all three */
    static struct scenario scenario;
    static struct event event;
    const char *trace = options_text(options, "trace");
    struct text text = text_local(200), path = text_local(4096);
    struct statement_error error;
    text_addf(&text, "+%ldus %s\n+%ldus %s\n+%ldus end\n", (long)BEFORE_US, fault->begin,
              (long)lasts_us, fault->end, (long)AFTER_US);
    /* It returns the number of errors, and stores at most 1; our own text has none. */
    ENSURE(scenario_parse(text.data, text.length, fault->name, &scenario, &error, 1) == 0);
    text_copy(header->scenario, sizeof header->scenario, fault->name);
    *row = (struct row){ .next = NODE_NONE, .next_us = TIME_NEVER };

    /* With --logs this makes a subfolder for the fault and puts its path into the header. */
    const enum err err =
        log_folder_open(options_log_folder(options), fault->name, header, &session.info);
    if (err != ERR_NONE)
        return setup_fail(err, &session.info);

    const struct session_options opening = { .header = header, .scenario = &scenario };
    /* If opening fails, the error stays in session.err, and session_close() returns it.  The
     * session takes over the trace's file and closes it. */
    if (session_open(&session, &opening) == ERR_NONE && trace != NULL) {
        output_trace_name(trace, fault->name, &path);
        FILE *file =
            output_open(options_overwrite_policy(options), path.data, OUTPUT_TRACE, &session.info);
        if (file != NULL)
            session_write(&session, file);
        else
            session.err = ERR_WRITE;
    }

    while (!session.ended) {
        /* `true`: wait for the event. */
        if (session_next(&session, true, &event) == ENGINE_EVENT)
            take_event(row, &session, &event);
    }

    if (session_close(&session) != ERR_NONE)
        return setup_fail(session.err, &session.info);
    if (signals_pending() != 0)
        return EXIT_SIGNAL_BASE + signals_pending();
    /* The fault never began or never ended. */
    if (row->phase != AFTER)
        return setup_refuse("survey: %s: %s", fault->name, row->remark);

    measure(row, &session);
    if (options_has(options, "strict") && session.monitor.verdict.exit != EXIT_HOLDS)
        return EXIT_VIOLATED;

    return header->has_clients && !row->read_back ? EXIT_INCONCLUSIVE : EXIT_HOLDS;
}

/* ---- the table -------------------------------------------------------------------------- */

/* Returns who leads at the end: the "old" leader, the "next" one that was elected during the
 * fault, some "other", "none" or "two". */
static const char *last_leader(const struct row *row) {
    const struct node_set leaders = row->mark[OVER].spent.leaders;
    if (set_count(leaders) != 1)
        return set_is_empty(leaders) ? "none" : "two";
    return set_has(leaders, row->old) ? "old" : set_has(leaders, row->next) ? "next" : "other";
}

/* Writes a duration under `key`; TIME_NEVER, for not measured, is null or "-".  The text has it
 * only if in_text is set, as a column of seconds with one decimal. */
static void put_duration(struct writer *out, const char *key, int64_t us, bool in_text) {
    if (us == TIME_NEVER)
        writer_string(out, key, NULL, NULL);
    else
        writer_put(out, key, us);
    if (!in_text)
        return;
    /* Less than 50 ms would be rounded to 0.0. */
    if (us == TIME_NEVER || us < 50 * US_PER_MS)
        writer_text(out, "%7s", us == TIME_NEVER ? "-" : "0");
    else
        writer_text(out, "%7.1f", (double)us / US_PER_S);
}

/* Writes the row of the fault `name`.  If the system has clients, the text shows the time
 * without writes, and otherwise the time without a leader; the JSON has both. */
static void put_row(struct writer *out, const char *name, const struct row *row, bool clients) {
    writer_begin(out, NULL, '{');
    writer_show(out, "fault", name, "%-12s");
    put_duration(out, "next_leader_us", row->next_us, true);

    for (int phase = DURING; phase < OVER; phase++) {
        const int64_t *figure_us = row->figure_us[phase];
        writer_begin(out, phase == DURING ? "during" : "after", '{');
        put_duration(out, "no_writes_us", figure_us[NO_WRITES], clients);
        put_duration(out, "no_leader_us", figure_us[NO_LEADER], !clients);
        put_duration(out, "two_leaders_us", figure_us[TWO_LEAD], true);
        put_duration(out, "two_writers_us", figure_us[TWO_WRITE], true);
        writer_end(out);
    }

    writer_show(out, "leader", last_leader(row), "%7s");
    writer_put(out, "acknowledged", row->acknowledged);
    writer_put(out, "lost", row->lost);
    writer_put(out, "read_back", row->read_back);
    /* Without reading back, a count of 0 lost writes would prove nothing. */
    writer_text(out, "%8s\n", row->read_back || row->lost > 0 ? short_count(row->lost).data : "-");
    writer_show(out, "remark", row->remark, row->remark[0] != '\0' ? "             %s\n" : NULL);
    writer_end(out);
}

/* Writes what is surveyed and the headings of the columns.  It leaves the JSON object and its
 * list of faults open. */
static void begin_table(struct writer *out, const struct trace_header *header, int64_t lasts_us) {
    const char *none = header->has_clients ? "writes" : "leader";
    struct text system = text_local(100), date = text_local(16);
    header_add_system(header, &system);
    /* Today's date in UTC; `true` includes the year. */
    calendar_add_date(&date, sys_day_us(), true);
    writer_begin(out, NULL, '{');
    writer_put(out, "version", program_version);
    writer_show(out, "program", header->programs.command, "%s");
    writer_put(out, "system", header->programs.system);
    writer_put(out, "timeouts", header->programs.timeouts);
    if (system.length > 0)
        writer_text(out, ": %s", system.data);

    writer_show(out, "nodes", header->elect.nodes, "\n%s nodes, ");
    writer_show(out, "date", date.data, "%s; ");
    writer_put(out, "fault_us", lasts_us);
    writer_text(out,
                "each fault lasts %s; times in seconds\n"
                "             ---- during the fault ----- -------- after it ---------\n"
                "               next     no    two    two     no    two    two    who  writes\n"
                "             leader %s   lead  write %s   lead  write  leads    gone\n",
                short_seconds(lasts_us).data, none, none);
    writer_begin(out, "faults", '[');
}

/* ---- all of it -------------------------------------------------------------------------- */

/* Checks the options and fills *header for the system, which keeps the timeouts that it ships
 * with unless others are given.  Returns EXIT_HOLDS, or the exit code of an error that it has
 * printed. */
static int prepare(const struct options *options, struct trace_header *header) {
    const char *trace = options_text(options, "trace");
    struct settings settings = options->settings;
    struct statement_error error;
    struct diagnostics wrong;
    if (options->operand_count > 0 && options->program != NULL)
        return setup_refuse(
            "survey: the system comes before its options: ringleader survey -- %.60s OPTION...",
            options->operands[0]);
    /* `survey NAME` is short for `survey -- NAME`.  If the name cannot be set, or is not that of
     * a real system, systems_meant() is false. */
    if (options->operand_count > 0)
        (void)settings_set(&settings, SETTING_PROGRAM, options->operands[0], &error);
    if (!systems_meant(&settings.programs))
        return setup_refuse("survey: expected a real system (ringleader list systems), or --state "
                            "COMMAND -- START (ringleader help systems)");
    if (trace != NULL && strchr(trace, '%') == NULL)
        return setup_refuse("--trace: FILE must contain %%, which becomes the fault's name");
    if (!settings_have(&settings, SETTING_TIMEOUTS))
        (void)settings_set(&settings, SETTING_TIMEOUTS, "shipped", &error);

    /* There is no scenario and no file of one; errors go to `wrong`. */
    (void)setup_header(&settings, NULL, NULL, header, &wrong);
    return diagnostics_print(&wrong);
}

/* Plays each chosen fault and prints its row at once.  It stops at the first that cannot be
 * measured.  Returns the worst exit code. */
static int survey_main(const struct options *options) {
    /* A bit for each fault, by its index; all of them without --only. */
    const uint64_t chosen = options_word_bits(options, "only", UINT64_MAX);
    struct writer out = { .out = stdout, .json = options_json(options) };
    struct trace_header header = { .seed = 0 };
    struct err_info info;
    struct row row;
    int code = prepare(options, &header);
    for (int i = 0; i < FAULT_COUNT && code == EXIT_HOLDS; i++) { /* not only after ten minutes */
        if ((chosen >> i & 1) != 0)
            code = setup_fail(
                log_folder_check(options_log_folder(options), faults[i].name, &header, &info),
                &info);
    }

    if (code != EXIT_HOLDS)
        return code;

    const int64_t lasts_us =
        options_us(options, "for", header.programs.failover_us + DEFAULT_MARGIN_S * US_PER_S);
    signals_install();
    begin_table(&out, &header, lasts_us);

    /* Flushing shows each row at once, and fails if the reader of our output has gone. */
    for (int i = 0; i < FAULT_COUNT && fflush(stdout) == 0; i++) {
        if ((chosen >> i & 1) == 0)
            continue;
        code = exit_code_worse(code, play(options, &header, &faults[i], lasts_us, &row));
        if (row.phase != OVER)
            break;
        put_row(&out, faults[i].name, &row, header.has_clients);
    }

    output_note(stdout);
    writer_end(&out);
    writer_end(&out);
    return code;
}

static const struct option_row survey_options[] = {
    { "for", "DUR",
      "how long each fault lasts (default: a failover and " TEXT_OF(DEFAULT_MARGIN_S) "s)",
      TAKES_DURATION, .min = 1 },
    { "only", "FAULT", "only this row: kill, cut, frozen, hung-disk, ... (repeatable)", TAKES_WORDS,
      .words = fault_names },
    TRACE_OPTION,
    LOGS_OPTION,
    FORMAT_OPTION("text", "json"),
    FORCE_OPTION,
    { "strict", "", .help = "exit 1 after a violation" },
    { 0 },
};

const struct subcommand cmd_survey = {
    .name = "survey",
    .operands = "[SYSTEM]",
    .summary = "what ten kinds of fault cost a real system",
    .options = { survey_options },
    .settings = SETTING_BIT(NODES) | SETTINGS_OF_SYSTEMS,
    .takes_program = true,
    .main = survey_main,
};
