/* Generates the commands that reproduce a run.  They can be long, so each is built in a memory
 * stream. */
#include "report/reproduce.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "core/base/node.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/election/timers.h"
#include "core/scenario/one_liner.h"
#include "core/scenario/roles.h"
#include "core/scenario/scenario.h"
#include "core/scenario/setting.h"
#include "core/scenario/statement.h"
#include "core/describe/compact.h"
#include "core/trace/command.h"
#include "core/trace/event.h"
#include "core/trace/header.h"
#include "report/command_line.h"
#include "report/document.h"
#include "report/phrases.h"
#include "report/run_record.h"
#include "runtime/io/builtin.h"
#include "runtime/io/print.h"
#include "runtime/session/catalog.h"
#include "runtime/session/setup.h"
#include "runtime/threads/memory.h"

/* No line of a scenario is just this word, so none can end the here-document early. */
#define BEGIN_LINES " <<'END'\n"
#define END_LINES "END\n"

/* Closes the stream, and adds its text to the document as a code block. */
static void add_code(struct document *document, struct memory_stream *code) {
    char *text = memory_stream_close(code);
    document_add_text(document, BLOCK_CODE, TONE_PLAIN, text);
    free(text);
}

static void print_settings(FILE *out, const struct settings *settings) {
    /* A name derived from a file name need not be a single word. */
    struct settings printed = *settings;
    if (printed.name[strcspn(printed.name, " \t#")] != '\0')
        printed.specified_mask &= ~(SETTING_BIT(NAME));

    struct text lines = text_local(2000);
    settings_print(&printed, &lines);
    print_lines(out, lines.data);
}

/* Returns true if the line has an effect in a non-interactive run.  Other lines only take time. */
static bool is_executed(const struct scenario_line *line) {
    const enum statement_kind kind = line->statement.kind;
    return kind == STATEMENT_COMMAND || statement_is_expectation(&line->statement) ||
           kind == STATEMENT_ASK || kind == STATEMENT_WAIT || kind == STATEMENT_END;
}

static bool takes_time(const struct scenario_line *line) {
    return !line->is_relative || line->time.amount != 0;
}

/* Appends the statement of an executed line.  In a non-interactive run, `ask` is a plain
 * command. */
static void append_statement(const struct scenario_line *line, struct text *out) {
    struct statement statement = line->statement;
    if (statement.kind == STATEMENT_ASK)
        statement.kind = STATEMENT_COMMAND;
    statement_print(&statement, out);
}

static void print_line(FILE *out, const struct scenario_line *line, const char *statement) {
    print(out, "%s%s %s%s\n", line->is_relative ? "+" : "",
          short_symbolic_duration(line->time).data, line->is_built_in_only ? "built-in " : "",
          statement);
}

/* Prints the `for each X` that begins with this line.  Returns the line after its last
 * iteration. */
static const struct scenario_line *print_for_each(FILE *out, const struct scenario_line *first) {
    int count = 1;
    while (first[count].iteration == first->iteration)
        count++;

    print(out, "for each X\n");
    for (int i = 0; i < count; i++) {
        struct text statement = text_local(600);
        scenario_append_loop_statement(&first[i], count, &statement);
        print_line(out, &first[i], statement.data);
    }

    print(out, "done\n");
    return first + (ptrdiff_t)count * NODES_MAX;
}

/* A `demands` line applies up to the next empty line. */
static void print_extra_requirement(FILE *out, const struct scenario *scenario,
                                    const struct scenario_line *line) {
    const int before = line > scenario->line ? line[-1].extra_index : 0;

    if (line->extra_index != before && before > 0)
        print(out, "\n");
    if (line->extra_index != before && line->extra_index > 0) {
        struct text text = text_local(2 * EXTRA_REQUIREMENT_BYTES);
        one_liner_append_text(scenario->extras[line->extra_index - 1].text, &text);
        print(out, "demands %s\n", text.data);
    }
}

/* Omits the text of a lesson. */
static void print_statements(FILE *out, const struct scenario *scenario) {
    for (const struct scenario_line *line = scenario->line; line < scenario->line + scenario->count;
         line++) {
        struct text statement = text_local(600);
        if (line->iteration > 0) {
            line = print_for_each(out, line) - 1;
            continue;
        }

        print_extra_requirement(out, scenario, line);
        if (is_executed(line))
            append_statement(line, &statement);
        else if (takes_time(line))
            text_append(&statement, "say # This line only lets the time pass.");
        else
            continue;

        print_line(out, line, statement.data);
    }
}

void reproduce_add_command(struct document *document, const char *command,
                           const struct scenario *scenario) {
    if (command[0] == '\0') {
        document_add(document, BLOCK_PARAGRAPH, "The command is too long to be shown here.");
        return;
    }

    struct memory_stream code;
    print(memory_stream_open(&code), "%s", command);
    if (scenario != NULL) {
        print_lines(code.file, BEGIN_LINES);
        print_settings(code.file, &scenario->settings);
        print_statements(code.file, scenario);
        print_lines(code.file, END_LINES);
    }

    add_code(document, &code);
}

