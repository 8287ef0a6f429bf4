/* Opens the dashboard's sessions and outputs, and shows one run after another. */
#include "tui/tui_main.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "core/base/error.h"
#include "core/base/text.h"
#include "core/base/time.h"
#include "core/checker/verdict.h"
#include "core/scenario/scenario.h"
#include "core/trace/header.h"
#include "core/trace/state.h"
#include "core/trace/subject.h"
#include "runtime/io/interrupt.h"
#include "runtime/io/output.h"
#include "runtime/io/output_file.h"
#include "runtime/io/print.h"
#include "runtime/session/engine.h"
#include "runtime/session/comparison.h"
#include "runtime/session/diagnostics.h"
#include "runtime/session/session.h"
#include "runtime/session/setup.h"
#include "runtime/session/trace_source.h"
#include "runtime/threads/memory.h"
#include "runtime/threads/sys.h"
#include "tui/draw/ansi.h"
#include "tui/draw/screenshot.h"
#include "tui/final_verdict.h"
#include "tui/loop.h"
#include "tui/model/user_config.h"
#include "tui/model/dashboard.h"
#include "tui/model/limits.h"
#include "tui/model/next_run.h"
#include "tui/model/progress.h"
#include "tui/script.h"
#include "tui/terminal/display.h"
#include "tui/terminal/tty.h"
#include "tui/themes.h"
#include "tui/tui_options.h"
#include "runtime/session/programs.h"
#include "core/scenario/statement.h"
#include "runtime/io/builtin.h"

static struct dashboard dashboard;
static struct session session;
static struct next_run next;
static struct output_file trace_output, record_output;
static bool has_any_result; /* of any run so far; see has_result() */

/* Returns whether the trace to be replayed comes from stdin, which then is not the keyboard. */
static bool reads_stdin(const struct tui_options *options) {
    return options->is_replay &&
           (text_equal(options->sources[0], "-") || text_equal(options->sources[0], "/dev/stdin"));
}

/* Reports that `stream` ("stdin" or "stdout") is not a terminal, suggests an alternative, and
 * returns the exit code.  An unreadable input file is reported instead, as the more important
 * error. */
static int reject_without_terminal(const struct tui_options *options, const char *stream) {
    struct trace_source source;
    struct err_info info = {};
    struct text alternative = text_local(220);
    if (options->is_replay) {
        /* Open the trace only to learn whether it can be read. */
        const enum err err = trace_source_open(&source, options->sources[0], &info);
        if (err != ERR_NONE)
            return diagnostics_report(err, &info);

        trace_source_close(&source);
        text_append(&alternative, "explain -vv");
        for (int i = 0; i < options->source_count; i++) {
            text_append_char(&alternative, ' ');
            text_append_shell_path(&alternative, options->sources[i]);
        }
    } else {
        struct diagnostics diagnostics = { .exit_code = EXIT_PASS };
        if (options->source_count > 0)
            free(setup_load(options->sources[0], &diagnostics));
        if (diagnostics.exit_code != EXIT_PASS)
            return diagnostics_print(&diagnostics);

        text_append(&alternative, "run SCENARIO   (ringleader list scenarios)");
    }

    err_info_set(&info, "the dashboard needs a terminal, but %s is not one", stream);
    err_info_add_detail(&info, "            headless: ringleader %s", alternative.data);
    return diagnostics_report(ERR_NO_TERMINAL, &info);
}

/* Checks that the cluster of --compare can be opened next to the run with header `first`, and
 * returns an exit code.  Only for the first run; later runs report errors on the screen. */
static int check_comparison(const struct trace_header *first) {
    struct err_info error;
    if (next.number > 1 || next.command_line->compare == NULL)
        return EXIT_PASS;
    if (first->subject->runs_in_real_time && next.command_line->is_replay)
        return diagnostics_usage_error(
            "--compare: this cluster cannot be simulated; see ringleader run --with");

    /* A trial only; the dashboard opens its own. */
    struct comparison *trial = comparison_open(first, &next.comparison, &error);
    if (trial == NULL)
        return diagnostics_usage_error("--compare: %s", error.text);

    comparison_close(trial);
    return EXIT_PASS;
}

/* Opens the files of --trace and --record, and returns an exit code.  Creates neither unless both
 * may be written.  One asciicast spans all runs. */