/* When the next statement is due, accumulated over the lines since the last executed one. */
struct step_due {
    int64_t at_us;    /* not before this scenario time */
    int64_t later_us; /* plus this delay */
};

static void add_step(struct document *document, struct step_due due, const char *statement) {
    struct text when = text_local(100);
    if (due.at_us > 0)
        text_appendf(&when, "at %s", short_time(time_plus(due.at_us, due.later_us)).data);
    else if (due.later_us > 0)
        text_appendf(&when, "after %s", short_time(due.later_us).data);
    else
        text_append(&when, "immediately");

    document_add(document, BLOCK_ROW, "%s\t%s", when.data, statement);
}

static void add_steps(struct document *document, const struct scenario *scenario,
                      const struct trace_header *header) {
    const struct timers *timers = &header->cluster.timers;
    struct step_due due = {};
    document_add(document, BLOCK_PARAGRAPH, "Each step begins when the one before it is done.");
    document_add(document, BLOCK_LOG, ">When\tStep");

    for (const struct scenario_line *line = scenario->line; line < scenario->line + scenario->count;
         line++) {
        struct text written = text_local(600), statement = text_local(600);
        const bool is_skipped = line->is_built_in_only && !header->subject->has_known_rules;
        int64_t us = timers_duration_us(timers, line->time);
        if (!scenario_line_applies(line, header->cluster.node_count))
            continue;

        /* As in scenario/runner.c, only a real-time run waits for a skipped line, and then for an
         * extra vote timeout. */
        if (is_skipped && (!header->subject->runs_in_real_time || !takes_time(line)))
            continue;
        if (is_skipped)
            us = time_plus(us, timers->vote_timeout_us);

        if (line->is_relative)
            due.later_us = time_plus(due.later_us, us);
        else if (us > time_plus(due.at_us, due.later_us))
            due = (struct step_due){ .at_us = us };
        if (is_skipped || !is_executed(line))
            continue;

        append_statement(line, &written);
        event_append_statement(written.data, timers, &statement);
        add_step(document, due, statement.data);
        due = (struct step_due){};
    }

    if (due.at_us > 0 || due.later_us > 0)
        add_step(document, due, "end");
}

/* Returns a copy with timer multiples converted for this run.  The caller frees it. */
static struct scenario *with_absolute_durations(const struct scenario *scenario,
                                                const struct trace_header *header) {
    struct scenario *copy = xmalloc(sizeof *copy);
    *copy = *scenario;
    scenario_resolve_durations(copy, &header->cluster.timers);
    return copy;
}

void reproduce_format_seed_command(const struct command_line *line, const char *source,
                                   const char *configuration, uint64_t seed,
                                   const struct settings *program, struct text *out) {
    const struct short_text digits = short_format("%" PRIu64, seed);
    const bool is_inline = text_equal(source, INLINE_SCENARIO_SOURCE);
    const struct command_line_edits changes = {
        .without = { "seeds", "repeat", "with", is_inline ? NULL : "scenario" },
        .with = { { .name = "seed", .text = digits.data },
                  { .name = configuration != NULL ? "with" : NULL, .text = configuration } },
        .operand = is_inline ? NULL : source,
        .program = program,
    };

    command_line_format(line, &changes, out);
}

void reproduce_add_scenario(struct document *document, const struct command_line *line,
                            const char *source, const char *configuration,
                            const struct scenario *scenario, const struct trace_header *header) {
    /* A file takes precedence over a built-in scenario of the same name. */
    const bool is_built_in =
        (builtin_find(source) != NULL || catalog_find_scenario(source) != NULL) &&
        access(source, F_OK) != 0;
    struct text command = text_local(COMMAND_LINE_BYTES);
    reproduce_format_seed_command(line, is_built_in ? source : "-", configuration, header->seed,
                                  is_built_in ? NULL : &scenario->settings, &command);

    if (!is_built_in) {
        struct scenario *timed = with_absolute_durations(scenario, header);
        reproduce_add_command(document, command.data, timed);
        free(timed);
        return;
    }

    reproduce_add_command(document, command.data, NULL);
    document_add(document, BLOCK_FOLD, "The steps of the scenario");
    add_steps(document, scenario, header);
    document_add(document, BLOCK_FOLD_END, "%s", "");
}

void reproduce_add_note(struct document *document, const struct trace_header *header) {
    const char *prerequisites = phrases_of(header).prerequisites;
    if (prerequisites != NULL)
        document_add(document, BLOCK_NOTE, "%s", prerequisites);

    if (header->engine == ENGINE_SIM)
        document_add(document, BLOCK_NOTE,
                     "A simulation with the same seed gives exactly the same result in %s.",
                     header->tool_version);
    else if (header->engine == ENGINE_THREADS)
        document_add(document, BLOCK_NOTE,
                     "The nodes run in real time, so the numbers and even the choice of a leader "
                     "can differ from run to run.");
}