static int open_outputs(const struct tui_options *options, struct asciicast *cast) {
    const char *trace = options->trace_path;
    const char *record = cast->file == NULL ? options->record_path : NULL;
    struct err_info info;
    if ((trace != NULL && text_equal(trace, "-")) || (record != NULL && text_equal(record, "-")))
        return diagnostics_usage_error("the dashboard uses stdout; specify a file instead of -");
    if (record != NULL && screenshot_format_from_path(record, &(enum screenshot_format){}))
        return diagnostics_usage_error("--record writes an asciicast; name it NAME.cast");
    if ((trace != NULL && output_check_overwrite(tui_options_overwrite_policy(options), trace,
                                                 OUTPUT_TRACE, &info) != ERR_NONE) ||
        (record != NULL && output_check_overwrite(tui_options_overwrite_policy(options), record,
                                                  OUTPUT_RECORDING, &info) != ERR_NONE))
        return diagnostics_report(ERR_USAGE, &info);

    const struct overwrite_policy policy = tui_options_overwrite_policy(options);
    if ((trace != NULL &&
         output_open(&trace_output, policy, trace, OUTPUT_TRACE, &info) != ERR_NONE) ||
        (record != NULL &&
         output_open(&record_output, policy, record, OUTPUT_RECORDING, &info) != ERR_NONE)) {
        output_file_discard(&trace_output);
        return diagnostics_report(ERR_WRITE, &info);
    }

    cast->file = record_output.stream;
    if (trace != NULL)
        session_write_trace(&session, trace_output.stream);
    return EXIT_PASS;
}

/* Returns true if the scenario, which may be NULL, is part of the course or waits for the user. */
static bool is_lesson(const struct scenario *scenario) {
    if (scenario == NULL)
        return false;

    const struct builtin *builtin = builtin_find(scenario->settings.name);
    if (builtin != NULL && builtin - builtins < lesson_count())
        return true;

    for (int i = 0; i < scenario->count; i++) {
        const enum statement_kind kind = scenario->line[i].statement.kind;
        if (kind == STATEMENT_KEY || kind == STATEMENT_CHOICE)
            return true;
    }

    return false;
}

/* Returns true if the session ends with a verdict and its exit code.  Lessons and interactive use
 * do not, because they invite the user to break things. */
static bool has_verdict(void) {
    const struct scenario *scenario = session.scenario;
    if (is_lesson(scenario))
        return false;

    const bool is_scripted =
        next.command_line->key_script != NULL || (scenario != NULL && scenario->count > 0);
    return is_scripted || session.reads_trace ||
           verdict_expectation_count(&session.monitor.verdict) > 0;
}

/* Returns the exit code for the run as the user has left it, which matches the printed verdict. */
static int verdict_exit(void) {
    const struct trace_source *source = session.engine.trace_source;
    const struct verdict verdict =
        verdict_of(&session.monitor, time_max(session.now_us, session.monitor.state.now_us), 0);

    /* No event shows that a recorded run was cut short. */
    if (source != NULL && (!source->has_verdict || source->verdict.exit > EXIT_INCONCLUSIVE))
        return exit_code_most_severe(verdict.exit, EXIT_INCONCLUSIVE);

    return verdict.exit;
}

/* A key script that only presses keys may quit at any time, so its run is never inconclusive. */
static bool has_final_verdict(void) {
    const bool checks_something = (session.scenario != NULL && session.scenario->count > 0) ||
                                  session.reads_trace ||
                                  verdict_expectation_count(&session.monitor.verdict) > 0;
    return has_verdict() && (checks_something || verdict_exit() != EXIT_INCONCLUSIVE);
}

/* Returns true if the run may replace an earlier trace or recording.  `code` is that of
 * show_session().  A signal cuts a key script short, but is a usual end of interactive use. */
static bool has_result(int code) {
    if (session.err != ERR_NONE && !session.reads_trace)
        return false;
    if (!session.reads_trace && !state_is_ready(&session.monitor.state))
        return false;
    return code <= EXIT_VIOLATED || (code > EXIT_SIGNAL_BASE && !dashboard.is_scripted);
}

/* Opens the outputs of the open session, and shows the session until the dashboard exits.
 * `warning` is shown first, unless it is "".  Returns an exit code. */
static int show_session(const char *warning, struct asciicast *cast) {
    const struct tui_options *options = &next.options;
    /* The recording arrives on stdin, so read keys from the terminal instead. */
    if (reads_stdin(options) && !options->no_terminal)
        display_reopen_stdin(); /* the recording has its own descriptor by now */
    int code = check_comparison(&session.header);
    if (code == EXIT_PASS)
        code = open_outputs(options, cast);
    if (code != EXIT_PASS)
        return code;

    loop_open(&dashboard, &session, &next);

    code = loop_run(&dashboard, options->at_us, warning, cast->file != NULL ? cast : NULL);
    session_count_unreached(&session);
    /* A script without a terminal prints only the screens that it requests.  After a terminal or
     * script error, a PASS would contradict the exit code. */
    const bool has_error = code != EXIT_PASS && code <= EXIT_SIGNAL_BASE;
    if (!options->no_terminal && !has_error && has_final_verdict())
        final_verdict_capture(&dashboard);

    loop_close(&dashboard);
    return code;
}

/* Opens, shows and closes the run that `next` describes; `scenario` may be NULL.  Afterwards `next`
 * may describe another run.  Returns an exit code. */
static int show_run(const struct scenario *scenario, const char *warning, struct asciicast *cast) {
    const struct tui_options *command_line = next.command_line;
    const bool replay = command_line->is_replay;
    const struct session_options open_options = {
        .header = &next.header,
        .trace_path = replay ? command_line->sources[0] : NULL,
        .scenario = scenario,
        .clock = CLOCK_PACED,
        .interactive = true,
        .control = { .is_enabled = true, .is_read_only = command_line->readonly }
    };
    diagnostics_print(&next.diagnostics); /* only warnings are left */
    /* Catch signals, so that running nodes are cleaned up. */
    if (!replay)
        signals_install();

    /* Without a terminal, only threads need real time.  Simulate it otherwise, so that every
     * machine draws the same frames. */
    if (command_line->no_terminal && (replay || next.header.engine == ENGINE_SIM))
        clock_set_manual();
    if (session_open(&session, &open_options) != ERR_NONE)
        return diagnostics_report(session.err, &session.info);

    const int shown = show_session(warning, cast);
    /* A run that the user has replaced with another counts only if it has failed. */
    const int verdict = has_final_verdict() && !next.is_starting ? verdict_exit() : EXIT_PASS;
    /* Stop the nodes, and pass on the number of the signal that ended the dashboard, or 0. */
    session_end_by_signal(&session, shown > EXIT_SIGNAL_BASE ? shown - EXIT_SIGNAL_BASE : 0);
    int closed = diagnostics_report(session_close(&session), &session.info);

    /* The session has made a failed write its own error. */
    struct err_info info = {};
    const int write_errno = session.trace.write_errno;
    const enum err err = output_close_stream(&trace_output, has_result(shown), write_errno, &info);
    if (write_errno == 0)
        closed = exit_code_most_severe(closed, diagnostics_report(err, &info));
    has_any_result |= has_result(shown);
    if (shown != EXIT_PASS)
        return shown;

    /* The last events may have added a failure. */
    closed = exit_code_most_severe(closed, verdict);
    return has_verdict() ? exit_code_most_severe(closed, session.monitor.verdict.exit) : closed;
}

static int show_runs(const struct tui_options *options, char script[SCRIPT_BYTES_MAX + 1],
                     struct asciicast *cast) {
    const char *keys = options->key_script;
    int code = keys != NULL ? script_load(keys, !options->no_terminal, script) : EXIT_PASS;

    struct tui_options with_config = *options;
    char warning[STATUS_MESSAGE_BYTES] = "";
    if (keys == NULL)
        config_read(&with_config, warning); /* scripts ignore the config, to be reproducible */
    progress_read(&with_config, warning);

    if (code == EXIT_PASS)
        code = next_run_prepare_first(&next, &with_config);

    /* Each run owns its scenario, because `next` may be loaded with another while it is shown. */
    for (bool has_next = code == EXIT_PASS; has_next;) {
        struct scenario *scenario = next.scenario;
        next.scenario = NULL;
        next.is_starting = false;
        const int shown = show_run(scenario, warning, cast);
        free(scenario);
        /* A signal decides the exit code; otherwise the most important one of all runs does. */
        code = shown > EXIT_SIGNAL_BASE ? shown : exit_code_most_severe(code, shown);
        has_next = next.is_starting && (shown <= EXIT_VIOLATED || shown == EXIT_INCONCLUSIVE);
    }

    free(next.scenario);
    /* If a later run could not start, the verdict of the previous one is not the result. */
    if (code != EXIT_USAGE && code != EXIT_ENVIRONMENT)
        final_verdict_print(stdout);

    /* After a system error, such as a failed write, do not report a second one. */
    struct err_info info = {};
    const enum err err =
        output_close_stream(&record_output, has_any_result, cast->write_errno, &info);
    return code == EXIT_ENVIRONMENT ? code
                                    : exit_code_most_severe(code, diagnostics_report(err, &info));
}

int tui_main(const struct tui_options *options) {
    const bool out = isatty(STDOUT_FILENO) != 0;
    /* If a recording is piped in, keys are read from stdout's terminal instead. */
    const bool in = isatty(STDIN_FILENO) != 0 || (out && reads_stdin(options));
    const bool no_terminal = options->no_terminal;
    if (!no_terminal && (!in || !out))
        return reject_without_terminal(options, !in ? "stdin" : "stdout");

    /* Curses would allocate a screen of whatever size these claim.  Changing the environment is
     * only safe before the nodes' threads start. */
    (void)unsetenv("LINES");
    (void)unsetenv("COLUMNS");

    /* The program that a trace names is not trusted. */
    if (options->is_replay)
        programs_set_trusted(options->settings.programs.command);

    char *script = xmalloc(SCRIPT_BYTES_MAX + 1);
    struct asciicast *cast = xcalloc(1, sizeof *cast);
    const int code = show_runs(options, script, cast);
    free(script);
    free(cast);
    return no_terminal ? output_end(code) : code;
}

void tui_restore_terminal(void) {
    tty_restore();
}

struct dashboard *tui_dashboard(void) {
    return &dashboard;
}