const char *reproduce_unavailable_reason(const struct run_record *record) {
    const struct trace_header *header = &record->header;
    if (header->engine == ENGINE_CHECK)
        return "The model checker chose the order of these events, which a scenario cannot "
               "reproduce.";
    if (header->programs.is_store)
        return "Only `with` runs a store alone, so repeat that command.";
    if (record->from_us > 0 || record->actions.dropped_count > 0)
        return "The run was too long for all of its commands to be recorded.";
    return phrases_of(header).irreproducible_reason;
}

int64_t reproduce_scenario_us(const struct state *state, const struct trace_header *header,
                              int64_t t_us) {
    t_us = time_max(time_minus(t_us, state->ready_us), 0);
    return header->engine == ENGINE_SIM ? t_us : t_us - t_us % US_PER_MS;
}

/* Prints a statement at a time of the run. */
static void print_timed(FILE *out, const struct run_record *record, int64_t t_us,
                        const char *statement) {
    t_us = reproduce_scenario_us(&record->state, &record->header, t_us);
    print(out, "%s %s\n", short_duration(t_us).data, statement);
}

/* Prints the settings of a recorded run.  Those that have a comment come last. */
static void print_recorded_settings(FILE *out, const struct trace_header *header) {
    struct settings settings;
    settings_from_header(header, &settings);

    const struct report_phrases phrases = phrases_of(header);
    struct text commented = text_local(2000);
    for (enum setting setting = 0; setting < settings_count(); setting++) {
        if (!settings_have(&settings, setting) || phrases.setting_comment[setting] == NULL)
            continue;

        setting_print(&settings, setting, &commented);
        text_appendf(&commented, " # %s\n", phrases.setting_comment[setting]);
        settings.specified_mask &= ~(UINT64_C(1) << setting);
    }

    print_settings(out, &settings);
    print_lines(out, commented.data);
}

void reproduce_print_scenario(FILE *out, const struct scenario *scenario,
                              const struct trace_header *header) {
    struct scenario *timed = with_absolute_durations(scenario, header);

    print_recorded_settings(out, header);
    print_statements(out, timed);
    free(timed);
}

void reproduce_print_recorded(FILE *out, const struct run_record *record) {
    int count;
    const struct event *action = run_record_actions(record, &count);

    print_recorded_settings(out, &record->header);
    for (int i = 0; i < count; i++) {
        struct text statement = text_local(600);
        if (action[i].kind != EVENT_COMMAND || !command_disturbs(&action[i].command))
            continue;

        const struct roles *roles = &run_record_context(record, i)->roles;
        roles_print(roles, &action[i].command, &record->header, &statement);
        print_lines(out, roles_format_warning(roles, &record->header).line);
        print_timed(out, record, action[i].t_us, statement.data);
    }

    print_timed(out, record, record->timeline.end_us, "end");
}

void reproduce_format_file_command(const struct trace_header *header, const char *path,
                                   int64_t duration_us, struct text *out) {
    struct settings settings;
    settings_from_header(header, &settings);

    /* A scenario cannot contain shell commands, so those settings become options. */
    struct settings shell_settings = settings;
    shell_settings.specified_mask &= settings_command_line_only();

    const struct parsed_option missing = phrases_of(header).missing_option;
    const struct command_line line = { .subcommand = "run",
                                       .options = &missing,
                                       .option_count = missing.name != NULL ? 1 : 0 };
    const bool has_time = duration_us > 0 && duration_us != TIME_NEVER;
    const struct short_text time = short_duration(has_time ? duration_us : 0);
    const struct command_line_edits changes = { .with = { { .name = has_time ? "time" : NULL,
                                                            .text = time.data } },
                                                .operand = path,
                                                .options = &shell_settings,
                                                .program = &settings };

    command_line_format(&line, &changes, out);
}

void reproduce_add_recorded(struct document *document, const struct run_record *record) {
    struct text command = text_local(COMMAND_LINE_BYTES);
    if (reproduce_unavailable_reason(record) != NULL) {
        document_add(document, BLOCK_PARAGRAPH, "%s", reproduce_unavailable_reason(record));
        return;
    }

    reproduce_format_file_command(&record->header, "-", 0, &command);
    document_add(document, BLOCK_PARAGRAPH, "This injects the same faults at the same times%s:",
                 record->header.engine == ENGINE_SIM
                     ? ""
                     : ", into the nodes that then have the same roles");

    struct memory_stream code;
    print(memory_stream_open(&code), "%s" BEGIN_LINES, command.data);
    reproduce_print_recorded(code.file, record);
    print_lines(code.file, END_LINES);
    add_code(document, &code);

    if (record->state.ready_us > 0)
        document_add(document, BLOCK_NOTE,
                     "A scenario's time begins when the cluster is ready, which took %s here. Its "
                     "times are earlier by that amount than those in the rest of this report.",
                     compact_timestamp(record->state.ready_us).data);
    reproduce_add_note(document, &record->header);
}
